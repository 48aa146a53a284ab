//go:build system

package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/version"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// builtInFlags are accepted without being in the tables that commandLines reads, and so is --help everywhere.
var builtInFlags = map[string][]string{
	"corosync-exporter": {"-h", "-v", "--version"},
	"corosync-lab":      {"-h"},
	"corosync-plugin":   {"-h"},
	"corosync-status":   {"-h", "-v"},
	"corosync-vqsim":    {"-h"},
}

// commands are the executables of a tree, and the completion script installed under each name.
type commands struct {
	*tree
	bin, completions string
}

func buildCommands(t *testing.T, tr *tree) commands {
	c := commands{tr, t.TempDir(), t.TempDir()}
	build := []string{"go", "build", "-ldflags=-s -w", "-o", c.bin}
	for _, p := range tr.programs(t) {
		for obj := range p.decls {
			if obj.Name() == "main" && obj.Pkg().Name() == "main" {
				build = append(build, obj.Pkg().Path())
			}
		}
		script := "packaging/completion/corosync"
		if p.name == "corosyncctl" {
			script = "daemon/cmd/corosyncctl/internal/ctl/completion.bash"
		}
		check(t, os.Symlink(filepath.Join(tr.dir, script), filepath.Join(c.completions, p.name)))
	}
	tr.run(t, build...)
	return c
}

// complete returns what bash offers for the last of the words, in sorted order.
func (c commands) complete(t *testing.T, words ...string) []string {
	t.Helper()
	const script = `set -u; PATH=$1:$PATH; . "$2/$3"; shift 2
		read -r _ _ function _ < <(complete -p "$1")
		COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
		"$function" "$1" && printf '%s\n' "${COMPREPLY[@]}"`
	return sortedSet(strings.Fields(c.run(t, append([]string{"bash", "-c", script, "bash", c.bin, c.completions}, words...)...)))
}

func sortedSet(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

var (
	helpLine   = regexp.MustCompile(`(?m)^ {2,6}(-.*?)(?:  | - |$)`)
	optionName = regexp.MustCompile(`(?:^| )(--?[a-zA-Z][\w.-]*)`)
)

// documented returns the options that have a line of their own in a help text.
func documented(help string) []string {
	var names []string
	for _, line := range helpLine.FindAllStringSubmatch(help, -1) {
		for _, name := range optionName.FindAllStringSubmatch(line[1], -1) {
			names = append(names, name[1])
		}
	}
	return sortedSet(names)
}

// parsed returns the options of a command by subcommand. Those under "" are valid with all subcommands.
func parsed(entries []string, command string) map[string][]string {
	options := map[string][]string{"": append([]string{"--help"}, builtInFlags[command]...)}
	if command != "corosync-keygen" { // whose --help is upstream's text
		options[""] = append(options[""], "--version")
	}
	for _, entry := range entries {
		words := strings.Fields(strings.TrimSuffix(entry, " VALUE"))
		switch {
		case words[0] != command || len(words) == 1:
		case words[1][0] == '-':
			options[""] = append(options[""], words[1])
		case command != "corosync-vqsim": // which reads its commands from standard input
			options[words[1]] = append(options[words[1]], words[2:]...)
		}
	}
	return options
}

func sameWords(t *testing.T, what string, got, want []string) {
	t.Helper()
	if want = sortedSet(want); !slices.Equal(got, want) {
		t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}

func TestHelpAndCompletion(t *testing.T) {
	harness.Require(t, harness.System)
	harness.Require(t, "bash")
	c := buildCommands(t, workingTree(t))
	entries := commandLines(t, c.tree)
	for _, p := range c.programs(t) {
		if out := c.run(t, filepath.Join(c.bin, p.name), "--version"); !strings.Contains(out, " "+version.Number()) {
			t.Errorf("%s --version: %s", p.name, out)
		}
		if p.name == "corosyncctl" {
			continue // has nested commands, which daemon/cmd/corosyncctl/internal/ctl compares with its help and completion
		}
		t.Run(p.name, func(t *testing.T) { c.compareOptions(t, p.name, parsed(entries, p.name)) })
	}
	t.Run("arguments", c.completeArguments)
}

func (c commands) compareOptions(t *testing.T, name string, options map[string][]string) {
	var all, subcommands []string
	for subcommand, own := range options {
		all = append(all, own...)
		if subcommand != "" {
			subcommands = append(subcommands, subcommand)
			sameWords(t, "completion after "+subcommand, c.complete(t, name, subcommand, "-"), slices.Concat(own, options[""]))
		}
	}
	sameWords(t, "completion of options", c.complete(t, name, "-"), options[""])
	sameWords(t, "completion of subcommands", c.complete(t, name, ""), subcommands)
	sameWords(t, "--help", documented(c.run(t, filepath.Join(c.bin, name), "--help")), all)
	for _, flag := range builtInFlags[name] {
		if c.run(t, filepath.Join(c.bin, name), flag) == "" {
			t.Errorf("%s prints nothing", flag)
		}
	}
}

func (c commands) completeArguments(t *testing.T) {
	for line, want := range map[string]string{ // _ marks the cursor
		"corosync -c go.m_":                  "go.mod",
		"corosync-cfgtool --rep_":            "--replace",
		"corosync-cfgtool --replace go.m_":   "go.mod",
		"corosync-cfgtool --replace --forc_": "--force --force-primary",
		"corosync-cfgtool --load go.m_":      "",
		"corosync-cfgtool --load kv go.m_":   "go.mod",
		"corosync-cfgtool -k _":              "",
		"corosync-cfgtool --output _":        "json text",
		"corosync-cfgtool --output = j_":     "json",
		"corosync-cfgtool --output =_":       "json text",
		"corosync-cmapctl -C _":              "all ipc knet schedmiss totem",
		"corosync-keygen -k go.m_":           "go.mod",
		"corosync-keygen -r go.m_":           "go.mod",
		"corosync-quorumtool -o _":           "a i n",
		"corosync-lab --name _":              "",
		"corosync-lab --name other pa_":      "partition pause",
		"corosync-lab up --transport u_":     "udp udpu",
		"corosyncctl con_":                   "config",
		"corosyncctl key _":                  "rotate",
		"corosyncctl config set --d_":        "--dry-run",
		"corosync-lab kill _":                "",
	} {
		sameWords(t, line, c.complete(t, strings.Split(strings.TrimSuffix(line, "_"), " ")...), strings.Fields(want))
	}
}

// Each package that installs a command also installs its completion. The rpm of the daemon takes all that are left.
func TestCompletionIsPackaged(t *testing.T) {
	const completions = "usr/share/bash-completion/completions/"
	executable := regexp.MustCompile(`(?m)^(%exclude /|/|)usr/s?bin/(corosync\S*)$`)
	dir := workingTree(t).dir
	found := 0
	for _, file := range glob(t, dir, "packaging/debian/*.install", "packaging/rpm/*.spec") {
		for section := range strings.SplitSeq(harness.ReadFile(t, filepath.Join(dir, file)), "\n%files") {
			lines := strings.Split(section, "\n")
			for _, m := range executable.FindAllStringSubmatch(section, -1) {
				found++
				if want := m[1] + completions; !slices.Contains(lines, want+m[2]) && !slices.Contains(lines, want+"corosync*") {
					t.Errorf("%s lacks %s", file, want+m[2])
				}
			}
		}
	}
	if found == 0 {
		t.Error("no package installs a command")
	}
}
