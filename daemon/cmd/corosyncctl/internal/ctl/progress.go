package ctl

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/charmbracelet/x/term"
)

const (
	progressCells    = 30
	progressInterval = 100 * time.Millisecond
)

// progress is a reader that ends with its context, and draws a bar if standard error is a terminal.
type progress struct {
	ctx         context.Context
	source      io.Reader
	done, total int64 // total is an estimate, or 0
	// afterwards replaces the bar at the end of the source.
	activity, afterwards string

	screen io.Writer
	width  int // 0: nothing is drawn
	drawn  time.Time
}

func (s *session) newProgress(ctx context.Context, activity string, source io.Reader, total int64) *progress {
	p := &progress{ctx: ctx, source: source, total: total, activity: activity, screen: s.stderr}
	if !s.json && os.Getenv("TERM") != "dumb" {
		p.width = terminalWidth(s.stderr)
	}
	return p
}

// terminalWidth returns 0 for anything but a terminal.
func terminalWidth(w io.Writer) int {
	if f, ok := w.(*os.File); ok && isTerminal(f) {
		width, _, _ := term.GetSize(f.Fd())
		return cmp.Or(width, 80)
	}
	return 0
}

func (p *progress) Read(b []byte) (int, error) {
	if err := context.Cause(p.ctx); err != nil {
		return 0, err
	}
	n, err := p.source.Read(b)
	if p.done += int64(n); err == io.EOF {
		p.draw(p.afterwards)
	} else if time.Since(p.drawn) >= progressInterval {
		p.draw(p.line())
	}
	return n, err
}

func (p *progress) line() string {
	if p.total <= 0 || p.done > p.total {
		return p.activity + " " + byteCount(p.done)
	}
	bar := strings.Repeat("#", int(progressCells*p.done/p.total))
	return fmt.Sprintf("%s [%-*s] %3d%% %s", p.activity, progressCells, bar, 100*p.done/p.total, byteCount(p.done))
}

func (p *progress) draw(line string) {
	if p.drawn = time.Now(); p.width > 0 {
		_, _ = fmt.Fprintf(p.screen, "\r%.*s\x1b[K", p.width-1, line)
	}
}

func (p *progress) clear() { p.draw("") }

func byteCount(n int64) string {
	if n < 1e6 {
		return fmt.Sprint(n, " bytes")
	}
	return fmt.Sprintf("%.1f MB", float64(n)/1e6)
}
