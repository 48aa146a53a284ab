package ctl

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

func (s *session) show(ctx context.Context, args []string) error {
	if len(args) > 0 {
		s.allowOffline(ctx)
	}
	state, err := s.state(ctx)
	if err != nil {
		return err
	}
	text := state.Text
	if len(args) > 0 {
		if text, err = s.entryText(ctx, args[0]); err != nil {
			return err
		}
	}
	s.report.Text = string(hideKey(text))
	s.report.Revision, _ = revisionOf(text)
	if s.json || isTerminal(s.stdout) {
		s.print(s.report.Text)
	} else {
		s.write(s.report.Text) // byte for byte, for a later apply
	}
	return s.writeErr
}

type setting struct{ key, value string }

// parseSettings reads KEY=VALUE..., or a single KEY VALUE.
func parseSettings(args []string) (list []setting, err error) {
	if len(args) == 2 && !strings.Contains(args[0], "=") {
		return []setting{{strings.TrimSuffix(args[0], ":"), args[1]}}, nil
	}
	for _, arg := range args {
		key, value, ok := strings.Cut(arg, "=")
		if !ok {
			return nil, fail(badUsage, "%q does not have the form KEY=VALUE, as in totem.token=5000", arg)
		}
		list = append(list, setting{strings.TrimSpace(key), value})
	}
	return list, nil
}

func applySettings(text []byte, list []setting) (_ []byte, err error) {
	for _, e := range list {
		if e.key == api.RevisionKey {
			return nil, fail(api.Refused, "%s is maintained by the daemons", e.key)
		}
		if text, err = editor.Set(text, e.key, e.value); err != nil {
			return nil, err
		}
	}
	return text, nil
}

func (s *session) set(ctx context.Context, args []string) error {
	list, err := parseSettings(args)
	if err != nil {
		return err
	}
	summary := "set"
	for _, e := range list {
		if e.key == inlineKey {
			e.value = braceconf.Redacted
		}
		summary += " " + e.key + "=" + e.value
	}
	return s.change(ctx, api.Request{Summary: summary}, func(state *api.State) ([]byte, error) {
		return applySettings(state.Text, list)
	})
}

func (s *session) unset(ctx context.Context, keys []string) error {
	noted := map[string]bool{}
	return s.change(ctx, api.Request{Summary: "unset " + strings.Join(keys, " ")}, func(state *api.State) ([]byte, error) {
		text := state.Text
		for _, key := range keys {
			next, err := editor.Unset(text, key)
			if err != nil {
				return nil, err
			}
			if len(next) == len(text) && !noted[key] {
				s.note("%s is not set.", key)
			}
			text, noted[key] = next, true
		}
		return text, nil
	})
}

// replaceWith is an edit that is valid only while the running file has the content base.
func replaceWith(base, text []byte) edit {
	return func(state *api.State) ([]byte, error) {
		if !sameContent(base, state.Text) {
			return nil, fail(api.Conflict, "another administrator has changed the configuration meanwhile, to revision %d; "+
				"see 'corosyncctl config history'", state.Revision)
		}
		if number(text, versionKey) < number(state.Text, versionKey) {
			return copyKey(text, state.Text, versionKey), nil
		}
		return text, nil
	}
}

// readFile reads a configuration file; "-" is standard input.
func (s *session) readFile(path string) ([]byte, error) {
	var in io.Reader
	if path == "-" && s.stdinText != nil {
		return s.stdinText, nil
	} else if path == "-" {
		in = s.input()
	} else {
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer func() { _ = f.Close() }()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(in, api.MaxText+1))
	switch {
	case err != nil:
		return nil, err
	case len(text) > api.MaxText:
		return nil, fmt.Errorf("%s is too large; the limit is %d bytes", path, api.MaxText)
	case len(text) == 0:
		return nil, fmt.Errorf("%s is empty", path)
	}
	if err := braceconf.CheckEncoding(string(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if strings.Contains(string(text), "\x00") || !strings.Contains(string(text), "totem") { // the diff would print a key file
		return nil, fmt.Errorf("%s is not a corosync.conf: it is binary, or has no totem section", path)
	}
	if path == "-" {
		s.stdinText = text
	}
	return text, nil
}

func (s *session) rotateKey(ctx context.Context, _ []string) error {
	err := s.change(ctx, api.Request{Op: api.OpRotate, Summary: "rotate the key"}, nil)
	if err == nil && !s.dryRun {
		s.say("All members use a new key.")
	}
	return err
}
