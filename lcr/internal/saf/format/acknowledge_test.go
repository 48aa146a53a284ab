package format

import (
	"bytes"
	"testing"

	"github.com/corosync-go/corosync/lcr/internal/saf/msg"
)

var acknowledgeSteps = []step{
	msgSteps[0],
	{a, msg.Request{Op: msg.Send, Name: first, Message: message, Now: 100}.Append()},
	{a, msg.Request{Op: msg.Peek, ID: 1, Time: -5}.Append()},
	{a, nil},
	{b, msg.Request{Op: msg.Attach, ID: 1, Name: first}.Append()},
	{b, msg.Request{Op: msg.Peek, ID: 1, Time: -6}.Append()},
	{b, msg.Request{Op: msg.Acknowledge, ID: 1, Time: -5}.Append()},
}

// The operations of acknowledged receive leave snapshots of version 1, which a member without them loads.
func TestGoldenAcknowledge(t *testing.T) {
	tr, state := transcript{t: t}, msg.New(nil, nil)
	state.Protocol = func() int { return 2 }
	for _, step := range acknowledgeSteps {
		if step.change != nil {
			tr.add("msg.change", step.change)
		}
		step.apply(state)
		tr.add("msg.snapshot", save(t, state))
		if err := msg.New(nil, nil).Load(save(t, state)); err != nil {
			t.Fatal(err)
		}
	}
	tr.compare("../protocol2/msg")
}

// Under protocol 1 they are treated like any operation that release 06049e7 does not know.
func TestAcknowledgeUnderProtocol1(t *testing.T) {
	state := msg.New(nil, nil)
	state.Protocol = func() int { return 2 }
	for _, step := range acknowledgeSteps[:3] {
		step.apply(state)
	}
	state.Protocol = func() int { return 1 }
	acknowledgeSteps[1].apply(state)
	before := save(t, state)
	for _, op := range []msg.Op{msg.Peek, msg.Acknowledge} {
		for id := range uint64(3) {
			got := state.Change(a, msg.Request{Op: op, ID: id, Time: -5}.Append())
			want := state.Change(a, msg.Request{Op: 99, ID: id, Time: -5}.Append())
			if !bytes.Equal(got, want) || !bytes.Equal(save(t, state), before) {
				t.Errorf("operation %d on queue %d: response %x, want %x and no effect", op, id, got, want)
			}
		}
	}
}
