package status

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestViewsFitTheTerminal(t *testing.T) {
	for _, format := range []string{"n%d", "database-%d.frankfurt.example.org", "2001:db8:1111:2222:3333:4444:5555:%04d", strings.Repeat("x", 61) + "%02d"} {
		for _, size := range [][2]int{{5, 2}, {12, 1}, {32, 8}} {
			var names []string
			for i := range size[0] {
				names = append(names, fmt.Sprintf(format, i+1))
			}
			c := assessed(without(cluster(size[1], names...), ipcmsg.CauseDaemonCrash, 0))
			c.Incidents, c.Groups = sampleIncidents(c), []Group{{"cib\x00", []Member{{1, 7}, {2, 7}}}}
			c.Components = []Component{{Name: "openais_ckpt", Node: 1, State: "running"}}
			render := func(width int) string {
				var b strings.Builder
				c.width = width
				c.Text(&b)
				c.incidentsText(&b, c.Incidents)
				return b.String() + screen{last: c, width: width}.text()
			}
			whole := strings.Fields(render(10000))
			for line := range strings.SplitSeq(render(80), "\n") {
				broken := func(word string) bool {
					return !slices.Contains(whole, word) && !slices.Contains(whole, strings.TrimSuffix(word, ":"))
				}
				if len(line) > 80 || slices.ContainsFunc(strings.Fields(line), broken) {
					t.Errorf("%s, %v: %q", format, size, line)
				}
			}
		}
	}
}

func TestScrollingStopsAtTheEnd(t *testing.T) {
	var model tea.Model = screen{last: assessed(healthy()), width: 80, height: 8}
	for _, key := range []rune{tea.KeyEnd, tea.KeyPgDown, tea.KeyDown, tea.KeyUp} {
		model, _ = model.Update(tea.KeyPressMsg{Code: key})
	}
	lines := len(model.(screen).lines())
	if text := model.View().Content; !strings.Contains(text, fmt.Sprintf("-%d of %d", lines-1, lines)) {
		t.Error(text)
	}
}

func TestGroupLabels(t *testing.T) {
	c := Cluster{Groups: []Group{{Name: "cib\x00"}, {Name: "a"}, {Name: "a\x00"}, {Name: "\x00"}, {Name: "b\x00c\x00"}}}
	for i, want := range []string{"cib", "a", `a\x00`, `\x00`, `b\x00c`} {
		if got := c.groupLabel(c.Groups[i].Name); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestChartHistory(t *testing.T) {
	var b board
	v := healthy()
	v[0].Keys["stats.links.node2.link0.ping_loss"], v[0].Keys["stats.links.node2.link0.round_trip"] = "50", "1750"
	c := assessed(v)
	for range kept + 1 {
		c.Time = c.Time.Add(time.Second)
		b.take(c, nil)
	}
	for query, want := range map[string]int{"": kept, "?from=7": kept, fmt.Sprint("?from=", c.Time.UnixMilli()-1000): 2} {
		w := httptest.NewRecorder()
		b.past(w, httptest.NewRequest("GET", "/history.json"+query, nil))
		var got []sample
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || len(got) != want || got[0].Loss["a"] != 25 || got[0].MeanLatency["a"] != 1 {
			t.Errorf("%q: %d samples, %v: %.200s", query, len(got), err, w.Body)
		}
	}
}

func TestFullDiskNeedsNoOtherExecutable(t *testing.T) {
	if got := failureAdvice("kv", "keeps exiting (exit status 1: write log: no space left on device)"); !strings.HasPrefix(got, "Free space") {
		t.Error(got)
	}
}
