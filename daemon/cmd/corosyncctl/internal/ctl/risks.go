package ctl

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// riskNames is the value of --accept.
type riskNames []api.Kind

func (r *riskNames) Set(list string) error {
	for name := range strings.SplitSeq(list, ",") {
		kind := api.Kind(strings.TrimSpace(name))
		if !slices.Contains(api.Risks, kind) {
			return fmt.Errorf("the risks are %s", strings.ReplaceAll(riskNames(api.Risks).join(), ",", ", "))
		}
		*r = append(*r, kind)
	}
	return nil
}

func (r *riskNames) String() string {
	if r == nil {
		return ""
	}
	return r.join()
}

func (r riskNames) join() string {
	names := make([]string, len(r))
	for i, kind := range r {
		names[i] = string(kind)
	}
	return strings.Join(names, ",")
}

func kindsOf(risks []api.Finding) (kinds riskNames) {
	for _, f := range risks {
		if f.Kind != "" && !slices.Contains(kinds, f.Kind) {
			kinds = append(kinds, f.Kind)
		}
	}
	return kinds
}

func risk(kind api.Kind, format string, args ...any) api.Finding {
	return api.Finding{Kind: kind, Text: fmt.Sprintf(format, args...)}
}

func without(risks []api.Finding, kinds ...api.Kind) []api.Finding {
	return slices.DeleteFunc(slices.Clone(risks), func(f api.Finding) bool { return slices.Contains(kinds, f.Kind) })
}

func describeRisks(risks []api.Finding) string {
	lines := make([]string, len(risks))
	for i, f := range risks {
		if lines[i] = describe(risks[i : i+1]); f.Kind != "" {
			lines[i] = fmt.Sprintf("[%s] %s", f.Kind, lines[i])
		}
	}
	return strings.Join(lines, "\n")
}

func refusal(risks []api.Finding) error {
	text := fmt.Sprintf("refused because of these risks, which --accept %s or --force accepts:\n%s", kindsOf(risks).join(), describeRisks(risks))
	return &failure{api.NeedsForce, text, risks}
}

func risksOf(err error) []api.Finding {
	if f, ok := errors.AsType[*failure](err); ok {
		return f.Risks
	}
	return nil
}

// weigh returns the refusal for the risks that the administrator has not accepted, or nil.
func (s *session) weigh(risks ...api.Finding) error {
	if open := without(risks, s.accepted...); len(open) > 0 && !s.force {
		return refusal(open)
	}
	return nil
}

// confirming runs a command. If that is refused for risks, it asks a terminal about each, and runs the command again.
func (s *session) confirming(command func() error) error {
	for {
		err := command()
		risks := without(risksOf(err), s.accepted...)
		if len(kindsOf(risks)) == 0 || s.declined || s.json || s.dryRun || !s.interactive() {
			return err
		}
		for _, kind := range kindsOf(risks) {
			s.note("%s", describeRisks(slices.DeleteFunc(slices.Clone(risks), func(f api.Finding) bool { return f.Kind != kind })))
			if answer := strings.ToLower(s.prompt(fmt.Sprintf("Accept the risk %q? [y/N] ", kind))); answer != "y" && answer != "yes" {
				s.declined = true
				return err
			}
			s.accepted = append(s.accepted, kind)
		}
	}
}

func (s *session) interactive() bool { return isTerminal(s.stdin) && isTerminal(s.stderr) }

// prompt reads a line of standard input, and no more.
func (s *session) prompt(question string) string {
	if s.interactive() {
		_, _ = fmt.Fprint(s.stderr, question)
	}
	const maxLine = 4096
	var line []byte
	for b := []byte{0}; len(line) < maxLine; line = append(line, b[0]) {
		if _, err := io.ReadFull(s.input(), b); err != nil || b[0] == '\n' {
			break
		}
	}
	return strings.TrimSpace(string(line))
}
