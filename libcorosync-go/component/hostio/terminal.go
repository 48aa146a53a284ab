package hostio

import (
	"io"

	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
)

// TerminalWidth returns the columns of w, or 0 if it is not a terminal.
func TerminalWidth(w io.Writer) int { return termtext.Width(w) }

// Table aligns lines of tab-separated cells.
type Table = termtext.Table

// NewTable returns a table that fits into width columns without breaking words. With 0, each row stays one line.
func NewTable(out io.Writer, width int) *Table { return termtext.NewTable(out, width) }

// FitHelp returns a replacement for cli.HelpPrinter that wraps its output on a terminal.
func FitHelp(printer func(io.Writer, string, any)) func(io.Writer, string, any) {
	return termtext.FitHelp(printer)
}
