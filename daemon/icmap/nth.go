package icmap

import "fmt"

// NthName returns the part of a key that stands for the nth of several sibling objects with one name, counted from 1. XML and the
// object database of corosync 1.x allow such siblings. The first keeps its name, and the others sort behind it in their order.
func NthName(name string, n int) string {
	if n == 1 {
		return name
	}
	return fmt.Sprintf("%s:%04d", name, n)
}
