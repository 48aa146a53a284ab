package ctl

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/tests/clustertest"
)

// notes is a service whose state is all that has happened to it. Its Load overwrites the state before it checks it.
type notes struct {
	text     []byte
	restored func()
}

func (n *notes) Change(_ component.Client, change []byte) []byte {
	n.text = append(n.text, change...)
	return bytes.Clone(n.text)
}

func (n *notes) Ask([]byte) []byte     { return bytes.Clone(n.text) }
func (n *notes) Gone(component.Client) { n.text = append(n.text, " gone"...) }
func (n *notes) Save() ([]byte, error) { return n.text, nil }

func (n *notes) Load(saved []byte) error {
	if n.text = append(n.text[:0], saved...); string(saved) == "foreign" {
		return errors.New("unknown layout")
	}
	return nil
}

func (n *notes) Restored(token uint64) {
	if n.text = fmt.Append(n.text, " ", token); n.restored != nil {
		n.restored()
	}
}

type notesCluster struct {
	*clustertest.Cluster
	t    *testing.T
	file string
}

func newNotesCluster(t *testing.T, adjust func(*component.Server)) notesCluster {
	server := func() *component.Server {
		s := &component.Server{Name: "notes", Version: "1", Service: &notes{}, Durable: true}
		adjust(s)
		return s
	}
	return notesCluster{clustertest.New(t, clustertest.Options{Servers: []func() *component.Server{server}}), t, t.TempDir() + "/backup"}
}

