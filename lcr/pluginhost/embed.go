package pluginhost

import "github.com/corosync-go/corosync/lcr/internal/plugin"

// Embedded is an SA Forum service in the process of its daemon. Tests use package clustertest instead.
type Embedded = plugin.Embedded

// Embed returns a service such as openais_lck, which has not been started. It refuses openais_amf.
func Embed(name string) (*Embedded, error) { return plugin.Embed(name) }
