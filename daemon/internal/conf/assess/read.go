package assess

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/internal/conf/lint"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
)

// Machine is where a file is to run.
type Machine struct {
	Env  config.Env
	Path string
	// Reader parses the file.
	Reader config.ReadFunc
	// CheckStart, optional, returns the health findings of a valid configuration, or the error of a start.
	CheckStart func(*config.Config, *icmap.Map) (findings []string, err error)
	// Hazards, optional, returns the risks that such a configuration has on this machine.
	Hazards func(*config.Config, *icmap.Map) []api.Hazard
	// CheckService, optional, returns why this machine cannot run a service.
	CheckService func(servicefile.Service) error
}

// File is a text as this machine reads it.
type File struct {
	Candidate *config.Candidate
	// AtStart is what a start would run with. It may be nil if StartErr is set.
	AtStart  *config.Config
	StartErr error

	text     []byte
	hazards  []api.Hazard
	lint     []lint.Problem
	findings []string
	local    []netip.Addr
	services []servicefile.Service
	added    []addedService
}

// KeyFile returns the key file that a text names, or "" if the text contains the key.
func KeyFile(text []byte) string {
	if path, ok := editor.Get(text, "totem.keyfile"); ok {
		return path
	}
	if _, ok := editor.Get(text, "totem.key"); ok {
		return ""
	}
	return config.DefaultKeyfile
}

func (m Machine) with(text, key []byte) config.Env {
	files := map[string][]byte{m.Path: text}
	if key != nil {
		files[KeyFile(text)] = key
	}
	return config.WithFiles(m.Env, files)
}

// Prepare reads a text for a reload. key, if not nil, replaces the content of the key file.
func (m Machine) Prepare(text, key []byte) *config.Candidate {
	return config.Prepare(m.Reader, m.Path, m.with(text, key))
}

// Read is Prepare with the checks of corosync -t.
func (m Machine) Read(text, key []byte) *File {
	f := &File{Candidate: m.Prepare(text, key), text: text}
	f.StartErr = m.start(f, m.with(text, key))
	f.lint = lint.Check(m.Path, text, f.AtStart)
	f.local, _ = m.Env.InterfaceAddrs() // without them, the trial finds a wrong address
	return f
}

func (m Machine) start(f *File, env config.Env) error {
	keys := icmap.New()
	origin, err := m.Reader(m.Path, env, keys)
	if err != nil {
		return err
	}
	f.services = servicefile.Configured(keys)
	if _, _, err = config.ReadLogging(keys); err != nil {
		return err
	}
	c, err := config.Read(keys, env, origin)
	if err != nil {
		return err
	}
	f.AtStart, c.Path = c, m.Path
	if err = c.Validate(keys); err == nil && m.CheckStart != nil {
		f.findings, err = m.CheckStart(c, keys)
	}
	if err == nil && m.Hazards != nil {
		f.hazards = m.Hazards(c, keys)
	}
	return err
}
