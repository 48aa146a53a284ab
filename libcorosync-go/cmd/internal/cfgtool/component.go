package cfgtool

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/internal/problem"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
)

// Keys of the services that run beside the daemon.
const (
	keyComponents       = "runtime.components."
	keyComponentCommand = keyComponents + "command"
	keyComponentResult  = keyComponents + "result"
)

// component returns an action for the service that the operands name: load, unload or replace.
func (r *run) component(verb string) func(context.Context) int {
	return func(ctx context.Context) int {
		if len(r.operands) == 0 {
			r.Errorf("--%s requires a service name\n", verb)
			return tool.Failure
		}
		program := absolute(strings.Join(r.operands[1:], " "))
		command := strings.TrimSuffix(verb+" "+r.operands[0]+" "+program, " ")
		var result string
		code := r.withMap(ctx, func(keys *cmap.Client) error {
			return send(ctx, keys, keyComponentCommand, command, keyComponentResult, func(key, status string) bool {
				if key == keyComponentResult {
					result = status
					r.say(status)
				}
				return final(result)
			})
		})
		if failed(result) {
			r.explainPath(program)
			return tool.Failure
		}
		return code
	}
}

// askPatience bounds the question to one service.
const askPatience = 2 * time.Second

// components lists the services that run beside the daemon.
func (r *run) components(ctx context.Context) int {
	keys, err := r.Cmap(ctx, cmap.Icmap)
	if err != nil {
		r.Errorf("Could not initialize corosync cmap API error %d\n", tool.Code(err))
		return tool.Failure
	}
	defer keys.Close()
	var names []string
	values := map[string]string{}
	for e, err := range keys.All(ctx, keyComponents) {
		if err != nil {
			r.Errorf("Could not read cmap. Error %s\n", tool.Text(err))
			return tool.Failure
		}
		key := strings.TrimPrefix(e.Key, keyComponents)
		v, err := keys.Get(ctx, e.Key)
		if err != nil {
			continue // it has just gone
		}
		if text, err := cmap.As[string](v); err == nil {
			values[key] = text
		} else if n, err := cmap.As[uint32](v); err == nil {
			values[key] = fmt.Sprint(n)
		}
		if name, ok := strings.CutSuffix(key, ".state"); ok {
			names = append(names, name)
		}
	}
	rows := make([]componentRow, len(names))
	health := make([]componentHealth, len(names))
	for i, name := range names {
		var s map[string]string
		if !problem.Hung(values[name+".problem"]) {
			s = r.ask(ctx, name)
		}
		health[i] = newHealth(values[name+".problem"], s)
		rows[i] = componentRow{name, values[name+".version"], cmp.Or(s["state"], values[name+".state"]), values[name+".pid"],
			s["members"], s["clients"], s["changes"], values[name+".restarts"]}
	}
	if r.JSON {
		r.WriteJSON(componentsJSON(rows, health))
		return tool.Success
	}
	table := termtext.NewTable(r.Stdout, r.Width)
	fmt.Fprintln(table, "NAME\tVERSION\tSTATE\tPROCESS\tNODES\tCLIENTS\tCHANGES\tRESTARTS")
	for i, row := range rows {
		row[2] = health[i].state(row[2])
		for i := range row {
			row[i] = cmp.Or(row[i], "-")
		}
		fmt.Fprintln(table, strings.Join(row[:], "\t"))
	}
	table.Flush()
	for i, name := range names {
		for note := range strings.Lines(health[i].notes(name)) {
			r.Sayf("%s", termtext.Paragraph("", strings.TrimSuffix(note, "\n"), r.Width))
		}
	}
	return tool.Success
}

// componentRow has the columns name, version, state, process, nodes, clients, changes and restarts. What
// is not known is empty.
type componentRow [8]string

// askStatus asks a service about itself. One that does not answer has nothing to tell.
func askStatus(ctx context.Context, name string) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, askPatience)
	defer cancel()
	lines := map[string]string{}
	c, err := component.Dial(ctx, name, component.Options{})
	if err != nil {
		return lines
	}
	defer c.Close()
	text, _ := c.Status(ctx)
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		lines[key] = value
	}
	return lines
}
