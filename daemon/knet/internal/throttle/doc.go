// Package throttle limits tunnelled traffic, which shares the links and the event loop with the cluster's own messages.
// A [Window] bounds the queue that it builds in the network, and a [Budget] its share of the loop's time.
package throttle
