//go:build system

package netns

import (
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/history"
)

// A node of C and one of ours, with each cipher, hash and compressor. Both count messages that they have compressed and expanded,
// and encrypted packets.
func TestKnetCodecs(t *testing.T) {
	t.Parallel()
	for _, k := range []struct{ cipher, hash, compressor string }{
		{"aes128", "md5", "zlib"},
		{"aes192", "sha1", "lz4"},
		{"aes256", "sha256", "lz4hc"},
		{"aes256", "sha384", "lzo2"},
		{"aes128", "sha512", "lzma"},
		{"none", "sha256", "bzip2"},
		{"none", "none", "zstd"},
	} {
		t.Run(k.cipher+" "+k.hash+" "+k.compressor, func(t *testing.T) {
			t.Parallel()
			o := Options{Nodes: 2, Transport: Knet, Daemons: mixed(t, 2), Totem: append(encrypt(k.cipher, k.hash, oldKey),
				KV{Key: "knet_compression_model", Value: k.compressor})}
			if k.compressor == "bzip2" {
				o.Totem = append(o.Totem, KV{Key: "knet_compression_level", Value: "5"}) // without one, C sends all as it is
			}
			c := New(t, o)
			c.UpAndFormed(patience)
			recs := c.RecordAll(Load{Rate: 60, Size: "64:20000"}) // bzip2 takes long
			for _, r := range recs {
				r.WaitDelivered(200, patience)
			}
			c.Settle(patience)
			c.Judge(history.Options{Settled: true})
			count := []string{"tx_compressed_packets", "rx_compressed_packets"}
			if k.hash != "none" {
				count = append(count, "tx_crypt_packets", "rx_crypt_packets")
			}
			for _, n := range c.Nodes {
				for _, key := range count {
					out := n.Exec("corosync-cmapctl", "-m", "stats", "-g", "stats.knet.handle."+key)
					_, value, _ := strings.Cut(strings.TrimSpace(out), "= ")
					if v, err := strconv.Atoi(value); err != nil || v < 20 { // busy nodes put many messages into a packet
						t.Errorf("%s: %s", n.Name, out)
					}
				}
				if strings.Contains(n.ReadLog(), "rror") {
					t.Errorf("%s: log:\n%s", n.Name, n.ReadLog())
				}
			}
		})
	}
}
