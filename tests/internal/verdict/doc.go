// Command verdict reads the output of go test -json. It prints the result of each package and the output of failed tests, and
// ends with the skipped tests and a command that repeats each failure.
//
// It fails if a test failed or none passed, and with -skips FILE also on a skip that the file does not list.
package main
