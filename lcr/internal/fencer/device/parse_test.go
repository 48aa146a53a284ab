package device

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestLimits(t *testing.T) {
	path := t.TempDir() + "/fence.conf"
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, 10<<30)); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path); !strings.Contains(fmt.Sprint(err), path+": file too large; the limit is 16 MiB") {
		t.Errorf("a huge file: %v", err)
	}
	for n, want := range map[int]string{maxOptions: "<nil>", maxOptions + 1: "the limit is 256"} {
		if _, err := parse("device {\nnode: a\nagent: x\n" + strings.Repeat("options {\na: b\n}\n", n) + "}"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d options: %v", n, err)
		}
	}
	if got := (Config{Devices: make([]Device, 100)}).Mismatches(nil); len(got) != 21 || !strings.Contains(got[20], "80 more") {
		t.Errorf("mismatches: %q", got)
	}
}

// FuzzParse checks that an error quotes nothing, and that an accepted file is safe to pass to an agent.
func FuzzParse(f *testing.F) {
	f.Add("action: off # c\ndelay: \"1s\"\ndevice {\nnode: a\nagent: x\ntimeout: 2s\nretries: 0\noptions {\npassword: SECRET #{\n}\n}\n")
	f.Add("\ufeffprefer: SECRET\rretry_interval: 1m\r\nSECRET {\nSECRET")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := parse(text)
		if err != nil {
			if message := err.Error(); !strings.HasPrefix(message, "line ") || strings.Contains(message, "SECRET") {
				t.Fatal(message)
			}
			return
		}
		if c.Action != "off" && c.Action != "reboot" || min(c.Delay, c.StartupDelay) < 0 || min(c.RetryInterval, c.PacemakerTimeout) < time.Second {
			t.Fatalf("%#v", c)
		}
		for _, d := range c.Devices {
			if d.Node == "" || d.Agent == "" || strings.Index(d.Agent, "/") > 0 || d.Timeout < time.Second || d.Retries < 0 {
				t.Fatalf("%#v", d)
			}
			for _, o := range d.options {
				line := o.name + "=" + o.value
				if strings.ContainsAny(line, "\r\n\x00") || strings.HasPrefix(strings.ToLower(line), "action=") || !strings.Contains(text, o.value) {
					t.Fatalf("the agent would read %q", line)
				}
			}
		}
	})
}
