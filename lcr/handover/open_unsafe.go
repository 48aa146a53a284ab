package handover

import (
	"reflect"
	"unsafe"
)

// open returns a field so that it can be read and set, whether it is exported or not.
func open(v reflect.Value) reflect.Value {
	if v.CanSet() {
		return v
	}
	return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
}
