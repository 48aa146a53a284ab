package status

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
)

// live shows the view in the terminal until q is pressed.
func (r *runner) live(ctx context.Context) error {
	_, err := tea.NewProgram(screen{ctx: ctx, look: r.look}, tea.WithContext(ctx)).Run()
	if errors.Is(err, tea.ErrProgramKilled) && ctx.Err() != nil {
		return nil
	}
	return err
}

// screen is the model of the terminal program.
type screen struct {
	ctx    context.Context
	look   func(context.Context) (*Cluster, error)
	last   *Cluster
	err    error // why last is stale
	width  int
	height int
	top    int // lines that are scrolled away
}

// seen is a new view, or why there is none.
type seen struct {
	c   *Cluster
	err error
}

func (s screen) next() tea.Msg {
	c, err := s.look(s.ctx)
	return seen{c, err}
}

// Init looks for the first time.
func (s screen) Init() tea.Cmd { return s.next }

// Update takes keys and new views.
func (s screen) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch m := msg.(type) {
	case tea.WindowSizeMsg:
		s.width, s.height = m.Width, m.Height
	case tea.KeyPressMsg:
		switch m.String() {
		case "q", "esc", "ctrl+c":
			return s, tea.Quit
		case "down", "j":
			s.top++
		case "up", "k":
			s.top--
		case "pgdown", "space":
			s.top += s.pageHeight()
		case "pgup", "b":
			s.top -= s.pageHeight()
		case "home", "g":
			s.top = 0
		case "end", "G":
			s.top = len(s.lines())
		}
		s.top, _ = s.visible(len(s.lines()))
	case seen:
		if s.err = m.err; m.err == nil {
			s.last = m.c
		}
		return s, tea.Tick(second, func(time.Time) tea.Msg { return s.next() })
	}
	return s, nil
}

// text has the findings first, so that they are visible without scrolling.
func (s screen) text() string {
	var b strings.Builder
	var c Cluster
	if s.last != nil {
		c = *s.last
	}
	if c.width = s.width; s.err != nil {
		c.paragraph(&b, "", "Cannot query the daemon: "+s.err.Error())
	}
	if s.last == nil {
		return b.String()
	}
	if s.err != nil {
		c.paragraph(&b, "", "STALE: what follows is from "+c.Time.Format(dateLayout)+".")
		c.Health = "unknown"
	} else {
		c.paragraph(&b, "", c.Time.Format(dateLayout))
	}
	c.summaryText(&b)
	c.findingsText(&b, c.Findings, true)
	b.WriteString("\n")
	c.tables(&b)
	c.findingsText(&b, c.active(), false)
	if s.width > 0 {
		return ansi.Hardwrap(b.String(), s.width, true) // only a word that is wider than the terminal
	}
	return b.String()
}

func (s screen) lines() []string { return strings.Split(strings.TrimRight(s.text(), "\n"), "\n") }

// pageHeight leaves two lines for the footer.
func (s screen) pageHeight() int { return max(s.height-2, 1) }

// visible returns the range of lines on the screen.
func (s screen) visible(lines int) (from, to int) {
	if s.height == 0 {
		return 0, lines
	}
	from = max(min(s.top, lines-s.pageHeight()), 0)
	return from, min(from+s.pageHeight(), lines)
}

// View draws the part of the text that fits.
func (s screen) View() tea.View {
	lines, footer := s.lines(), "q: quit"
	from, to := s.visible(len(lines))
	if to-from < len(lines) {
		footer += fmt.Sprintf("  arrows, PgUp, PgDn: scroll  lines %d-%d of %d", from+1, to, len(lines))
	}
	v := tea.NewView(strings.Join(lines[from:to], "\n") + "\n\n" + footer)
	v.AltScreen = true
	return v
}
