package arch

import (
	"slices"
	"strings"
	"testing"
)

// TLS and YAML add megabytes to an executable, and the daemon locks all of its memory.
func TestOnlyHTTPServersLinkTheToolkit(t *testing.T) {
	const tools = module + "/libcorosync-go/cmd/"
	servers := []string{tools + "internal/webserver", tools + "internal/exporter", tools + "internal/status", tools + "corosync-exporter", tools + "corosync-status"}
	for _, p := range packages(t) {
		for _, imp := range p.Imports {
			if (strings.Contains(imp, "/exporter-toolkit/") || slices.Contains(servers, imp)) && !slices.Contains(servers, p.ImportPath) {
				t.Errorf("%s links exporter-toolkit through %s", p.rel(), imp)
			}
		}
	}
}
