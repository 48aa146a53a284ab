// Package handover is the former location of the live-upgrade state codec.
//
// Deprecated: Use github.com/corosync-go/corosync/lcr/handover. The types and errors of both packages are identical.
package handover

import "github.com/corosync-go/corosync/lcr/handover"

// Format is [handover.Format].
const Format = handover.Format

// The errors of the codec.
var (
	ErrFormat = handover.ErrFormat
	ErrLater  = handover.ErrLater
	ErrSchema = handover.ErrSchema
)

// State is [handover.State].
type State = handover.State

// Save calls [handover.Save].
func Save() *State { return handover.Save() }

// Open calls [handover.Open].
func Open(data []byte, files []int) (*State, error) { return handover.Open(data, files) }

// Restore calls [handover.Restore].
//
// Deprecated: Use [handover.Open].
func Restore(data []byte, files []int) (*State, error) { return handover.Restore(data, files) }
