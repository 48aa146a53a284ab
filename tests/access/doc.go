// Package access tests what a read-only user can and cannot do with a real daemon, at the level of single requests.
package access
