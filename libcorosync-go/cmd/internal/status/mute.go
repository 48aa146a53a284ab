package status

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// mutes returns the end of each mute that is in force, in seconds since 1970.
func (c *Cluster) mutes() map[string]uint64 {
	found := map[string]uint64{}
	if here := c.Node(c.Here); here != nil {
		for key, value := range here.keys {
			if name, ok := strings.CutPrefix(key, ipcmsg.MutePrefix); ok && number(value) > uint64(c.Time.Unix()) {
				found[name] = number(value)
			}
		}
	}
	return found
}

// applyMutes mutes a finding by its ID, or if it is muted for all of its nodes. A link belongs to the node at either end.
func (f *Finding) applyMutes(mutes map[string]uint64) {
	var ends []uint64
	for _, id := range f.Nodes {
		ends = append(ends, mutes[f.ID+"."+decimal(id)])
	}
	until := mutes[f.ID]
	switch {
	case len(ends) == 0:
	case !strings.HasPrefix(f.ID, "link-"):
		until = max(until, slices.Min(ends))
	default: // the first node is the common end
		until = max(until, ends[0], slices.Min(ends[min(1, len(ends)-1):]))
	}
	if f.Muted = until != 0; f.Muted && until < ipcmsg.MuteForever {
		end := time.Unix(int64(until), 0)
		f.MutedUntil = &end
	}
}

// mute mutes a health check for a time, or without end for 0. A negative time unmutes it.
func (r *runner) mute(ctx context.Context, id string, nodes []string, d time.Duration) error {
	c, err := r.look(ctx)
	if err != nil {
		return err
	}
	known := severities[id] != "" || slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.ID == id })
	if !known && d >= 0 {
		return fmt.Errorf("there is no health check %q; the IDs are %s", id, strings.Join(slices.Sorted(maps.Keys(severities)), ", "))
	}
	ids, err := c.resolve(nodes)
	if err != nil {
		return err
	}
	names := []string{id}
	if len(ids) > 0 {
		names = nil
	}
	for _, node := range ids {
		names = append(names, id+"."+decimal(node))
	}
	mutes := c.mutes()
	for name := range mutes {
		if d < 0 && len(ids) == 0 && strings.HasPrefix(name, id+".") {
			names = append(names, name)
		}
	}
	switch {
	case d >= 0 && len(mutes)+len(names) > ipcmsg.MaxMutes:
		return fmt.Errorf("at most %d mutes can be in force", ipcmsg.MaxMutes)
	case d < 0 && !slices.ContainsFunc(names, func(name string) bool { return mutes[name] != 0 }):
		return fmt.Errorf("%q is not muted", id)
	}
	until, result := uint64(ipcmsg.MuteForever), "muted until it is unmuted"
	if d > 0 {
		end := c.Time.Add(d + time.Second - 1)
		until, result = uint64(end.Unix()), "muted until "+end.Format(dateLayout)
	} else if d < 0 {
		until, result = 0, "no longer muted"
	}
	if err = r.within(ctx, func(ctx context.Context) error { return storeMutes(ctx, names, until) }); err == nil {
		if len(ids) > 0 {
			id += " on " + c.names(ids)
		}
		_, err = fmt.Fprintln(r.stdout, printable(id), "is", result)
	}
	return err
}

func storeMutes(ctx context.Context, names []string, until uint64) error {
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = keys.Close() }()
	for _, name := range names {
		if until == 0 {
			err = keys.Delete(ctx, ipcmsg.MutePrefix+name)
		} else {
			err = cmap.Set(ctx, keys, ipcmsg.MutePrefix+name, until)
		}
		if err != nil && !errors.Is(err, cserr.NotExist) {
			return err
		}
	}
	return nil
}

// resolve returns the IDs of nodes that are given by name or ID.
func (c *Cluster) resolve(words []string) (ids []uint32, err error) {
	for _, word := range words {
		i := slices.IndexFunc(c.Nodes, func(n *Node) bool { return n.Name == word && word != "" })
		if i < 0 {
			i = slices.IndexFunc(c.Nodes, func(n *Node) bool { return decimal(n.ID) == word })
		}
		if i < 0 {
			return nil, fmt.Errorf("no node has the name or ID %q", word)
		}
		if !slices.Contains(ids, c.Nodes[i].ID) {
			ids = append(ids, c.Nodes[i].ID)
		}
	}
	return ids, nil
}
