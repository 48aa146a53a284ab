package lint

import (
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// switches are the keys for which any other value than these two silently selects the default.
var switches = map[string]struct{ on, off string }{
	"totem.secauth":                         {"on", "off"},
	"totem.clear_node_high_bit":             {"yes", "no"},
	"totem.block_unlisted_ips":              {"yes", "no"},
	"totem.cancel_token_hold_on_retransmit": {"yes", "no"},
	"totem.interface.broadcast":             {"yes", "no"},
}

var (
	onOff = []string{"on", "off"}
	yesNo = []string{"yes", "no", "on", "off"}
	// loggingValues are enforced by the daemon, with upstream's message that names neither line nor choices.
	loggingValues = map[string][]string{
		"debug": {"on", "off", "trace"}, "timestamp": {"on", "off", "hires"}, "fileline": onOff, "function_name": onOff,
		"blackbox": onOff, "to_stderr": yesNo, "to_syslog": yesNo, "to_logfile": yesNo,
	}
)

func (l *linter) value(name string, key *config.Key, s *config.Statement) {
	numeric := key.Name != "" && key.Type != icmap.TypeString
	_, isSwitch := switches[name]
	switch {
	case name == "totem.key": // any text is valid, and must not be printed
	case strings.Contains(s.Name, ".") && numeric:
		path, word := split(name)
		l.report(s.Line, "%s is ignored in this form; write %s inside section %s", s.Name, word, path)
	case isSwitch:
		l.switchValue(name, key, s)
	case l.stray(name, s):
	case strings.HasPrefix(name, "logging."):
		l.loggingValue(name, s)
	case numeric:
		if _, ok := config.Value(key.Name, s.Value); !ok && key.Unit != "" {
			l.report(s.Line, "%s takes a plain number, in %s", name, key.Unit)
		}
	}
}

// stray reports a comment or punctuation that has become part of a value.
func (l *linter) stray(name string, s *config.Statement) bool {
	switch v := s.Value; {
	case hasComment(v):
		l.report(s.Line, "the comment is part of the value of %s; move it to its own line", name)
	case len(v) > 1 && strings.ContainsAny(v[:1], `"'`) && v[0] == v[len(v)-1]:
		l.report(s.Line, "the quotes are part of the value of %s; remove them", name)
	case strings.HasSuffix(v, ";") || strings.HasSuffix(v, ","):
		l.report(s.Line, "the final %q is part of the value of %s; remove it", v[len(v)-1:], name)
	default:
		return false
	}
	return true
}

func hasComment(value string) bool {
	return strings.HasPrefix(value, "#") || strings.Contains(value, " #") || strings.Contains(value, "\t#")
}

func (l *linter) switchValue(name string, key *config.Key, s *config.Statement) {
	words := switches[name]
	if s.Value == words.on || s.Value == words.off {
		return
	}
	bare, _, commented := strings.Cut(s.Value, "#")
	fix := "write " + words.on + " or " + words.off
	switch strings.ToLower(strings.Trim(bare, " \t\"';,")) {
	case "on", "yes", "true", "1":
		fix = words.on
	case "off", "no", "false", "0":
		fix = words.off
	}
	if fix == key.Default {
		return // it is read as intended
	}
	if fix == words.on || fix == words.off {
		fix = "write " + l.assignment(s.Name, fix)
	}
	if commented {
		fix += ", and move the comment to its own line"
	}
	effect := ""
	if name == "totem.secauth" && !l.hasCipher {
		effect = ", so traffic is NOT encrypted"
	}
	l.report(s.Line, "%s is %q, which is read as %s%s; %s", name, braceconf.Excerpt(s.Value), key.Default, effect, fix)
}

func (l *linter) loggingValue(name string, s *config.Statement) {
	_, isLevel := logsys.ParseLevel(s.Value)
	_, isFacility := logsys.ParseFacility(s.Value)
	choices := ""
	switch allowed := loggingValues[s.Name]; {
	case allowed != nil && !slices.Contains(allowed, s.Value):
		choices = strings.Join(allowed, ", ")
	case strings.HasSuffix(s.Name, "_priority") && !isLevel:
		choices = "emerg, alert, crit, err, warning, notice, info, debug"
	case s.Name == "syslog_facility" && !isFacility:
		choices = "daemon, local0 to local7"
	default:
		return
	}
	l.report(s.Line, "%s is %q, but must be one of: %s", name, braceconf.Excerpt(s.Value), choices)
}

// address reports an IPv4 address whose leading zeros change its value.
func (l *linter) address(name string, s *config.Statement) {
	a, numeric := config.ParseAddr(s.Value)
	if l.stray(name, s) || !numeric || !a.Is4() {
		return
	}
	parts := strings.Split(s.Value, ".")
	for i, part := range parts {
		parts[i] = strings.TrimLeft(part[:len(part)-1], "0") + part[len(part)-1:]
	}
	if strings.Join(parts, ".") != a.String() {
		l.report(s.Line, "%s %s is read as %v; write four decimal numbers without leading zeros", s.Name, s.Value, a)
	}
}
