package ctl

import (
	"context"
	"io"
	"sync"
)

// newInput returns a function for a reader of standard input that a signal interrupts. Nothing is read before its first call,
// because other commands pass the input to a child.
func newInput(ctx context.Context, stdin io.Reader) func() io.Reader {
	return sync.OnceValue(func() io.Reader {
		r, w := io.Pipe()
		context.AfterFunc(ctx, func() { w.CloseWithError(context.Cause(ctx)) })
		go func() {
			_, err := io.Copy(w, stdin)
			w.CloseWithError(err)
		}()
		return r
	})
}
