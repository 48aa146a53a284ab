package lint

import (
	"regexp"

	"github.com/corosync-go/corosync/daemon/config"
)

var backupName = regexp.MustCompile(`(~|#|\.(bak|old|orig|disabled|rpm(new|save|orig)|(dpkg|ucf)-\w+))$`)

// ServiceFile reports a file of service.d that the daemon skips, or that it loads although it looks like a backup.
func ServiceFile(file string, text []byte) []Problem {
	l := &linter{file: file}
	if cause := config.SkippedServiceFile(file, text); cause != nil {
		l.report(cause.Line, "this file is skipped: %s; correct it, or move it out of service.d", cause.Text)
		l.scan(text)
	} else if backupName.MatchString(file) && l.scan(text) && config.Last(l.top, "service").Section {
		l.report(0, "this file is loaded despite its name; move a backup out of service.d")
	}
	return l.problems
}

// ServiceFiles is [ServiceFile] for all files that a reload has read.
func ServiceFiles(c *config.Candidate) (problems []Problem) {
	for _, path := range c.ServiceFiles() {
		text, _ := c.File(path)
		problems = append(problems, ServiceFile(path, text)...)
	}
	return problems[:min(len(problems), maxProblems)]
}
