// Package fenceclient is the client side of the fencing service that packages component and fence share.
package fenceclient
