package version

import (
	"regexp"
	"runtime/debug"
	"testing"
)

func TestString(t *testing.T) {
	if !regexp.MustCompile(`^\d+\.\d+\.\d+$`).MatchString(Number()) {
		t.Errorf("VERSION has %q; dpkg and rpm order only three numbers alike", Number())
	}
	defer func() { commit = "" }()
	for linked, suffix := range map[string]string{"": "", "v" + Number(): "", "0123abc": " (0123abc)"} {
		if commit = linked; String() != Number()+suffix {
			t.Errorf("commit %q: %s", linked, String())
		}
	}
}

func TestRecorded(t *testing.T) {
	git := []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: "true"}}
	for want, info := range map[string]debug.BuildInfo{
		"":                     {Main: debug.Module{Version: "(devel)"}},
		"v0.4.1":               {Main: debug.Module{Version: "v0.4.1"}},
		"0123456789ab":         {Main: debug.Module{Version: "v0.4.1"}, Settings: git[:1]},
		"0123456789ab+changes": {Settings: git},
		"v0.4.2":               {Settings: git, Deps: []*debug.Module{{Path: "github.com/corosync-go/corosync", Version: "v0.4.2"}}},
	} {
		if got := recorded(&info); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
