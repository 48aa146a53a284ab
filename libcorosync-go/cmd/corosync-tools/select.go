package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	prefix = "corosync-"
	// The kernel's limits on the name of a process and on a chain of symbolic links.
	maxComm  = 15
	maxLinks = 40
)

// selectTool returns the tool to run, or "", and its command line. comm is the name of the process.
func selectTool(argv []string, comm string) (string, []string) {
	names := append(linkNames(argv[0]), comm)
	for _, matches := range []func(name, tool string) bool{
		func(name, tool string) bool { return name == prefix+tool || name == (prefix + tool)[:maxComm] },
		strings.Contains,
	} {
		for _, name := range names {
			var found []string
			for tool := range commands {
				if matches(name, tool) {
					found = append(found, tool)
				}
			}
			if len(found) == 1 {
				return found[0], argv
			}
		}
	}
	if len(argv) > 1 {
		if tool := strings.TrimPrefix(argv[1], prefix); commands[tool] != nil {
			return tool, slices.Concat([]string{prefix + tool}, argv[2:])
		}
	}
	return "", argv
}

// linkNames returns the base name of a command, and those of the symbolic links' targets on the way to its file.
func linkNames(command string) []string {
	names := []string{filepath.Base(command)}
	path, _ := exec.LookPath(command) // exec.ErrDot comes with a usable path
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if dir, _ := filepath.Split(path); !filepath.IsAbs(target) {
			target = dir + target // Join would resolve ".." wrongly after a link to a directory
		}
		path, names = target, append(names, filepath.Base(target))
	}
	return names
}
