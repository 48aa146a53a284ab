package ctl

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode"

	"github.com/charmbracelet/x/term"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// The outcomes that the daemon does not have.
const (
	failed   api.Outcome = "failed"
	badUsage api.Outcome = "usage"
	notFound api.Outcome = "not-found"
	gap      api.Outcome = "gap"
)

const (
	exitOK = iota
	exitFailure
	exitUsage
	exitNeedsForce
	exitReverted
	exitBusy
	exitUncertain
	exitNotFound
	exitGap
)

func exitCode(outcome api.Outcome) int {
	switch outcome {
	case api.Done, api.Unchanged:
		return exitOK
	case badUsage:
		return exitUsage
	case api.NeedsForce:
		return exitNeedsForce
	case api.Reverted:
		return exitReverted
	case api.Busy, api.Conflict:
		return exitBusy
	case api.Uncertain:
		return exitUncertain
	case notFound:
		return exitNotFound
	case gap:
		return exitGap
	}
	return exitFailure
}

// failure is an error that selects the exit code.
type failure struct {
	Outcome api.Outcome `json:"outcome"`
	Text    string      `json:"text"`
	// Risks are those that have yet to be accepted.
	Risks []api.Finding `json:"risks,omitempty"`
}

func (f *failure) Error() string { return f.Text }

func fail(outcome api.Outcome, format string, args ...any) error {
	return &failure{Outcome: outcome, Text: fmt.Sprintf(format, args...)}
}

func outcomeOf(err error) api.Outcome {
	if f, ok := errors.AsType[*failure](err); ok {
		return f.Outcome
	}
	if err != nil {
		return failed
	}
	return api.Done
}

// report is the output of --json.
type report struct {
	Outcome  api.Outcome     `json:"outcome"`
	Error    string          `json:"error,omitempty"`
	Risks    []api.Finding   `json:"risks,omitempty"` // for which the command was refused
	Messages []string        `json:"messages,omitempty"`
	DryRun   bool            `json:"dry_run,omitempty"`
	Revision uint64          `json:"revision,omitempty"`
	Plan     *api.Plan       `json:"plan,omitempty"`
	Diff     string          `json:"diff,omitempty"`
	Text     string          `json:"text,omitempty"`
	History  []api.Entry     `json:"history,omitempty"`
	Node     string          `json:"node,omitempty"`
	NodeID   uint32          `json:"nodeid,omitempty"`
	Kept     []string        `json:"kept,omitempty"`
	Token    string          `json:"token,omitempty"`
	Address  string          `json:"address,omitempty"`
	Expires  time.Time       `json:"expires,omitzero"`
	KV       any             `json:"kv,omitempty"` // one of the types in kvoutput.go
	Lock     *lockReport     `json:"lock,omitempty"`
	Snapshot *snapshotReport `json:"snapshot,omitempty"`
	Witness  *witnessReport  `json:"witness,omitempty"`
}

// output prints text as a command proceeds, or collects it for one JSON document.
type output struct {
	stdout, stderr io.Writer
	json           bool
	report         report
	writeErr       error
	// relay, unless nil, also receives each message.
	relay func(string)
}

// print writes what the report has in a field of its own.
func (o *output) print(text string) {
	if !o.json {
		o.write(printable(text))
	}
}

func (o *output) write(text string) {
	if _, err := io.WriteString(o.stdout, text); err != nil {
		o.writeErr = err
	}
}

// say prints a result.
func (o *output) say(format string, args ...any) { o.message(o.stdout, fmt.Sprintf(format, args...)) }

// note prints progress or advice.
func (o *output) note(format string, args ...any) { o.message(o.stderr, fmt.Sprintf(format, args...)) }

func (o *output) message(w io.Writer, text string) {
	o.report.Messages = append(o.report.Messages, text)
	if o.relay != nil {
		o.relay(text)
	}
	if !o.json {
		_, _ = fmt.Fprintln(w, printable(text))
	}
}

// flush ends the report with the result of a command, and returns the exit code.
func (o *output) flush(err error) int {
	r := o.report
	o.report = report{}
	if err != nil || r.Outcome == "" {
		r.Outcome = outcomeOf(err)
	}
	if err != nil {
		r.Error, r.Risks = strings.TrimSpace(err.Error()), risksOf(err)
	}
	if o.json {
		if err := json.NewEncoder(o.stdout).Encode(r); err != nil {
			_, _ = fmt.Fprintln(o.stderr, "corosyncctl:", err)
			return max(exitCode(r.Outcome), exitFailure)
		}
	} else if err != nil {
		_, _ = fmt.Fprintln(o.stderr, "corosyncctl:", strings.ReplaceAll(printable(r.Error), "\n", "\n  "))
	}
	return exitCode(r.Outcome)
}

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(f.Fd())
}

// printable replaces the characters that a terminal would interpret, except for line feeds and tabs.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && r != '\t' && !unicode.IsGraphic(r) {
			return '?'
		}
		return r
	}, strings.ReplaceAll(text, "\r\n", "\n"))
}
