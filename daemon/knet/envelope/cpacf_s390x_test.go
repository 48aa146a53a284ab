//go:build cpacf

package envelope

import (
	"bytes"
	"reflect"
	"testing"
	_ "unsafe" // for go:linkname
)

//go:linkname hasCPACF crypto/internal/fips140/aes.supportsAES
var hasCPACF bool

// QEMU lacks the AES instructions of real machines. The test makes the standard library prepare for
// them, and inspects the key that they would get. TestEmulatedS390x runs it.
func TestCPACFGetsKey(t *testing.T) {
	defer func(was bool) { hasCPACF = was }(hasCPACF)
	hasCPACF = true
	key := countingBytes(32)
	c := newStdCBC(key)
	for _, mode := range []any{c.enc, c.dec} {
		if used := reflect.ValueOf(mode).Elem().FieldByName("b").FieldByName("key").Bytes(); !bytes.Equal(used, key) {
			t.Errorf("%T uses the key %x, want %x", mode, used, key)
		}
	}
}
