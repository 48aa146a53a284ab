package nss

import (
	"context"
	"net"
	"os"
	"strings"
	"time"
)

// Timeout bounds one lookup. With its default settings, the C library needs 15 s to try three name servers once.
const Timeout = 30 * time.Second

// System is the name service of a host.
type System struct {
	conf     string   // path of nsswitch.conf
	programs []string // candidates for getent
	resolver *net.Resolver
	timeout  time.Duration
}

// Host is the name service of this host.
var Host = &System{
	conf:     "/etc/nsswitch.conf",
	programs: []string{"/usr/bin/getent", "/bin/getent", "getent"},
	resolver: net.DefaultResolver,
	timeout:  Timeout,
}

// sources summarizes one line of nsswitch.conf.
type sources struct {
	filesFirst bool // an entry in the local file takes precedence
	dns        bool
	modules    bool // there are sources that only the C library can query
}

func (s *System) sources(database string) sources {
	text, _ := os.ReadFile(s.conf) // without the file, the default applies
	return parseSwitch(string(text), database)
}

// parseSwitch returns the sources of a database in the text of nsswitch.conf.
func parseSwitch(text, database string) sources {
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		if name, list, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == database {
			return parseSources(list)
		}
	}
	// The C library may have another default, for example in /usr/etc.
	return sources{filesFirst: true, dns: true, modules: true}
}

func parseSources(list string) (s sources) {
	for i, word := range strings.Fields(list) {
		switch word {
		case "files":
			s.filesFirst = s.filesFirst || i == 0
		case "dns":
			s.dns = true
		default: // includes actions such as [NOTFOUND=return]
			s.modules = true
		}
	}
	return s
}

// bounded returns the result of lookup, or the context's error after the timeout. It returns even if lookup is in a
// system call that cannot be interrupted.
func bounded[T any](ctx context.Context, timeout time.Duration, lookup func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var value, none T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = lookup(ctx)
		done <- err
	}()
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}
