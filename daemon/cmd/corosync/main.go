package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/guardian"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/stwguard"
	"github.com/corosync-go/corosync/daemon/internal/upgrade"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/node"
)

// version is the release that this daemon stands in for: what pcs and others read.
const version = "3.2.0"

// commit names the source. It is set by the linker where the source has no repository beside it.
var commit string

// features are optional parts built in, each with a blank before it.
const features = " monitoring watchdog systemd unencrypted udpu"

const usage = `usage:
        -c     : Corosync config file path.
        -l     : Corosync pid lock file path.
        -f     : Start application in foreground.
        -t     : Test configuration and exit.
        -v     : Display version, git revision and some useful information about Corosync and exit.
`

// pathMax is PATH_MAX: a longer configuration path is refused.
const pathMax = 4096

func main() {
	if upgrade.IsParent(os.Args) {
		os.Exit(upgrade.RunParent(os.Args))
	}
	if guardian.IsGuardian(os.Args) {
		os.Exit(guardian.Run(os.Args))
	}
	if os.Args[0] == component.Launcher {
		os.Exit(component.Launch(os.Args))
	}
	stwguard.Start(maxRuntimeStall)
	os.Exit(run(os.Args, os.Stdout, os.Stderr))
}

// settings are those of the command line.
type settings struct {
	path, lock string // path is "" for the default
	foreground bool
	test       bool
}

// run carries out the command line and returns the exit code.
func run(argv []string, stdout, stderr io.Writer) int {
	var complaint strings.Builder
	opts, ok := getopt(argv[0], "c:l:ftv", argv[1:], &complaint)
	args := []string{argv[0]}
	for _, o := range opts {
		switch o.name {
		case helpOption:
			fmt.Fprint(stdout, help)
			return exitOK
		case 'v':
			showVersion(stdout)
			return exitOK
		case 'c':
			if len(o.value) > pathMax {
				fmt.Fprintln(stderr, "Config file path too long.")
				return exitUsage
			}
			args = append(args, "-c="+o.value)
		case 'l':
			if len(o.value) > pathMax {
				fmt.Fprintln(stderr, "PID lock file path too long.")
				return exitUsage
			}
			args = append(args, "-l="+o.value)
		default:
			args = append(args, "-"+string(o.name))
		}
	}
	if !ok {
		fmt.Fprint(stderr, complaint.String()+usage)
		return exitUsage
	}
	code := exitOK
	app := &cli.App{
		Name:            "corosync",
		Usage:           "Corosync Cluster Engine",
		HideHelp:        true,
		HideVersion:     true,
		HideHelpCommand: true,
		Writer:          stdout,
		ErrWriter:       stderr,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "c", Usage: "Corosync config file path."},
			&cli.StringFlag{Name: "l", Value: lockPath, Usage: "Corosync pid lock file path."},
			&cli.BoolFlag{Name: "f", Usage: "Start application in foreground."},
			&cli.BoolFlag{Name: "t", Usage: "Test configuration and exit."},
		},
		Action: func(c *cli.Context) error {
			code = start(settings{c.String("c"), c.String("l"), c.Bool("f"), c.Bool("t")}, stdout, stderr)
			return nil
		},
	}
	if err := app.Run(args); err != nil {
		fmt.Fprintln(stderr, err)
		return exitUsage
	}
	return code
}

func showVersion(w io.Writer) {
	fmt.Fprintf(w, "Corosync Cluster Engine, version '%s'\n", version)
	fmt.Fprintf(w, "This is corosync-go, a drop-in Go implementation of that release; commit %s\n", source())
	fmt.Fprintf(w, "\nBuilt-in features:%s\n", features)
	fmt.Fprintf(w, "Available crypto models: %s\n", strings.Join(config.Values("totem.crypto_model"), " "))
	fmt.Fprintf(w, "Available crypto ciphers: %s\n", strings.Join(config.Values("totem.crypto_cipher"), " "))
	fmt.Fprintf(w, "Available crypto hashes: %s\n", strings.Join(config.Values("totem.crypto_hash"), " "))
	fmt.Fprintf(w, "Available compression models: %s\n", strings.Join(config.Values("totem.knet_compression_model"), " "))
}

// source is the commit that this program was built from.
func source() string {
	if commit != "" {
		return commit
	}
	name, changed := "unknown", ""
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			switch {
			case s.Key == "vcs.revision" && len(s.Value) > 12:
				name = s.Value[:12]
			case s.Key == "vcs.modified" && s.Value == "true":
				changed = "+changes"
			}
		}
	}
	return name + changed
}

// start reads the configuration, and goes on with it unless it is only tested.
func start(s settings, stdout, stderr io.Writer) int {
	if from := succeeding(); from != nil {
		return takeOver(from, s.foreground, stderr)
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
	if s.path == "" {
		s.path = reader.Path()
	}
	var origin config.Origin
	if err == nil {
		origin, err = reader.Read(s.path, config.OS{}, m)
	}
	if err != nil {
		fmt.Fprintln(stderr, err)
		sys.Logger("MAIN").Errorf("%s", err)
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
		fmt.Fprintln(stderr, err)
		sys.Logger("MAIN").Errorf("%s", err)
		return leave(sys, exitLogConfig)
	}
	log := sys.Logger("MAIN")
	if up == nil { // the process in the foreground has told all this already
		for _, w := range warnings {
			log.Warningf("%s", w)
		}
		if !s.test {
			log.Noticef("Corosync Cluster Engine %s starting up", version)
			log.Infof("Corosync built-in features:%s", features)
		}
	}
	// A user who tests a file wants to see what is wrong, wherever the daemon would log.
	complain := func(format string, args ...any) {
		log.Errorf(format, args...)
		if s.test && !set.Stderr {
			fmt.Fprintf(stderr, format+"\n", args...)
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
		return leave(sys, exitMainConfig)
	}
	cfg.System.StateDir = state
	// A reload happens in another directory.
	cfg.Path, cfg.Interfaces = s.path, interfaces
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
		return leave(sys, exitMainConfig)
	}
	switch {
	case s.test:
		if err := check(cfg, m); err != nil {
			complain("%s: the daemon would fail to start: %s", cfg.Path, err)
			return leave(sys, exitMainConfig)
		}
		fmt.Fprintln(stdout, patience(&cfg.Totem.Params))
		for _, f := range append(examine(cfg, m, "/"), examineDisk(state)...) {
			fmt.Fprintln(stdout, f)
		}
		return leave(sys, exitOK)
	case !s.foreground && up == nil:
		code := detach(dir, log)
		sys.Close(closeWait)
		return code
	}
	if !filepath.IsAbs(s.lock) && dir != "" {
		s.lock = filepath.Join(dir, s.lock)
	}
	return leave(sys, serve(sys, m, cfg, s.lock, up, nil))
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
