package votequorum

// cmanDeviceName is the name under which libcman registers a quorum device, such as qdiskd's disk.
const cmanDeviceName = "cman-qdisk"

// deviceVotesPerRing reports whether a membership change must wait for the device's vote on the new ring.
//
// CMAN's devices know nothing of rings: their vote lasts until its timeout. A wait would also always run into sync_timeout,
// because they query other services before each poll, and those do not respond during a synchronization.
func (e *Engine) deviceVotesPerRing() bool { return e.qdeviceName != cmanDeviceName }
