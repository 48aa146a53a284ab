package device

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// maxOptions bounds the options of a device.
const maxOptions = 256

// parse reads fence.conf. Any line may hold a password, so errors quote none.
func parse(text string) (Config, error) {
	c := defaults()
	body, syntax := braceconf.Parse(text, braceconf.Fence)
	// The statements precede a syntax error, and so do their own errors.
	if err := cmp.Or(readSection(body, c.setGlobal, "device", c.addDevice), syntax); err != nil {
		return Config{}, fmt.Errorf("line %w", err)
	}
	return c, nil
}

// readSection passes the keys of a section to set, and its subsections, which must be called inner, to open.
func readSection(body []braceconf.Statement, set func(key, value string) error, inner string, open func(braceconf.Statement) error) error {
	given := map[string]bool{}
	for _, s := range body {
		var err error
		switch {
		case s.Section && (open == nil || s.Name != inner):
			err = errors.New("unknown section; valid sections: device, and options within it")
		case s.Section:
			if err := open(s); err != nil {
				return err
			}
		case given[s.Name]:
			err = errors.New("the key is repeated")
		default:
			given[s.Name], err = true, set(s.Name, s.Value)
		}
		if err != nil {
			return fmt.Errorf("%d: %w", s.Line, err)
		}
	}
	return nil
}

func (c *Config) addDevice(s braceconf.Statement) error {
	d := Device{Timeout: time.Minute, Retries: 1, line: s.Line}
	addOptions := func(options braceconf.Statement) error { return readSection(options.Body, d.addOption, "", nil) }
	if err := readSection(s.Body, d.set, "options", addOptions); err != nil {
		return err
	}
	if s.End != 0 && (d.Node == "" || d.Agent == "") {
		return fmt.Errorf("%d: a device needs the keys node and agent", s.End)
	}
	c.Devices = append(c.Devices, d)
	return nil
}

func unquote(value string) string {
	if len(value) > 1 && value[0] == '"' && value[len(value)-1] == '"' {
		return value[1 : len(value)-1]
	}
	return value
}

func (c *Config) setGlobal(key, value string) error {
	switch value = unquote(value); key {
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
	switch value = unquote(value); key {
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
	switch canonical(name) {
	case "action", "option": // the second is an older name
		return errors.New("the service chooses the action; set action outside the device section")
	case "help", "version":
		return errors.New("with help or version, the agent would report success without fencing; SNMP agents have snmp_version")
	case "verbose", "verbose_level", "debug", "debug_file":
		return errors.New("debugging options are refused, because the agent would log its credentials")
	}
	if len(d.options) == maxOptions {
		return fmt.Errorf("too many options; the limit is %d for a device", maxOptions)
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
