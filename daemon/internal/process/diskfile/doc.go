// Package diskfile has the file operations that the daemon and its tools share. They block.
package diskfile
