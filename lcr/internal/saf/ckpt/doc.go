// Package ckpt is the checkpoint service of the SA Forum (CKPT, B.01.01) as a state that all nodes keep equal.
//
// A checkpoint has a name and sections with data. Programs write them, and read them on any node, also after the death of
// the program or its node.
//
// # Rules
//
//   - A checkpoint is known by its id. Its name is free again once it has been unlinked, while it lives on for those who
//     have it open.
//   - A checkpoint that nobody has open lives for its retention time, then it is gone. A section is gone at its expiration.
//   - A write is whole or has no effect. Its answer says that it is in the common order.
//
// # Time
//
// The state has no clock. [State.Due] says when something is to expire. Then one node sends [Tick] with its time, and all
// of them remove the same. So a change of the membership stops no timer.
package ckpt
