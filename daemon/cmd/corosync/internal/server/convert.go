package server

import (
	"cmp"
	"fmt"
	"io"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/convert"
	"github.com/corosync-go/corosync/daemon/internal/conf/lint"
)

// Convert prints the file at path in a form that this daemon accepts, and returns the exit code. nodes are the operands of
// corosync --convert.
func Convert(path string, nodes []string, stdout, stderr io.Writer) int {
	path = cmp.Or(path, config.DefaultPath)
	text, err := config.OS{}.ReadFile(path)
	var notes []string
	if err == nil {
		text, notes, err = convert.Convert(path, text, nodes)
	}
	if err == nil {
		_, err = stdout.Write(text)
	}
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "corosync --convert:", err)
		return exitMainConfig
	}
	for _, p := range lint.Check("output", text, nil) {
		_, _ = fmt.Fprintln(stderr, p)
	}
	if len(notes) == 0 {
		_, _ = fmt.Fprintln(stderr, path, "needs no conversion.")
		return ExitOK
	}
	for _, note := range notes {
		_, _ = fmt.Fprintln(stderr, "-", note)
	}
	_, _ = fmt.Fprintln(stderr, "Check the result with corosync -t -c FILE. It cannot form a ring with nodes that use the old file, "+
		"so stop all nodes before you install it.")
	return ExitOK
}
