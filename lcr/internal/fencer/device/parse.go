package device

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The sections, in the order in which they nest.
const (
	atTop = iota
	inDevice
	inOptions
)

const byteOrderMark = "\ufeff"

var (
	toLineFeeds     = strings.NewReplacer("\r\n", "\n", "\r", "\n")
	trailingComment = regexp.MustCompile(`\s+#.*`)
	quoted          = regexp.MustCompile(`^"(.*)"$`)
)

// parser reads the syntax of corosync.conf. Any line may hold a password, so errors quote none.
type parser struct {
	Config
	depth int
	line  int
	given [inOptions + 1][]string // the keys of the open sections
}

func parse(text string) (Config, error) {
	if strings.Contains(text, "\x00") {
		return Config{}, errors.New("the file has NUL bytes, as in UTF-16; convert it with: iconv -f UTF-16 -t UTF-8")
	}
	p := parser{Config: defaults()}
	for line := range strings.Lines(toLineFeeds.Replace(strings.TrimPrefix(text, byteOrderMark))) {
		p.line++
		if err := p.statement(strings.TrimSpace(line)); err != nil {
			return Config{}, fmt.Errorf("line %d: %w", p.line, err)
		}
	}
	if p.depth != atTop {
		return Config{}, fmt.Errorf("line %d: the device section is not closed", p.device().line)
	}
	return p.Config, nil
}

func (p *parser) device() *Device { return &p.Devices[len(p.Devices)-1] }

func (p *parser) statement(line string) error {
	if p.depth != inOptions || strings.HasPrefix(line, "}") { // a password may contain "#"
		line = trailingComment.ReplaceAllString(line, "")
	}
	key, value, isSetting := strings.Cut(line, ":")
	section, isSection := strings.CutSuffix(line, "{")
	switch {
	case line == "" || line[0] == '#':
		return nil
	case isSetting:
		return p.set(strings.TrimSpace(key), strings.TrimSpace(value))
	case isSection:
		return p.open(strings.TrimSpace(section))
	case line != "}":
		return errors.New(`expected "key: value", "section {" or "}"`)
	case p.depth == atTop:
		return errors.New("no section is open")
	case p.depth == inDevice && (p.device().Node == "" || p.device().Agent == ""):
		return errors.New("a device needs the keys node and agent")
	}
	p.given[p.depth] = nil
	p.depth--
	return nil
}

func (p *parser) open(section string) error {
	switch {
	case p.depth == atTop && section == "device":
		p.Devices = append(p.Devices, Device{Timeout: time.Minute, Retries: 1, line: p.line})
	case p.depth != inDevice || section != "options":
		return errors.New("unknown section; valid sections: device, and options within it")
	}
	p.depth++
	return nil
}

func (p *parser) set(key, value string) error {
	if slices.Contains(p.given[p.depth], key) {
		return errors.New("the key is repeated")
	}
	p.given[p.depth] = append(p.given[p.depth], key)
	switch plain := quoted.ReplaceAllString(value, "$1"); p.depth {
	case atTop:
		return p.setGlobal(key, plain)
	case inDevice:
		return p.device().set(key, plain)
	}
	return p.device().addOption(key, value)
}

func (c *Config) setGlobal(key, value string) error {
	switch key {
	case "action":
		return oneOf(&c.Action, key, value, "reboot", "off")
	case "pacemaker":
		return oneOf(&c.Pacemaker, key, value, "auto", "yes", "no")
	case "prefer":
		c.Prefer = value
		return nil
	case "delay":
		return duration(&c.Delay, key, value, 0)
	case "startup_delay":
		return duration(&c.StartupDelay, key, value, 0)
	case "retry_interval":
		return duration(&c.RetryInterval, key, value, time.Second)
	case "pacemaker_timeout":
		return duration(&c.PacemakerTimeout, key, value, time.Second)
	}
	return errors.New("unknown key; valid keys: action, delay, pacemaker, pacemaker_timeout, prefer, retry_interval, startup_delay")
}

func (d *Device) set(key, value string) (err error) {
	const maxRetries = 100
	switch key {
	case "node":
		d.Node = value
	case "agent":
		if d.Agent = value; !filepath.IsAbs(value) && strings.Contains(value, "/") || strings.ContainsAny(value, " \t") {
			return errors.New("agent must be the name or the absolute path of an executable, without arguments")
		}
	case "timeout":
		return duration(&d.Timeout, key, value, time.Second)
	case "retries":
		if d.Retries, err = strconv.Atoi(value); err != nil || d.Retries < 0 || d.Retries > maxRetries {
			return fmt.Errorf("retries must be a number from 0 to %d", maxRetries)
		}
	default:
		return errors.New("unknown key; valid keys: agent, node, retries, timeout. Those of the agent belong in an options section")
	}
	return nil
}

var optionName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]*$`)

func (d *Device) addOption(name, value string) error {
	if !optionName.MatchString(name) {
		return errors.New("the name of an option has only letters, digits, - and _")
	}
	switch strings.ToLower(strings.ReplaceAll(name, "-", "_")) {
	case "action", "option": // the second is an older name
		return errors.New("the service chooses the action; set action outside the device section")
	case "help", "version":
		return errors.New("with help or version, the agent would report success without fencing; SNMP agents have snmp_version")
	case "verbose", "verbose_level", "debug", "debug_file":
		return errors.New("debugging options are refused, because the agent would log its credentials")
	}
	d.options = append(d.options, option{name, value})
	return nil
}

func oneOf(field *string, key, value string, valid ...string) error {
	if *field = value; !slices.Contains(valid, value) {
		return fmt.Errorf("%s must be one of: %s", key, strings.Join(valid, ", "))
	}
	return nil
}

func duration(field *time.Duration, key, value string, least time.Duration) (err error) {
	if *field, err = time.ParseDuration(value); err != nil || *field < least {
		return fmt.Errorf("%s must be a duration with a unit, such as 30s, and at least %v", key, least)
	}
	return nil
}
