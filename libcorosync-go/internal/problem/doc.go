// Package problem interprets the key runtime.components.NAME.problem, in which the daemon publishes why a service is
// not serving.
package problem
