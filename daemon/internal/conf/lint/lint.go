package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// Problem is a suspect statement. Text says how it is read, and how to fix it.
type Problem struct {
	config.Pos
	Text string
}

func (p Problem) String() string {
	if p.Line == 0 {
		return p.File + ": " + p.Text
	}
	return p.Pos.String() + ": " + p.Text
}

// maxProblems bounds the report for one file.
const maxProblems = 50

type linter struct {
	file      string
	top       []config.Statement
	problems  []Problem
	hasCipher bool
	isXML     bool
}

func (l *linter) report(line int, format string, args ...any) {
	l.problems = append(l.problems, Problem{config.Pos{File: l.file, Line: line}, fmt.Sprintf(format, args...)})
}

// Check returns the problems of a corosync.conf or cluster.conf in line order. cfg, if the file yields one, adds those of
// the resolved addresses and the derived timeouts.
func Check(file string, text []byte, cfg *config.Config) []Problem {
	l := &linter{file: file, isXML: config.IsClusterConf(text)}
	switch {
	case l.isXML:
		l.clusterConf(text, cfg)
	case !l.scan(text):
	case len(l.top) == 0:
		l.report(0, "the file is empty or has only comments; it needs at least a totem and a nodelist section, see corosync.conf(5)")
	default:
		l.meaning(cfg)
		l.duplicates()
		l.links()
	}
	slices.SortStableFunc(l.problems, func(a, b Problem) int { return cmp.Compare(a.Line, b.Line) })
	return l.problems[:min(len(l.problems), maxProblems)]
}

// meaning runs the checks that apply to both formats.
func (l *linter) meaning(cfg *config.Config) {
	l.hasCipher = config.Last(l.top, "totem.crypto_cipher").Line != 0
	l.section("", l.top)
	l.nodeNames()
	l.combinations()
	l.splitBrain()
	l.nozzle(cfg)
	if cfg != nil {
		l.addresses(cfg)
		l.consensus(cfg)
	}
}

// Syntax explains why a file of uidgid.d or service.d cannot be scanned.
func Syntax(file string, text []byte) []Problem {
	l := &linter{file: file}
	l.scan(text)
	return l.problems
}

// scan reads the statements, or reports why it cannot.
func (l *linter) scan(text []byte) (ok bool) {
	err := braceconf.CheckEncoding(string(text))
	if err != nil {
		l.report(0, "%v", err)
	} else if l.top, err = config.Scan(l.file, text); err != nil {
		l.syntax(text, err)
	}
	return err == nil
}

// syntax explains the syntax errors that come from the habits of other formats.
func (l *linter) syntax(text []byte, err error) {
	errs, _ := err.(config.Errors) //nolint:errorlint // Scan does not wrap
	for _, e := range errs {
		lines := strings.SplitN(string(text), "\n", e.Line+1)
		switch line := lines[min(e.Line, len(lines))-1]; {
		case strings.HasPrefix(e.Text, "Extra characters") && strings.Contains(line, "#"):
			l.report(e.Line, "a comment needs its own line")
		case strings.HasPrefix(e.Text, "Extra characters"):
			l.report(e.Line, "write one statement per line, and a closing brace on its own line")
		case e.Text == "Line too long":
			l.report(e.Line, "the limit for a line is %d bytes", braceconf.CorosyncMaxLine)
		case strings.HasSuffix(e.Text, "path too long"):
			l.report(e.Line, "the limit for a name with those of its sections is %d bytes", braceconf.CorosyncMaxPath)
		case strings.HasPrefix(e.Text, "Missing section name"):
			l.report(e.Line, "put the opening brace on the line of the section's name")
		case strings.HasPrefix(e.Text, "Line is not") && strings.Contains(line, "="):
			l.report(e.Line, `separate key and value with ":", not "="`)
		}
	}
}

// section checks the body of a section that the daemon knows.
func (l *linter) section(path string, body []config.Statement) {
	for i := range body {
		if len(l.problems) >= maxProblems {
			return // later lines would not be reported
		}
		s := &body[i]
		name := join(path, s.Name)
		switch key := keys[name]; {
		case s.Section && slices.Contains(sections, name):
			l.section(name, s.Body)
		case s.Section && name == "service":
			l.serviceKeys(s.Body)
		case s.Section:
			l.unknownSection(path, s)
		case path == "nodelist.node" && linkOfAddr(s.Name) >= 0:
			l.address(name, s)
		case key == nil:
			l.unknownKey(path, s)
		default:
			l.value(name, key, s)
		}
	}
}

func join(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}
