// Package ctxsync provides a mutex whose waiters give up when their context ends. Clients use it to serialize requests on a
// connection, where the holder may wait indefinitely for a response.
package ctxsync
