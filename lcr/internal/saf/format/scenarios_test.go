package format

import (
	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
	"github.com/corosync-go/corosync/lcr/internal/saf/ckpt"
	"github.com/corosync-go/corosync/lcr/internal/saf/clm"
	"github.com/corosync-go/corosync/lcr/internal/saf/evt"
	"github.com/corosync-go/corosync/lcr/internal/saf/lck"
	"github.com/corosync-go/corosync/lcr/internal/saf/msg"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// A scenario uses every operation of a service. Its values differ from each other, so that swapped fields show.
type scenario struct {
	empty func() replica.State
	steps []step
}

// step is a change or, without one, the departure of the client.
type step struct {
	by     replica.Client
	change []byte
}

func (s step) apply(state replica.State) []byte {
	if s.change == nil {
		state.Gone(s.by)
		return nil
	}
	return state.Change(s.by, s.change)
}

var (
	a, b          = replica.Client{Node: 7, Number: 701}, replica.Client{Node: 8, Number: 1<<64 - 2}
	first, second = []byte("first"), []byte("second")
	key, data     = []byte("key"), []byte("data\x00\xff")
)

var scenarios = map[string]scenario{
	"clm":  {func() replica.State { return clm.New(nil) }, clmSteps},
	"ckpt": {func() replica.State { return ckpt.New() }, ckptSteps},
	"evt":  {func() replica.State { return evt.New(nil) }, evtSteps},
	"lck":  {func() replica.State { return lck.New(nil) }, lckSteps},
	"msg":  {func() replica.State { return msg.New(nil, nil) }, msgSteps},
	"amf":  {func() replica.State { return amf.New(nil) }, amfSteps},
}

var clmSteps = []step{
	{a, clm.Describe(clm.Node{ID: 7, Name: "first", Address: []byte{192, 0, 2, 7}, Boot: 1000})},
	{b, clm.Describe(clm.Node{ID: 8, Name: "second", Address: []byte{192, 0, 2, 8}, Boot: 2000})},
	{a, clm.View(40, []uint32{7})},
	{a, clm.View(3, []uint32{7, 8})},
	{b, clm.View(50, []uint32{8})},
}

var ckptSteps = []step{
	{a, ckpt.Request{Op: ckpt.Open, Name: first, Now: 100, Attributes: &ckpt.Attributes{
		Flags: ckpt.ActiveReplica | ckpt.Collocated, Size: 4000, Retention: 500, MaxSections: 6, MaxSectionSize: 300, MaxSectionID: 20,
	}}.Append()},
	{b, ckpt.Request{Op: ckpt.Attach, ID: 1, Name: first}.Append()},
	{a, ckpt.Request{Op: ckpt.Activate, ID: 1}.Append()},
	{a, ckpt.Request{Op: ckpt.Retain, ID: 1, Time: 600}.Append()},
	{a, ckpt.Request{Op: ckpt.Create, ID: 1, Section: key, Data: data, Now: 101, Time: ckpt.Forever}.Append()},
	{a, ckpt.Request{Op: ckpt.Create, ID: 1, Now: 102, Time: 900}.Append()},
	{a, ckpt.Request{Op: ckpt.Delete, ID: 1, Section: []byte("1")}.Append()},
	{a, ckpt.Request{Op: ckpt.Write, ID: 1, Section: key, Offset: 3, Data: data, Now: 103}.Append()},
	{a, ckpt.Request{Op: ckpt.Overwrite, ID: 1, Section: key, Data: second, Now: 104}.Append()},
	{a, ckpt.Request{Op: ckpt.Swap, ID: 1, Section: key, Old: second, Data: data, Now: 105}.Append()},
	{a, ckpt.Request{Op: ckpt.ExpireAt, ID: 1, Section: key, Time: 800}.Append()},
	{a, ckpt.Request{Op: ckpt.Barrier, ID: 1}.Append()},
	{a, ckpt.Request{Op: ckpt.Close, ID: 1, Now: 106}.Append()},
	{b, nil},
	{a, ckpt.Request{Op: ckpt.Tick, Now: 107}.Append()},
	{a, ckpt.Request{Op: ckpt.Open, Name: second, Attributes: &ckpt.Attributes{Flags: ckpt.AllReplicas, MaxSections: 1}}.Append()},
	{a, ckpt.Request{Op: ckpt.Unlink, Name: second, Now: 108}.Append()},
}

var evtSteps = []step{
	{a, evt.Request{Op: evt.Open, Name: first, Create: true}.Append()},
	{b, evt.Request{Op: evt.Attach, ID: 1001, Name: first}.Append()},
	{a, evt.Request{Op: evt.Publish, ID: 1001, Now: 100, Event: &evt.Event{
		Publisher: second, Priority: 2, Retention: 500, Published: 99, Patterns: [][]byte{key, first}, Data: data,
	}}.Append()},
	{a, evt.Request{Op: evt.Tick, Now: 101}.Append()},
	{a, evt.Request{Op: evt.Clear, ID: 7<<32 | 1002}.Append()},
	{a, evt.Request{Op: evt.Unlink, Name: first}.Append()},
	{a, evt.Request{Op: evt.Close, ID: 1001}.Append()},
	{b, nil},
}

var lckSteps = []step{
	{a, lck.Request{Op: lck.Open, Name: first, Create: true}.Append()},
	{b, lck.Request{Op: lck.Open, Name: first}.Append()},
	{a, lck.Request{Op: lck.Lock, ID: 1, Mode: lck.Exclusive, Flags: lck.Orphan | lck.NoQueue, Signal: 55}.Append()},
	{b, lck.Request{Op: lck.Lock, ID: 2, Mode: lck.Shared, Signal: 66}.Append()},
	{b, lck.Request{Op: lck.Lock, ID: 2, Mode: lck.Exclusive, Flags: lck.Orphan, Signal: 77}.Append()},
	{b, lck.Request{Op: lck.Expire, ID: 5}.Append()},
	{b, lck.Request{Op: lck.Open, Name: second, Create: true}.Append()},
	{a, nil},
	{b, lck.Request{Op: lck.Purge, ID: 2}.Append()},
	{b, lck.Request{Op: lck.Unlock, ID: 4}.Append()},
	{b, lck.Request{Op: lck.Close, ID: 2}.Append()},
}

var message = &msg.Message{Type: 11, Version: 12, Priority: 2, Sender: second, Data: data, Sent: 99}

var msgSteps = []step{
	{a, msg.Request{Op: msg.Open, Name: first, Empty: true, Attributes: &msg.Attributes{Sizes: [4]uint64{50, 60, 70, 80}, Retention: 500}}.Append()},
	{a, msg.Request{Op: msg.Retain, ID: 1, Time: 600}.Append()},
	{a, msg.Request{Op: msg.Thresholds, ID: 1, Values: []uint64{41, 42, 43, 44, 31, 32, 33, 34}}.Append()},
	{b, msg.Request{Op: msg.Open, Name: second, Attributes: &msg.Attributes{Persistent: true}}.Append()},
	{a, msg.Request{Op: msg.Create, Name: key, Policy: msg.LocalRoundRobin}.Append()},
	{a, msg.Request{Op: msg.Insert, Name: key, Queue: first}.Append()},
	{a, msg.Request{Op: msg.Insert, Name: key, Queue: second}.Append()},
	{a, msg.Request{Op: msg.Send, Name: key, Message: message, WantsReply: true, Time: 90, Now: 100}.Append()},
	{a, msg.Request{Op: msg.Get, ID: 1}.Append()},
	{b, msg.Request{Op: msg.Reply, ID: 3, Message: message}.Append()},
	{a, msg.Request{Op: msg.Remove, Name: key, Queue: second}.Append()},
	{a, msg.Request{Op: msg.Delete, Name: key}.Append()},
	{b, msg.Request{Op: msg.Unlink, Name: second, Now: 101}.Append()},
	{b, nil},
	{a, msg.Request{Op: msg.Return, ID: 1, Message: message}.Append()},
	{a, msg.Request{Op: msg.Send, Name: first, Message: message, WantsReply: true}.Append()},
	{a, msg.Request{Op: msg.Forget, ID: 4}.Append()},
	{a, msg.Request{Op: msg.Close, ID: 1, Now: 102}.Append()},
	{a, msg.Request{Op: msg.Tick, Now: 103}.Append()},
	{a, msg.Request{Op: msg.Attach, ID: 1, Name: first}.Append()},
	{a, msg.Request{Op: msg.Barrier}.Append()},
}

const (
	amfConfiguration = "safAmfCluster = C {\n" +
		"safAmfNode = N1 {\nsaAmfNodeClmNode = first\n}\nsafAmfNode = N2 {\nsaAmfNodeClmNode = second\n}\n" +
		"safApp = X {\nsafSg = g {\nsaAmfSGRedundancyModel = 2n\nsaAmfSGCompRestartMax = 1\n" +
		"safSu = U1 {\nsaAmfSUHostedByNode = N1\nsafComp = A {\nsaAmfCompCsTypes {\na\n}\n}\n}\n" +
		"safSu = U2 {\nsaAmfSUHostedByNode = N2\nsafComp = A {\nsaAmfCompCsTypes {\na\n}\n}\n}\n}\n" +
		"safSi = x {\nsafCsi = c {\nsaAmfCSTypeName = a\n}\n}\nsafCSType = a {\n}\n}\n}\n"
	onFirst, onSecond = "safComp=A,safSu=U1,safSg=g,safApp=X", "safComp=A,safSu=U2,safSg=g,safApp=X"
)

var amfSteps = []step{
	{a, amf.Request{Op: amf.Join, Text: amfConfiguration, Names: []string{"alias", "first"}, Now: 100}.Append()},
	{b, amf.Request{Op: amf.Join, Names: []string{"second"}, Now: 101}.Append()},
	{a, amf.Request{Op: amf.Cleaned, Name: onFirst, Number: 1, Now: 102}.Append()},
	{b, amf.Request{Op: amf.Cleaned, Name: onSecond, Number: 2, Now: 103}.Append()},
	{a, amf.Request{Op: amf.Register, Name: onFirst}.Append()},
	{a, amf.Request{Op: amf.Begin}.Append()},
	{a, amf.Request{Op: amf.Respond, Number: 5, Error: cserr.OK}.Append()},
	{b, amf.Request{Op: amf.Register, Name: onSecond}.Append()},
	{b, amf.Request{Op: amf.Unregister, Name: onSecond, Now: 104}.Append()},
	{b, amf.Request{Op: amf.Cleaned, Name: onSecond, Number: 7}.Append()},
	{b, amf.Request{Op: amf.Report, Name: onSecond, Recovery: amf.ComponentRestart, Now: 105}.Append()},
	{a, amf.Request{Op: amf.Failed, Name: onFirst, Number: 3, Recovery: amf.ComponentFailover, Now: 106}.Append()},
	{a, amf.Request{Op: amf.Clear, Name: onFirst}.Append()},
	{a, nil},
}
