// Package printable makes text from other nodes and processes safe to print.
package printable
