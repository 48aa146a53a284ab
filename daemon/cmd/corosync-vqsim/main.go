package main

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"os"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

const usage = `Usage: corosync-vqsim [OPTION]...
Simulate votequorum. Commands are read from standard input; "help" lists them.

Options:
  -c FILE      read nodes and votes from this corosync.conf
  -o FILE      write the nodes' reports to FILE instead of standard output
  -n           print each report as it arrives, not all states after each command
  -h, --help   print this help
  --version    print the version of corosync-go

See corosync-vqsim(8).
`

// options are the settings of the command line.
type options struct {
	conf, output string
	noWait       bool
}

// parse reads the options. ok is false if only the usage text is wanted. As in 3.1 that is no failure, not even for an
// unknown option.
func parse(args []string) (o options, ok bool) {
	f := flag.NewFlagSet("corosync-vqsim", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.StringVar(&o.conf, "c", config.DefaultPath, "")
	f.StringVar(&o.output, "o", "", "")
	f.BoolVar(&o.noWait, "n", false, "")
	return o, f.Parse(args) == nil
}

func main() {
	version.HandleFlag("corosync-vqsim")
	o, ok := parse(os.Args[1:])
	if !ok {
		fmt.Print(usage)
		return
	}
	if err := run(o); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(o options) (err error) {
	out := os.Stdout
	if o.output != "" {
		if out, err = os.Create(o.output); err != nil {
			return err
		}
		defer func() {
			if cerr := out.Close(); err == nil {
				err = cerr
			}
		}()
	}
	s, err := newSim(o.conf, out, os.Stderr, !o.noWait, logsys.DiscardAll())
	if err != nil {
		return err
	}
	if err := s.boot(); err != nil {
		return err
	}
	prompt := "#vqsim> "
	if info, err := os.Stdin.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		prompt = "vqsim> "
	}
	lines := bufio.NewScanner(os.Stdin)
	for fmt.Print(prompt); lines.Scan(); fmt.Print(prompt) {
		if s.command(lines.Text()); s.quit {
			return nil
		}
	}
	return lines.Err()
}
