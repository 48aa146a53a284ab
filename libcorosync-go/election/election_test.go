package election_test

import (
	"context"
	"errors"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/election"
	"github.com/corosync-go/corosync/tests/onenode"
)

var services = []string{"openais_lck"}

func TestMain(m *testing.M) { onenode.Main(m.Run, services...) }

func expect(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}

func lead(t *testing.T, name, value string) (context.Context, *election.Election, *election.Term) {
	t.Helper()
	ctx := onenode.Context(t)
	e, err := election.New(name)
	expect(t, err, nil)
	term, err := e.Campaign(ctx, value)
	expect(t, err, nil)
	t.Cleanup(func() { _ = term.Resign(ctx) })
	return ctx, e, term
}

func TestSuccession(t *testing.T) {
	ctx, e, first := lead(t, "succession", "first")
	next, stop := iter.Pull2(e.Observe(ctx))
	defer stop()
	observed := func(value string, token uint64) {
		t.Helper()
		if got, err, _ := next(); err != nil || got.Value != value || got.Token != token {
			t.Fatalf("observed %+v, %v; want %q with token %d", got, err, value, token)
		}
	}
	observed("first", first.Token())

	short, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	_, err := e.Campaign(short, "withdrawn")
	expect(t, err, context.DeadlineExceeded)

	resigned := make(chan error, 1)
	time.AfterFunc(50*time.Millisecond, func() { resigned <- first.Resign(ctx) })
	second, err := e.Campaign(ctx, "second")
	expect(t, err, nil)
	if first.Valid() || !second.Valid() || second.Token() <= first.Token() {
		t.Errorf("valid: %v, %v; tokens: %d, %d", first.Valid(), second.Valid(), first.Token(), second.Token())
	}
	expect(t, errors.Join(<-resigned, first.Resign(ctx)), nil)
	observed("second", second.Token())
	expect(t, second.Resign(ctx), nil)
	observed("", 0)
}

func TestLimits(t *testing.T) {
	name, value := strings.Repeat("n", election.MaxName), strings.Repeat("/\x00\xff\n", election.MaxValue/4)
	ctx, e, _ := lead(t, name, value)
	if got, err := e.Leader(ctx); err != nil || got.Value != value {
		t.Errorf("%+v, %v", got, err)
	}
	_, err := e.Campaign(ctx, value+"x")
	expect(t, err, cserr.TooBig)
	for _, bad := range []string{"", "a/b", name + "n"} {
		_, err := election.New(bad)
		expect(t, err, cserr.InvalidParam)
	}
}

func TestServiceExits(t *testing.T) {
	ctx, e, term := lead(t, "exit", "")
	next, stop := iter.Pull2(e.Observe(ctx))
	defer stop()
	_, err, _ := next()
	expect(t, errors.Join(err, onenode.Unload(services)), nil)
	defer func() { expect(t, onenode.Load(services), nil) }()
	<-term.Done()
	_, err, _ = next()
	expect(t, err, election.ErrUnavailable)
	_, err = e.Leader(ctx)
	expect(t, err, election.ErrUnavailable)
	_, err = e.Campaign(ctx, "")
	expect(t, err, election.ErrUnavailable)
}
