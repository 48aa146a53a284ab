// Package faults is the catalogue of lasting faults and traffic patterns that the simulator and the comparison with the
// C daemon share.
//
// [Draw] turns a seed into a [Scenario], and [MeasureGaps] rates the deliveries of a run. The package only describes
// scenarios: it uses no clock, goroutine or file. Node IDs start at 1, and times count from the start of the faults.
package faults
