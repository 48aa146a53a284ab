package onenode

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Context is that of a test with the node. Without one the test is skipped.
func Context(t testing.TB) context.Context {
	t.Helper()
	harness.Require(t, harness.Namespaces)
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// Dial connects a client to the node. It is closed at the end of the test.
func Dial[C io.Closer](t testing.TB, dial func(context.Context) (C, error)) (context.Context, C) {
	t.Helper()
	ctx := Context(t)
	c, err := dial(ctx)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return ctx, c
}

// Want fails the test if an error is not the one that is wanted.
func Want(t testing.TB, err, is error) {
	t.Helper()
	if !errors.Is(err, is) {
		t.Errorf("%v, want %v", err, is)
	}
}
