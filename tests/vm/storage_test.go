//go:build vm

package vm

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// storageTotem has a token timeout that tolerates emulated guests while they start the cluster stack.
// It also holds the token after 3 idle rotations instead of 30, because emulated packets are expensive.
const storageTotem = encryptedKnet + "token: 10000\nseqno_unchanged_const: 3\n"

// filesystems are tested at the same time, each on its own shared disk.
var filesystems = []struct {
	name   string
	replay string // matches the kernel message for the recovery of another node's journal
}{
	{"gfs2", "jid=.: Replayed"},
	{"ocfs2", "End replay journal"},
}

// startWriters makes every guest append records to one file per file system. See internal/vmload.
func (c cluster) startWriters(t *testing.T) {
	t.Helper()
	for _, fs := range filesystems {
		c.run(t, fmt.Sprintf("mountpoint /mnt/%[1]s; background vmload write /mnt/%[1]s /host/%[1]s", fs.name))
	}
	c.awaitWrites(t)
}

// awaitWrites waits until every guest has completed more writes on every file system.
func (c cluster) awaitWrites(t *testing.T) {
	t.Helper()
	var waits []func()
	for _, g := range c {
		for _, fs := range filesystems {
			count := func() int { return strings.Count(g.read(t, fs.name+".acked"), "\n") }
			target := count() + 5
			waits = append(waits, func() { g.await(t, "writes to "+fs.name, func() bool { return count() >= target }) })
		}
	}
	for _, wait := range waits {
		wait()
	}
}

// holdLocks takes a POSIX lock on each file system and keeps it until the guest dies.
func (g *guest) holdLocks(t *testing.T) {
	t.Helper()
	for _, fs := range filesystems {
		g.run(t, fmt.Sprintf("background vmload hold /mnt/%[1]s/lock /host/%[1]s.held", fs.name))
		g.awaitFile(t, fs.name+".held")
	}
}

// checkLocks checks that the locks of holdLocks are "busy" or "free".
func (c cluster) checkLocks(t *testing.T, want string) {
	t.Helper()
	for _, g := range c {
		for _, fs := range filesystems {
			if got := g.run(t, "vmload trylock /mnt/"+fs.name+"/lock"); got != want {
				t.Fatalf("%s: the lock on %s is %s, want %s", g, fs.name, got, want)
			}
		}
	}
}

// awaitRecovery checks that the survivors of a fenced node resume writing, replay its journals and release its locks.
func (c cluster) awaitRecovery(t *testing.T) {
	t.Helper()
	c.awaitWrites(t)
	messages := ""
	for _, fs := range filesystems {
		replay := regexp.MustCompile(fs.replay)
		c[0].await(t, "journal replay on "+fs.name, func() bool {
			messages += strings.Join(c.run(t, "dmesg --read-clear"), "\n")
			return replay.MatchString(messages)
		})
	}
	c.checkLocks(t, "free")
}

// verifyWrites stops the writers, and checks that the survivors read the same data and that it contains
// every write that was acknowledged to any guest of c, including the dead ones.
func (c cluster) verifyWrites(t *testing.T, survivors cluster) {
	t.Helper()
	for _, fs := range filesystems {
		for _, g := range survivors {
			g.write(t, fs.name+".stop", "")
			g.awaitFile(t, fs.name+".stopped")
		}
		acked := ""
		for _, g := range c {
			acked += g.read(t, fs.name+".acked")
		}
		if err := checkRecords(survivors[0].run(t, "cat /mnt/"+fs.name+"/records"), acked); err != nil {
			t.Fatalf("%s: %v", fs.name, err)
		}
		sums := survivors.run(t, "cksum /mnt/"+fs.name+"/{records,file.*}")
		for i, sum := range sums {
			if sum != sums[0] {
				t.Fatalf("%s reads\n%s\nbut %s reads\n%s", survivors[0], sums[0], survivors[i], sum)
			}
		}
		t.Logf("%s: %d acknowledged writes, none lost", fs.name, strings.Count(acked, "\n"))
	}
}

// fsck checks the unmounted file systems.
func (g *guest) fsck(t *testing.T) {
	t.Helper()
	// fsck.ocfs2 prints each problem as "[CODE] text", and its exit status does not always reflect them.
	problem := regexp.MustCompile(`(?m)^\[`)
	for _, fs := range filesystems {
		if out := g.run(t, fmt.Sprintf("fsck.%[1]s -fn ${disk[%[1]s]}", fs.name)); problem.MatchString(out) {
			t.Errorf("fsck.%s found problems:\n%s", fs.name, out)
		}
	}
}
