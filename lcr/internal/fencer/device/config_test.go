package device

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

var target = ipcmsg.NamedNode{ID: 2, Name: "b"}

func TestParse(t *testing.T) {
	c, err := parse(`# comment
		action: off
		delay: 1.5s
		device {
			node: b
			agent: fence_one
			options {
				password: a:b # {
			}
			retries: 0
		}
		device {
			node: a
			agent: fence_one
		}
		device {
			node: 2
			agent: /opt/two
			timeout: 5s
		}`)
	if err != nil || c.Action != "off" || c.Delay != 1500*time.Millisecond || c.StartupDelay != time.Minute {
		t.Fatalf("%+v, %v", c, err)
	}
	want := []Device{
		{Node: "b", Agent: "fence_one", Timeout: time.Minute, line: 4, options: []option{{"password", "a:b # {"}}},
		{Node: "2", Agent: "/opt/two", Timeout: 5 * time.Second, Retries: 1, line: 16},
	}
	if got, err := c.DevicesOf(target, confusable[:3]); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%#v, %v", got, err)
	}
	if _, err := c.DevicesOf(ipcmsg.NamedNode{ID: 3}, confusable[:3]); err == nil || !strings.Contains(err.Error(), "no device for node 3") {
		t.Errorf("without a device: %v", err)
	}
}

func TestParseFilesAsTyped(t *testing.T) {
	const plain = "# comment\nprefer: a\ndelay: 5s\ndevice {\nnode: a\nagent: x\noptions {\npassword: \"p #q\"\n}\n}\n"
	want := defaults()
	want.Prefer, want.Delay = "a", 5*time.Second
	want.Devices = []Device{{Node: "a", Agent: "x", Timeout: time.Minute, Retries: 1, line: 4, options: []option{{"password", `"p #q"`}}}}
	for name, text := range map[string]string{
		"plain":           plain,
		"byte-order mark": "\ufeff" + plain,
		"CR LF":           strings.ReplaceAll(plain, "\n", "\r\n"),
		"CR":              strings.ReplaceAll(plain, "\n", "\r"),
		"comments":        strings.NewReplacer("a\n", "a # rack 1\n", "s\n", "s\t#\n", "{\n", "{ # to: do\n", "}\n", "} # end: {\n").Replace(plain),
		"quotes":          strings.NewReplacer(": a\n", ": \"a\" # name\n", "5s", `"5s"`, ": x", `: "x"`).Replace(plain),
	} {
		if got, err := parse(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %#v, %v", name, got, err)
		}
	}
}

func TestParseErrorsQuoteNothing(t *testing.T) {
	const options = "device {\nnode: a\nagent: x\noptions {\n"
	for text, want := range map[string]string{
		"SECRET":                        "line 1: expected",
		"SECRET: SECRET":                "line 1: unknown key",
		"SECRET {":                      "line 1: unknown section",
		"\xff\xfe#\x00\n\x00":           "UTF-16",
		"}":                             "no section is open",
		"\naction: SECRET":              "line 2: action must be one of",
		"delay: 10":                     "with a unit",
		"retry_interval: 0s":            "at least 1s",
		"prefer: a\nprefer: SECRET":     "line 2: the key is repeated",
		"device {\npassword: SECRET":    "belong in an options section",
		"device {\nagent: x -p SECRET":  "without arguments",
		"device {\nagent: ../SECRET":    "absolute path",
		"device {\nretries: -1":         "retries must be",
		"device {\nnode: a\n}":          "needs the keys node and agent",
		options + "}":                   "line 1: the device section is not closed",
		options + "password=SECRET:x":   "line 5: the name of an option",
		options + "action: on":          "the service chooses the action",
		options + "Action: on":          "the service chooses the action",
		options + "version: 1":          "success without fencing",
		options + "help: no":            "success without fencing",
		options + "debug-file: /SECRET": "would log its credentials",
		options + "options {":           "unknown section",
	} {
		if _, err := parse(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestLoadNeedsPrivateFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "fence.conf")
	if c, err := Load(path); err != nil || !reflect.DeepEqual(c, defaults()) {
		t.Errorf("without a file: %+v, %v", c, err)
	}
	if err := os.WriteFile(path, []byte("prefer: a"), 0o600); err != nil {
		t.Fatal(err)
	}
	for mode, valid := range map[os.FileMode]bool{0o600: true, 0o400: true, 0o640: false, 0o602: false} {
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		if c, err := Load(path); valid != (err == nil) || valid != (c.Prefer == "a") {
			t.Errorf("mode %v: %+v, %v", mode, c, err)
		}
	}
}
