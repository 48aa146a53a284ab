package status

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
)

// Services is what programs keep in the SA Forum services. All nodes with a service have the same, so one is asked.
type Services struct {
	Checkpoints []Checkpoint `json:"checkpoints"`
	Locks       []Lock       `json:"locks"`
	Queues      []Queue      `json:"queues"`
	Work        []Work       `json:"work"`
}

// Checkpoint is data that all nodes have.
type Checkpoint struct {
	Name     string `json:"name"`
	Open     int    `json:"open"` // how often
	Sections int    `json:"sections"`
	Bytes    int    `json:"bytes"`
}

// Lock is a name for which programs have locks, or wait.
type Lock struct {
	Name    string `json:"name"`
	Held    []Want `json:"held"`
	Waiting []Want `json:"waiting"`
}

// Want is a lock, or the wish for one.
type Want struct {
	Node      uint32 `json:"node"` // 0: its program is gone, and it stays until somebody purges it
	Exclusive bool   `json:"exclusive"`
}

// Queue has messages.
type Queue struct {
	Name     string `json:"name"`
	Node     uint32 `json:"node"` // of the program that has it open, or 0
	Messages int    `json:"messages"`
	Bytes    int    `json:"bytes"`
}

// Work is what one program does, and another one is ready for.
type Work struct {
	Name    string `json:"name"`
	Active  uint32 `json:"active"` // node of the program, or 0
	Standby uint32 `json:"standby"`
}

// servicePatience is how long a service may take that is just starting.
const servicePatience = 500 * time.Millisecond

// askServices asks those that run on this node.
func askServices(ctx context.Context) Services {
	s := Services{Checkpoints: []Checkpoint{}, Locks: []Lock{}, Queues: []Queue{}, Work: []Work{}}
	askService(ctx, "openais_ckpt", func(in *pack.Reader) {
		s.Checkpoints = append(s.Checkpoints, Checkpoint{string(in.Bytes()), int(in.Uint()), int(in.Uint()), int(in.Uint())})
	})
	askService(ctx, "openais_lck", func(in *pack.Reader) {
		l := Lock{Name: string(in.Bytes()), Held: []Want{}, Waiting: []Want{}}
		for range in.Count() {
			w := Want{uint32(in.Uint()), in.Bool()}
			if in.Bool() {
				l.Held = append(l.Held, w)
			} else {
				l.Waiting = append(l.Waiting, w)
			}
		}
		s.Locks = append(s.Locks, l)
	})
	askService(ctx, "openais_msg", func(in *pack.Reader) {
		s.Queues = append(s.Queues, Queue{string(in.Bytes()), uint32(in.Uint()), int(in.Uint()), int(in.Uint())})
	})
	askService(ctx, "openais_amf", func(in *pack.Reader) {
		s.Work = append(s.Work, Work{string(in.Bytes()), uint32(in.Uint()), uint32(in.Uint())})
	})
	return s
}

// askService reads the list of a service. One that does not run has none.
func askService(ctx context.Context, name string, read func(*pack.Reader)) {
	ctx, cancel := context.WithTimeout(ctx, servicePatience)
	defer cancel()
	c, err := component.Dial(ctx, name, component.Options{})
	if err != nil {
		return
	}
	defer c.Close()
	list, err := c.Ask(ctx, nil)
	if err != nil {
		return
	}
	for in := pack.Read(list); in.More(); {
		read(in)
	}
}

// shownThings bounds the rows of each table. JSON has all.
const shownThings = 20

// servicesTables shows what there is.
func (c *Cluster) servicesTables(w io.Writer) {
	s := c.Services
	show(c, w, s.Checkpoints, []string{"CHECKPOINT", "OPEN", "SECTIONS", "BYTES"}, func(x Checkpoint) []string {
		return []string{printable(x.Name), fmt.Sprint(x.Open), fmt.Sprint(x.Sections), fmt.Sprint(x.Bytes)}
	})
	show(c, w, s.Locks, []string{"LOCK", "HELD BY", "WAITING"}, func(x Lock) []string {
		return []string{printable(x.Name), c.wants(x.Held), c.wants(x.Waiting)}
	})
	on := func(node uint32) string {
		if node == 0 {
			return "-"
		}
		return c.name(node)
	}
	show(c, w, s.Queues, []string{"QUEUE", "OPEN ON", "MESSAGES", "BYTES"}, func(x Queue) []string {
		return []string{printable(x.Name), on(x.Node), fmt.Sprint(x.Messages), fmt.Sprint(x.Bytes)}
	})
	show(c, w, s.Work, []string{"ASSIGNMENT", "ACTIVE", "STANDBY"}, func(x Work) []string {
		return []string{printable(x.Name), on(x.Active), on(x.Standby)}
	})
}

func show[T any](c *Cluster, w io.Writer, list []T, heads []string, cells func(T) []string) {
	if len(list) == 0 {
		return
	}
	t := c.table(w, heads...)
	t.Keys = max(slices.Index(heads, "NODE")+1, 1) // a service has a row for each node
	for _, x := range list[:min(len(list), shownThings)] {
		row(t, cells(x)...)
	}
	if more := len(list) - shownThings; more > 0 {
		row(t, fmt.Sprintf("%d more", more))
	}
	t.Flush()
	fmt.Fprintln(w)
}

func (c *Cluster) wants(list []Want) string {
	var texts []string
	for _, x := range list {
		text := "orphaned"
		if x.Node != 0 {
			text = c.name(x.Node)
		}
		if !x.Exclusive {
			text += " (shared)"
		}
		texts = append(texts, text)
	}
	if len(texts) == 0 {
		return "-"
	}
	return strings.Join(texts, ", ")
}
