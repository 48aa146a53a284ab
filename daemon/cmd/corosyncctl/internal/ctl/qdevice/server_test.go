package qdevice

import (
	"strings"
	"testing"
)

func TestWaitOfTheServer(t *testing.T) {
	for options, want := range map[string]bool{
		serverOptions:                     true,
		"-f":                              false,
		"-S dpd_interval_coefficient=2.4": false,
		"-Sdpd_interval_coefficient=3,listen_backlog=20":   true,
		serverOptions + " -S dpd_interval_coefficient=1.5": false,
	} {
		if got := waitsLongEnough(strings.Fields("corosync-qnetd " + options)); got != want {
			t.Errorf("%q: got %t", options, got)
		}
	}
}