func (c notesCluster) dial(id int) *component.Conn {
	c.t.Helper()
	conn, err := component.Dial(c.Node(id).Context(), "notes", component.Options{})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func (c notesCluster) add(conn *component.Conn, text, want string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	if got, err := conn.Change(ctx, []byte(text)); err != nil || string(got) != want {
		c.t.Fatalf("the state is %.80q (%v), want %.80q", got, err, want)
	}
}

// awaitState only reads, and dials again while a node has yet to receive the state.
func (c notesCluster) awaitState(want string) {
	c.t.Helper()
	for id, begin := 1, time.Now(); id <= 3; time.Sleep(10 * time.Millisecond) {
		conn := c.dial(id)
		got, err := conn.Ask(c.t.Context(), nil)
		if _ = conn.Close(); string(got) == want {
			id++
		} else if time.Since(begin) > time.Minute {
			c.t.Fatalf("node %d has %q (%v), want %q", id, got, err, want)
		}
	}
}

// snapshot runs a subcommand on node 1, whose JSON must contain a text.
// Tests that call it must not be parallel, because urfave/cli writes to package variables while it parses.
func (c notesCluster) snapshot(code int, text string, args ...string) (r report) {
	c.t.Helper()
	var out bytes.Buffer
	got := Run(c.Node(1).Context(), append([]string{"snapshot", "--json"}, args...), nil, &out, &out)
	if err := json.Unmarshal(out.Bytes(), &r); err != nil || got != code || !strings.Contains(out.String(), text) {
		c.t.Fatalf("%v: exit code %d, want %d and %q: %s", args, got, code, text, &out)
	}
	return r
}

func fileWith(t *testing.T, name, content string) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const noClients = "\x00\x00\x00\x00\x00\x00\x00\x00"

func TestSnapshotRestore(t *testing.T) {
	for _, durable := range []bool{false, true} {
		t.Run(fmt.Sprint("durable=", durable), func(t *testing.T) {
			c := newNotesCluster(t, func(s *component.Server) { s.Durable = durable })
			writer, reader := c.dial(2), c.dial(3)
			c.add(writer, "a", "a")
			c.snapshot(exitOK, `"token":"`, "save", "notes", c.file)
			c.add(writer, "b", "ab")
			first := c.snapshot(exitOK, `"restored_token":"`, "restore", "notes", c.file)
			c.awaitState(fmt.Sprint("a ", first.Snapshot.RestoredToken, " gone"))
			for _, conn := range []*component.Conn{writer, reader} {
				if _, err := conn.Ask(t.Context(), nil); !errors.Is(err, component.ErrLost) {
					t.Errorf("a client outlives the restore: %v", err)
				}
			}
			c.Partition([]int{3})
			c.Wait()
			undo := c.snapshot(exitOK, "", "restore", "notes", first.Kept[0]).Snapshot.RestoredToken
			c.Heal()
			if c.awaitState(fmt.Sprint("ab ", undo, " gone")); undo <= first.Snapshot.RestoredToken {
				t.Errorf("token %d follows %d", undo, first.Snapshot.RestoredToken)
			}
		})
	}
}

func TestSnapshotRefusals(t *testing.T) {
	c := newNotesCluster(t, func(*component.Server) {})
	client := c.dial(1)
	c.add(client, "a", "a")
	c.snapshot(exitOK, "", "save", "notes", c.file)
	c.snapshot(exitNeedsForce, "exists", "save", "notes", c.file)
	c.snapshot(exitOK, "", "save", "notes", c.file, "--force")
	c.snapshot(exitFailure, "not running", "save", "absent", c.file, "--force")
	c.snapshot(exitFailure, "not a regular file", "save", "notes", t.TempDir(), "--force")
	c.snapshot(exitUsage, "standard output", "save", "notes", "-")
	c.snapshot(exitOK, "intact", "verify", c.file)
	files, _ := os.ReadDir(filepath.Dir(c.file))
	if info, err := os.Stat(c.file); err != nil || info.Mode() != 0o600 || len(files) != 1 {
		t.Errorf("%v in %v: %v", info, files, err)
	}
	saved, _ := os.ReadFile(c.file)
	truncated := string(saved[:len(saved)-1])
	c.snapshot(exitNeedsForce, "is a backup of service", "restore", "other", c.file)
	for cause, path := range map[string]string{
		"truncated":      fileWith(t, "backup", truncated),
		"not a backup":   fileWith(t, "backup", noClients+string(saved[8:])),
		"unknown layout": fileWith(t, "diverged-1.snapshot", noClients+"foreign"),
		"has version 2":  fileWith(t, "diverged-1.snapshot", strings.Repeat("\xff", 8)+"\x02"+noClients[1:]+noClients),
		"not a state":    fileWith(t, "diverged-1.changes", ""),
	} {
		c.snapshot(exitFailure, cause, "restore", "notes", path)
		c.add(client, "", "a")
	}
	if _, err := component.RestoreBackup(c.Node(1).Context(), "notes", strings.NewReader(truncated)); !strings.Contains(fmt.Sprint(err), "damaged") {
		t.Errorf("the service does not check an upload: %v", err)
	}
	r := c.snapshot(exitOK, "", "restore", "notes", fileWith(t, "diverged-1.snapshot", noClients+"diverged"))
	c.awaitState(fmt.Sprint("diverged ", r.Snapshot.RestoredToken))
	if kept, _ := filepath.Glob(filepath.Dir(r.Kept[0]) + "/*.backup"); len(kept) != 1 {
		t.Errorf("refused restores have left %v", kept)
	}
	c.Partition([]int{1})
	c.Wait()
	c.snapshot(exitFailure, "no quorum", "save", "notes", c.file, "--force")
	c.snapshot(exitFailure, "no quorum", "restore", "notes", c.file)
}

func TestSnapshotOfEphemeralService(t *testing.T) {
	c := newNotesCluster(t, func(s *component.Server) { s.Ephemeral = true })
	c.snapshot(exitFailure, "ends with its clients", "save", "notes", c.file)
	c.snapshot(exitFailure, "ends with its clients", "restore", "notes", fileWith(t, "diverged-1.snapshot", noClients))
}

func TestSnapshotWithMixedVersions(t *testing.T) {
	var version atomic.Int32
	c := newNotesCluster(t, func(s *component.Server) { s.Version = fmt.Sprint(version.Add(1)) })
	c.snapshot(exitOK, "", "save", "notes", c.file)
	c.snapshot(exitFailure, "node 2 runs version", "restore", "notes", c.file)
	c.add(c.dial(2), "a", "a")
}

func TestSnapshotRestoreInPartition(t *testing.T) {
	loaded, resume, code := make(chan bool), make(chan bool), make(chan int)
	c := newNotesCluster(t, func(s *component.Server) { s.Service = &notes{restored: func() { loaded <- true; <-resume }} })
	client := c.dial(2)
	c.snapshot(exitOK, "", "save", "notes", c.file)
	c.add(client, "a", "a")
	var out strings.Builder
	go func() {
		code <- Run(c.Node(1).Context(), []string{"snapshot", "restore", "notes", c.file}, nil, &out, &out)
	}()
	select {
	case <-loaded:
	case <-code:
		t.Fatal(&out)
	}
	c.Partition([]int{1})
	close(resume)
	if got := <-code; got != exitUncertain || !strings.Contains(out.String(), "before-restore-") {
		t.Errorf("exit code %d: %s", got, &out)
	}
	c.add(client, "b", "ab")
	c.Heal()
	c.awaitState("ab")
}

func TestSnapshotThroughStuckPipe(t *testing.T) {
	c := newNotesCluster(t, func(*component.Server) {})
	client, text := c.dial(1), strings.Repeat("x", 3<<20)
	c.add(client, text, text)
	r, w := io.Pipe()
	go func() {
		Run(c.Node(1).Context(), []string{"snapshot", "save", "notes", "-"}, nil, w, io.Discard)
		_ = w.Close()
	}()
	head, _ := io.ReadAll(io.LimitReader(r, 1))
	c.add(client, "y", text+"y")
	var out strings.Builder
	code := Run(t.Context(), []string{"snapshot", "inspect", "-", "--json"}, io.MultiReader(bytes.NewReader(head), r), &out, &out)
	if code != exitOK || !strings.Contains(out.String(), fmt.Sprint(`"bytes":`, len(text))) {
		t.Errorf("exit code %d: %s", code, &out)
	}
}

func TestSnapshotInspect(t *testing.T) {
	d := &fakeDaemon{t: t}
	for path, want := range map[string]string{
		"../../../../../libcorosync-go/component/hostio/backup/testdata/v1.backup": `node 2 of cluster "web"`,
		fileWith(t, "diverged-1.snapshot", noClients+"abc"):                        "3 bytes",
		fileWith(t, "diverged-1.changes", "change 7 node 2 bytes 4\n\x1b[2J\n"):    `7 from node 2, 4 bytes: "\x1b[2J"`,
	} {
		if out := d.run(exitOK, "snapshot inspect "+path); !strings.Contains(out, want) || strings.ContainsAny(out, "\r\x1b") {
			t.Errorf("%s: %q", path, out)
		}
	}
}

func TestProgressBar(t *testing.T) {
	for total, want := range map[int64]string{0: "", 1: "", 4: "[###############               ]  50% "} {
		var screen strings.Builder
		bar := &progress{ctx: t.Context(), source: strings.NewReader("ab"), total: total, activity: "Saving", screen: &screen, width: 80}
		if _, err := io.ReadAll(bar); err != nil || screen.String() != "\rSaving "+want+"2 bytes\x1b[K\r\x1b[K" {
			t.Errorf("total %d: %q, %v", total, screen.String(), err)
		}
	}
}

func TestSnapshotRestoreOutlivesCommand(t *testing.T) {
	interrupted, interrupt := context.WithCancel(t.Context())
	exited := make(chan bool)
	c := newNotesCluster(t, func(s *component.Server) { s.Service = &notes{restored: func() { interrupt(); <-exited }} })
	client := c.dial(2)
	c.add(client, "a", "a")
	ctx, cancel := context.WithCancel(c.Node(1).Context())
	context.AfterFunc(interrupted, cancel)
	code := Run(ctx, []string{"snapshot", "restore", "notes", fileWith(t, "diverged-1.snapshot", noClients+"b")}, nil, io.Discard, io.Discard)
	if close(exited); code != exitUncertain {
		t.Fatalf("exit code %d", code)
	}
	if _, err := client.Change(t.Context(), nil); !errors.Is(err, component.ErrLost) {
		t.Errorf("a change during the restore: %v", err)
	}
	if got, err := c.dial(2).Change(t.Context(), nil); !bytes.HasPrefix(got, []byte("b ")) {
		t.Errorf("the state is %q: %v", got, err)
	}
}

func TestSnapshotRestoreUnderOpenCheckpoint(t *testing.T) {
	c := notesCluster{clustertest.New(t, clustertest.Options{Services: []string{"openais_ckpt"}}), t, t.TempDir() + "/backup"}
	for _, id := range []int{1, 2} {
		ctx := c.Node(id).Context()
		client, err := ckpt.Dial(ctx)
		if err != nil {
			t.Fatal(err)
		}
		checkpoint, err := client.Create(ctx, "c", ckpt.Attributes{Retention: ckpt.Forever})
		if err != nil {
			t.Fatal(err)
		}
		before := checkpoint.Write(ctx, "s", []byte("saved"))
		c.snapshot(exitOK, "", "save", "openais_ckpt", c.file, "--force")
		after := checkpoint.Write(ctx, "s", []byte("later"))
		c.snapshot(exitOK, "", "restore", "openais_ckpt", c.file)
		got, err := checkpoint.Read(ctx, "s")
		if err = errors.Join(before, after, err, checkpoint.Write(ctx, "s", nil), client.Close()); err != nil || string(got) != "saved" {
			t.Errorf("node %d reads %q: %v", id, got, err)
		}
	}
}

func TestSnapshotIntoAnotherCluster(t *testing.T) {
	file := t.TempDir() + "/backup"
	start := func(nodes int) (notesCluster, *kv.Client) {
		c := notesCluster{clustertest.New(t, clustertest.Options{Nodes: nodes, Services: []string{"corosync_kv"}}), t, file}
		client, err := kv.Dial(c.Node(nodes).Context())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = client.Close() })
		return c, client
	}
	source, client := start(1)
	_, before := client.Put(t.Context(), "k", []byte("saved"))
	source.snapshot(exitOK, "", "save", "corosync_kv", file)
	last, after := client.Put(t.Context(), "k", []byte("later"))
	target, client := start(2)
	target.snapshot(exitOK, "", "restore", "corosync_kv", file)
	entry, read := client.Get(t.Context(), "k")
	if errors.Is(read, kv.ErrLost) {
		entry, read = client.Get(t.Context(), "k")
	}
	next, err := client.Put(t.Context(), "k", nil)
	if err = errors.Join(before, after, read, err); err != nil || string(entry.Value) != "saved" || next <= last {
		t.Errorf("value %q, revision %d after %d: %v", entry.Value, next, last, err)
	}
}

func TestSnapshotCompletion(t *testing.T) {
	c := newNotesCluster(t, func(*component.Server) {})
	for line, want := range map[string]string{"snapshot v": "verify", "snapshot save ": "notes", "snapshot save notes ": ""} {
		var out strings.Builder
		if Run(c.Node(1).Context(), strings.Split(completeCommand+" "+line, " "), nil, &out, &out); out.String() != want {
			t.Errorf("%q is completed with %q", line, &out)
		}
	}
}
