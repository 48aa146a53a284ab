package logsys

import (
	"encoding/binary"
	"errors"
)

// BlackboxCursor is a position in the blackbox. The zero value precedes the oldest record.
type BlackboxCursor struct {
	box *blackbox // a reload may replace it
	at  uint64    // in words, like blackbox.overwritten
}

// ExportBlackbox returns the records that follow a cursor, and the cursor after them. It stops once it has limit bytes.
// Each record is its length in 32 bits, and its payload padded to words, in host byte order.
func (s *System) ExportBlackbox(from BlackboxCursor, limit int) (records []byte, next BlackboxCursor) {
	b := s.blackbox.Load()
	if b == nil {
		return nil, from
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	offset := 0
	if from.box == b && from.at > b.overwritten {
		offset = int(from.at - b.overwritten)
	}
	word := func(i int) uint32 { return b.words[(b.read+offset+i)%len(b.words)] }
	records = make([]byte, 0, min(4*(b.used-offset), limit+maxImportedRecord))
	for offset < b.used && len(records) < limit {
		length := chunkHeaderWords + (int(word(0))+3)/4
		records = binary.NativeEndian.AppendUint32(records, word(0))
		for i := chunkHeaderWords; i < length; i++ {
			records = binary.NativeEndian.AppendUint32(records, word(i))
		}
		offset += length
	}
	return records, BlackboxCursor{b, b.overwritten + uint64(offset)}
}

// maxImportedRecord is far above the longest text and function name.
const maxImportedRecord = 4096

var errRecordLength = errors.New("a record has an invalid length")

// ImportBlackbox appends the result of [System.ExportBlackbox], up to the first malformed record.
func (s *System) ImportBlackbox(records []byte) error {
	b := s.blackbox.Load()
	for b != nil && len(records) > 0 {
		if len(records) < 4 {
			return errRecordLength
		}
		length := binary.NativeEndian.Uint32(records)
		end := 4 + int(length+3)&^3
		if length == 0 || length > maxImportedRecord || end > len(records) {
			return errRecordLength
		}
		b.store(records[4 : 4+length])
		records = records[end:]
	}
	return nil
}
