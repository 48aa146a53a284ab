package server

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// features are optional parts built in, each with a blank before it.
const features = " monitoring watchdog augeas systemd xmlconf nozzle unencrypted udpu read_only"

// ShowVersion writes the output of corosync -v.
func ShowVersion(w io.Writer) {
	_, _ = fmt.Fprintf(w, "Corosync Cluster Engine, version '%s'\n", version.Upstream())
	_, _ = fmt.Fprintf(w, "This is corosync-go %s, a drop-in Go implementation of that release; commit %s\n",
		version.Number(), cmp.Or(version.Commit(), "unknown"))
	_, _ = fmt.Fprintf(w, "\nBuilt-in features:%s\n", features)
	_, _ = fmt.Fprintf(w, "Available crypto models: %s\n", strings.Join(config.Values("totem.crypto_model"), " "))
	_, _ = fmt.Fprintf(w, "Available crypto ciphers: %s\n", strings.Join(config.Values("totem.crypto_cipher"), " "))
	_, _ = fmt.Fprintf(w, "Available crypto hashes: %s\n", strings.Join(config.Values("totem.crypto_hash"), " "))
	_, _ = fmt.Fprintf(w, "Available compression models: %s\n", strings.Join(config.Values("totem.knet_compression_model"), " "))
	if mode := fips.Describe(); mode != "" {
		_, _ = fmt.Fprintln(w, mode)
	}
}
