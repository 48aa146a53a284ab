package status

import (
	"os"
	"regexp"
	"strings"
)

const configPath = "/etc/corosync/corosync.conf"

// localConfig is what the tool needs from corosync.conf while no daemon runs.
type localConfig struct {
	text                       string
	err                        error
	stateDir, logfile, keyfile string
	nodes                      []*Node
}

var (
	statement   = regexp.MustCompile(`(?m)^[ \t]*(\w+)[ \t]*:[ \t]*(.*?)[ \t\r]*$`)
	nodeSection = regexp.MustCompile(`(?ms)^[ \t]*node[ \t:]*\{(.*?)^[ \t]*\}`)
)

func values(text string) map[string]string {
	found := map[string]string{}
	for _, m := range statement.FindAllStringSubmatch(text, -1) {
		found[m[1]] = m[2]
	}
	return found
}

func readLocalConfig() localConfig {
	text, err := os.ReadFile(configPath)
	c := localConfig{text: strings.ToValidUTF8(string(text), "?"), err: err, stateDir: "/var/lib/corosync", keyfile: "/etc/corosync/authkey"}
	keys := values(c.text)
	for word, field := range map[string]*string{"state_dir": &c.stateDir, "logfile": &c.logfile, "keyfile": &c.keyfile} {
		if keys[word] != "" {
			*field = keys[word]
		}
	}
	for _, m := range nodeSection.FindAllStringSubmatch(c.text, -1) {
		node := values(m[1])
		c.nodes = append(c.nodes, &Node{ID: uint32(number(node["nodeid"])), Name: node["name"]})
	}
	return c
}
