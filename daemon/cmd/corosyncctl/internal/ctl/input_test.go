package ctl

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestSignalInterruptsInput(t *testing.T) {
	for _, line := range []string{"kv put key", "snapshot verify -", "config apply -"} {
		ctx, interrupt := context.WithCancelCause(t.Context())
		stdin, w := io.Pipe()
		go func() {
			_, _ = w.Write([]byte("c"))
			interrupt(errors.New("a signal"))
		}()
		var out strings.Builder
		if code := Run(ctx, strings.Fields(line), stdin, &out, &out); code != exitFailure || !strings.Contains(out.String(), "a signal") {
			t.Errorf("%s: got exit code %d and %q", line, code, &out)
		}
		_ = w.Close()
	}
}
