package ipcmsg

import "testing"

func TestWithoutAgentOutput(t *testing.T) {
	for kept, output := range map[string]string{
		"on node 1: a (line 3): exit status 1":                   ": -p x; b (line 9): exit status 1: y",
		"a (line 3): exit status 1; b (line 9): killed after 1s": ": ...x",
		"fencing n2: a (line 3): signal: killed":                 ": x",
		"a (line 3): signal: killed; b (line 9): signal: killed": "",
		"on node 1: stonith_admin: exit status 102":              ": x",
		"a (line 3): fork/exec /a: permission denied":            "",
		"": "",
	} {
		if got := WithoutAgentOutput(kept + output); got != kept {
			t.Errorf("%q, want %q", got, kept)
		}
	}
}
