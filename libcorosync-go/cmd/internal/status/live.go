package status

import (
	"context"
	"errors"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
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
	text   string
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
		s.height = m.Height
	case tea.KeyPressMsg:
		switch m.String() {
		case "q", "esc", "ctrl+c":
			return s, tea.Quit
		case "down", "j":
			s.top++
		case "up", "k":
			s.top = max(s.top-1, 0)
		}
	case seen:
		var b strings.Builder
		if m.err != nil {
			b.WriteString("Cannot query the daemon: " + m.err.Error() + "\n")
		} else {
			m.c.Text(&b)
			if len(m.c.Findings) == 0 {
				b.WriteString("\nall health checks passed\n")
			}
		}
		s.text = b.String()
		return s, tea.Tick(second, func(time.Time) tea.Msg { return s.next() })
	}
	return s, nil
}

// View draws the part of the text that fits.
func (s screen) View() tea.View {
	lines := strings.Split(strings.TrimRight(s.text, "\n"), "\n")
	s.top = min(s.top, max(len(lines)-1, 0))
	lines = lines[s.top:]
	if room := s.height - 2; s.height > 0 && len(lines) > room {
		lines = lines[:max(room, 0)]
	}
	v := tea.NewView(strings.Join(lines, "\n") + "\n\nq: quit  arrows: scroll")
	v.AltScreen = true
	return v
}
