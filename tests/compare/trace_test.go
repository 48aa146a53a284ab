package compare

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/clients"
)

// event is a line that testdata/client.c prints.
type event struct {
	at                   time.Duration
	kind                 string
	value, second, third int
}

func parseEvents(output string) (events []event) {
	for line := range strings.Lines(output) {
		fields := strings.Fields(line)
		if len(fields) != 5 || !strings.HasSuffix(line, "\n") {
			continue
		}
		number := func(i int) int {
			n, _ := strconv.Atoi(fields[i]) // a line of a library has no known kind either
			return n
		}
		events = append(events, event{time.Duration(number(0)) * time.Microsecond, fields[1], number(2), number(3), number(4)})
	}
	return events
}

// traceOf converts the events from a moment on, without the writes that were under way then. Quorum events use another
// connection and can overtake their ring, so it moves them behind it.
func traceOf(events []event, from time.Duration) (trace clients.Trace) {
	var ahead clients.Trace
	var ring, awaited int
	for _, e := range events {
		out, list := clients.Event{At: e.at}, &trace
		switch e.kind {
		case "write":
			out.Kind, out.Write, out.Sent = clients.Delivered, clients.Write{Sender: e.value, Number: e.second}, time.Duration(e.third)*time.Microsecond
		case "left":
			out.Kind, out.Nodes = clients.Left, clients.SetOf(e.value)
		case "ring":
			out.Kind, out.Ring, ring = clients.Installed, clients.Ring{Seq: e.value, Representative: e.second}, e.value
		case "quorate":
			out.Kind, out.Nodes, list, awaited = clients.Quorate, clients.Set{uint64(e.second)}, &ahead, e.third
			if e.value == 0 {
				out.Kind, awaited = clients.Inquorate, 0 // a loss of quorum applies at once
			}
		case "request":
			out.Kind = clients.Paused
		case "response":
			out.Kind = clients.Resumed
		default:
			continue
		}
		if e.at >= from && (out.Kind != clients.Delivered || out.Sent >= from) {
			*list = append(*list, out)
		}
		if awaited <= ring {
			trace, ahead = append(trace, ahead...), nil
		}
	}
	return append(trace, ahead...)
}

func TestTraceOf(t *testing.T) {
	const micro = time.Microsecond
	got := traceOf(parseEvents("1 ring 4 1 0\n2 quorate 1 6 8\n3 left 3 0 0\n4 ring 8 1 0\n5 quorate 0 2 12\n6 write 1 7 2\n7 left 2 0 0"), 2*micro)
	want := clients.Trace{
		{At: 3 * micro, Kind: clients.Left, Nodes: clients.SetOf(3)},
		{At: 4 * micro, Kind: clients.Installed, Ring: clients.Ring{Seq: 8, Representative: 1}},
		{At: 2 * micro, Kind: clients.Quorate, Nodes: clients.SetOf(1, 2)},
		{At: 5 * micro, Kind: clients.Inquorate, Nodes: clients.SetOf(1)},
		{At: 6 * micro, Kind: clients.Delivered, Write: clients.Write{Sender: 1, Number: 7}, Sent: 2 * micro},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
