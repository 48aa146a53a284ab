package msg

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func newAcknowledgingDesk(t *testing.T) *desk {
	d := newDesk(t)
	d.Protocol = func() int { return 2 }
	return d
}

func (d *desk) create(name string) uint64 {
	attributes := &Attributes{Persistent: true, Sizes: [Priorities]uint64{100, 100, 100, 100}}
	return d.do(client(1), Request{Op: Open, Name: []byte(name), Attributes: attributes}, cserr.OK).ID
}

func (d *desk) post(to, data string, priority uint8) {
	d.do(client(3), Request{Op: Send, Name: []byte(to), Message: &Message{Data: []byte(data), Priority: priority}}, cserr.OK)
}

func (d *desk) peek(node uint32, queue uint64, want string) *Message {
	d.t.Helper()
	m := d.do(client(node), Request{Op: Peek, ID: queue, Time: NewReceipt(rand.Uint64())}, cserr.OK).Message
	if m == nil || string(m.Data) != want {
		d.t.Fatalf("got %+v, want %q", m, want)
	}
	return m
}

func (d *desk) ack(node uint32, queue uint64, m *Message, left int) {
	d.t.Helper()
	d.do(client(node), Request{Op: Acknowledge, ID: queue, Time: int64(m.Receipt())}, cserr.OK)
	if n := d.Opened(queue).Len(); n != left {
		d.t.Fatalf("%d messages are left, want %d", n, left)
	}
}

func (d *desk) snapshot() []byte {
	d.t.Helper()
	saved, err := d.Save()
	if err != nil {
		d.t.Fatal(err)
	}
	return saved
}

func TestAcknowledgeRemovesExactlyOneMessage(t *testing.T) {
	d := newAcknowledgingDesk(t)
	q := d.create("q")
	d.post("q", "twin", 2)
	d.post("q", "twin", 2)
	first := d.peek(1, q, "twin")
	if first.Waiter() != 0 {
		t.Error("the receipt is taken for a sender")
	}
	d.post("q", "urgent", 0)
	d.ack(1, q, first, 2)
	d.ack(1, q, first, 2)
	d.ack(1, q, d.peek(1, q, "urgent"), 1)
	second := d.peek(1, q, "twin")
	d.ack(1, q, first, 1)

	d.do(client(1), Request{Op: Return, ID: q, Message: &Message{Data: []byte("returned"), Priority: 2}}, cserr.OK)
	d.ack(1, q, second, 1)
	d.ack(1, q, d.peek(1, q, "returned"), 0)
	if used := d.Opened(q).Used; used != [Priorities]uint64{} {
		t.Errorf("the empty queue uses %v bytes", used)
	}
}

func TestUnacknowledgedMessageGoesToNextOwner(t *testing.T) {
	d := newAcknowledgingDesk(t)
	q := d.create("q")
	d.post("q", "job", 1)
	m := d.peek(1, q, "job")
	d.Gone(client(1))
	other := newAcknowledgingDesk(t)
	if err := other.Load(d.snapshot()); err != nil {
		t.Fatal(err)
	}
	other.do(client(2), Request{Op: Open, Name: []byte("q")}, cserr.OK)
	other.do(client(1), Request{Op: Acknowledge, ID: q, Time: int64(m.Receipt())}, cserr.NotExist)
	other.peek(2, q, "job")
	other.ack(2, q, m, 0) // the receipt has stayed the same
}

func TestPeekKeepsSenderAndBroadcastCopies(t *testing.T) {
	d := newAcknowledgingDesk(t)
	a, b := d.create("a"), d.create("b")
	d.do(client(1), Request{Op: Create, Name: []byte("g"), Policy: Broadcast}, cserr.OK)
	for _, queue := range []string{"a", "b"} {
		d.do(client(1), Request{Op: Insert, Name: []byte("g"), Queue: []byte(queue)}, cserr.OK)
	}
	d.post("g", "all", 0)
	m := d.peek(1, a, "all")
	d.ack(1, b, m, 1)
	d.ack(1, a, m, 0)

	sender := d.do(client(3), Request{Op: Send, Name: []byte("a"), Message: &Message{Data: []byte("?")}, WantsReply: true}, cserr.OK).ID
	if m = d.peek(1, a, "?"); m.Waiter() != sender {
		t.Errorf("sender %d, want %d", m.Waiter(), sender)
	}
	d.ack(1, a, m, 0)
}

func TestLoadReportsGroupChanges(t *testing.T) {
	d, behind := newDesk(t), newDesk(t)
	change := func(op Op, group, queue string) {
		d.do(client(1), Request{Op: op, Name: []byte(group), Queue: []byte(queue), Policy: RoundRobin}, cserr.OK)
	}
	d.create("a")
	d.create("b")
	for _, group := range []string{"changed", "deleted", "same"} {
		change(Create, group, "")
		change(Insert, group, "a")
	}
	if err := behind.Load(d.snapshot()); err != nil {
		t.Fatal(err)
	}
	change(Remove, "changed", "a")
	change(Insert, "changed", "b")
	change(Delete, "deleted", "")
	if err := behind.Load(d.snapshot()); err != nil {
		t.Fatal(err)
	}
	if want := []string{"changed-a", "changed+b", "deleted "}; !slices.Equal(behind.text, want) {
		t.Errorf("got %q, want %q", behind.text, want)
	}
}
