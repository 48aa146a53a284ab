package ctl

import (
	"cmp"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/getopt"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

const (
	lockName     = "lock"
	lockOperands = "NAME [--] COMMAND [ARGUMENT...]"
	forever      = time.Duration(math.MaxInt64)
)

// lockOptions are read with getopt, because users of flock(1) group and abbreviate them.
var lockOptions = []struct {
	key   rune
	names []string
	arg   bool
	usage string
}{
	{'x', []string{"exclusive", "x", "e"}, false, "exclude all other holders (default)"},
	{'s', []string{"shared", "s"}, false, "exclude only exclusive holders"},
	{'n', []string{"nonblock", "nonblocking", "nb", "n"}, false, "give up at once if the lock is held"},
	{'w', []string{"timeout", "wait", "w"}, true, "give up after these `SECONDS`"},
	{'E', []string{"conflict-exit-code", "E"}, true, "exit with this `CODE` instead of 1 if the lock is held"},
	{'o', []string{"close", "o"}, false, "do not let the command's descendants hold the lock after it"},
	{'c', []string{"command", "c"}, true, "have the shell run this `STRING`"},
	{'v', []string{"verbose"}, false, "report the wait, the token and a conflict"},
	{'f', []string{"force"}, false, "run even if the lock service has no leases"},
}

// lockRequest is the command line of lock.
type lockRequest struct {
	name         string
	argv         []string
	mode         lck.Mode
	timeout      time.Duration
	conflictCode int

	nonblock, closeLock, verbose, force, json, help bool
}

// lockCommand has the options only for the help and the completion. execute runs a locked command.
func (s *session) lockCommand() *cli.Command {
	c := &cli.Command{Name: lockName, Usage: "run a command under a cluster-wide lock", ArgsUsage: lockOperands,
		Subcommands: s.switchCommands(&lockService)}
	for _, o := range lockOptions {
		if o.arg {
			c.Flags = append(c.Flags, &cli.StringFlag{Name: o.names[0], Aliases: o.names[1:], Usage: o.usage})
		} else {
			c.Flags = append(c.Flags, &cli.BoolFlag{Name: o.names[0], Aliases: o.names[1:], Usage: o.usage, DisableDefaultText: true})
		}
	}
	return c
}

// isLockSubcommand reports whether the words after "lock" are enable or disable with only their own options. With a
// command, these two are names of locks.
func isLockSubcommand(lock *cli.Command, words []string) bool {
	if slices.Contains(words, "--") || slices.Contains(words, "help") {
		return false
	}
	line := arrange(&cli.App{Commands: lock.Subcommands}, words)
	foreign := slices.ContainsFunc(line.flags, func(word string) bool {
		flag := flagSyntax.FindStringSubmatch(word)
		return flag != nil && !slices.ContainsFunc(line.command.Flags, func(f cli.Flag) bool { return slices.Contains(f.Names(), flag[1]) })
	})
	return len(line.path) > 1 && len(line.operands) == 0 && !foreign
}

// parseLock accepts options before and after the name. The result is filled as far as possible even with an error.
func parseLock(args []string) (lockRequest, error) {
	r := lockRequest{mode: lck.Exclusive, timeout: forever, conflictCode: exitFailure}
	rest, err := r.readOptions(args)
	if len(rest) > 0 {
		var later error
		r.name = rest[0]
		rest, later = r.readOptions(rest[1:])
		err = cmp.Or(err, later)
	}
	if r.argv != nil && len(rest) > 0 {
		err = cmp.Or(err, fail(badUsage, "-c takes the whole command as one argument"))
	}
	if r.argv = append(r.argv, rest...); r.name == "" || len(r.argv) == 0 {
		err = cmp.Or(err, fail(badUsage, "usage: corosyncctl lock [options] %s", lockOperands))
	}
	if r.nonblock {
		r.timeout = 0
	}
	return r, err
}

// acceptsLockOption reports whether an option after these words would be one of lock, and not of its command.
func acceptsLockOption(words []string) bool {
	r, _ := parseLock(append(slices.Clone(words), "--help"))
	return r.help
}

func (r *lockRequest) readOptions(args []string) (rest []string, err error) {
	short, long := "h", []getopt.Long{{Name: "help", Short: 'h'}, {Name: "json", Short: 'j'}}
	for _, o := range lockOptions {
		for _, name := range o.names {
			if len(name) > 1 {
				long = append(long, getopt.Long{Name: name, Arg: o.arg, Short: o.key})
			} else if short += name; o.arg {
				short += ":"
			}
		}
	}
	var complaint strings.Builder
	p := getopt.New(lockName, args, short, long, true, &complaint)
	for key, ok := p.Next(); ok; key, ok = p.Next() {
		if key == getopt.Unknown {
			err = cmp.Or(err, fail(badUsage, "%s; see 'corosyncctl lock --help'", strings.TrimSpace(complaint.String())))
		}
		err = cmp.Or(err, r.set(key, p.Arg))
	}
	return p.Operands(), err
}

func (r *lockRequest) set(key rune, arg string) error {
	switch key {
	case 'x', 'e':
		r.mode = lck.Exclusive
	case 's':
		r.mode = lck.Shared
	case 'w':
		seconds, err := strconv.ParseFloat(arg, 64)
		if err != nil || seconds < 0 || math.IsNaN(seconds) {
			return fail(badUsage, "the timeout %q is not a number of seconds", arg)
		}
		r.timeout = time.Duration(min(seconds, math.MaxInt32) * float64(time.Second))
	case 'E':
		code, err := strconv.ParseUint(arg, 10, 8)
		if err != nil {
			return fail(badUsage, "the exit code %q is not a number from 0 to 255", arg)
		}
		r.conflictCode = int(code)
	case 'c':
		r.argv = []string{cmp.Or(os.Getenv("SHELL"), "/bin/sh"), "-c", arg}
	case 'n':
		r.nonblock = true
	case 'o':
		r.closeLock = true
	case 'v':
		r.verbose = true
	case 'f':
		r.force = true
	case 'j':
		r.json = true
	case 'h':
		r.help = true
	}
	return nil
}
