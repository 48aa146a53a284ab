package bundle

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/disclose"
)

const (
	stamp     = `[A-Z][a-z]{2} \d\d [\d:.]+ `
	level     = `(?:emerg|alert|crit|error|warning|notice|info|debug|trace) +`
	subsystem = `\[[A-Z_ ]{6}\] `

	// crash is a line of a Go stack trace. Other panics than the runtime's have free text.
	crash = `(?:panic: runtime error|fatal error): [a-z\d\[\]: ]+$|goroutine \d+ [\w= ]*\[[\w ,.()]+\]:$|\S+\.go:\d+(?: \S*0x\w+)*$`
	// unitEvent leaves out systemd's complaints, which quote environment files and command lines.
	unitEvent = `(?:Start|Stopp|Reload)(?:ing|ed) |Failed to start |corosync\.service: (?:(?:Main|Control) process exited|Failed with result|` +
		`Deactivated|Succeeded|Scheduled restart|Start request repeated|Sent signal|Killing process|Consumed|Watchdog timeout|A process of this unit|[\w' -]+ timed out)`
	amfEvent = `openais_amf: (?:the cleanup command of )?safComp=`
)

// The formats of records. The journal also has whatever plug-ins and AMF applications print, and other programs may share
// the log file.
var (
	fileRecord     = regexp.MustCompile(`^(?:` + stamp + `)?\[\d+\] \S+ corosync ?` + level + subsystem)
	blackboxRecord = regexp.MustCompile(`^(?:` + level + stamp + `\S+\(\d+\):\d+: |\[error\] /var/lib/corosync/fdata: )`)
	journalRecord  = regexp.MustCompile(`^(?:-- (?:Boot \w+|Reboot|No entries) --$|\S+ \S+ (?:systemd\[1\]: (?:` + unitEvent + `)|` +
		`corosync\[\d+\]:(?:  +` + subsystem + `| (?:` + stamp + `)?` + level + subsystem + `|\s+(?:parser error: |` + amfEvent + `|` + crash + `))))`)
)

// addLog adds the lines that are records, and marks the gaps between them.
func (a *Archive) addLog(name string, record *regexp.Regexp, text string, problem error) {
	a.addRecords(name, record, text, problem, disclose.Message)
}

// addRecords is addLog with the function that removes secrets from a record.
func (a *Archive) addRecords(name string, record *regexp.Regexp, text string, problem error, redact func(string) string) {
	var out strings.Builder
	gap, total := 0, 0
	endGap := func() {
		if gap > 0 {
			fmt.Fprintf(&out, "[unrecognized lines: %d]\n", gap)
		}
		gap, total = 0, total+gap
	}
	for line := range strings.Lines(text) {
		// A power cut leaves NUL bytes before the next record.
		if line = strings.Trim(line, "\x00\n"); record.MatchString(line) {
			endGap()
			out.WriteString(redact(line) + "\n")
		} else {
			gap++
		}
	}
	endGap()
	a.omit(name, "unrecognized lines", total)
	a.add(name, out.String(), problem)
}
