package srp

import "time"

const (
	// The estimate of an unloaded rotation expires when all rotations, and at least driftSamples, have taken more than
	// twice as long for driftTime.
	driftTime    = time.Second
	driftSamples = 8

	// One frame per member does not explain a slowRotation.
	slowRotation = 5 * time.Millisecond
)

// drift notices that the round trip has risen. Counting tokens is not enough: the slower the ring, the longer that takes.
type drift struct {
	elapsed  time.Duration
	samples  int
	shortest time.Duration
	// unloaded is set once a rotation has carried too little for the ring's own traffic to be the cause.
	unloaded bool
}

// observe takes a rotation. It returns the new estimate if base has expired, and otherwise 0.
func (d *drift) observe(rotation, base time.Duration, unloaded bool) (estimate time.Duration) {
	if rotation <= 2*base {
		*d = drift{}
		return 0
	}
	if d.samples == 0 || rotation < d.shortest {
		d.shortest = rotation
	}
	d.elapsed, d.samples, d.unloaded = d.elapsed+rotation, d.samples+1, d.unloaded || unloaded
	if d.elapsed >= driftTime && d.samples >= driftSamples && d.unloaded {
		estimate, *d = d.shortest, drift{}
	}
	return estimate
}

// age replaces an expired estimate. It must not be given a rotation in which the token was held.
func (p *pace) age(rotation time.Duration, unloaded bool) {
	if estimate := p.drift.observe(rotation, p.base(), unloaded); estimate != 0 {
		p.least, p.took, p.careful = estimate, estimate, false
	}
}
