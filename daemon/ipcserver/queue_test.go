package ipcserver

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestQueue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	source := make([]byte, 3*blockBytes)
	for i := range source {
		source[i] = byte(random.Uint32())
	}
	q := &queue{pool: &pool{}}
	var want [][]byte
	for round := range 600 {
		for range random.IntN(12) {
			sizes := []int{random.IntN(2 * headerBytes), random.IntN(2 * headerBytes), blockBytes + 200 - random.IntN(400), random.IntN(len(source))}
			source[random.IntN(headerBytes)]++
			m := bytes.Clone(source[:sizes[random.IntN(len(sizes))]])
			cut := min(len(m), random.IntN(2*headerBytes))
			q.push([][]byte{m[:cut], m[cut:]})
			want = append(want, m)
			q.front() // an attempt that finds the client's ring full
		}
		for ; len(want) > round%5; want = want[1:] {
			if got := slices.Concat(q.front()...); !bytes.Equal(got, want[0]) {
				t.Fatalf("round %d: a message of %d bytes has changed, and has %d", round, len(want[0]), len(got))
			}
			q.pop()
		}
		if q.count != len(want) || q.pool.used != q.held() || q.count == 0 && (q.bytes != 0 || q.plain != 0 || q.held() != 0) {
			t.Fatalf("round %d: %d of %d messages, %d bytes, %d held", round, q.count, len(want), q.bytes, q.held())
		}
		if round%7 == 0 {
			saved := q.save()
			if q.clear(); !q.restore(saved) {
				t.Fatalf("round %d: the saved queue is refused", round)
			}
		}
	}
}

// A payload of 256 MiB must fit below the warning at 480 MiB, also if sender and size change with every message.
func TestQueueMemory(t *testing.T) {
	const payload = 16 << 20
	for _, size := range []int{48, 1000, blockBytes / 2, blockBytes, 1 << 20} {
		q, data := queue{pool: &pool{}}, make([]byte, size+1)
		var head []byte
		for i := range payload / size {
			e := ipcmsg.CPGDeliverEvent{Group: []byte("g"), NodeID: uint32(i), PID: uint32(i), Payload: data[i%2:]}
			head = e.AppendHead(head[:0])
			q.push([][]byte{head, e.Payload})
		}
		if q.held() > payload+41*q.count+2*blockBytes || q.bytes > payload*480/256 {
			t.Errorf("%d messages of %d bytes take %d bytes", q.count, size, q.held())
		}
	}
}

func TestDamagedSavedQueue(t *testing.T) {
	for name, damage := range map[string]func(*savedQueue){
		"count":  func(s *savedQueue) { s.count++ },
		"bytes":  func(s *savedQueue) { s.bytes++ },
		"head":   func(s *savedQueue) { s.head = 100 },
		"length": func(s *savedQueue) { s.blocks[0][1]++ },
	} {
		q := queue{pool: &pool{}}
		q.push([][]byte{message(1, 1)})
		saved := q.save()
		damage(&saved)
		if q.clear(); q.restore(saved) {
			t.Errorf("a wrong %s is accepted", name)
		}
	}
}

func TestExcessiveBacklog(t *testing.T) {
	small, large := &conn{out: queue{plain: 1}}, &conn{out: queue{plain: maxSavedBytes}}
	if s := (&Server{queued: []*conn{large}}); s.excessiveBacklog() != nil {
		t.Error("a backlog within the limit postpones the upgrade")
	}
	if s := (&Server{queued: []*conn{small, large}}); s.excessiveBacklog() != large {
		t.Error("the largest backlog is not named")
	}
}
