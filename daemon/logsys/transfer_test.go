package logsys

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

func withBlackbox(size int) *System {
	s := new(System)
	s.blackbox.Store(newBlackbox(size))
	return s
}

// After any number of transfers, a blackbox has the records of one that was never transferred.
func TestBlackboxTransfer(t *testing.T) {
	const size, piece = 16 << 10, 1000
	reference, current, count := withBlackbox(size), withBlackbox(size), 0
	log := func(records int) {
		for range records {
			count++
			r := &Record{Text: fmt.Sprint("record ", count, strings.Repeat(".", count%7))}
			reference.blackbox.Load().add(r)
			current.blackbox.Load().add(r)
		}
	}
	for generation := range 50 {
		log(30)
		next, cursor := withBlackbox(size), BlackboxCursor{}
		for i := 0; ; i++ {
			if log(2); i == 3 && generation%10 == 9 {
				log(1000) // overtakes the cursor
			}
			var records []byte
			records, cursor = current.ExportBlackbox(cursor, piece)
			if err := next.ImportBlackbox(records); err != nil {
				t.Fatal(err)
			}
			if len(records) < piece {
				break
			}
		}
		current = next
		got, _ := current.ExportBlackbox(BlackboxCursor{}, size)
		want, _ := reference.ExportBlackbox(BlackboxCursor{}, size)
		if !bytes.Equal(got, want) || !bytes.Contains(got, fmt.Append(nil, "record ", count)) {
			t.Fatalf("generation %d: %d bytes differ from the %d expected", generation, len(got), len(want))
		}
	}
}

func TestBlackboxImportRefusesTruncatedRecords(t *testing.T) {
	s := withBlackbox(blackboxBytes)
	s.blackbox.Load().add(&Record{Text: "text"})
	record, _ := s.ExportBlackbox(BlackboxCursor{}, 1)
	for n := 1; n < len(record); n++ {
		if s.ImportBlackbox(record[:n]) == nil || s.ImportBlackbox(bytes.Repeat([]byte{0xff}, n)) == nil {
			t.Errorf("%d bytes are accepted", n)
		}
	}
}
