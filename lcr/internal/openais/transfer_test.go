package openais

import (
	"os"
	"testing"
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
)

// Whatever happens, both processes come to the same decision.
func TestTransferDecision(t *testing.T) {
	for _, fault := range []string{"none", "unknown part", "stall", "crash"} {
		t.Run(fault, func(t *testing.T) {
			timeout := patience
			if fault == "stall" {
				timeout = 200 * time.Millisecond
			}
			l, err := listenForTransfer(time.Now().Add(timeout))
			if err != nil {
				t.Fatal(err)
			}
			from, err := dialTransfer(os.Getpid())
			if err != nil {
				t.Fatal(err)
			}
			decided, result := make(chan struct{}), make(chan error)
			go func() {
				result <- from.prepare(func(st *handover.State) {
					switch fault {
					case "unknown part":
						return
					case "stall":
						<-decided
					case "crash":
						from.conn.Close()
					}
					st.Value("part", new(int))
				})
			}()
			st := handover.Save()
			st.Value("part", new(int))
			_, gave := l.commit(st)
			l.close()
			close(decided)
			if took, want := <-result, fault == "none"; (gave == nil) != want || (took == nil) != want {
				t.Errorf("old process: %v; new process: %v", gave, took)
			}
		})
	}
}
