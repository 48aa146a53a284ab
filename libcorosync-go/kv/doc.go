// Package kv is the client of the cluster's durable key-value service, which "corosyncctl kv enable" starts.
//
// Keys and values are arbitrary bytes. Each change to a key takes the next revision of the store. All operations are
// linearizable, unless a read asks for [Stale]. docs/kv-reference.md has the guarantees and the limits.
package kv
