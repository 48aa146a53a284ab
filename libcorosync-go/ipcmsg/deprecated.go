package ipcmsg

import "github.com/corosync-go/corosync/libcorosync-go/cserr"

// The number of client requests (Lib) and of messages between daemons (Exec) of each service in upstream 3.1.
//
// Deprecated: Later daemons have more. Compare an identifier with the constant of the request or message.
const (
	CmapLibFunctions       = 10
	CfgLibFunctions        = 12
	CpgLibFunctions        = 13
	QuorumLibFunctions     = 5
	VotequorumLibFunctions = 10

	CmapExecFunctions       = 1
	CfgExecFunctions        = 5
	CpgExecFunctions        = 7
	PloadExecFunctions      = 2
	VotequorumExecFunctions = 4
)

// Confdb1xFind asks for the next object of a name below another: parent u64 @16, name @24, find u64 @288.
//
// Deprecated: Use [Confdb1xRequest].
type Confdb1xFind struct {
	Parent uint64
	Name   []byte
	Find   uint64 // 0 begins
}

// ParseConfdb1xFind reads an OBJECT_FIND request.
//
// Deprecated: Use [ParseConfdb1xRequest].
func ParseConfdb1xFind(b []byte) (Confdb1xFind, error) {
	const what = "confdb 1.x object find"
	if err := atLeast(b, confdb1xRequests[Confdb1xReqObjectFind].size, what); err != nil {
		return Confdb1xFind{}, err
	}
	name, err := name1x(b, 24, what)
	return Confdb1xFind{Parent: getu64(b, 16), Name: name, Find: getu64(b, 288)}, err
}

// Append appends the request.
func (r Confdb1xFind) Append(dst []byte) []byte {
	fields := Confdb1xFields{Object: r.Parent, Name: r.Name, Find: r.Find}
	return Confdb1xRequest{ID: Confdb1xReqObjectFind, Confdb1xFields: fields}.Append(dst)
}

// Confdb1xFound is the response: object u64 @24, find u64 @32.
//
// Deprecated: Use [Confdb1xAnswer].
type Confdb1xFound struct {
	Error        cserr.Error
	Object, Find uint64
}

// ParseConfdb1xFound reads an OBJECT_FIND response.
//
// Deprecated: Use [ParseConfdb1xAnswer].
func ParseConfdb1xFound(b []byte) (Confdb1xFound, error) {
	if err := atLeast(b, confdb1xAnswers[Confdb1xResObjectFind].size, "confdb 1.x object find response"); err != nil {
		return Confdb1xFound{}, err
	}
	return Confdb1xFound{Error: cserr.Error(getu32(b, 16)), Object: getu64(b, 24), Find: getu64(b, 32)}, nil
}

// Append appends the response.
func (r Confdb1xFound) Append(dst []byte) []byte {
	fields := Confdb1xFields{Object: r.Object, Find: r.Find}
	return Confdb1xAnswer{ID: Confdb1xResObjectFind, Error: r.Error, Confdb1xFields: fields}.Append(dst)
}

// Confdb1xKeyGet asks for a key of an object: object u64 @16, key @24.
//
// Deprecated: Use [Confdb1xRequest].
type Confdb1xKeyGet struct {
	Object uint64
	Key    []byte
}

// ParseConfdb1xKeyGet reads a KEY_GET request.
//
// Deprecated: Use [ParseConfdb1xRequest].
func ParseConfdb1xKeyGet(b []byte) (Confdb1xKeyGet, error) {
	const what = "confdb 1.x key get"
	if err := atLeast(b, confdb1xRequests[Confdb1xReqKeyGet].size, what); err != nil {
		return Confdb1xKeyGet{}, err
	}
	key, err := name1x(b, 24, what)
	return Confdb1xKeyGet{Object: getu64(b, 16), Key: key}, err
}

// Append appends the request.
func (r Confdb1xKeyGet) Append(dst []byte) []byte {
	fields := Confdb1xFields{Object: r.Object, Name: r.Key}
	return Confdb1xRequest{ID: Confdb1xReqKeyGet, Confdb1xFields: fields}.Append(dst)
}

// Confdb1xValue is the response: value @24.
//
// Deprecated: Use [Confdb1xAnswer].
type Confdb1xValue struct {
	Error cserr.Error
	Value []byte // at most 256 bytes
}

// ParseConfdb1xValue reads a KEY_GET response.
//
// Deprecated: Use [ParseConfdb1xAnswer].
func ParseConfdb1xValue(b []byte) (Confdb1xValue, error) {
	const what = "confdb 1.x key get response"
	if err := atLeast(b, confdb1xAnswers[Confdb1xResKeyGet].size, what); err != nil {
		return Confdb1xValue{}, err
	}
	value, err := name1x(b, 24, what)
	return Confdb1xValue{Error: cserr.Error(getu32(b, 16)), Value: value}, err
}

// Append appends the response.
func (r Confdb1xValue) Append(dst []byte) []byte {
	fields := Confdb1xFields{Value: r.Value}
	return Confdb1xAnswer{ID: Confdb1xResKeyGet, Error: r.Error, Confdb1xFields: fields}.Append(dst)
}
