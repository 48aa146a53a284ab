package logsys

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"
)

// Level is the severity of a message: the syslog numbers, and Trace below debug.
type Level int8

// The levels.
const (
	Emerg   Level = 0
	Alert   Level = 1
	Crit    Level = 2
	Error   Level = 3
	Warning Level = 4
	Notice  Level = 5
	Info    Level = 6
	Debug   Level = 7
	Trace   Level = 8
)

var levelNames = [...]string{"emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace"}

// String returns the name as it stands in log lines.
func (l Level) String() string {
	if l < Emerg {
		return levelNames[0]
	}
	if l > Trace {
		return levelNames[Trace]
	}
	return levelNames[l]
}

// ParseLevel understands the values of syslog_priority and logfile_priority:
// alert crit debug emerg err info notice warning.
func ParseLevel(s string) (Level, bool) {
	if s == "err" {
		return Error, true
	}
	i := slices.Index(levelNames[:Trace], s)
	return Level(max(i, 0)), i >= 0
}

// Logger writes messages of one subsystem. It is safe for all goroutines and
// never blocks. Where making the arguments costs something, ask Enabled first.
type Logger interface {
	// Enabled says whether a message of that level would reach any target.
	Enabled(Level) bool
	// Log writes a message, formatted as by fmt.Sprintf.
	Log(level Level, format string, args ...any)

	Critf(format string, args ...any)
	Errorf(format string, args ...any)
	Warningf(format string, args ...any)
	Noticef(format string, args ...any)
	Infof(format string, args ...any)
	Debugf(format string, args ...any)
	Tracef(format string, args ...any)
}

// Factory hands out loggers by subsystem: MAIN SERV CFG CPG CMAP QUORUM VOTEQ
// YKD PLOAD MON WD TOTEM KNET QB SYNC STATS APIDEF.
type Factory interface {
	Logger(subsys string) Logger
}

// Record is one message.
type Record struct {
	Time   time.Time
	Subsys string
	Level  Level
	Text   string
	PC     uintptr // of the caller of the Logger; 0 if unknown

	by *config // in force when it was logged
}

// where resolves the caller: base name of the file, line, bare function name.
func (r *Record) where() (file string, line int, function string) {
	if r.PC == 0 {
		return "-", 0, "-"
	}
	f, _ := runtime.CallersFrames([]uintptr{r.PC}).Next()
	file, function = f.File, f.Function
	if i := strings.LastIndexByte(file, '/'); i >= 0 {
		file = file[i+1:]
	}
	if i := strings.LastIndexByte(function, '.'); i >= 0 {
		function = function[i+1:]
	}
	return file, f.Line, function
}

// sink is what stands behind a handle.
type sink interface {
	enabled(Level) bool
	write(level Level, pc uintptr, format string, args []any)
}

// handle implements Logger over a sink. Each method captures the caller itself,
// so that the number of frames to skip is the same everywhere.
type handle struct{ sink sink }

func (h handle) Enabled(l Level) bool { return h.sink.enabled(l) }

func (h handle) emit(l Level, format string, args []any) {
	if !h.sink.enabled(l) {
		return
	}
	var pc [1]uintptr
	runtime.Callers(3, pc[:]) // Callers, emit, the method of Logger
	h.sink.write(l, pc[0], format, args)
}

func (h handle) Log(l Level, format string, args ...any) { h.emit(l, format, args) }
func (h handle) Critf(format string, args ...any)        { h.emit(Crit, format, args) }
func (h handle) Errorf(format string, args ...any)       { h.emit(Error, format, args) }
func (h handle) Warningf(format string, args ...any)     { h.emit(Warning, format, args) }
func (h handle) Noticef(format string, args ...any)      { h.emit(Notice, format, args) }
func (h handle) Infof(format string, args ...any)        { h.emit(Info, format, args) }
func (h handle) Debugf(format string, args ...any)       { h.emit(Debug, format, args) }
func (h handle) Tracef(format string, args ...any)       { h.emit(Trace, format, args) }

type discard struct{}

func (discard) enabled(Level) bool                  { return false }
func (discard) write(Level, uintptr, string, []any) {}

type discardFactory struct{}

func (discardFactory) Logger(string) Logger { return handle{discard{}} }

// Discard returns a logger that is never enabled.
func Discard() Logger { return handle{discard{}} }

// DiscardAll is a Factory of Discard loggers.
func DiscardAll() Factory { return discardFactory{} }

// funcFactory hands every record to a function.
type funcFactory struct {
	max Level
	fn  func(Record)
	now func() time.Time
}

type funcSink struct {
	f      *funcFactory
	subsys string
}

func (s funcSink) enabled(l Level) bool { return l <= s.f.max }

func (s funcSink) write(l Level, pc uintptr, format string, args []any) {
	s.f.fn(Record{s.f.now(), s.subsys, l, text(format, args), pc, nil})
}

func (f *funcFactory) Logger(subsys string) Logger { return handle{funcSink{f, subsys}} }

// ToFunc returns a Factory whose loggers call fn at once, on the goroutine that
// logs, for messages up to max. now gives the time of records and may be nil
// for none. It is for transcripts and simulation.
func ToFunc(max Level, now func() time.Time, fn func(Record)) Factory {
	if now == nil {
		now = func() time.Time { return time.Time{} }
	}
	return &funcFactory{max, fn, now}
}

// ToTest returns a Factory that writes to the log of a test. Nothing may be
// logged after the test has ended.
func ToTest(t testing.TB, max Level) Factory {
	return ToFunc(max, nil, func(r Record) {
		t.Helper()
		t.Logf("%-7s [%-6s] %s", r.Level, r.Subsys, r.Text)
	})
}

// maxText bounds one message in bytes. libqb cuts at 512, which loses the end of
// membership lists.
const maxText = 8192

// text formats a message as one line, without a line feed at the end.
func text(format string, args []any) string {
	s := printable(strings.TrimSuffix(fmt.Sprintf(format, args...), "\n"))
	if len(s) > maxText {
		s = s[:maxText-3] + "..."
	}
	return s
}

// printable escapes control characters and what is not UTF-8. Parts of messages
// come from clients and from the network. A line feed in them would begin a line
// that looks like one of ours, and an escape character reaches the terminal of
// who reads the log.
func printable(s string) string {
	clean := func(r rune, size int) bool {
		return r != utf8.RuneError && !unicode.IsControl(r) || r == utf8.RuneError && size > 1
	}
	i := 0
	for i < len(s) && s[i] >= ' ' && s[i] < 0x7f {
		i++
	}
	if i == len(s) {
		return s
	}
	b := append(make([]byte, 0, len(s)+16), s[:i]...)
	for i < len(s) {
		r, size := utf8.DecodeRuneInString(s[i:])
		if clean(r, size) {
			b = append(b, s[i:i+size]...)
		} else if size == 1 {
			b = appendEscaped(b, s[i])
		} else {
			b = fmt.Appendf(b, `\u%04x`, r)
		}
		i += size
	}
	return string(b)
}

func appendEscaped(b []byte, c byte) []byte {
	switch c {
	case '\n':
		return append(b, `\n`...)
	case '\r':
		return append(b, `\r`...)
	case '\t':
		return append(b, `\t`...)
	}
	return fmt.Appendf(b, `\x%02x`, c)
}
