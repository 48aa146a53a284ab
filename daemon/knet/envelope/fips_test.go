package envelope

import (
	"crypto/fips140"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The mode is fixed at startup, so the test runs itself again in both variants. With "only", the standard library
// panics on any algorithm that is not approved.
func TestFIPSMode(t *testing.T) {
	if !fips140.Enabled() {
		for _, mode := range []string{"on", "only"} {
			cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^TestFIPSMode$")
			cmd.Env = append(os.Environ(), "GODEBUG=fips140="+mode)
			out, err := cmd.CombinedOutput()
			if err != nil && (cmd.ProcessState == nil || strings.Contains(string(out), "purego")) {
				t.Skipf("skip: this build cannot run in FIPS mode here: %v", err)
			}
			if err != nil || !strings.Contains(string(out), "PASS: TestFIPSMode/aes256-sha256") {
				t.Errorf("fips140=%s: %v\n%s", mode, err, out)
			}
		}
		return
	}
	for _, g := range goldens(t) {
		t.Run(g.name, func(t *testing.T) {
			b, err := New(g.Config)
			if g.Hash == "md5" || g.Hash == "sha1" {
				if !errors.Is(err, ErrConfig) || !strings.Contains(err.Error(), g.Hash+" is not approved in FIPS mode") {
					t.Errorf("error %v", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			_, moduleHash := b.mac.(*moduleMAC)
			if _, moduleCipher := b.cbc.(*moduleCBC); !moduleHash || b.cbc != nil && !moduleCipher {
				t.Fatalf("%T and %T bypass the module", b.cbc, b.mac)
			}
			testGolden(t, b, g)
			testGolden(t, b, g) // with the modes of the previous packet
		})
	}
}
