//go:build cluster

package replication

import (
	"bytes"
	"encoding/binary"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
)

// damage edits the matching files of a stopped node, of which at least one must change.
func (d *durableCluster) damage(id int, pattern string, edit func(content []byte)) {
	d.t.Helper()
	changed := false
	for _, path := range d.files(id, pattern) {
		before, err := os.ReadFile(path)
		must(d.t, err)
		after := slices.Clone(before)
		edit(after)
		changed = changed || !bytes.Equal(before, after)
		must(d.t, os.WriteFile(path, after, 0o600))
	}
	if !changed {
		d.t.Fatalf("n%d: nothing to damage in %v", id, d.files(id, pattern))
	}
}

func (d *durableCluster) awaitOnDisk(id int, key string) {
	d.t.Helper()
	d.Eventually(recoveryTimeout, await.True(key+" is on disk", func() bool { return d.onDisk(id, "state-*", key) }))
}

// Only their files show that the other nodes have the service.
func TestBlankNodeWaitsForStoredState(t *testing.T) {
	t.Parallel()
	d := startDurableCluster(t, 3)
	d.powerCut(1, 2, 3)
	d.Node(3).Exec("sh", "-c", "rm -r /var/lib/corosync/*")
	d.configure(strings.TrimSuffix(d.Opt.Conf(), d.Opt.Tail), 1, 2)
	d.UpAndFormed(recoveryTimeout)
	d.expectWaiting(3)
	for _, n := range d.Nodes[:2] {
		d.configure(d.Opt.Conf(), n.ID)
		n.Stop()
		n.Start()
	}
	d.verifyAll()
}

// A zeroed end of a journal looks like writes that were never made, so they may be set aside, but not discarded.
func TestLostJournalTailKeepsIntactCopy(t *testing.T) {
	t.Parallel()
	const block = 4096
	d := startDurableCluster(t, 3)
	d.Node(3).Kill()
	d.awaitStatus(1, "state running\n", "members 2\n")
	d.verify(1, 2) // the damaged copy keeps the beginning of this session
	lost := []string{d.write(1), d.write(1), d.write(1)}
	d.powerCut(1, 2, 3)
	d.damage(2, "*.journal", func(b []byte) {
		if first := bytes.Index(b, []byte(lost[0])); first >= 0 {
			clear(b[first/block*block : (bytes.LastIndex(b, []byte(lost[2]))/block+1)*block])
		}
	})
	d.Start(2, 3)
	d.awaitStatus(2, "members 2\n")
	time.Sleep(observation)
	d.Start(1)
	d.awaitStatus(1, "state running\n", "members 3\n")
	for _, key := range lost {
		if !strings.Contains(d.Node(1).Exec(d.kv, "list"), key) {
			d.awaitStatus(1, "\ndiverged ")
			d.keys = slices.DeleteFunc(d.keys, func(k string) bool { return k == key && d.onDisk(1, "diverged-*", key) })
		}
	}
	d.verifyAll()
}

func TestAllCopiesDamaged(t *testing.T) {
	t.Parallel()
	d := startDurableCluster(t, 3)
	intact := len(d.keys)
	flipped := []string{d.write(1), d.write(1), d.write(1)}
	var last string
	for range 2 { // so that no damaged key is in the last commit
		last = d.write(1)
		for _, n := range d.Nodes {
			d.awaitOnDisk(n.ID, last)
		}
	}
	d.powerCut(1, 2, 3)
	for i, key := range flipped {
		d.damage(i+1, "state-*", func(b []byte) { copy(b, bytes.ReplaceAll(b, []byte(key), []byte("K"+key[1:]))) })
	}
	d.UpAndFormed(recoveryTimeout)
	d.awaitStatus(1, "members 3\n")
	d.expectWaiting(1)
	d.Node(1).Exec(d.cfgtool, "--force-primary", "kv")
	d.keys = d.keys[:intact]
	d.verifyAll()
	for _, n := range d.Nodes {
		if !d.onDisk(n.ID, "*damaged*", last) {
			t.Errorf("%s has not preserved its damaged files: %v", n.Name, d.files(n.ID, "*"))
		}
	}
}

func TestDamagedPageHeader(t *testing.T) {
	t.Parallel()
	d := startDurableCluster(t, 3)
	d.Node(3).Stop()
	d.damage(3, "state-*.db", func(b []byte) {
		const pageSizeAt, overflowAt, metaPages = 24, 12, 2
		size := int(binary.NativeEndian.Uint32(b[pageSizeAt:]))
		for page := range slices.Chunk(b[metaPages*size:], size) {
			binary.NativeEndian.PutUint32(page[overflowAt:], 1<<30)
		}
	})
	n := d.Node(3) // the limit protects the host from a regression
	n.Daemon.Path, n.Daemon.Args = "sh", []string{"-c", `ulimit -d 1000000; exec "$0" -f`, n.Daemon.Path}
	n.Start()
	d.verifyAll()
	if len(d.files(3, "*damaged*")) == 0 {
		t.Errorf("the damaged file was not preserved: %v", d.files(3, "*"))
	}
}
