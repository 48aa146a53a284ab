package server

import (
	"fmt"
	"io"
	"runtime/debug"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/fips"
)

// version is the release that this daemon stands in for: what pcs and others read.
const version = "3.2.0"

// Commit names the source. Set it before Start where the source has no repository beside it.
var Commit string

// features are optional parts built in, each with a blank before it.
const features = " monitoring watchdog systemd unencrypted udpu read_only"

// ShowVersion writes the output of corosync -v.
func ShowVersion(w io.Writer) {
	_, _ = fmt.Fprintf(w, "Corosync Cluster Engine, version '%s'\n", version)
	_, _ = fmt.Fprintf(w, "This is corosync-go, a drop-in Go implementation of that release; commit %s\n", source())
	_, _ = fmt.Fprintf(w, "\nBuilt-in features:%s\n", features)
	_, _ = fmt.Fprintf(w, "Available crypto models: %s\n", strings.Join(config.Values("totem.crypto_model"), " "))
	_, _ = fmt.Fprintf(w, "Available crypto ciphers: %s\n", strings.Join(config.Values("totem.crypto_cipher"), " "))
	_, _ = fmt.Fprintf(w, "Available crypto hashes: %s\n", strings.Join(config.Values("totem.crypto_hash"), " "))
	_, _ = fmt.Fprintf(w, "Available compression models: %s\n", strings.Join(config.Values("totem.knet_compression_model"), " "))
	if mode := fips.Describe(); mode != "" {
		_, _ = fmt.Fprintln(w, mode)
	}
}

// source is the commit that this program was built from, or the version of its module.
func source() string {
	if Commit != "" {
		return Commit
	}
	name, changed := "unknown", ""
	if info, ok := debug.ReadBuildInfo(); ok {
		// go install builds from a module's archive, which has a version but no repository.
		if v := info.Main.Version; v != "" && v != "(devel)" {
			name = v
		}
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
