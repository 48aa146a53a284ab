package clustertest_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/election"
	"github.com/corosync-go/corosync/tests/clustertest"
)

// journal concatenates its changes.
type journal struct{ text []byte }

func (j *journal) Change(_ component.Client, change []byte) []byte {
	j.text = append(j.text, change...)
	return j.Ask(nil)
}
func (j *journal) Ask([]byte) []byte       { return bytes.Clone(j.text) }
func (j *journal) Gone(component.Client)   {}
func (j *journal) Save() ([]byte, error)   { return j.Ask(nil), nil }
func (j *journal) Load(saved []byte) error { j.text = bytes.Clone(saved); return nil }

func newJournal() *component.Server {
	return &component.Server{Name: "journal", Service: &journal{}, Durable: true}
}

func serving(servers ...func() *component.Server) clustertest.Options {
	return clustertest.Options{Servers: servers}
}

func write(n *clustertest.Node, text string) (string, error) {
	conn, err := component.Dial(n.Context(), "journal", component.Options{})
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	all, err := conn.Change(n.Context(), []byte(text))
	return string(all), err
}

// extend writes the last byte of want.
func extend(t testing.TB, n *clustertest.Node, want string) {
	t.Helper()
	if got, err := write(n, want[len(want)-1:]); err != nil || got != want {
		t.Fatalf("got %q, %v; want %q", got, err, want)
	}
}

func TestOwnService(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, serving(newJournal))
	extend(t, c.Node(1), "a")

	c.Partition([]int{1})
	c.Wait()
	_, err := write(c.Node(1), "x")
	expect(t, err, component.ErrNoQuorum)
	extend(t, c.Node(2), "ab")
	c.Heal()
	c.Wait()
	extend(t, c.Node(1), "abc")

	c.Node(3).Crash()
	_, err = write(c.Node(3), "x")
	expect(t, err, component.ErrNotRunning)
	c.Wait()
	extend(t, c.Node(2), "abcd")

	c.Node(1).Crash()
	c.Node(2).Crash()
	for _, id := range []int{3, 3, 2, 1} { // node 3 also crashes while it starts
		c.Node(id).Restart()
	}
	c.Wait()
	extend(t, c.Node(3), "abcde")
}

func TestDelay(t *testing.T) {
	t.Parallel()
	const delay = 100 * time.Millisecond
	options := serving(newJournal)
	options.Token = 2 * time.Second
	c := clustertest.New(t, options)
	c.Degrade(0, delay)
	start := time.Now()
	if extend(t, c.Node(1), "a"); time.Since(start) < delay {
		t.Errorf("a change was replicated within %v", time.Since(start))
	}
}

func TestProductionSettingsAreIgnored(t *testing.T) {
	production := filepath.Join(t.TempDir(), "production")
	t.Setenv("STATE_DIRECTORY", production)
	t.Setenv(component.ListenEnv, "invalid")
	options := serving(func() *component.Server {
		s := newJournal()
		s.StateDir = production
		return s
	})
	options.Nodes = 1
	extend(t, clustertest.New(t, options).Node(1), "a")
	_, err := os.Stat(production)
	expect(t, err, fs.ErrNotExist)
}

func TestCampaignTimeoutIsNoOutage(t *testing.T) {
	t.Parallel()
	ctx := clustertest.New(t, clustertest.Options{Nodes: 1, Services: []string{"openais_lck"}, Token: 10 * time.Second}).Node(1).Context()
	e, _ := election.New("busy")
	_, err := e.Campaign(ctx, "first")
	expect(t, err, nil)
	ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	if _, err := e.Campaign(ctx, "second"); !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, election.ErrUnavailable) {
		t.Errorf("got %v", err)
	}
}
