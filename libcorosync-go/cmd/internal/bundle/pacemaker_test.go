package bundle

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPacemakerLog(t *testing.T) {
	for _, head := range []string{
		"Jan 01 04:33:09.842 n1 pacemaker-based     [39] (cib_perform_op) \tinfo: ",
		"2026-01-02T03:04:05.000006+0000 n1 pacemakerd[7]:  notice: ",
	} {
		for _, c := range [][2]string{ // what is kept, and what is cut
			{"Quorum lost | membership=9 members=1", ""},
			{"Node n2 state is now lost | nodeid=2 previous=member source=crm_update_peer_proc", ""},
			{"", `++   <nvpair id="p" name="community" value="SECRET"/>`},
			{"", `+  /cib/configuration/resources/primitive[@id='f']:  @value=SECRET`},
			{"", "fence_dummy[324] stderr: [ SECRET exited with status 1 ]"},
			{"Node n2 did not send stop result (via controller) within 150000ms (action timeout plus cluster-delay)", ""},
			{"", "Invoked: crm_resource -v SECRET"},
			{"Transition 1 aborted by p ", "doing modify password=SECRET: Configuration change"},
			{"Result of start operation for db on n1: error ", "(cannot log in with SECRET)"},
			{"Operation 'off' [3] targeting n2 using f returned 1 ", "(SECRET)"},
		} {
			want := head + c[0]
			if c[1] != "" {
				want += "[redacted]"
			}
			got := written(t, func(a *Archive) { a.addPacemakerLog("log", head+c[0]+c[1]+"\nSECRET\n", nil) })["log"]
			if got != want+"\n[unrecognized lines: 1]\n" {
				t.Errorf("%q, want %q", got, want)
			}
		}
	}
}

func TestPacemakerLogfile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pacemaker")
	if err := os.WriteFile(path, []byte("PCMK_logfile=/a\nexport PCMK_logfile=\"/b c\" # d\n# PCMK_logfile=/e\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := pacemakerLogfile(path); got != "/b c" {
		t.Error(got)
	}
	t.Setenv("PATH", "")
	t.Setenv("PCMK_logfile", path+".missing")
	if got := written(t, func(a *Archive) { a.AddPacemaker(t.Context()) }); !strings.HasPrefix(got["errors.txt"], "pacemaker.log: ") {
		t.Errorf("%q", got)
	}
}
