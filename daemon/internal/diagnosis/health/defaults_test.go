package health

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

func TestDefaultsOf32AreNamed(t *testing.T) {
	cfg := &config.Config{Nodes: make([]config.Node, 2)}
	cfg.Totem.Transport = config.Knet
	for key, want := range map[string]bool{"totem.cluster_name": true, "totem.crypto_hash": true, "totem.crypto_cipher": false, "totem.secauth": false} {
		db := icmap.New()
		_, _ = db.SetString("totem.keyfile", "/key"), db.SetString(key, "none")
		advice := withDefaultsAdvice([]finding{{}}, cfg, db)[0].do
		if len(examineDefaults(cfg, db)) > 0 != want || strings.Contains(advice, "3.2") != want {
			t.Errorf("%s: %v, %q", key, examineDefaults(cfg, db), advice)
		}
	}
}

func TestNoProvider(t *testing.T) {
	for nodes, want := range map[int]bool{1: false, 3: true} {
		if list := examineVotes(&config.Config{Nodes: make([]config.Node, nodes)}, icmap.New(), &stack{}); len(list) > 0 != want {
			t.Errorf("%d nodes: %v", nodes, list)
		}
	}
}
