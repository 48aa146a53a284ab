// Package instance lets a context select a daemon in this process instead of the host's. Code that connects again later
// must keep the instance of its first context.
package instance
