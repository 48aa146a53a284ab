// Package snapshot encodes the state of a component as JSON that cannot lose data silently.
//
// encoding/json names fields after Go identifiers, and ignores missing and unknown ones. After a rename, the next
// version of a component would take over with part of its state gone. Here each field needs a name in a json tag, and
// [Unmarshal] refuses whatever does not match:
//
//	type saved struct {
//		Values map[string]string `json:"values"`
//		Limit  int               `json:"limit,omitzero"` // optional
//	}
//
// Compare [Schema] with a checked-in file in a test, so that the format changes only on purpose. Strings may hold
// any bytes. docs/snapshot-format.md describes what is restored exactly, versions and migrations.
package snapshot
