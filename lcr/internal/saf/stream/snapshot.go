package stream

import (
	"io"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
)

// Snapshot is a reader of encoded values. All of them are added before it is read. The zero value is empty.
type Snapshot struct {
	pack.Writer // the values after the last list

	lists  []list
	buffer pack.Writer
	unread []byte
}

// list is a list of items and the values before it.
type list struct {
	head   []byte
	next   int
	length int
	encode func(i int, w *pack.Writer)
}

// List adds a count and the items. The snapshot owns the slice, and the items must not change any more.
func List[T any](s *Snapshot, items []T, encode func(T, *pack.Writer)) {
	if s.Uint(uint64(len(items))); len(items) == 0 {
		return
	}
	s.lists = append(s.lists, list{head: s.Writer, length: len(items), encode: func(i int, w *pack.Writer) {
		encode(items[i], w)
		clear(items[i : i+1]) // the state may have dropped it
	}})
	s.Writer = nil
}

// Read implements [io.Reader].
func (s *Snapshot) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if len(s.unread) == 0 && !s.advance() {
			return n, io.EOF
		}
		copied := copy(p[n:], s.unread)
		s.unread, n = s.unread[copied:], n+copied
	}
	return n, nil
}

// advance makes the next piece unread, and reports whether there was one.
func (s *Snapshot) advance() bool {
	if len(s.lists) == 0 {
		s.unread, s.Writer = s.Writer, nil
		return len(s.unread) > 0
	}
	l := &s.lists[0]
	if l.head != nil {
		s.unread, l.head = l.head, nil
		return true
	}
	s.buffer = s.buffer[:0]
	l.encode(l.next, &s.buffer)
	s.unread = s.buffer
	if l.next++; l.next == l.length {
		s.lists = s.lists[1:]
	}
	return true
}
