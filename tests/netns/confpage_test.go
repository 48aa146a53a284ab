//go:build system

package netns

import (
	"go/constant"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// confEntry is what corosync.conf(5) states about one key.
type confEntry struct {
	ignored     bool
	defaults    map[string]string // by condition; "" is the usual case
	zeroDefault bool              // "0 selects the default"
	reload      string
}

// confPage holds the entries of corosync.conf(5) by section and name, such as totem.interface.ttl.
type confPage map[string]confEntry

// readConfPage parses the generated page. Every item of a SECTION must end in a line of facts.
func readConfPage(t *testing.T) confPage {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(harness.Top, "packaging/man/corosync.conf.5"))
	if err != nil {
		t.Fatal(err)
	}
	page := confPage{}
	for _, part := range strings.Split(string(text), "\n.Sh SECTION ")[1:] {
		part, _, _ = strings.Cut(part, "\n.Sh ")
		title, _, _ := strings.Cut(part, "\n")
		section := strings.Replace(title, ", SUBSECTION ", ".", 1)
		for _, item := range strings.Split(part, "\n.It Ic ")[1:] {
			item, _, _ = strings.Cut(item, "\n.El")
			key := section + "." + strings.Fields(item)[0]
			_, facts, _ := strings.Cut(item, "\n.br\n")
			entry := parseConfFacts(strings.NewReplacer("\n", " ", `\-`, "-", `\&`, "").Replace(facts))
			if !entry.ignored && entry.reload == "" {
				t.Errorf("%s: the page does not say what a reload does: %q", key, facts)
			}
			page[key] = entry
		}
	}
	return page
}

func parseConfFacts(facts string) confEntry {
	e := confEntry{defaults: map[string]string{}}
	for clause := range strings.SplitSeq(strings.TrimSuffix(facts, "."), "; ") {
		name, value, _ := strings.Cut(clause, ": ")
		switch {
		case name == "Accepted and ignored":
			e.ignored = true
		case name == "0 selects the default":
			e.zeroDefault = true
		case name == "reload":
			e.reload = value
		case strings.HasPrefix(name, "default"):
			e.defaults[strings.TrimSpace(strings.TrimPrefix(name, "default"))] = value
		}
	}
	return e
}

var confIdentifier = regexp.MustCompile(`[A-Za-z_]+`)

// evaluate computes a formula of the page from the defaults of the keys that it names. Other text is returned unchanged.
func (p confPage) evaluate(formula string, nodes int) string {
	expr := confIdentifier.ReplaceAllStringFunc(formula, func(name string) string {
		switch name {
		case "N":
			return "0"
		case "nodes":
			return strconv.Itoa(nodes)
		}
		for _, section := range []string{"totem.", "totem.interface."} {
			if value := p[section+name].defaults[""]; value != "" {
				return p.evaluate(value, nodes)
			}
		}
		return name
	})
	result, err := types.Eval(token.NewFileSet(), nil, token.NoPos, expr)
	if err != nil || result.Value == nil {
		return formula
	}
	f, _ := constant.Float64Val(constant.ToFloat(result.Value))
	return strconv.Itoa(int(f))
}
