package config

import (
	"errors"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// ReadLogging makes the settings of the log from the logging keys of m
// (corosync_log_config_read). warnings name obsolete keys that are set. The
// error is the text of the C daemon. Whether the log file can be opened turns
// out in logsys.System.Apply; wrap its error with LoggingError.
func ReadLogging(m *icmap.Map) (s logsys.Settings, warnings []string, err error) {
	s = logsys.DefaultSettings()
	r := &logReader{m: m, prefix: "logging."}
	choose(r, "fileline", onOff, &s.FileLine)
	choose(r, "function_name", onOff, &s.FunctionName)
	choose(r, "timestamp", timestamps, &s.Timestamp)
	choose(r, "blackbox", onOff, &s.Blackbox)
	if r.readTarget(&s.Target, &s.Facility); r.err != nil {
		return s, r.warnings, LoggingError(r.err)
	}
	for key := range m.All("logging.logger_subsys.") {
		name, word, ok := strings.Cut(strings.TrimPrefix(key, "logging.logger_subsys."), ".")
		if !ok || word != "subsys" || name == "" {
			continue
		}
		t := s.Target
		t.Debug = logsys.DebugOff // a subsystem does not inherit debug
		r.prefix = "logging.logger_subsys." + name + "."
		// A facility in a subsystem changes the one of all, as in the C daemon.
		if r.readTarget(&t, &s.Facility); r.err != nil {
			return s, r.warnings, LoggingError(r.err)
		}
		if s.Subsys == nil {
			s.Subsys = make(map[string]logsys.Target)
		}
		s.Subsys[name] = t
	}
	return s, r.warnings, nil
}

// LoggingError wraps an error of the logging section as the C daemon does.
func LoggingError(err error) error { return fmt.Errorf("parse error in config: %w.", err) }

// The words that logging keys accept.
var (
	onOff      = map[string]bool{"on": true, "off": false}
	switches   = map[string]bool{"on": true, "off": false, "yes": true, "no": false}
	timestamps = map[string]logsys.Timestamp{"on": logsys.TimestampOn, "off": logsys.TimestampOff, "hires": logsys.TimestampHires}
	debugModes = map[string]logsys.DebugMode{"on": logsys.DebugOn, "off": logsys.DebugOff, "trace": logsys.DebugTrace}
)

// logReader reads the logging keys below a prefix, and none after its first error.
type logReader struct {
	m        *icmap.Map
	prefix   string
	warnings []string
	err      error
}

// readTarget reads the keys that the top level and subsystems have in common.
func (r *logReader) readTarget(t *logsys.Target, facility *int) {
	choose(r, "to_stderr", switches, &t.Stderr)
	choose(r, "to_syslog", switches, &t.Syslog)
	*facility, _ = logsys.ParseFacility("daemon")
	parseKey(r, "syslog_facility", logsys.ParseFacility, facility, "unknown syslog facility specified")
	if r.err == nil && r.m.Has(r.prefix+"syslog_level") {
		r.obsolete("syslog_level", "syslog_priority")
	}
	parseKey(r, "syslog_level", logsys.ParseLevel, &t.SyslogPriority, "unknown syslog level specified")
	parseKey(r, "syslog_priority", logsys.ParseLevel, &t.SyslogPriority, "unknown syslog priority specified")
	if v, ok := r.get("logfile"); ok {
		t.Logfile = v
	}
	if _, ok := r.get("to_file"); ok {
		r.obsolete("to_file", "to_logfile")
	}
	choose(r, "to_file", switches, &t.File)
	choose(r, "to_logfile", switches, &t.File)
	parseKey(r, "logfile_priority", logsys.ParseLevel, &t.LogfilePriority, "unknown logfile priority specified")
	choose(r, "debug", debugModes, &t.Debug)
}

func (r *logReader) get(key string) (string, bool) {
	v, err := r.m.GetString(r.prefix + key)
	return v, err == nil && r.err == nil
}

func (r *logReader) obsolete(key, replacement string) {
	r.warnings = append(r.warnings, fmt.Sprintf("Warning: the %s config parameter has been obsoleted."+
		" See corosync.conf man page %s directive.", key, replacement))
}

// parseKey stores the value of a key, if it is set.
func parseKey[T any](r *logReader, key string, parse func(string) (T, bool), to *T, refusal string) {
	text, set := r.get(key)
	if !set {
		return
	}
	if v, ok := parse(text); ok {
		*to = v
	} else {
		r.err = errors.New(refusal)
	}
}

// choose is parseKey for a key that takes one of some words.
func choose[T any](r *logReader, key string, words map[string]T, to *T) {
	parseKey(r, key, func(text string) (T, bool) { v, ok := words[text]; return v, ok }, to, "unknown value for "+key)
}
