package disclose

import (
	"regexp"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// quotations precede the text that a daemon copies from a configuration file. Upstream and earlier releases copy whole
// values, and their messages are still in the log. The last two start a comment that has become part of a name or a path.
var quotations = []string{
	`, but "`, `Can't store key "`, `: XML: `, `: The '`, `link mode "`, ` address '`, `Could not open `, `open logfile '`, " #", "\t#",
}

// quotedValue is how the linter and the parser of services start a quotation.
var quotedValue = regexp.MustCompile(`:\d+: (?:[\w.]+ is|the comment is part of the value of [\w.]+,|the node name) "`)

// Message cuts a message of any release of the daemon where it starts to quote a file or a fence agent.
func Message(text string) string {
	kept := ipcmsg.WithoutAgentOutput(text)
	for _, start := range quotations {
		if i := strings.Index(kept, start); i >= 0 {
			kept = kept[:i+len(start)]
		}
	}
	if match := quotedValue.FindStringIndex(kept); match != nil {
		kept = kept[:match[1]]
	}
	if kept == text {
		return text
	}
	return strings.TrimRight(kept, ` "'`) + " " + braceconf.Redacted
}
