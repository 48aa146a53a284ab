package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// option is one option of the command line in getopt's order.
type option struct {
	name  byte
	value string
}

// longOption is an option without a short form or a value.
type longOption struct {
	Name string
	code byte
}

var longOptions = []longOption{{Name: "convert", code: convertOption}, {Name: "serve-confdb", code: confdbOption}}

// getopt splits args as getopt(3) does for spec. Options may be grouped (-ft), and an argument may follow at once (-cFILE).
// Words that are no options are returned as operands, and "--" ends.
//
// ok is false at the first error. The error is written to w in getopt's words. The options before it are returned.
//
// Scripts that call corosync were written against getopt. The flag package differs in grouping, order and texts.
func getopt(prog, spec string, args []string, w io.Writer) (opts []option, ok bool) {
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		if arg == "--" {
			return opts, true
		}
		if arg == "--help" {
			return append(opts, option{name: helpOption}), true
		}
		if i := slices.IndexFunc(longOptions, func(o longOption) bool { return arg == "--"+o.Name }); i >= 0 {
			opts = append(opts, option{name: longOptions[i].code})
			continue
		}
		if len(arg) < 2 || arg[0] != '-' {
			opts = append(opts, option{operand, arg})
			continue
		}
		for i := 1; i < len(arg); i++ {
			c := arg[i]
			at := strings.IndexByte(spec, c)
			if c == ':' || at < 0 {
				fmt.Fprintf(w, "%s: invalid option -- '%c'\n", prog, c)
				return opts, false
			}
			if at+1 == len(spec) || spec[at+1] != ':' {
				opts = append(opts, option{name: c})
				continue
			}
			switch {
			case i+1 < len(arg):
				opts = append(opts, option{c, arg[i+1:]})
			case len(args) > 0:
				opts = append(opts, option{c, args[0]})
				args = args[1:]
			default:
				fmt.Fprintf(w, "%s: option requires an argument -- '%c'\n", prog, c)
				return opts, false
			}
			break
		}
	}
	return opts, true
}
