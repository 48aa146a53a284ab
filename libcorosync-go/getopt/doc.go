// Package getopt reads command lines as getopt_long of the GNU C library does. Scripts depend on its habits, and no Go flag
// package has them all:
//
//   - grouped short options; option arguments attached or separate
//   - abbreviated long options; options after operands
//   - its error messages
//
// It does not know what options mean. A Parser is used by one goroutine, and does no I/O but write the messages.
//
// It is a low-level package that the daemon and the tools share.
package getopt
