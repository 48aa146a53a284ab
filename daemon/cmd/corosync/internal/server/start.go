package server

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/health"
	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// Settings are those of the command line.
type Settings struct {
	Path, Lock string // Path is "" for the default
	Foreground bool
	Test       bool
}

// Start reads the configuration, and goes on with it unless it is only tested. It returns the exit code.
func Start(s Settings, stdout, stderr io.Writer) int {
	if from := succeeding(); from != nil {
		return takeOver(from, s.Foreground, stderr)
	}
	up := detached()
	dir, _ := os.Getwd()
	sys := logsys.New(logsys.Options{Stderr: stderr})
	m := icmap.New()
	m.ProtectDaemonKeys()

	// Before the logging section is known, errors go to stderr as they are, and
	// to syslog.
	early := logsys.EarlySettings()
	early.Stderr = false
	_ = sys.Apply(early) // names no file
	interfaces := os.Getenv(config.EnvInterfaces)
	reader, err := node.Reader(interfaces)
	if s.Path == "" {
		s.Path = reader.Path()
	}
	file := &rememberedFile{path: s.Path}
	refuseEarly := func(err error) {
		for _, line := range append([]string{err.Error()}, file.explainRefusal(nil)...) {
			_, _ = fmt.Fprintln(stderr, line)
			sys.Logger("MAIN").Errorf("%s", line)
		}
	}
	var origin config.Origin
	if err == nil {
		origin, err = reader.Read(s.Path, file, m)
	}
	if err != nil {
		refuseEarly(err)
		sys.Close(closeWait)
		return exitMainConfig
	}
	set, warnings, err := config.ReadLogging(m)
	if err == nil {
		if err = sys.Apply(set); err != nil {
			err = config.LoggingError(err)
		}
	}
	if err != nil {
		refuseEarly(err)
		return leave(sys, exitLogConfig)
	}
	log := sys.Logger("MAIN")
	if up == nil { // the process in the foreground has told all this already
		for _, w := range warnings {
			log.Warningf("%s", w)
		}
		if !s.Test {
			log.Noticef("Corosync Cluster Engine %s starting up", version.Upstream())
			log.Infof("Corosync built-in features:%s", features)
			if mode := fips.Describe(); mode != "" {
				log.Noticef("%s", mode)
			}
		}
	}
	// A user who tests a file wants to see what is wrong, wherever the daemon would log.
	complain := func(format string, args ...any) {
		log.Errorf(format, args...)
		if s.Test && !set.Stderr {
			_, _ = fmt.Fprintf(stderr, format+"\n", args...)
		}
	}
	warn := func(lines []string) {
		for _, line := range lines {
			log.Warningf("%s", line)
			if s.Test && (!set.Stderr || set.LogfilePriority < logsys.Warning) {
				_, _ = fmt.Fprintln(stderr, line)
			}
		}
	}
	state := config.StateDir(m)
	if err := os.Chdir(state); err != nil {
		complain("Cannot chdir to state directory %s. %s", state, errText(err))
		return leave(sys, exitStateDir)
	}
	cfg, err := config.Read(m, config.OS{}, origin)
	if err != nil {
		complain("%s", err)
		warn(file.explainRefusal(nil))
		return leave(sys, exitMainConfig)
	}
	cfg.System.StateDir = state
	// A reload happens in another directory.
	cfg.Path, cfg.Interfaces, cfg.Text = s.Path, interfaces, file.text
	if !filepath.IsAbs(cfg.Path) && dir != "" {
		cfg.Path = filepath.Join(dir, cfg.Path)
	}
	if up == nil {
		for _, w := range cfg.Warnings {
			log.Warningf("%s", w)
		}
	}
	if err := cfg.Validate(m); err != nil {
		for _, line := range strings.Split(err.Error(), "\n") {
			complain("%s", line)
		}
		warn(file.explainRefusal(cfg))
		return leave(sys, exitMainConfig)
	}
	if s.Test {
		if err := check(cfg, m); err != nil {
			complain("%s: the daemon would fail to start: %s", cfg.Path, err)
			warn(file.explainRefusal(cfg))
			return leave(sys, exitMainConfig)
		}
	}
	if s.Test {
		warnings, err := checkFenceConf(cfg, m)
		if warn(append(file.lint(cfg), warnings...)); err != nil {
			complain("%s", err)
			return leave(sys, exitMainConfig)
		}
	} else if up == nil {
		warn(file.explainRefusal(cfg)) // the transport refuses SCTP only later
	}
	switch {
	case s.Test:
		health.Print(stdout, cfg, m)
		return leave(sys, ExitOK)
	case !s.Foreground && up == nil:
		code := detach(dir, log)
		sys.Close(closeWait)
		return code
	}
	if !filepath.IsAbs(s.Lock) && dir != "" {
		s.Lock = filepath.Join(dir, s.Lock)
	}
	return leave(sys, serve(sys, m, cfg, s.Lock, up, nil))
}

// check returns the error that a start with this configuration would end with. The C daemon reads the
// file only: it passes files that it then cannot start with. Packages rely on this answer before they
// replace a running daemon.
func check(cfg *config.Config, m *icmap.Map) error {
	if _, err := niceValue(cfg.System.Priority); err != nil {
		return err
	}
	return node.Check(cfg, m)
}
