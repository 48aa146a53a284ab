package main

import (
	"os"
	"strings"
	"testing"
)

func TestSelectTool(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if err := os.WriteFile(dir+"/corosync-tools", nil, 0o700); err != nil {
		t.Fatal(err)
	}
	for link, target := range map[string]string{
		"corosync-cmapctl": "corosync-tools", "corosync-cpgtool": "corosync-cmapctl",
		"keys": "corosync-cmapctl", "not-keygen": dir + "/keys", "loop": "loop",
	} {
		if err := os.Symlink(target, dir+"/"+link); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ line, comm, tool, args string }{
		{"/opt/keygen/corosync-cfgtool keygen", "", "cfgtool", "keygen"},
		{"corosync-cpgtool -e", "", "cpgtool", "-e"},
		{"keys totem", "keys", "cmapctl", "totem"},
		{"not-keygen", "not-keygen", "cmapctl", ""},
		{"anything -s", "corosync-quorum", "quorumtool", "-s"},
		{"./blackbox.old", "", "blackbox", ""},
		{"corosync-tools keygen -k f", "corosync-tools", "keygen", "-k f"},
		{"copy corosync-cfgtool -s", "copy", "cfgtool", "-s"},
		{"copy -s", "copy", "", "-s"},
		{"cfgtool-or-keygen", "", "", ""},
		{"loop", "", "", ""},
	} {
		if tool, argv := selectTool(strings.Fields(c.line), c.comm); tool != c.tool || strings.Join(argv[1:], " ") != c.args {
			t.Errorf("%s: runs %q with %q, want %q with %q", c.line, tool, argv[1:], c.tool, c.args)
		}
	}
}
