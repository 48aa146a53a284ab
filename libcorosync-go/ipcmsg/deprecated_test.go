package ipcmsg

import (
	"reflect"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// The parsers use fixed offsets and Append uses the current encoder, so a round trip compares the two.
func TestDeprecatedConfdb(t *testing.T) {
	checkDeprecated(t, Confdb1xFind{Parent: Confdb1xRoot, Name: []byte("totem\x00"), Find: 7}, ParseConfdb1xFind, 2, 296)
	checkDeprecated(t, Confdb1xFound{Error: cserr.OK, Object: 5, Find: 8}, ParseConfdb1xFound, 2, 40)
	checkDeprecated(t, Confdb1xKeyGet{Object: 5, Key: []byte("token")}, ParseConfdb1xKeyGet, 4, 288)
	checkDeprecated(t, Confdb1xValue{Error: cserr.Access, Value: []byte("3000")}, ParseConfdb1xValue, 4, 288)
}

func checkDeprecated[M interface{ Append([]byte) []byte }](t *testing.T, want M, parse func([]byte) (M, error), id int32, size int) {
	t.Helper()
	b := want.Append(nil)
	if len(b) != size || geti32(b, 0) != id {
		t.Fatalf("%T has id %d and %d bytes, want %d and %d", want, geti32(b, 0), len(b), id, size)
	}
	if got, err := parse(b); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	if _, err := parse(b[:size-1]); err == nil {
		t.Errorf("a truncated %T is accepted", want)
	}
}
