package webserver

import (
	"context"
	"log"
	"log/slog"
	"regexp"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"github.com/corosync-go/corosync/libcorosync-go/internal/printable"
)

// logInterval limits the log, because any client can cause an error with each connection.
const logInterval = 10 * time.Second

var (
	handshakeError = regexp.MustCompile(`(?s)^http: TLS handshake error from \S+: (.*)`)
	// clientFault matches the causes of a failed handshake other than the configuration file.
	clientFault = regexp.MustCompile(`^(tls: |(remote|local) error: |(unexpected )?EOF|(read|write) tcp |client sent |could not find allowed SANs)`)
)

// errorLog receives the errors of net/http as a writer, and those of the toolkit as a [slog.Handler]. Both report a
// configuration file that became invalid after the start.
type errorLog struct {
	out           *log.Logger
	file          string
	config, other rate.Sometimes
}

func newErrorLog(out *log.Logger, file string) *errorLog {
	return &errorLog{out, file, rate.Sometimes{Interval: logInterval}, rate.Sometimes{Interval: logInterval}}
}

func (l *errorLog) invalidConfig(message string) {
	l.config.Do(func() { l.out.Printf("refusing requests: %v", configError(l.file, message)) })
}

func (l *errorLog) Write(p []byte) (int, error) {
	line := strings.TrimSpace(string(p))
	if m := handshakeError.FindStringSubmatch(line); m != nil && !clientFault.MatchString(m[1]) {
		l.invalidConfig(m[1])
	} else {
		l.other.Do(func() { l.out.Print(printable.Text(line)) })
	}
	return len(p), nil
}

func (l *errorLog) Handle(_ context.Context, r slog.Record) error {
	for attr := range r.Attrs {
		if attr.Key == "err" {
			l.invalidConfig(attr.Value.String())
		}
	}
	return nil
}

func (l *errorLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelError }
func (l *errorLog) WithAttrs([]slog.Attr) slog.Handler               { return l }
func (l *errorLog) WithGroup(string) slog.Handler                    { return l }
