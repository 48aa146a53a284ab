package manual

import (
	"regexp"
	"strings"
)

var joinCommand = regexp.MustCompile(`(?m)^corosyncctl join \S+$`)

// pasteInvitations returns a shell that replaces "corosyncctl join TOKEN" with the last such command that was printed.
func pasteInvitations(run Shell) Shell {
	const placeholder = "corosyncctl join TOKEN"
	copied := placeholder
	return func(node, script string) (string, error) {
		out, err := run(node, strings.ReplaceAll(script, placeholder, copied))
		if command := joinCommand.FindString(out); command != "" {
			copied = command
		}
		return out, err
	}
}
