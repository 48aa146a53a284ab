package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
)

const notice = `note: %v.
note: The C libraries get the unpatched Go runtime. Pacemaker, dlm_controld and sbd work with it, but each client
note: reserves 1.2 GB of address space, needs about 35 MB more if it locks its memory, and obeys GODEBUG and GOGC.
note: See "The unpatched runtime" in docs/c-api.md.
`

type options struct {
	runtime string
	tags    string
	without int
	args    []string // of go build
}

func main() {
	var o options
	list := flag.Bool("list", false, "print the test and the purpose of each patch, and exit")
	command := flag.String("go", "go", "the go command")
	arch := flag.String("arch", "", "the target's GOARCH")
	flag.StringVar(&o.runtime, "runtime", "auto", "patched, unpatched, or auto: patched where that is tested and works")
	flag.StringVar(&o.tags, "tags", "", "build tags")
	flag.IntVar(&o.without, "without", -1, "the index of a patch to leave out")
	flag.Parse()
	o.args = flag.Args()
	if *list {
		for _, p := range patches {
			fmt.Printf("%s\t%s\n", p.test, p.why)
		}
		return
	}
	t, err := findToolchain(*command, *arch)
	if err == nil {
		err = buildCore(t, o, os.Stderr)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "building the C libraries:", err)
		os.Exit(1)
	}
}

func buildCore(t toolchain, o options, notices io.Writer) error {
	selected := slices.Clone(patches)
	if o.without >= 0 && o.without < len(selected) {
		selected = slices.Delete(selected, o.without, o.without+1)
	}
	var reason error
	switch o.runtime {
	case "patched":
		return t.buildPatched(selected, o.tags, o.args...)
	case "unpatched":
		reason = fmt.Errorf("RUNTIME is %s", o.runtime)
	case "auto":
		if reason = checkKnown(t); reason == nil {
			if reason = t.buildPatched(selected, o.tags, o.args...); reason == nil {
				return nil
			}
		}
	default:
		return fmt.Errorf("RUNTIME is %q, want auto, patched or unpatched", o.runtime)
	}
	if err := t.build(o.tags, o.args...); err != nil {
		return err
	}
	_, err := fmt.Fprintf(notices, notice, reason)
	return err
}
