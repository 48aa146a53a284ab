// Package fdlimit divides the daemon's file descriptors between client connections and zero-copy buffers.
package fdlimit
