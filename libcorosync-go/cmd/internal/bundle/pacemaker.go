package bundle

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/disclose"
)

const defaultPacemakerLog = "/var/log/pacemaker/pacemaker.log"

var (
	// pacemakerRecord matches what precedes the message, in the detail log and in the journal.
	pacemakerRecord = regexp.MustCompile(`^(?:` + stamp + `|\d\S+ )\S+ pacemaker[\w-]+ *\[\d+\](?::| \([\w@.:]+\))\s+[a-z]+: `)
	logfileSetting  = regexp.MustCompile(`(?m)^[ \t]*(?:export +)?PCMK_logfile=(?:"([^"\n]*)"|'([^'\n]*)'|(\S*))`)
)

// AddPacemaker adds Pacemaker's detail log and journal, where they exist.
func (a *Archive) AddPacemaker(ctx context.Context) {
	path := cmp.Or(os.Getenv("PCMK_logfile"), pacemakerLogfile("/etc/default/pacemaker"), pacemakerLogfile("/etc/sysconfig/pacemaker"), defaultPacemakerLog)
	if path != "none" && path != os.DevNull {
		if text, err := readEnd(path); path != defaultPacemakerLog || !errors.Is(err, fs.ErrNotExist) {
			a.addPacemakerLog("pacemaker.log", text, err)
		}
	}
	// If journalctl does not work at all, AddLogs reports that.
	if text, err := journal(ctx, "pacemaker"); strings.Contains(text, " pacemaker") {
		a.addPacemakerLog("pacemaker-journal.txt", text, err)
	}
}

// pacemakerLogfile returns the last setting in an environment file, or "".
func pacemakerLogfile(environmentFile string) (path string) {
	text, _ := readEnd(environmentFile) // each distribution has only one of them
	for _, match := range logfileSetting.FindAllStringSubmatch(text, -1) {
		path = cmp.Or(match[1:]...)
	}
	return path
}

func (a *Archive) addPacemakerLog(name, text string, problem error) {
	redacted := 0
	a.addRecords(name, pacemakerRecord, text, problem, func(line string) string {
		head := pacemakerRecord.FindString(line)
		shown := head + disclose.PacemakerMessage(line[len(head):])
		if shown != line {
			redacted++
		}
		return shown
	})
	a.omit(name, "messages redacted in whole or in part", redacted)
}
