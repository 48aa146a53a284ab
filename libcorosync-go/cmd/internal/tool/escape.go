package tool

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/internal/printable"
)

// Escape returns b with backslashes doubled and other bytes than printable
// ASCII as \xHH. Bytes above 0x7f come out as \xFFFFFFHH: the C tools print a
// signed character, and scripts may have learned to read that.
func Escape(b []byte) string { return escape(b, true) }

// EscapeJSON is Escape for JSON, which no older script reads: all bytes are \xHH.
func EscapeJSON(b []byte) string { return escape(b, false) }

// Printable replaces the characters that a terminal would interpret.
func Printable(text string) string { return printable.Text(text) }

// PrintableJSON escapes those characters in a JSON document.
func PrintableJSON(document string) string { return printable.JSON(document) }

func escape(b []byte, signed bool) string {
	var s strings.Builder
	for _, c := range b {
		switch {
		case c == '\\':
			s.WriteString(`\\`)
		case c >= ' ' && c < 0x7f:
			s.WriteByte(c)
		case !signed:
			fmt.Fprintf(&s, `\x%02X`, c)
		default:
			fmt.Fprintf(&s, `\x%02X`, uint32(int8(c)))
		}
	}
	return s.String()
}
