package ipcmsg

import (
	"encoding/binary"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// The view service tells a client what other nodes know. 3.1 does not have it, and drops its messages
// without a word.
const (
	ServiceView = 32
	IPCNameView = "view"

	ViewReqAsk      = 0
	ViewEventAnswer = 0
	ViewEventEnd    = 1

	ExecViewAsk    = 0
	ExecViewAnswer = 1
)

// ViewPatternsMax bounds the patterns of one question in bytes.
const ViewPatternsMax = 4096

// View is what a node tells.
type View struct {
	Node    uint32   `json:"node"`
	Quorate bool     `json:"quorate"`
	Ring    string   `json:"ring,omitempty"`
	Members []uint32 `json:"members,omitempty"`
	// Changes are the last rings, the newest one last. Only the node that was asked is sure to tell them.
	Changes []ViewChange `json:"changes,omitempty"`
	// Keys are those that were asked for, of both maps. Numbers are decimal.
	Keys map[string]string `json:"keys,omitempty"`
	// Cut says that some keys did not fit.
	Cut bool `json:"cut,omitempty"`
	// Alone says that the ring stood still, so no other node was asked. Only the node that was asked tells it.
	Alone bool `json:"-"`
}

// ViewChange is a ring that was formed.
type ViewChange struct {
	Ring    string   `json:"ring" handover:"Ring"`
	Members []uint32 `json:"members" handover:"Members"`
	Joined  []uint32 `json:"joined,omitempty" handover:"Joined"`
	Left    []uint32 `json:"left,omitempty" handover:"Left"`
	// Ago is when that was, Took how long there was no ring before. Both are milliseconds.
	Ago  int64 `json:"ago_ms" handover:"Ago"`
	Took int64 `json:"took_ms" handover:"Took"`
	// Reason is why the ring before has ended.
	Reason string `json:"reason,omitempty" handover:"Reason"`
}

// ViewAskRequest asks all nodes for keys. Patterns are those of a shell, one in a line.
type ViewAskRequest struct{ Patterns string }

// ParseViewAskRequest reads the request.
func ParseViewAskRequest(b []byte) (ViewAskRequest, error) {
	if err := atLeast(b, RequestHeaderSize, "view request"); err != nil {
		return ViewAskRequest{}, err
	}
	if len(b) > RequestHeaderSize+ViewPatternsMax {
		return ViewAskRequest{}, fmt.Errorf("view request: %w", ErrLength)
	}
	return ViewAskRequest{Patterns: string(b[RequestHeaderSize:])}, nil
}

// Append appends the request.
func (r ViewAskRequest) Append(dst []byte) []byte {
	dst = RequestHeader{ID: ViewReqAsk, Size: int32(RequestHeaderSize + len(r.Patterns))}.Append(dst)
	return append(dst, r.Patterns...)
}

// ViewAskResponse says which node was asked. Its own answer is one of the events.
type ViewAskResponse struct {
	Error cserr.Error
	Node  uint32
}

const viewAskResponseSize = ResponseHeaderSize + 8

// ParseViewAskResponse reads the response.
func ParseViewAskResponse(b []byte) (r ViewAskResponse, err error) {
	h, err := ParseResponseHeader(b)
	if err != nil || h.bareError(b, viewAskResponseSize) {
		return ViewAskResponse{Error: h.Error}, err
	}
	if err := atLeast(b, viewAskResponseSize, "view response"); err != nil {
		return r, err
	}
	return ViewAskResponse{Error: h.Error, Node: getu32(b, ResponseHeaderSize)}, nil
}

// Append appends the response.
func (r ViewAskResponse) Append(dst []byte) []byte {
	dst, m := extend(dst, viewAskResponseSize)
	putResponseHeader(m, ViewReqAsk, viewAskResponseSize, r.Error)
	ne.PutUint32(m[ResponseHeaderSize:], r.Node)
	return dst
}

// AppendViewAnswerEvent appends the event with the answer of one node. See [ViewAnswer] for its form.
func AppendViewAnswerEvent(dst, answer []byte) []byte {
	dst = ResponseHeader{ID: ViewEventAnswer, Size: int32(ResponseHeaderSize + len(answer)), Error: cserr.OK}.Append(dst)
	return append(dst, answer...)
}

// AppendViewEndEvent appends the event that follows the last answer. The error is OK, TryAgain if the ring has changed since the
// question, or Timeout if the ring did not take the question.
func AppendViewEndEvent(dst []byte, e cserr.Error) []byte {
	return ResponseHeader{ID: ViewEventEnd, Size: ResponseHeaderSize, Error: e}.Append(dst)
}

const execViewFixed = RequestHeaderSize + 16

// ExecViewMsg is a question to all nodes, or the answer of one: conn @16, node @24, question @28, bytes @32.
type ExecViewMsg struct {
	// Conn is the connection of the client, on the node that has asked.
	Conn uint64
	// Node is who has asked. It is 0 in a question.
	Node uint32
	// Question tells the questions of a node apart, and the answers to them. Early releases always have 0.
	Question uint32
	Body     []byte // see ViewQuestion and ViewAnswer
}

// ParseExecView reads either message.
func ParseExecView(b []byte, order binary.ByteOrder) (ExecViewMsg, error) {
	if err := atLeast(b, execViewFixed, "view message"); err != nil {
		return ExecViewMsg{}, err
	}
	return ExecViewMsg{Conn: order.Uint64(b[16:]), Node: order.Uint32(b[24:]), Question: order.Uint32(b[28:]), Body: b[execViewFixed:]}, nil
}

// Append appends the message. function is ExecViewAsk or ExecViewAnswer.
func (x ExecViewMsg) Append(dst []byte, function uint16, order binary.ByteOrder) []byte {
	dst, m := extendExec(dst, MakeExecID(ServiceView, function), execViewFixed+len(x.Body), order)
	order.PutUint64(m[16:], x.Conn)
	order.PutUint32(m[24:], x.Node)
	order.PutUint32(m[28:], x.Question)
	copy(m[execViewFixed:], x.Body)
	return dst
}
