package replica

import (
	"encoding/binary"
	"errors"
)

// kind is the first byte of a message. Values from 0x80 belong to the host.
type kind byte

const (
	kindRound  kind = 1 + iota // nonce
	kindHere                   // nonce, stamp
	kindPart                   // nonce, size of the whole, offset, bytes
	kindChange                 // client, number, change
	kindGone                   // client
	kindAdopt                  // client
	kindQuorum                 // ring

	// Protocol 2. Each begins with the nonce of the round.
	kindAccept    // heartbeat
	kindChunk     // 1 for the last one, bytes of an image
	kindConfirm   // index of an event
	kindRetry     // begins another round
	kindRetire    // the sender is about to exit; 1 may follow if it is being unloaded
	kindHeartbeat // time of sending, duration of the lease
	kindExpire    // member, client
	kindResume    // unknown leases have ended
	kindBatch     // events, each with its length

	// Protocol 3. Each begins with the nonce of the round.
	kindAgree  // kindAccept for a plan of protocol 3
	kindSkip   // members whose reports the round does not wait for
	kindSuffix // 1 for the last one, or 2 if an image follows it; bytes of the events that receivers have missed
	kindPause  // no later event is applied in this session
	kindPaused // the response: the version of the service, as text
)

// kindBarrier has a number, and concerns only its sender; see barrier. It is valid under each protocol.
const kindBarrier kind = 0x40

// fixedSize is the number of bytes that must follow the nonce, for the messages that only one protocol parses.
var fixedSize = map[kind]int{kindPart: 2 * 8, kindSuffix: 8}

// isEvent reports a kind of message that has a place in the history.
func (k kind) isEvent() bool { return k == kindChange || k == kindGone || k == kindAdopt }

// PartSize is how much of a saved state travels in one message.
const PartSize = 128 << 10

var errMessage = errors.New("malformed message")

// reader takes numbers from the front of a message. After the first one that is missing it fails.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) u64() uint64 {
	if len(r.b) < 8 {
		r.b, r.bad = nil, true
		return 0
	}
	v := binary.LittleEndian.Uint64(r.b)
	r.b = r.b[8:]
	return v
}

// bytes takes a length and so many bytes.
func (r *reader) bytes() []byte {
	n := r.u64()
	if r.bad || n > uint64(len(r.b)) {
		r.b, r.bad = nil, true
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

func message(k kind, numbers ...uint64) []byte {
	b := make([]byte, 0, 1+8*len(numbers))
	b = append(b, byte(k))
	for _, n := range numbers {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	return b
}

func appendBytes(b, v []byte) []byte {
	return append(binary.LittleEndian.AppendUint64(b, uint64(len(v))), v...)
}
