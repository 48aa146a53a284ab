package tool

import (
	"encoding/json"
	"net/netip"
	"unicode/utf8"

	"github.com/corosync-go/corosync/libcorosync-go/getopt"
)

// Output is what the parser returns for an option of [OutputOptions].
const Output rune = 0x100

// OutputOptions are for the parsers of tools whose output programs can have as JSON. Its form is
// stable and described in corosync_json(7).
var OutputOptions = []getopt.Long{{Name: "output", Arg: true, Short: Output}}

// SetOutput takes the argument of --output; false after a message.
func (e *Env) SetOutput(word string) bool {
	switch word {
	case "text", "json":
		e.JSON = word == "json"
		return true
	}
	e.Errorf("--output must be text or json, not %q\n", word)
	return false
}

// Sayf writes what only people read: to standard output, or to standard error if that has JSON.
func (e *Env) Sayf(format string, args ...any) {
	if e.JSON {
		e.Errorf(format, args...)
	} else {
		e.Printf(format, args...)
	}
}

// WriteJSON writes a document with line breaks. If Live is set, it is one line and leaves at once.
func (e *Env) WriteJSON(v any) {
	out := json.NewEncoder(e.Stdout)
	out.SetEscapeHTML(false)
	if !e.Live {
		out.SetIndent("", "  ")
	}
	if err := out.Encode(v); err != nil {
		e.Errorf("Could not write JSON: %v\n", err) // the last flush fails too, and the tool with it
	}
	if e.Live {
		e.Stdout.Flush()
	}
}

// Base64 is the JSON of bytes that are no text.
type Base64 struct {
	Base64 []byte `json:"base64"`
}

// JSONText is the JSON of bytes that should be text: a string, or [Base64] if they are not UTF-8.
func JSONText(b []byte) any {
	if utf8.Valid(b) {
		return string(b)
	}
	return Base64{b}
}

// AddrList is the JSON of the addresses of a node: one for each link, "" for a link without one.
func AddrList(addrs []netip.Addr) []string {
	list := make([]string, len(addrs))
	for i, a := range addrs {
		if a.IsValid() && !a.IsUnspecified() {
			list[i] = a.String()
		}
	}
	return list
}
