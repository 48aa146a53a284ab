package ctl

import (
	"context"
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// completeCommand prints the candidates for its last argument. Unlike urfave/cli's completion, it can never run the
// command that is being typed.
const completeCommand = "__complete"

//go:embed completion.bash
var bashScript string

// plainWord matches the candidates that a shell can insert without quotes.
var plainWord = regexp.MustCompile(`^[\w.=-]+$`)

func (s *session) completion(_ context.Context, args []string) error {
	switch shell := strings.Join(args, ""); shell {
	case "", "bash":
		s.report.Text = bashScript
	case "zsh":
		s.report.Text = "autoload -U +X bashcompinit && bashcompinit\n" + bashScript
	default:
		return fail(badUsage, "there is no completion for %q, only for bash and zsh", shell)
	}
	s.print(s.report.Text)
	return s.writeErr
}

func (s *session) complete(ctx context.Context, app *cli.App, words []string) (candidates []string) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	current := words[len(words)-1]
	switch line := arrange(app, words[:len(words)-1]); {
	case line.incomplete != "" || len(words) > 1 && words[len(words)-2] == "=":
	case line.command.Name == lockName && !acceptsLockOption(line.operands):
	case strings.HasPrefix(current, "-"):
		for _, f := range append(line.command.Flags, cli.HelpFlag) {
			candidates = append(candidates, "--"+f.Names()[0])
		}
	case strings.HasPrefix(line.command.ArgsUsage, "SERVICE") && len(line.operands) == 0:
		candidates = serviceNames(ctx)
	case line.command.Name == lockName && len(line.operands) > 0:
	case len(line.path) > 2 && line.path[1] == kvName: // its keys are not those of the configuration
	default:
		candidates = s.operandCandidates(ctx, line.command)
	}
	return slices.DeleteFunc(candidates, func(c string) bool { return !strings.HasPrefix(c, current) || !plainWord.MatchString(c) })
}

func (s *session) operandCandidates(ctx context.Context, c *cli.Command) (words []string) {
	switch {
	case strings.Contains(c.ArgsUsage, "KEY="):
		return keyNames(s.nodeNames(ctx), "=")
	case strings.Contains(c.ArgsUsage, "KEY"):
		return keyNames(s.nodeNames(ctx), "")
	case strings.Contains(c.ArgsUsage, "NODE"):
		return s.nodeNames(ctx)
	case c.Name == "completion":
		return []string{"bash", "zsh"}
	case strings.Contains(c.ArgsUsage, "ID"):
		entries, _ := s.entries(ctx)
		for _, e := range entries {
			words = append(words, e.ID)
		}
		return words
	}
	return commandNames(c)
}

func (s *session) nodeNames(ctx context.Context) (names []string) {
	if state, err := s.state(ctx); err == nil {
		for _, n := range state.Nodes {
			names = append(names, n.Name)
		}
	}
	return names
}

// keyNames lists the keys of the schema for each node, and for the first two links.
func keyNames(nodes []string, suffix string) (names []string) {
	for _, key := range append([]config.Key{{Name: "nodelist.node.N.ringN_addr"}}, config.Schema...) {
		if key.Ignored || key.Name == api.RevisionKey {
			continue
		}
		rest, ofNode := strings.CutPrefix(key.Name, "nodelist.node.N.")
		for _, link := range []string{"0", "1"} {
			name := strings.ReplaceAll(rest, "N", link) + suffix
			if !ofNode {
				names = append(names, name)
				continue
			}
			for _, node := range nodes {
				names = append(names, "node."+node+"."+name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
