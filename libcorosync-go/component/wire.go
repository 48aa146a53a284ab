package component

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Frames between client and server: length of the rest, kind, number of the request, body.
const (
	headSize = 4 + 1 + 8
	// MaxMessage is the longest change, question, answer or event in bytes.
	MaxMessage = 16 << 20
)

type kind byte

const (
	kindHello   kind = 1 + iota // version of this protocol; number: session to go on with, or 0. Answer: version of the service; number: session
	kindChange                  // and its answer
	kindAsk                     // and its answer
	kindStatus                  // and its answer: lines "key value"
	kindRefused                 // answer: code, text
	kindEvent
	kindMoved    // another process has the service now: connect again. Number: 1 if kindReleased will follow
	kindForce    // and its empty answer
	kindReleased // the old process has sent all events up to the adoption
	kindRead     // and its answer

	// Backups. Each has a response of its own kind.
	kindEstimate // precedes the others. Response: the size, as a varint
	kindSave     // takes a snapshot
	kindDownload // response: the next part, or nothing at the end
	kindUpload   // a part
	kindRestore  // event: path of the previous state. Response: the token, and a cause if the result is not known
)

// protocol is the body of the first frame.
const protocol = "corosync component 1"

var errFrame = errors.New("malformed frame")

func frame(k kind, number uint64, body []byte) []byte {
	b := make([]byte, headSize, headSize+len(body))
	binary.LittleEndian.PutUint32(b, uint32(headSize-4+len(body)))
	b[4] = byte(k)
	binary.LittleEndian.PutUint64(b[5:], number)
	return append(b, body...)
}

// readFrame reads one frame. The body is new memory.
func readFrame(r io.Reader) (k kind, number uint64, body []byte, err error) {
	return readFrameUpTo(r, MaxMessage)
}

// readFrameUpTo is readFrame, but discards what a body has beyond limit.
func readFrameUpTo(r io.Reader, limit int64) (k kind, number uint64, body []byte, err error) {
	var head [headSize]byte
	if _, err = io.ReadFull(r, head[:]); err != nil {
		return 0, 0, nil, err
	}
	n := int64(binary.LittleEndian.Uint32(head[:])) - (headSize - 4)
	if n < 0 || n > MaxMessage {
		return 0, 0, nil, errFrame
	}
	body = make([]byte, min(n, limit))
	if _, err = io.ReadFull(r, body); err == nil && n > limit {
		_, err = io.CopyN(io.Discard, r, n-limit)
	}
	return kind(head[4]), binary.LittleEndian.Uint64(head[5:]), body, err
}

// Errors of a service that has not done what was asked.
var (
	// ErrNoQuorum says that this part of the cluster is too small. Nothing was done.
	ErrNoQuorum = member.ErrNoQuorum
	// ErrLost says that the connection to the service is over: it has ended, or the other nodes went
	// on without this one. Changes without an answer may have been made or not.
	ErrLost = errors.New("the connection to the service is lost")
	// ErrTooLong says that a message has more than MaxMessage bytes.
	ErrTooLong = fmt.Errorf("the message is too long; the limit is %d MiB", MaxMessage>>20)
	// ErrAccess says that the service does not serve this user.
	ErrAccess = errors.New("permission denied")
)

// codes are the first byte of a refusal.
var codes = map[byte]error{1: ErrNoQuorum, 2: ErrLost, 3: ErrTooLong, 4: ErrAccess}

func refusal(err error) []byte {
	if waiting, ok := err.(waitingError); ok { // release 06049e7 reads it as ErrNoQuorum
		return append([]byte{1}, waiting...)
	}
	for code, e := range codes {
		if errors.Is(err, e) {
			return []byte{code}
		}
	}
	return append([]byte{0}, err.Error()...)
}

func refused(body []byte) error {
	if len(body) == 0 {
		return errFrame
	}
	if body[0] == 1 && len(body) > 1 {
		return waitingError(body[1:])
	}
	if err := codes[body[0]]; err != nil {
		return err
	}
	return fmt.Errorf("service error: %s", body[1:])
}

// address is the socket of a service. It is abstract, so that it belongs to the network of the
// cluster node, as those of the daemon do.
func address(name string) *net.UnixAddr {
	return &net.UnixAddr{Net: "unix", Name: "@corosync-component-" + name}
}

// Group is the process group of a service.
func Group(name string) []byte { return []byte(ipcmsg.ComponentGroupPrefix + name) }
