// Package faults draws random faults from the catalogue in daemon/lab/fault.
//
// [Draw] turns a seed into a [Scenario] of lasting faults and traffic, and [DrawAny] adds passing faults.
// [MeasureGaps] rates the deliveries of a run.
// A [Sequence] starts and repairs short, overlapping faults. The package uses no clock, goroutine or file.
package faults
