package component

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/logsys"
)

func (r *relays) stderr(c *component, text string) {
	_, err := unix.Write(c.current.output, []byte(text))
	must(r.t, err)
}

func TestStandardErrorIsLogged(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	r.log = nil
	r.stderr(c, "100%s \x1b[2J\r\n\n<4>"+c.Name+": low on space\n<0>no wall message\nin two ")
	r.until(func() bool { return len(r.log) > 0 })
	r.stderr(c, "parts\nno newline")
	r.write(c, "exit")
	r.until(func() bool { return c.Restarts == 1 })
	for i, want := range []string{"5 100%s ?[2J", "4 low on space", "3 no wall message", "5 in two parts", "5 no newline"} {
		if got := strings.Replace(r.log[i], "service "+c.Name+": ", "", 1); got != want {
			t.Errorf("line %d is %q, want %q", i, got, want)
		}
	}
}

func TestFloodOfStandardError(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	for _, unit := range []string{"x", "\n", "x\n", strings.Repeat("x", 999) + "\n"} {
		r.log = nil
		r.stderr(c, "first\n"+strings.Repeat(unit, 4<<20/len(unit))+"\nlast\n")
		r.logOutput(c, c.current, false)
		r.expectLog(logsys.Notice, ": first")
		r.expectLog(logsys.Warning, "omitting")
		r.expectLog(logsys.Notice, ": last")
		var stat unix.Stat_t
		must(t, unix.Fstat(c.current.output, &stat))
		if len(r.log) > 2*maxOutputLines+1 || stat.Blocks*512 > 2<<20 || c.current.Logged != stat.Size {
			t.Errorf("%.9q: %d lines, %d blocks left, at %d of %d", unit, len(r.log), stat.Blocks, c.current.Logged, stat.Size)
		}
	}
}

func TestBurstOfStandardErrorIsComplete(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	var want []string
	for i := range 2 * maxOutputLines {
		r.stderr(c, fmt.Sprintln(i))
		want = append(want, fmt.Sprintf("5 service %s: %d", c.Name, i))
	}
	r.log = nil
	if r.logOutput(c, c.current, false); !slices.Equal(r.log, want) {
		t.Errorf("logged %q", r.log)
	}
}
