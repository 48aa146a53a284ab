package compat

import (
	"go/ast"
	"go/constant"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// commandLines lists the programs with their flags and subcommands. It reads the parsers' tables, because usage texts
// omit some flags and would outlive a removed one.
func commandLines(t *testing.T, tr *tree) []string {
	return perProgram(t, tr, func(p program) []string {
		flags := getoptFlags(p)
		if len(flags) == 0 { // otherwise urfave/cli only receives what getopt has accepted
			flags = cliFlags(p)
		}
		return slices.Concat([]string{""}, flags, standardFlags(p), subcommands(p))
	})
}

func option(name string, hasValue bool) string {
	if len(name) > 1 {
		name = "-" + name
	}
	if hasValue {
		name += " VALUE"
	}
	return "-" + name
}

var (
	shortOption  = regexp.MustCompile(`\w:?`)
	longOption   = regexp.MustCompile(`/(getopt\.Long|corosync\.longOption)$`)
	cliType      = regexp.MustCompile(`^\*?github.com/urfave/cli/v\d+\.(\w+Flag|Command)$`)
	standardFlag = regexp.MustCompile(`^(?:flag|\(\*flag\.FlagSet\))\.(Bool|String|Int|Uint|Float|Duration|Text|Func|Var)`)
)

func getoptFlags(p program) []string {
	var flags []string
	for d, call := range p.calls("/tool.Env).Options", "/corosync.getopt", "/getopt.New") {
		var spec string
		for _, arg := range call.Args {
			spec += d.text(arg)
		}
		for _, short := range shortOption.FindAllString(spec, -1) {
			flags = append(flags, option(short[:1], len(short) > 1))
		}
	}
	for d, lit := range find[*ast.CompositeLit](p) {
		if name := d.text(field(lit, "Name")); name != "" && longOption.MatchString(d.TypeOf(lit).String()) {
			arg := d.Types[field(lit, "Arg")].Value
			flags = append(flags, option(name, arg != nil && constant.BoolVal(arg)))
		}
	}
	return flags
}

func cliFlags(p program) []string {
	var flags []string
	for d, lit := range find[*ast.CompositeLit](p) {
		kind := cliType.FindStringSubmatch(d.TypeOf(lit).String())
		if kind == nil {
			continue
		}
		for _, name := range d.constants(field(lit, "Name"), field(lit, "Aliases")) {
			if kind[1] != "Command" {
				name = option(name, kind[1] != "BoolFlag")
			}
			flags = append(flags, name)
		}
	}
	return flags
}

// standardFlags lists the flags of package flag. One that is defined under `case "up":` belongs to that subcommand.
func standardFlags(p program) []string {
	var flags []string
	for d, call := range find[*ast.CallExpr](p) {
		kind := standardFlag.FindStringSubmatch(d.callee(call))
		if kind == nil || len(d.constants(call.Args...)) == 0 {
			continue
		}
		commands := []string{""}
		for clause := range within[*ast.CaseClause](d.syntax) {
			if names := d.constants(clause.List...); names != nil && clause.Pos() < call.Pos() && call.Pos() < clause.End() {
				commands = names
			}
		}
		for _, command := range commands {
			flags = append(flags, strings.TrimSpace(command+" "+option(d.constants(call.Args...)[0], kind[1] != "Bool")))
		}
	}
	return flags
}

// subcommands reads the variable "commands" (corosync-lab) and the switch in the function "command" (corosync-vqsim)
// of a command's own package.
func subcommands(p program) []string {
	var names []string
	for obj, d := range p.decls {
		if name := obj.Pkg().Name(); name != "main" && name != "labcmd" {
			continue
		}
		if spec, ok := d.syntax.(*ast.ValueSpec); ok && obj.Name() == "commands" {
			names = append(names, d.constants(spec.Values...)...)
		}
		if obj.Name() == "command" {
			for clause := range within[*ast.CaseClause](d.syntax) {
				for _, e := range clause.List {
					names = append(names, d.text(e))
				}
			}
		}
	}
	return names
}
