// Package statefile keeps a small file up to date without blocking the event loop.
//
// Each write replaces the whole file atomically and durably, so a power failure leaves the old or the new content.
package statefile
