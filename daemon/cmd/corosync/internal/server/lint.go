package server

import (
	"fmt"
	"path/filepath"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/convert"
	"github.com/corosync-go/corosync/daemon/internal/conf/lint"
)

// rememberedFile keeps the configuration file, so that the linter sees the bytes that the parser saw. The path may be a
// pipe, or relative to a directory that the daemon has left.
type rememberedFile struct {
	config.OS
	path string
	text []byte
	read bool
	// The last file of uidgid.d or service.d. The parser stops at one with an error.
	includedPath string
	includedText []byte
	// The problems of the files of service.d.
	services []lint.Problem
}

func (f *rememberedFile) ReadFile(path string) ([]byte, error) {
	text, err := f.OS.ReadFile(path)
	if path == f.path && err == nil {
		f.text, f.read = text, true
	} else if dir := filepath.Base(filepath.Dir(path)); dir == "uidgid.d" || dir == "read-only" || dir == "service.d" {
		f.includedPath, f.includedText = path, text
		if dir == "service.d" {
			if problems := lint.ServiceFile(path, text); len(problems) > 0 {
				f.services, f.includedText = append(f.services, problems...), nil // explained already
			}
		}
	}
	return text, err
}

// lint returns the warnings about the file. cfg is nil if the file was refused early.
func (f *rememberedFile) lint(cfg *config.Config) (lines []string) {
	if !f.read {
		return nil
	}
	for _, p := range append(lint.Check(f.path, f.text, cfg), f.services...) {
		lines = append(lines, p.String())
	}
	return lines
}

// explainRefusal adds to the warnings what must change in a file of an earlier version.
func (f *rememberedFile) explainRefusal(cfg *config.Config) []string {
	lines := f.lint(cfg)
	for _, p := range lint.Syntax(f.includedPath, f.includedText) {
		lines = append(lines, p.String())
	}
	if obstacles := convert.Obstacles(f.path, f.text); len(obstacles) > 0 {
		lines = append(append(lines, obstacles...), fmt.Sprintf("To print a converted file, run: corosync --convert -c %s", f.path))
	}
	return lines
}
