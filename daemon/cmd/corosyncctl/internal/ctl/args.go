package ctl

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"
)

var flagSyntax = regexp.MustCompile(`(?s)^--?([^\d=-][^=]*)(=.*)?$`)

// commandLine is a command line by kind of word. urfave/cli would take a flag that follows an operand for an operand.
type commandLine struct {
	command               *cli.Command
	path, flags, operands []string
	json, help            bool
	// incomplete is a final flag that lacks its value.
	incomplete string
}

func arrange(app *cli.App, args []string) commandLine {
	l := commandLine{command: &cli.Command{Subcommands: app.Commands, Flags: app.Flags}, path: []string{app.Name}}
	for i, arg := range args {
		switch flag := flagSyntax.FindStringSubmatch(arg); {
		case l.incomplete != "":
			l.flags, l.incomplete = append(l.flags, arg), ""
		case l.command.Name == lockName && !isLockSubcommand(l.command, args[i:]): // the options of its command are not ours
			l.operands = args[i:]
			return l
		case arg == "--":
			l.operands = append(l.operands, args[i+1:]...)
			return l
		case flag != nil:
			l.addFlag(arg, flag[1], flag[2])
		case arg == "help" && len(l.command.Subcommands) > 0:
			l.addFlag("--help", arg, "")
		case len(l.operands) == 0 && l.command.Command(arg) != nil:
			l.command, l.path = l.command.Command(arg), append(l.path, arg)
		default:
			l.operands = append(l.operands, arg)
		}
	}
	return l
}

func (l *commandLine) addFlag(arg, name, assignment string) {
	switch on, err := strconv.ParseBool(strings.TrimPrefix(assignment, "=")); {
	case name == "json" && (assignment == "" || err == nil):
		l.json = assignment == "" || on
	case name == "help" || name == "h":
		l.help = true
	case l.command.SkipFlagParsing:
		l.operands = append(l.operands, arg)
	default:
		l.flags = append(l.flags, arg)
		if assignment == "" && l.takesValue(name) {
			l.incomplete = arg
		}
	}
}

func (l *commandLine) takesValue(name string) bool {
	return slices.ContainsFunc(l.command.Flags, func(f cli.Flag) bool {
		_, isBool := f.(*cli.BoolFlag)
		return !isBool && slices.Contains(f.Names(), name)
	})
}

// argv returns the words in the order that urfave/cli needs.
func (l *commandLine) argv() []string {
	switch {
	case l.help:
		return append(l.path, "--help")
	case l.command.SkipFlagParsing:
		return slices.Concat(l.path, l.operands, l.flags)
	}
	return slices.Concat(l.path, l.flags, []string{"--"}, l.operands)
}
