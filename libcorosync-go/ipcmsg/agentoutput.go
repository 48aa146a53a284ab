package ipcmsg

import "strings"

// WithoutAgentOutput cuts a text of the fencing service before the output of an agent, which may contain credentials.
// Release 1bd4f04 reports a failure as "AGENT (line N): RESULT: OUTPUT". Such texts remain in incidents and logs, and
// arrive from other nodes during a rolling upgrade.
func WithoutAgentOutput(text string) string {
	const separator = ": "
	parts := strings.Split(text, separator)
	for i := 1; i < len(parts)-1; i++ {
		if !strings.Contains(parts[i-1], " (line ") && !strings.HasSuffix(parts[i-1], "stonith_admin") {
			continue
		}
		switch word, _, _ := strings.Cut(parts[i], " "); word {
		case "signal":
			i++ // its name follows a separator
		case "exit", "killed", "context", "exec", "write":
		default:
			continue // the agent did not run
		}
		if !strings.Contains(parts[i], ";") { // which would end a failure without output
			return strings.Join(parts[:i+1], separator)
		}
	}
	return text
}

// DropAgentOutput applies [WithoutAgentOutput] to the evidence.
func (x *Incident) DropAgentOutput() {
	for i, line := range x.Evidence {
		x.Evidence[i] = WithoutAgentOutput(line)
	}
}
