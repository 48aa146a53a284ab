package disclose

import (
	"regexp"
	"strings"
	"sync"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// pacemakerMessages match the parts of Pacemaker's messages that may be shown. A resource parameter or a node attribute of
// any name may be a password. They appear in CIB diffs, abort reasons, command lines, and the output and exit reasons of
// agents, so the patterns for such messages end before the free text.
var pacemakerMessages = []string{
	// Membership and quorum
	`(?:\w+: )?(?:Node|Cluster node|Peer) \S+ (?:state is now|is now|is unclean|will be fenced|is requesting|has uuid|- [\w -]+ is now)[\w .-]*`,
	`Node \S+ state is now \w+ \| nodeid=\d+ previous=\w+ source=\w+`,
	`Group \S+ event \d+: .*`, `Quorum (?:acquired|lost|retained|still lost)\b.*`,
	`\S+ is (?:online|offline|unclean|pending|standby|shutting down)$`,
	`(?:Purged \d+ peers?|Removing all \S+ attributes|Removing node with name|Our peer on the DC|Stonith/shutdown of) .*`,
	`(?:Connect(?:ing|ion|ed)|Disconnect(?:ing|ed)|Lost connection|Could not connect|Successfully connected) (?:to|from) [\w ]+(?:: [A-Za-z ]+(?:\(-?\d+\))?$)?`,
	`Sent \d+ CPG messages?\b.*`, `(?:Corosync|CPG|Cluster|CIB|Fencer) [a-z ]+$`,
	`(?:No quorum|Fencing and resource management disabled|Unclean nodes will not be fenced)[a-z -]*`,
	// Elections and transitions
	`(?:Current ping state:|Another DC detected:|Our DC node|Not voting in election,|(?:Lost|Detected another) attribute writer) .*`,
	`Node \S+ did not send \S+ result .*`, `\[Action +\d+\]: .*`, `\w+ \d+: \S+ on \S+ timed out`, `Discarding attempt to perform action .*`,
	`(?:State transition S_|Input I_|election-\w+ (?:won|round)|Set DC to|Unset DC|Recorded [\w ]+ writer|[A-Za-z ]+ just popped).*`,
	`(?:Making|Not making|Sending|Waiting on|Finalizing) join-\d+ .*`,
	`(?:Calculated transition \d|Processing graph \d|Transition \d+ \(Complete=).*`,
	`Transition -?\d+ (?:aborted(?:: [\w ]+| by \S+)|action \d+ \(\S+ on \S+\):? [\w ':]+)`,
	`(?:High|Moderate) (?:CPU|CIB) load detected: [\d.]+`,
	`Only \d+ of \d+ active cluster nodes .*`,
	// Resources
	`(?:Actions: | ?\* )?(?:Start|Stop|Move|Restart|Recover|Promote|Demote|Migrate|Leave)\s+\S+\s+\([\w .>-]+\)`,
	`(?:Initiating|Requesting local execution of) \S+ operation .*`,
	`Result of \S+ operation for \S+ on \S+: [\w ]+`, `Unexpected result \([\w ]+`,
	`\S+(?: \S+ \(call \d+(?:, PID \d+)?\))? (?:exited with status|terminated with signal|timed out after) \w+`,
	`Recurring action \S+ \(\S+\) incomplete at shutdown`, `\d+ resources? \w+ active at shutdown`, `\S+ cannot run on \S+ due to [a-z ]+`,
	// Fencing
	`Action '\w+' targeting \S+ using \S+ on behalf of \S+: [\w ]+`, `Fencer connection failed \(will retry\): [\w ]+`,
	`(?:Client \S+ wants to fence|Requesting (?:peer )?fencing|Requesting that \S+ perform|\S+ is (?:not )?eligible to fence) .*`,
	`(?:We were allegedly just fenced|Total timeout set to|Couldn't find anyone to fence|Scheduling [Nn]ode \S+ for|Fencing update \d+) .*`,
	`(?:Actions: | ?\* )Fence \(\w+\) \S+`, `Cluster node \S+ will be fenced: peer [a-z ]+`,
	`Operation '\w+' [\w \[\].@-]+(?:: [\w ]+)?`, `Peer \S+ was (?:not )?terminated \(\w+\) [\w .@-]+(?:: [\w ]+)?`,
	`Added '\S+' to device list .*`, `Blind faith: [a-z ]+`,
	// The CIB and attributes
	`Diff: (?:---|\+\+\+) [\d.]+`, `(?:Forwarding|Completed) cib_\w+ operation`, `Setting [\w#.:-]+\[[\w.:-]+\]`,
	`Local CIB \S+ differs from \S+`, `Primary configuration corrupt or unusable`, `Continuing with an empty configuration\.`,
	// Processes
	`(?:Not respawning pacemaker|Fast-tracking shutdown|Could not recover from)[\w -]+`, `\w+: Triggered (?:fatal )?assertion at \S+`,
	`(?:Starting Pacemaker|Pacemaker [\w ]+ successfully started|Forked child \d|(?:Stopping|Exiting|Respawning) pacemaker|Caught '[\w ]+' signal).*`,
	`Shut(?:ting|down) [\w \[\]-]+`, `pacemaker\S+ is unresponsive to ipc .*`,
}

var pacemakerMessage = sync.OnceValue(func() *regexp.Regexp {
	pattern := regexp.MustCompile("^(?:" + strings.Join(pacemakerMessages, "|") + ")")
	pattern.Longest()
	return pattern
})

// PacemakerMessage returns the recognized start of a log message of Pacemaker.
func PacemakerMessage(text string) string {
	kept := pacemakerMessage().FindString(text)
	if kept == text {
		return text
	}
	return strings.TrimSpace(strings.TrimSpace(kept) + " " + braceconf.Redacted)
}
