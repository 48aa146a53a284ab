//go:build system

package status

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestSitesOnThePage(t *testing.T) {
	b, board := newBrowser(t), &board{}
	server := httptest.NewServer(board.handler())
	defer server.Close()
	const markup = "<img/src=x>a-label-that-is-too-long-for-one-line-of-a-narrow-window"
	for want, c := range map[string]*Cluster{
		"Quorum does NOT survive the loss of site " + markup + " (which has the witness).": sited(markup, markup, markup, "b", "b"),
		"Witness w, site c: no vote with an odd number of nodes":                           sited("c", "a", "a", "b"),
	} {
		c.Groups, c.Services = []Group{}, Services{Checkpoints: []Checkpoint{}, Locks: []Lock{}, Queues: []Queue{}, Work: []Work{}}
		for range 2 { // show waits for the charts
			sample := *c
			board.take(&sample, nil)
			c.Time = c.Time.Add(time.Second)
		}
		board.mu.Lock()
		board.takenAt = time.Now().Add(time.Hour) // the data stay fresh however slow the browser is
		board.mu.Unlock()
		b.show(server.URL, 400, "light")
		var text, site string
		var clipped []string
		b.eval(`at("nodes").closest("section").innerText`, &text)
		b.eval(`at("nodes").rows[1].cells[1].textContent`, &site)
		if b.eval(cutOff, &clipped); !strings.Contains(text, want) || site != c.Nodes[0].Site || len(clipped) > 0 {
			t.Errorf("want %q; the first site is %q, and %q is cut off:\n%s", want, site, clipped, text)
		}
	}
}
