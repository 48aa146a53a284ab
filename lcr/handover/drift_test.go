package handover

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const component = `package example

import "github.com/corosync-go/corosync/lcr/handover"

type state uint8

const (
	gather state = iota
	commit
)

type machine struct {
	state state 'handover:"state"'
	delivered uint32 'handover:"delivered"'
}

func (m *machine) Hand(s *handover.State) { s.Value("machine", m) }
`

// Each edit of a component either leaves the schema as it is, or is reported.
func TestSchemaDrift(t *testing.T) {
	schemaOf := func(source string) (string, []string) {
		path := filepath.Join(t.TempDir(), "example.go")
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(source, "'", "`")), 0o644); err != nil {
			t.Fatal(err)
		}
		return extract(t, ".", path)
	}
	const field = `delivered uint32 'handover:"delivered"'`
	before, _ := schemaOf(component)
	for _, edit := range []struct{ from, to, want string }{
		{"delivered uint32", "last uint32", "unchanged"},
		{field, "order struct{" + field + `} 'handover:",inline"'`, "unchanged"},
		{field, field + `; n int 'handover:"n,optional"'`, "compatible"},
		{`"delivered"`, `"delivered,retired"`, "compatible"},
		{field, "delivered uint32", "untagged"},
		{field, "order struct{" + field + `} 'handover:"order,optional"'`, "incompatible"},
		{field, field + `; n int 'handover:"n"'`, "incompatible"},
		{`"delivered"`, `"last"`, "incompatible"},
		{`"delivered"`, `"-"`, "incompatible"},
		{`"machine"`, `"srp"`, "incompatible"},
		{"uint32", "uint16", "incompatible"},
		{"\tcommit", "\trecovery\n\tcommit", "incompatible"},
	} {
		after, untagged := schemaOf(strings.Replace(component, edit.from, edit.to, 1))
		got := "compatible"
		switch {
		case untagged != nil:
			got = "untagged"
		case incompatible(before, after) != nil:
			got = "incompatible"
		case after == before:
			got = "unchanged"
		}
		if got != edit.want {
			t.Errorf("%q to %q: %s, want %s:\n%s", edit.from, edit.to, got, edit.want, after)
		}
	}
}
