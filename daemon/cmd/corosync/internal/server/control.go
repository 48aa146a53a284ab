package server

// The control messages between a daemon and its successor, on a handover.Socket:
//
//	old -> new   a state: first the settings, then any pieces of the blackbox, later the node
//	new -> old   R  ready for the node; the text lists optional features
//	             T  the node is restored, and paused
//	             E  error
//	old -> new   G  go
//	             A  abort: the old daemon continues
//
// End of file means that the other process has died. A new daemon that has the node then continues.
const (
	lineReady = 'R'
	lineTaken = 'T'
	lineError = 'E'
	lineGo    = 'G'
	lineAbort = 'A'
)
