package kv

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/tests/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start returns a cluster of three nodes, with a client on the first and one on the last.
func start(t *testing.T) (ctx context.Context, c *clustertest.Cluster, first, last *kv.Client) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	c = clustertest.New(t, clustertest.Options{Nodes: 3, Services: []string{kv.Name}})
	first, last = must(kv.Dial(c.Node(1).Context())), must(kv.Dial(c.Node(3).Context()))
	t.Cleanup(func() { _, _ = first.Close(), last.Close() })
	return ctx, c, first, last
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func errorOf[T any](_ T, err error) error { return err }

func wantError(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}

// expecter returns a function that checks the next events of a watch, each as revision, sign and key.
func expecter(t *testing.T, watch iter.Seq2[kv.Entry, error]) func(...string) {
	next, stop := iter.Pull2(watch)
	t.Cleanup(stop)
	return func(events ...string) {
		t.Helper()
		for _, want := range events {
			e, err, _ := next()
			got := fmt.Sprint(e.Revision, map[bool]string{false: "+", true: "-"}[e.Deleted], e.Key)
			if errors.Is(err, kv.ErrGap) {
				got = "gap"
			}
			if got != want {
				t.Fatalf("got %s and %v, want %s", got, err, want)
			}
		}
	}
}

func TestLimitsAndConditions(t *testing.T) {
	ctx, _, a, b := start(t)
	key, value := strings.Repeat("\xff\x00", kv.MaxKey/2), bytes.Repeat([]byte{0, 0xfe}, kv.MaxValue/2)
	revision := must(a.Put(ctx, key, value, kv.IfAbsent()))
	wantError(t, errorOf(a.Put(ctx, key+"x", nil)), kv.ErrInvalid)
	wantError(t, errorOf(a.Put(ctx, key, append(value, 0))), kv.ErrInvalid)
	wantError(t, errorOf(a.Put(ctx, key, nil, kv.IfAbsent(), kv.IfRevision(revision))), kv.ErrInvalid)
	wantError(t, errorOf(a.Delete(ctx, "")), kv.ErrInvalid)
	wantError(t, errorOf(b.Put(ctx, key, nil, kv.IfAbsent())), kv.ErrConflict)
	wantError(t, errorOf(b.Delete(ctx, key, kv.IfValue(nil))), kv.ErrConflict)
	if e := must(b.Get(ctx, key)); !reflect.DeepEqual(e, kv.Entry{Key: key, Value: value, Revision: revision}) {
		t.Fatalf("got %d bytes at revision %d", len(e.Value), e.Revision)
	}
	if !must(b.Delete(ctx, key, kv.IfValue(value), kv.IfRevision(revision))) || must(a.Delete(ctx, key)) {
		t.Fatal("want exactly the first deletion to find the key")
	}
	wantError(t, errorOf(a.Get(ctx, key)), kv.ErrNotFound)
	wantError(t, a.Close(), nil)
	wantError(t, errorOf(a.Get(ctx, key)), net.ErrClosed)
}

// Each listing has several pages, and must equal the state at its revision.
func TestListingIsAtomic(t *testing.T) {
	ctx, _, a, b := start(t)
	for i := range 8 {
		must(a.Put(ctx, fmt.Sprint(i), make([]byte, 300<<10)))
	}
	var writers sync.WaitGroup
	for i := range 8 {
		writers.Go(func() {
			for range 40 {
				must(a.Put(ctx, fmt.Sprint(i, "/"), nil))
				must(a.Delete(ctx, fmt.Sprint(i, "/")))
			}
		})
	}
	defer writers.Wait()
	next, stop := iter.Pull2(a.Watch(ctx, kv.Prefix(""), 0))
	defer stop()
	want := map[string]uint64{}
	for seen := uint64(0); seen < 8+8*80; {
		entries, revision, err := b.List(ctx, kv.Prefix(""))
		for ; err == nil && seen < revision; seen++ {
			var e kv.Entry
			e, err, _ = next()
			if want[e.Key] = e.Revision; e.Deleted {
				delete(want, e.Key)
			}
		}
		for i, e := range entries {
			if want[e.Key] != e.Revision || i > 0 && e.Key <= entries[i-1].Key {
				t.Fatalf("revision %d: entry %d is %s at %d, want %v", revision, i, e.Key, e.Revision, want)
			}
		}
		if err != nil || len(entries) != len(want) {
			t.Fatalf("revision %d: got %d keys and %v, want %v", revision, len(entries), err, want)
		}
	}
}

