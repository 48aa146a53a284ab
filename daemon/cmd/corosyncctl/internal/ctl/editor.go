package ctl

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

func (s *session) edit(ctx context.Context, _ []string) error {
	state, err := s.derive(ctx, &api.Request{}, nil)
	if err != nil {
		return err
	}
	f, err := os.CreateTemp("", "corosync-*.conf")
	if err != nil {
		return err
	}
	original := hideKey(state.Text)
	_, err = f.Write(original)
	if err = cmp.Or(err, f.Close()); err != nil {
		_ = os.Remove(f.Name())
		return err
	}
	err = s.editFile(ctx, state, f.Name())
	if text, _ := os.ReadFile(f.Name()); err == nil && !s.dryRun || len(text) == 0 || bytes.Equal(text, original) {
		_ = os.Remove(f.Name())
		return err
	}
	s.report.Kept = []string{f.Name()}
	s.note("Your version is kept in %s, for use with 'corosyncctl config apply'.", f.Name())
	return err
}

func (s *session) editFile(ctx context.Context, state *api.State, path string) error {
	if err := s.runEditor(path); err != nil {
		return err
	}
	text, err := s.readFile(path)
	if err != nil {
		return err
	}
	if text = restoreKey(text, state.Text); bytes.Equal(text, state.Text) {
		s.report.Outcome = api.Unchanged
		s.say("No change: the file was not modified.")
		return nil
	}
	return s.confirming(func() error { return s.change(ctx, api.Request{Summary: "edit"}, replaceWith(state.Text, text)) })
}

// runEditor passes the editor's name through the shell, as git and crontab do, so that it can have arguments.
func (s *session) runEditor(path string) error {
	systemDefault, _ := exec.LookPath("editor")
	editor := cmp.Or(os.Getenv("VISUAL"), os.Getenv("EDITOR"), systemDefault, "vi")
	cmd := exec.Command("/bin/sh", "-c", editor+` "$1"`, "sh", path)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.stdin, s.stdout, s.stderr
	if s.json {
		cmd.Stdout = s.stderr
	}
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("the editor %q has failed (%w); VISUAL or EDITOR selects another", editor, err)
	}
	return nil
}
