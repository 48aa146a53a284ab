package status

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

const configPath = "/etc/corosync/corosync.conf"

// localConfig is what the tool needs from corosync.conf while no daemon runs.
type localConfig struct {
	text              string
	err               error
	stateDir, logfile string
	nodes             []*Node
}

func readLocalConfig() localConfig {
	text, err := braceconf.ReadFile(configPath)
	c := localConfig{text: strings.ToValidUTF8(string(text), "?"), stateDir: "/var/lib/corosync"}
	body, tooLong := braceconf.Parse(c.text, braceconf.Lenient) // a syntax error may be why no daemon runs
	if c.err = err; tooLong != nil {
		c.err = fmt.Errorf("%s:%w", configPath, tooLong)
	}
	c.collect(body, &Node{})
	return c
}

// collect takes the keys from any section, because a damaged file may lack a brace. node receives those of a node.
func (c *localConfig) collect(body []braceconf.Statement, node *Node) {
	fields := map[string]*string{"state_dir": &c.stateDir, "logfile": &c.logfile, "name": &node.Name}
	for _, s := range body {
		switch {
		case s.Section:
			inner := &Node{}
			if s.Name == "node" {
				c.nodes = append(c.nodes, inner)
			}
			c.collect(s.Body, inner)
		case s.Name == "nodeid":
			node.ID = uint32(number(s.Value))
		case s.Value != "" && fields[s.Name] != nil:
			*fields[s.Name] = s.Value
		}
	}
}