func TestSessionsAndWatchesUnderFaults(t *testing.T) {
	ctx, c, a, b := start(t)
	onA, onB := expecter(t, a.Watch(ctx, kv.Prefix("w/"), 0)), expecter(t, b.Watch(ctx, kv.Prefix("w/"), 0))
	closed, cutOff, crashed := must(a.NewSession(ctx)), must(b.NewSession(ctx)), must(a.NewSession(ctx))
	must(closed.Put(ctx, "w/closed", nil))
	must(cutOff.Put(ctx, "w/cut", nil))
	must(crashed.Put(ctx, "w/crashed", nil))
	wantError(t, closed.Close(), nil)
	onB("1+w/closed", "2+w/cut", "3+w/crashed", "4-w/closed")

	c.Partition([]int{3})
	c.Wait()
	<-cutOff.Done()
	onA("1+w/closed", "2+w/cut", "3+w/crashed", "4-w/closed", "5-w/cut")
	wantError(t, errorOf(b.Get(ctx, "w/cut")), kv.ErrNoQuorum)
	wantError(t, errorOf(b.Get(ctx, "w/cut", kv.Stale)), kv.ErrNoQuorum)
	must(a.Put(ctx, "other", nil))
	must(a.Put(ctx, "w/new", nil))
	c.Heal()
	onB("5-w/cut", "7+w/new")

	for id := range 3 {
		c.Node(id + 1).Crash()
	}
	<-crashed.Done()
	for id := range 3 {
		c.Node(id + 1).Restart()
	}
	onA("7+w/new", "8-w/crashed")
	onB("8-w/crashed")
	must(b.Get(ctx, "w/new"))
	expecter(t, a.Watch(ctx, kv.Prefix(""), 9))("gap")
}

func TestSlowWatcher(t *testing.T) {
	t.Parallel()
	ctx := clustertest.New(t, clustertest.Options{Nodes: 1, Services: []string{kv.Name}}).Node(1).Context()
	c := must(kv.Dial(ctx))
	defer func() { _ = c.Close() }()
	all, quiet := expecter(t, c.Watch(ctx, kv.Prefix(""), 0)), expecter(t, c.Watch(ctx, kv.Prefix("q"), 0))
	must(c.Put(ctx, "q", nil))
	all("1+q")
	quiet("1+q")
	for range 33 {
		must(c.Put(ctx, "busy", make([]byte, kv.MaxValue)))
	}
	must(c.DeletePrefix(ctx, "q"))
	all("gap")
	quiet("35-q")
}

// The watcher alternates between notifications that include a change, and requests for the history.
func TestWatchDeliversEachChangeOnce(t *testing.T) {
	ctx, _, a, b := start(t)
	const rounds = 100
	var writer sync.WaitGroup
	defer writer.Wait()
	writer.Go(func() {
		for i := range rounds {
			must(a.Put(ctx, "k1", nil))
			must(a.Put(ctx, "k2", make([]byte, i%2*5000)))
			must(a.DeletePrefix(ctx, "k"))
		}
	})
	expect := expecter(t, b.Watch(ctx, kv.Prefix("k"), 0))
	for i := range 4 * rounds {
		expect(fmt.Sprint(i+1, []string{"+k1", "+k2", "-k1", "-k2"}[i%4]))
		if i%29 == 0 {
			time.Sleep(20 * time.Millisecond) // falls behind
		}
	}
}
