package ipcmsg

// CPGFlagTellTransitional in a JOIN asks for a [CPGTransitionalEvent] at the end of each ring. A C daemon sends none.
const CPGFlagTellTransitional = 1 << 30

// CPGTransitionalEvent reports a transitional configuration: the ID of the next ring, and the nodes that enter it from the
// present one. It has the layout of [CPGTotemConfchgEvent].
type CPGTransitionalEvent CPGTotemConfchgEvent

// ParseCPGTransitionalEvent reads a TRANSITIONAL event.
func ParseCPGTransitionalEvent(b []byte) (CPGTransitionalEvent, error) {
	e, err := ParseCPGTotemConfchgEvent(b)
	return CPGTransitionalEvent(e), err
}

// Append appends the event.
func (e CPGTransitionalEvent) Append(dst []byte) []byte {
	return CPGTotemConfchgEvent(e).appendAs(dst, CPGEventTransitional)
}
