// Command notices prints the copyright notices and licences of the Go modules in some files and directories, as paragraphs
// of Debian's copyright format. With -spdx it prints the licence expression of those files instead.
package main
