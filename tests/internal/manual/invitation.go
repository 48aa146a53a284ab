package manual

import (
	"regexp"
	"strings"
)

var joinCommand = regexp.MustCompile(`(?m)^corosyncctl join \S+$`)

// pasteInvitations returns a shell that gives "corosyncctl join -" the last invitation that was printed.
func pasteInvitations(run Shell) Shell {
	const placeholder = "corosyncctl join -"
	copied := placeholder
	return func(node, script string) (string, error) {
		out, err := run(node, strings.ReplaceAll(script, placeholder, copied))
		if command := joinCommand.FindString(out); command != "" {
			copied = "echo " + command + " | " + placeholder
		}
		return out, err
	}
}
