package view

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/readonly"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// told is what this node has last said. Several clients that ask the same within a moment get the same.
type told struct {
	patterns string
	at       clock.Instant
	parts    []ipcmsg.ViewPart
	blocks   ipcmsg.ViewBlocks
	sums     []byte
	cut      bool
}

// execAsk answers a question that has come through the ring.
func (e *Engine) execAsk(from totem.NodeID, msg []byte, foreign bool) {
	e.answer(from, msg, foreign, false)
}

// answer answers the question of a node, directly or through the ring.
func (e *Engine) answer(from totem.NodeID, msg []byte, foreign, direct bool) {
	m, err := ipcmsg.ParseExecView(msg, ipcmsg.Order(foreign))
	if err != nil || len(m.Body) > 2*ipcmsg.ViewPatternsMax {
		return // the client learns that this node has not answered
	}
	q := ipcmsg.ParseViewQuestion(m.Body)
	if from == e.api.NodeID() && q.Short {
		e.returned(&m)
		return
	}
	e.withCensus(q.Patterns, func() { e.respond(from, &m, &q, direct) })
}

// respond sends the response to a query. It does not read m.Body, which may no longer be valid.
func (e *Engine) respond(from totem.NodeID, m *ipcmsg.ExecViewMsg, q *ipcmsg.ViewQuestion, direct bool) {
	if len(e.due) >= maxDue {
		return
	}
	t := e.tell(q.Patterns)
	body := e.short(q, t, false)
	if !q.Short {
		body = e.long(t)
	}
	answer := ipcmsg.ExecViewMsg{Conn: m.Conn, Node: uint32(from), Question: m.Question, Body: body}.Append(nil, ipcmsg.ExecViewAnswer, binary.NativeEndian)
	if !direct || !e.api.Tell(from, answer) {
		e.send(answer)
	}
}

// send sends a message as soon as there is room.
func (e *Engine) send(msg []byte) {
	if len(e.due) == 0 && e.mcast(msg) == nil {
		return
	}
	if e.due = append(e.due, msg); len(e.due) > 1 {
		return
	}
	e.api.OnTokenSent(func() bool {
		for len(e.due) > 0 && e.mcast(e.due[0]) == nil {
			e.due = e.due[1:]
		}
		return len(e.due) == 0
	})
}

// about is what this node says beside the keys.
func (e *Engine) about(cut, changes bool) *ipcmsg.View {
	v := &ipcmsg.View{
		Node: uint32(e.api.NodeID()), Quorate: e.api.Quorum().Quorate, Ring: ringName(e.api.Ring()), Members: numbers(e.api.Members()), Cut: cut,
	}
	if changes {
		now := e.api.Now()
		for _, c := range e.changes {
			c.What.Ago = now.Sub(c.At).Milliseconds()
			v.Changes = append(v.Changes, c.What)
		}
	}
	return v
}

// short is the answer for present releases, long that for early ones.
func (e *Engine) short(q *ipcmsg.ViewQuestion, t *told, changes bool) []byte {
	b, err := ipcmsg.AppendViewAnswer(nil, e.about(t.cut, changes), t.blocks, t.sums, q)
	return e.made(b, err)
}

func (e *Engine) long(t *told) []byte {
	v := e.about(t.cut, true)
	v.Keys = map[string]string{}
	for _, p := range t.parts {
		for i, key := range p.Keys {
			v.Keys[key] = p.Values[i]
		}
	}
	return e.made(json.Marshal(v))
}

func (e *Engine) made(b []byte, err error) []byte {
	if err != nil {
		e.api.Log().Errorf("%v", err) // a type that JSON does not have
	}
	return b
}

// wish is a pattern with what it finds.
type wish struct {
	pattern string
	prefix  string // all before the first wildcard
	name    string // the last part, if it has no wildcard
	part    ipcmsg.ViewPart
}

func makeWish(pattern string) *wish {
	w := &wish{pattern: pattern, prefix: pattern}
	if i := strings.IndexAny(pattern, wildcards); i >= 0 {
		w.prefix = pattern[:i]
	}
	if name := pattern[strings.LastIndexByte(pattern, '.')+1:]; !strings.ContainsAny(name, wildcards) {
		w.name = name
	}
	return w
}

const wildcards = `*?[\`

// tell looks up what patterns ask for.
func (e *Engine) tell(patterns string) *told {
	now := e.api.Now()
	if e.told.blocks != nil && e.told.patterns == patterns && now.Sub(e.told.at) <= fresh {
		return &e.told
	}
	t := told{patterns: patterns, at: now}
	size, effort, readOnly := 0, 0, strings.HasSuffix(patterns, readOnlyMark)
	take := func(w *wish, key string, value icmap.Value) {
		if effort++; readOnly && effort > maxEffort {
			t.cut = true
			return
		}
		if w.name != "" && !strings.HasSuffix(key, w.name) {
			return
		}
		effort += len(w.pattern)
		if ok, _ := path.Match(w.pattern, key); !ok || readOnly && !readonly.Visible(key) {
			return
		}
		text := plain(value)
		if size += len(key) + len(text); size > maxAnswer {
			t.cut = true
			return
		}
		w.part.Keys, w.part.Values = append(w.part.Keys, key), append(w.part.Values, text)
	}
	var wishes []*wish
	for line := range strings.Lines(patterns) {
		wishes = append(wishes, makeWish(strings.TrimSpace(line)))
	}
	seen := map[string]bool{} // prefixes in the statistics: one pass for each
	for _, w := range wishes {
		if h, ok := e.api.Host().(censusHost); ok && w.pattern == ipcmsg.CensusKey {
			take(w, ipcmsg.CensusKey, e.censusValue(h))
			continue
		}
		if !strings.HasPrefix(w.prefix, "stats.") {
			for key, value := range e.api.DB().All(w.prefix) {
				if !secret[key] {
					take(w, key, value)
				}
			}
			continue
		}
		if seen[w.prefix] || readOnly && t.cut {
			continue
		}
		seen[w.prefix] = true
		var same []*wish
		var names []string
		for _, o := range wishes {
			if o.prefix == w.prefix {
				same, names = append(same, o), append(names, o.name)
			}
		}
		if slices.Contains(names, "") {
			names = nil
		}
		e.api.Host().Stats().Each(w.prefix, names, func(key string, value icmap.Value) {
			for _, o := range same {
				take(o, key, value)
			}
		})
	}
	for _, w := range wishes {
		t.parts = append(t.parts, w.part)
	}
	t.blocks = ipcmsg.MakeViewBlocks(t.parts)
	t.sums = t.blocks.Sums()
	e.told = t
	return &e.told
}

// plain is a value as text: a number in decimal digits, a string as it is.
func plain(v icmap.Value) string {
	if s, ok := v.Str(); ok {
		return s
	}
	if n, ok := v.Uint(); ok {
		return strconv.FormatUint(n, 10)
	}
	if n, ok := v.Int(); ok {
		return strconv.FormatInt(n, 10)
	}
	if f, ok := v.Float64(); ok {
		return fmt.Sprint(f)
	}
	return fmt.Sprintf("%x", v.Data)
}
