package ipcserver

import (
	"errors"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
)

func TestRefusalNamesItsLimitOnce(t *testing.T) {
	for want, exhaust := range map[string]func(*Server){
		"limit of 3 file descriptors":       func(s *Server) { s.limit.descriptors = 3 },
		"limit of 2 memory mappings":        func(s *Server) { s.limit.mappings = 2 },
		"limit of 2032 coroipc connections": func(s *Server) { s.coroipc = maxCoroipc },
	} {
		t.Run(want, func(t *testing.T) {
			w, log := newCoroWorld(t, Config{}), ""
			w.do(func() {
				w.server.log = logsys.ToFunc(logsys.Warning, time.Now, func(r logsys.Record) { log += r.Text }).Logger("MAIN")
				exhaust(w.server)
			})
			for range 2 {
				if _, err := w.dialCoro(coroipc.ServiceCPG); !errors.Is(err, unix.EMFILE) {
					t.Fatal(err)
				}
			}
			w.eventually("one message", func() bool { return strings.Count(log, want) == 1 })
		})
	}
}

func TestUnauthorizedClientOfAService(t *testing.T) {
	const checkpointService = 3
	w := newCoroWorld(t, Config{})
	var err error
	as(t, guest, func() { _, err = coroipc.DialAt(t.Context(), w.svc.Short+"-1x", checkpointService, maxMessage) })
	if !errors.Is(err, unix.EACCES) {
		t.Error(err)
	}
}
