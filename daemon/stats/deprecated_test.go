package stats

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
)

func TestDeprecatedKnetCounters(t *testing.T) {
	r := New()
	r.Register(PrefixKnet, func(o *Out) {
		if o.Under("handle.") {
			(&KnetHandle{}).Emit(o)
		}
		if o.Under("node2.link0.") {
			(&KnetLink{MTU: 1397}).Emit(o)
		}
	})
	dump, err := os.ReadFile("testdata/knet2.dump")
	if err != nil {
		t.Fatal(err)
	}
	want := regexp.MustCompile(`stats\.knet\.(handle|node2\.link0)\.\w+`).FindAllString(string(dump), -1)
	slices.Sort(want)
	if got := r.Keys(PrefixKnet); !slices.Equal(got, want) {
		t.Errorf("keys %v, the C daemon has %v", got, want)
	}
	if v, _ := r.Get("stats.knet.node2.link0.mtu"); !v.Equal(icmap.Uint32(1397)) {
		t.Errorf("mtu is %v", v)
	}
}
