package ipcserver

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/cpu"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// newDialect is one of a server without connections.
func newDialect(t *testing.T, number int) (dialect, *Server) {
	t.Helper()
	s := &Server{cfg: Config{Router: &nullRouter{}, DB: icmap.New()}}
	return s.dialect(number, false), s
}

func header(t *testing.T, b []byte) ipcmsg.ResponseHeader {
	t.Helper()
	h, err := ipcmsg.ParseResponseHeader(b)
	if err != nil || int(h.Size) != len(b) {
		t.Fatalf("%+v, %d bytes, %v", h, len(b), err)
	}
	return h
}

// TestRequestNumbers: which request of 3.x, if any, each number of 1.4 becomes; -1: it is answered at once.
func TestRequestNumbers(t *testing.T) {
	for _, s := range []struct {
		number int
		become []int32
	}{
		{coroipc.ServiceCPG, []int32{0, 1, 2, 3, 4, 5, 6, 7, 8, -1, -1, -1, -1}},
		{coroipc.ServiceQuorum, []int32{0, 1, 2, -1, -1}},
		{coroipc.ServiceCFG, []int32{0, -1, ipcmsg.CfgReqTrackStart, ipcmsg.CfgReqTrackStop, -1, -1, -1, -1, ipcmsg.CfgReqKillNode,
			ipcmsg.CfgReqTryShutdown, ipcmsg.CfgReqReplyToShutdown, ipcmsg.CfgReqGetNodeAddrs, ipcmsg.CfgReqLocalGet, -1, -1}},
		{coroipc.ServiceVotequorum, []int32{0, 1, 2, ipcmsg.VotequorumReqQdeviceRegister, ipcmsg.VotequorumReqQdeviceUnregister,
			ipcmsg.VotequorumReqQdevicePoll, ipcmsg.VotequorumReqGetInfo, -1, -1, ipcmsg.VotequorumReqTrackStart,
			ipcmsg.VotequorumReqTrackStop, -1}},
		{coroipc.ServiceConfdb, []int32{-1, -1, -1, -1, -1, -1}},
		{coroipc.ServicePload, []int32{0}},
	} {
		d, _ := newDialect(t, s.number)
		for id, want := range s.become {
			req := append(ipcmsg.AppendRequest(nil, int32(id)), make([]byte, 400)...)
			binary.NativeEndian.PutUint32(req[8:], uint32(len(req)))
			engine, answer := d.request(req)
			switch {
			case want >= 0 && (answer != nil || idOf(engine) != want):
				t.Errorf("service %d, %d: became %v, answered % x", s.number, id, engine, answer)
			case want < 0 && answer == nil:
				t.Errorf("service %d, %d: became %d", s.number, id, idOf(engine))
			case want < 0 && header(t, answer).Error == 0:
				t.Errorf("service %d, %d: % x", s.number, id, answer)
			}
		}
		// Short requests and unknown numbers end in an answer or in a request that the engine refuses.
		for _, id := range []int32{0, 1, 2, 3, 5, 6, 9, 77, -1, -2, -3, -4, 1<<31 - 1, -1 << 31} {
			if engine, answer := d.request(ipcmsg.AppendRequest(nil, id)); engine == nil && answer == nil {
				t.Errorf("service %d, %d: neither", s.number, id)
			}
		}
	}
}

func TestZeroCopyNumbers(t *testing.T) {
	d, _ := newDialect(t, coroipc.ServiceCPG)
	for id, want := range map[int32]int32{-1: ipcmsg.CPGReqZCAlloc, -2: ipcmsg.CPGReqZCFree, -3: ipcmsg.CPGReqZCExecute} {
		if engine, answer := d.request(ipcmsg.AppendRequest(nil, id)); answer != nil || idOf(engine) != want {
			t.Errorf("%d: % x, % x", id, engine, answer)
		}
	}
}

// TestVotequorum1x: what 3.x says of a node, in 1.4's words.
func TestVotequorum1x(t *testing.T) {
	d, s := newDialect(t, coroipc.ServiceVotequorum)
	s.cfg.DB.SetUint32("runtime.votequorum.this_node_id", 5)
	info := ipcmsg.VotequorumInfo{
		Error: cserr.OK, NodeID: 5, State: 1, Votes: 2, ExpectedVotes: 3, HighestExpected: 4, TotalVotes: 6, Quorum: 7,
		Flags: ipcmsg.VotequorumInfoTwoNode | ipcmsg.VotequorumInfoQuorate | ipcmsg.VotequorumInfoWaitForAll, QdeviceVotes: 9,
		QdeviceName: []byte("disk"),
	}
	get := func(node uint32) ipcmsg.Votequorum1xInfo {
		engine, _ := d.request(ipcmsg.VotequorumGetInfoRequest{NodeID: node}.Append(nil))
		if r, _ := ipcmsg.ParseVotequorumGetInfoRequest(engine); node != ipcmsg.Votequorum1xQdevice && r.NodeID != node {
			t.Errorf("asked for %d, not %d", r.NodeID, node)
		}
		answer := d.reply(info.Append(nil))
		header(t, answer)
		v, err := ipcmsg.ParseVotequorum1xInfo(answer)
		if err != nil {
			t.Error(err)
		}
		return v
	}
	want := ipcmsg.Votequorum1xInfo{
		Error: cserr.OK, NodeID: 5, Votes: 2, ExpectedVotes: 3, HighestExpected: 4, TotalVotes: 6, Quorum: 7,
		Flags: ipcmsg.Votequorum1xInfoTwoNode | ipcmsg.Votequorum1xInfoQuorate,
	}
	if got := get(5); got != want {
		t.Errorf("%+v", got)
	}
	if got := get(ipcmsg.Votequorum1xQdevice); got.Error != cserr.NotExist {
		t.Errorf("no device: %+v", got)
	}
	_, answer := d.request(ipcmsg.AppendRequest(nil, ipcmsg.Votequorum1xReqSetState))
	if header(t, answer).Error != cserr.OK {
		t.Error("setstate")
	}
	info.Flags |= ipcmsg.VotequorumInfoQdeviceRegistered | ipcmsg.VotequorumInfoQdeviceCastVote
	want.NodeID, want.Flags = 0, want.Flags|ipcmsg.Votequorum1xInfoHasState
	if got := get(ipcmsg.Votequorum1xQdevice); got != want {
		t.Errorf("%+v", got)
	}
	d.request(ipcmsg.AppendRequest(nil, ipcmsg.Votequorum1xReqQdiskGetInfo))
	disk, err := ipcmsg.ParseVotequorum1xQdiskInfo(d.reply(info.Append(nil)))
	if err != nil || disk.Votes != 9 || disk.State != 1 || string(disk.Name) != "disk" {
		t.Errorf("%+v, %v", disk, err)
	}
	// A refusal that never came to the engine is a header only.
	d.request(ipcmsg.VotequorumGetInfoRequest{}.Append(nil))
	if h := header(t, d.reply(ipcmsg.AppendResponse(nil, 0, cserr.TryAgain))); h.Error != cserr.TryAgain {
		t.Error(h)
	}

	for node, want := range map[uint32]uint32{0: 5, ipcmsg.Votequorum1xQdevice: 0, 3: 3} {
		engine, _ := d.request(ipcmsg.VotequorumSetVotesRequest{Votes: 8, NodeID: node}.Append(nil))
		if r, _ := ipcmsg.ParseVotequorumSetVotesRequest(engine); r.NodeID != want || r.Votes != 8 {
			t.Errorf("votes of %d become those of %d", node, r.NodeID)
		}
	}
	// The name of the disk is that of its registration, on whatever connection it is polled.
	d.request(ipcmsg.Votequorum1xQdiskRegister{Votes: 1, Name: []byte("disk")}.Append(nil))
	d.reply(ipcmsg.AppendResponse(nil, 0, cserr.OK))
	engine, _ := s.dialect(coroipc.ServiceVotequorum, false).request(ipcmsg.Votequorum1xQdiskPoll{State: 1}.Append(nil))
	if r, err := ipcmsg.ParseVotequorumQdevicePollRequest(engine); err != nil || string(r.Name) != "disk" || !r.CastVote {
		t.Errorf("%+v, %v", r, err)
	}
	// Tracking twice is no error.
	d.request(ipcmsg.AppendRequest(nil, ipcmsg.Votequorum1xReqTrackStart))
	if h := header(t, d.reply(ipcmsg.AppendResponse(nil, 0, cserr.Exist))); h.Error != cserr.OK {
		t.Error(h)
	}
}

func TestVotequorum1xEvents(t *testing.T) {
	d, _ := newDialect(t, coroipc.ServiceVotequorum)
	in := ipcmsg.VotequorumQuorumEvent{Quorate: true, Context: 7, Nodes: []ipcmsg.VotequorumNode{{NodeID: 1, State: 1}, {NodeID: 2, State: 2},
		{NodeID: 0, State: 0}}}.Append(nil)
	out := d.event(in)
	e, err := ipcmsg.ParseVotequorumQuorumEvent(out)
	if err != nil || header(t, out).ID != ipcmsg.Votequorum1xEventNotification || e.Context != 7 || !slices.Equal(e.Nodes,
		[]ipcmsg.VotequorumNode{{NodeID: 1, State: 2}, {NodeID: 2, State: 3}, {NodeID: 0, State: 2 | 0x80}}) {
		t.Errorf("%+v, %v", e, err)
	}
	out = d.event(ipcmsg.VotequorumExpectedVotesEvent{Context: 7, ExpectedVotes: 3}.Append(nil))
	if header(t, out).ID != ipcmsg.Votequorum1xEventExpectedVotes {
		t.Errorf("% x", out)
	}
	if out := d.event(ipcmsg.VotequorumNodeListEvent{}.Append(nil)); out != nil {
		t.Errorf("% x", out)
	}
}

// TestCPG1xPieces: a message in pieces is one message for a client of 1.x, and asking again changes nothing until it is sent.
func TestCPG1xPieces(t *testing.T) {
	d, _ := newDialect(t, coroipc.ServiceCPG)
	piece := func(pid, kind uint32, total int, p string) []byte {
		ev := ipcmsg.CPGPartialDeliverEvent{Group: []byte("g"), TotalLen: uint32(total), NodeID: 1, PID: pid, Type: kind, Payload: []byte(p)}.Append(nil)
		if !d.translates(ev) {
			t.Error("not translated")
		}
		return d.event(ev)
	}
	const first, more, last = ipcmsg.CPGPartialFirst, ipcmsg.CPGPartialContinued, ipcmsg.CPGPartialLast
	if piece(1, first, 6, "ab") != nil || piece(2, first, 2, "x") != nil || piece(1, more, 6, "cd") != nil {
		t.Error("an event before the end")
	}
	for range 2 {
		e, err := ipcmsg.ParseCPGDeliverEvent(piece(1, last, 6, "ef"))
		if err != nil || string(e.Payload) != "abcdef" || e.PID != 1 || string(e.Group) != "g" {
			t.Errorf("%+v, %v", e, err)
		}
	}
	d.sent()
	if piece(1, last, 6, "ef") != nil {
		t.Error("a last piece without a first")
	}
	// Who left has no message any more.
	left := ipcmsg.CPGConfchgEvent{Group: []byte("g"), Left: []ipcmsg.CPGAddress{{NodeID: 1, PID: 2}}}.Append(nil)
	if !d.translates(left) || !bytes.Equal(d.event(left), left) || piece(2, last, 2, "y") != nil {
		t.Error("a message of one who left")
	}
	// Longer than announced, and longer than any client's ring.
	piece(3, first, 3, "ab")
	if piece(3, last, 3, "cd") != nil {
		t.Error("too long")
	}
	piece(4, first, maxWhole+1, "ab")
	if piece(4, last, maxWhole+1, "cd") != nil || len(d.(*cpg1x).parts) != 0 {
		t.Error("too long for anybody")
	}
}

func TestCFG1xAnswers(t *testing.T) {
	d, _ := newDialect(t, coroipc.ServiceCFG)
	d.request(ipcmsg.AppendRequest(nil, ipcmsg.Cfg1xReqRingStatusGet))
	r, err := ipcmsg.ParseCfgRingStatusResponse(d.reply(ipcmsg.CfgRingStatusResponse{Error: cserr.OK, Interfaces: []ipcmsg.CfgInterface{
		{Name: "0 10.0.0.1", Status: "OK"}, {Name: "1 10.1.0.1", Status: "n33"}, {Name: "3 10.3.0.1", Status: "n31"},
	}}.Append(nil)))
	if err != nil || !slices.Equal(r.Interfaces, []ipcmsg.CfgInterface{
		{Name: "10.0.0.1", Status: "ring 0 active with no faults"}, {Name: "10.1.0.1", Status: "ring 1 active with no faults"},
		{Name: "10.3.0.1", Status: "Marking ringid 3 interface 10.3.0.1 FAULTY"},
	}) {
		t.Errorf("%q, %v", r.Interfaces, err)
	}
	d.request(ipcmsg.CfgKillNodeRequest{NodeID: 9}.Append(nil))
	d.request(setID(ipcmsg.CfgKillNodeRequest{NodeID: 9}.Append(nil), ipcmsg.Cfg1xReqKillNode))
	if h := header(t, d.reply(ipcmsg.AppendResponse(nil, ipcmsg.CfgResKillNode, cserr.NotExist))); h.Error != cserr.OK {
		t.Error(h)
	}
}

// confdb asks the object database, as a client of 1.4 does.
type confdb struct {
	t *testing.T
	d dialect
	s *Server
}

func newConfdb(t *testing.T, root bool) *confdb {
	s := &Server{cfg: Config{Router: &nullRouter{}, DB: icmap.New()}}
	return &confdb{t, s.dialect(coroipc.ServiceConfdb, root), s}
}

func (c *confdb) ask(id int32, f confdbFields) confdbAnswer {
	c.t.Helper()
	engine, answer := c.d.request(confdbRequest{ID: id, Confdb1xFields: f}.Append(nil))
	if engine != nil {
		c.t.Fatalf("%d goes to the engine", id)
	}
	header(c.t, answer)
	a, err := ipcmsg.ParseConfdb1xAnswer(bytes.Clone(answer))
	if err != nil {
		c.t.Fatal(err)
	}
	return a
}

// object is the handle of a path.
func (c *confdb) object(path string) uint64 {
	c.t.Helper()
	h := uint64(ipcmsg.Confdb1xRoot)
	for _, name := range strings.Split(path, ".") {
		a := c.ask(ipcmsg.Confdb1xReqObjectFind, confdbFields{Object: h, Name: []byte(name)})
		if a.Error != cserr.OK {
			c.t.Fatalf("%s in %s: %v", name, path, a.Error)
		}
		if again := c.ask(ipcmsg.Confdb1xReqObjectFind, confdbFields{Object: h, Name: []byte(name), Find: a.Find}); again.Error != cserr.Access {
			c.t.Errorf("a second %s in %s: %+v", name, path, again)
		}
		h = a.Object
	}
	return h
}

// tree prints an object as corosync-objctl does.
func (c *confdb) tree(h uint64, path string) (list []string) {
	c.t.Helper()
	for at := uint64(0); ; at++ {
		a := c.ask(ipcmsg.Confdb1xReqKeyIterTyped2, confdbFields{Object: h, Find: at})
		if a.Error != cserr.OK {
			break
		}
		list = append(list, fmt.Sprintf("%s%s=%d %q", path, a.Name, a.Type, a.Value))
	}
	for find := uint64(0); ; {
		a := c.ask(ipcmsg.Confdb1xReqObjectIter, confdbFields{Object: h, Find: find})
		if a.Error != cserr.OK {
			break
		}
		find = a.Find
		below := c.tree(a.Object, path+string(a.Name)+".")
		if len(below) == 0 {
			below = []string{path + string(a.Name)}
		}
		list = append(list, below...)
		up := c.ask(ipcmsg.Confdb1xReqObjectParentGet, confdbFields{Object: a.Object})
		name := c.ask(ipcmsg.Confdb1xReqObjectNameGet, confdbFields{Object: a.Object})
		if up.Object != h || string(name.Name) != string(a.Name) {
			c.t.Errorf("%s%s: parent %x, name %s", path, a.Name, up.Object, name.Name)
		}
	}
	return list
}

func (c *confdb) wantTree(want ...string) {
	c.t.Helper()
	if got := c.tree(ipcmsg.Confdb1xRoot, ""); !slices.Equal(got, want) {
		c.t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (c *confdb) status(what string, a confdbAnswer, want cserr.Error) {
	c.t.Helper()
	if a.Error != want {
		c.t.Errorf("%s: %v, want %v", what, a.Error, want)
	}
}

func TestConfdb1xReads(t *testing.T) {
	if cpu.IsBigEndian {
		t.Skip("skip: the golden data are in the byte order of a little-endian host")
	}
	c := newConfdb(t, false)
	db := c.s.cfg.DB
	db.SetString("quorum.provider", "corosync_votequorum")
	db.SetUint32("totem.version", 2)
	db.SetString("totem.interface.0.bindnetaddr", "10.0.0.0")
	db.SetString("totem.interface-x.key", "before the dot") // a hyphen comes before a dot
	db.SetUint8("runtime.flag", 1)
	db.SetInt64("runtime.number", -5)
	db.SetString("runtime.long", strings.Repeat("x", 300))
	c.wantTree(`quorum.provider=8 "corosync_votequorum\x00"`, `runtime.flag=1 "\x01\x00"`, `runtime.long=8 "`+strings.Repeat("x", 300)+`\x00"`,
		`runtime.number=4 "\xfb\xff\xff\xff\xff\xff\xff\xff"`, `totem.version=8 "2\x00"`, `totem.interface-x.key=8 "before the dot\x00"`,
		`totem.interface.0.bindnetaddr=8 "10.0.0.0\x00"`)

	runtime := c.object("runtime")
	for id, want := range map[int32]cserr.Error{
		ipcmsg.Confdb1xReqKeyGet: cserr.TooBig, ipcmsg.Confdb1xReqKeyGetTyped: cserr.TooBig, ipcmsg.Confdb1xReqKeyGetTyped2: cserr.OK,
	} {
		c.status("a long value", c.ask(id, confdbFields{Object: runtime, Name: []byte("long\x00")}), want)
		c.status("no such key", c.ask(id, confdbFields{Object: runtime, Name: []byte("nothing")}), cserr.Access)
	}
	// An iteration goes on behind a value that is too long. A client may also begin anywhere.
	for at, want := range []string{"flag", "", "number", ""} {
		a := c.ask(ipcmsg.Confdb1xReqKeyIter, confdbFields{Object: runtime, Find: uint64(at)})
		if string(a.Name) != want || (a.Error == cserr.OK) != (want != "") {
			t.Errorf("key %d: %q, %v", at, a.Name, a.Error)
		}
	}
	if a := c.ask(ipcmsg.Confdb1xReqKeyIterTyped, confdbFields{Object: runtime, Find: 2}); string(a.Name) != "number" {
		t.Errorf("the third key: %+v", a)
	}
	// Nothing is found beside an object, nor by a handle that was never given.
	quorum := c.object("quorum")
	for _, f := range []confdbFields{
		{Object: ipcmsg.Confdb1xRoot, Name: []byte("quoru")}, {Object: ipcmsg.Confdb1xRoot}, {Object: 5, Name: []byte("quorum")},
		{Object: quorum + 70, Name: []byte("quorum")}, {Object: ipcmsg.Confdb1xRoot, Name: []byte("totem.interface")},
	} {
		c.status(fmt.Sprintf("%+v", f), c.ask(ipcmsg.Confdb1xReqObjectFind, f), cserr.Access)
	}
	c.status("a search of another object", c.ask(ipcmsg.Confdb1xReqObjectIter, confdbFields{Object: quorum, Find: runtime}), cserr.Access)
}

func TestConfdb1xWrites(t *testing.T) {
	if cpu.IsBigEndian {
		t.Skip("skip: the golden data are in the byte order of a little-endian host")
	}
	c := newConfdb(t, false)
	db := c.s.cfg.DB
	db.ProtectDaemonKeys()
	db.SetUint32("totem.token", 1000)
	db.SetUint32("totem.version", 2)
	db.SetInt8("small.key", 3)

	// What testconfdb does.
	a := c.ask(ipcmsg.Confdb1xReqObjectCreate, confdbFields{Object: ipcmsg.Confdb1xRoot, Name: []byte("scratch")})
	c.status("create", a, cserr.OK)
	scratch := a.Object
	key := func(id int32, object uint64, name string, kind int32, value string) confdbAnswer {
		t.Helper()
		return c.ask(id, confdbFields{Object: object, Name: []byte(name), Type: kind, Value: []byte(value)})
	}
	c.wantTree("scratch", `small.key=0 "\x03\x00"`, `totem.token=8 "1000\x00"`, `totem.version=8 "2\x00"`)
	c.status("key", key(ipcmsg.Confdb1xReqKeyCreate, scratch, "test", 0, "one"), cserr.OK)
	c.status("replace", key(ipcmsg.Confdb1xReqKeyReplace, scratch, "test", 0, "newtwo"), cserr.OK)
	c.status("replace nothing", key(ipcmsg.Confdb1xReqKeyReplace2, scratch, "none", 0, "x"), cserr.Access)
	c.status("number", key(ipcmsg.Confdb1xReqKeyCreate, scratch, "count", 0, "\x2d\x00\x00\x00"), cserr.OK)
	if a := key(ipcmsg.Confdb1xReqKeyIncrement, scratch, "count", 0, ""); a.Word != 46 || a.Error != cserr.OK {
		t.Errorf("increment: %+v", a)
	}
	if a := key(ipcmsg.Confdb1xReqKeyDecrement, scratch, "count", 0, ""); a.Word != 45 || a.ID != ipcmsg.Confdb1xResKeyDecrement {
		t.Errorf("decrement: %+v", a)
	}
	c.status("typed", key(ipcmsg.Confdb1xReqKeyCreateTyped2, scratch, "typed", ipcmsg.Confdb1xUint32, "\x01\x00\x00\x00"), cserr.OK)
	c.status("wrong length", key(ipcmsg.Confdb1xReqKeyCreateTyped, scratch, "wrong", ipcmsg.Confdb1xUint32, "\x01"), cserr.Access)
	c.status("a dot", key(ipcmsg.Confdb1xReqKeyCreate, scratch, "a.b", 0, "1"), cserr.Access)
	if got, want := c.tree(scratch, ""), []string{`count=9 "-\x00\x00\x00"`, `test=9 "newtwo"`, `typed=3 "\x01\x00\x00\x00"`}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	c.status("delete", key(ipcmsg.Confdb1xReqKeyDelete, scratch, "typed", 0, ""), cserr.OK)
	c.status("destroy", c.ask(ipcmsg.Confdb1xReqObjectDestroy, confdbFields{Object: scratch}), cserr.OK)
	c.status("destroy again", c.ask(ipcmsg.Confdb1xReqObjectDestroy, confdbFields{Object: scratch}), cserr.Access)
	c.status("key of nothing", key(ipcmsg.Confdb1xReqKeyCreate, scratch, "test", 0, "one"), cserr.Access)
	c.status("write", c.ask(ipcmsg.Confdb1xReqWrite, confdbFields{}), cserr.OK)
	c.status("reload", c.ask(ipcmsg.Confdb1xReqReload, confdbFields{}), cserr.OK)

	// A text of the configuration becomes the number that the file would make of it.
	totem := c.object("totem")
	c.status("token", key(ipcmsg.Confdb1xReqKeyReplace2, totem, "token", 0, "2000\x00"), cserr.OK)
	if n, err := db.GetUint32("totem.token"); n != 2000 {
		t.Errorf("token %d, %v", n, err)
	}
	c.status("consensus", key(ipcmsg.Confdb1xReqKeyCreateTyped2, totem, "consensus", ipcmsg.Confdb1xString, "2400\x00"), cserr.OK)
	if n, err := db.GetUint32("totem.consensus"); n != 2400 {
		t.Errorf("consensus %d, %v", n, err)
	}
	c.status("no number", key(ipcmsg.Confdb1xReqKeyReplace2, totem, "token", 0, "soon\x00"), cserr.Access)
	small := c.object("small")
	c.status("small", key(ipcmsg.Confdb1xReqKeyReplace2, small, "key", 0, "\xff\xff"), cserr.OK)
	c.status("not small", key(ipcmsg.Confdb1xReqKeyReplace2, small, "key", 0, "\xff\x00"), cserr.Access)

	// The rules are those of cmap.
	c.status("read-only", key(ipcmsg.Confdb1xReqKeyReplace2, totem, "version", 0, "3\x00"), cserr.Access)
	c.status("with a read-only key", c.ask(ipcmsg.Confdb1xReqObjectDestroy, confdbFields{Object: totem}), cserr.Access)
	c.status("the root", c.ask(ipcmsg.Confdb1xReqObjectDestroy, confdbFields{Object: ipcmsg.Confdb1xRoot}), cserr.Access)
	if !db.Has("totem.token") {
		t.Error("half an object was destroyed")
	}
	for _, root := range []bool{false, true} {
		o := &confdb{t, c.s.dialect(coroipc.ServiceConfdb, root), c.s}
		want := cserr.Access
		if root {
			want = cserr.OK
		}
		db.SetString("logging.debug", "off")
		a := o.ask(ipcmsg.Confdb1xReqKeyCreate, confdbFields{Object: o.object("logging"), Name: []byte("logfile"), Value: []byte("/x")})
		o.status(fmt.Sprintf("log file, root %v", root), a, want)
	}
}

// TestConfdb1xEmpty: objects without keys are there for the next connection, in order with the others, and have a bound.
func TestConfdb1xEmpty(t *testing.T) {
	c := newConfdb(t, false)
	create := func(path string) cserr.Error {
		h := uint64(ipcmsg.Confdb1xRoot)
		for _, name := range strings.Split(path, ".") {
			a := c.ask(ipcmsg.Confdb1xReqObjectCreate, confdbFields{Object: h, Name: []byte(name)})
			if a.Error != cserr.OK {
				return a.Error
			}
			h = a.Object
		}
		return cserr.OK
	}
	for _, path := range []string{"m.b", "m", "m.a.x", "z"} {
		if e := create(path); e != cserr.OK {
			t.Errorf("%s: %v", path, e)
		}
	}
	c.s.cfg.DB.SetString("m.aa.key", "1")
	c.s.cfg.DB.SetString("m.key", "1")
	c.wantTree(`m.key=8 "1\x00"`, "m.a.x", `m.aa.key=8 "1\x00"`, "m.b", "z")
	next := &confdb{t, c.s.dialect(coroipc.ServiceConfdb, false), c.s}
	next.wantTree(`m.key=8 "1\x00"`, "m.a.x", `m.aa.key=8 "1\x00"`, "m.b", "z")
	next.status("destroy", next.ask(ipcmsg.Confdb1xReqObjectDestroy, confdbFields{Object: next.object("m")}), cserr.OK)
	c.wantTree("z")
	for _, name := range []string{"", "ü", "a b", strings.Repeat("x", 256)} {
		if e := create(name); e != cserr.Access {
			t.Errorf("%q: %v", name, e)
		}
	}
	for i := range maxEmpty - 1 {
		if e := create(fmt.Sprint("n", i)); e != cserr.OK {
			t.Fatal(i, e)
		}
	}
	if e := create("more"); e != cserr.NoMemory {
		t.Errorf("one too many: %v", e)
	}
}

func TestConfdb1xTracking(t *testing.T) {
	if cpu.IsBigEndian {
		t.Skip("skip: the golden data are in the byte order of a little-endian host")
	}
	c := newConfdb(t, false)
	db := c.s.cfg.DB
	db.SetString("a.b.key", "1")
	db.SetString("c.key", "1")
	stop := ipcmsg.AppendRequest(nil, ipcmsg.Confdb1xReqTrackStop)
	if engine, answer := c.d.request(stop); engine != nil || header(t, answer).Error != cserr.OK {
		t.Errorf("stopping nothing: % x", answer)
	}
	track := func(path string, deep uint32) (engine, answer []byte) {
		f := confdbFields{Object: ipcmsg.Confdb1xRoot, Word: deep}
		if path != "" {
			f.Object = c.object(path)
		}
		return c.d.request(confdbRequest{ID: ipcmsg.Confdb1xReqTrackStart, Confdb1xFields: f}.Append(nil))
	}
	engine, _ := track("a", 1)
	r, err := ipcmsg.ParseCmapTrackAddRequest(engine)
	if err != nil || len(r.Key) != 0 || r.TrackType != 15 {
		t.Fatalf("%+v, %v", r, err)
	}
	if h := header(t, c.d.reply(ipcmsg.CmapHandleResponse{ID: ipcmsg.CmapResTrackAdd, Error: cserr.OK, Handle: 7}.Append(nil))); h.ID != ipcmsg.Confdb1xResTrackStart {
		t.Errorf("%+v", h)
	}
	for _, path := range []string{"c", ""} {
		if engine, answer := track(path, 0); engine != nil || header(t, answer).Error != cserr.OK {
			t.Errorf("%q: % x", path, answer)
		}
	}
	event := func(kind icmap.Event, key string, v icmap.Value) []byte {
		ev := ipcmsg.CmapNotifyEvent{Key: []byte(key), Event: int32(kind), New: ipcmsg.CmapValue{Type: uint8(v.Type), Data: v.Data}}.Append(nil)
		if !c.d.translates(ev) {
			t.Error("not translated")
		}
		return c.d.event(ev)
	}
	for _, tc := range []struct {
		kind icmap.Event
		key  string
		v    icmap.Value
		want string
	}{
		{icmap.EventAdd, "a.b.new", icmap.String("x"), `0 b.new "x\x00"`},
		{icmap.EventModify, "a.key", icmap.Uint32(1), `1 a.key "\x01\x00\x00\x00"`},
		{icmap.EventDelete, "c.key", icmap.Value{}, `2 c.key ""`},
		{icmap.EventModify, "c.d.key", icmap.Uint32(1), ""}, // below, and only c itself is tracked
		{icmap.EventModify, "totem.token", icmap.Uint32(1), ""},
		{icmap.EventModify, "key", icmap.Uint32(1), ""},
	} {
		b := event(tc.kind, tc.key, tc.v)
		got := ""
		if b != nil {
			e, err := ipcmsg.ParseConfdb1xKeyChange(b)
			if got = fmt.Sprintf("%d %s.%s %q", e.Change, e.Name, e.Key, e.Value); err != nil || header(t, b).ID != ipcmsg.Confdb1xEventKeyChange {
				t.Error(err)
			}
			if top := c.object(tc.key[:1]); e.Parent != ipcmsg.Confdb1xRoot || e.Name[0] != 'b' && e.Object != top {
				t.Errorf("%s: object %x, parent %x", tc.key, e.Object, e.Parent)
			}
		}
		if got != tc.want {
			t.Errorf("%s: %s, want %s", tc.key, got, tc.want)
		}
	}
	// Who tracks the root is told of reloads.
	for n, step := range map[uint8]byte{1: ipcmsg.Confdb1xReloadStart, 0: ipcmsg.Confdb1xReloadEnd} {
		if b := event(icmap.EventModify, keyReload, icmap.Uint8(n)); header(t, b).ID != ipcmsg.Confdb1xEventReload || b[24] != step {
			t.Errorf("% x", b)
		}
	}
	engine, _ = c.d.request(stop)
	if r, err := ipcmsg.ParseCmapHandleRequest(engine); err != nil || r.Handle != 7 || r.ID != ipcmsg.CmapReqTrackDelete {
		t.Errorf("%+v, %v", r, err)
	}
	if h := header(t, c.d.reply(ipcmsg.CmapHandleResponse{ID: ipcmsg.CmapResTrackDelete, Error: cserr.OK}.Append(nil))); h.ID != ipcmsg.Confdb1xResTrackStop {
		t.Errorf("%+v", h)
	}
	if event(icmap.EventModify, "a.key", icmap.Uint32(1)) != nil {
		t.Error("an event after the end")
	}
}

// FuzzDialect feeds requests, answers and events of any bytes to all dialects.
func FuzzDialect(f *testing.F) {
	f.Add(uint8(0), ipcmsg.CPGPartialDeliverEvent{TotalLen: 4, Type: 3, Payload: []byte("x")}.Append(nil))
	f.Add(uint8(3), ipcmsg.VotequorumInfo{Error: cserr.OK}.Append(nil))
	f.Add(uint8(4), confdbRequest{ID: ipcmsg.Confdb1xReqKeyGet, Confdb1xFields: confdbFields{Object: objectTag, Name: []byte("a")}}.Append(nil))
	f.Add(uint8(4), confdbRequest{ID: ipcmsg.Confdb1xReqKeyCreateTyped2, Confdb1xFields: confdbFields{Object: objectTag, Name: []byte("a"),
		Type: ipcmsg.Confdb1xString, Value: []byte("1")}}.Append(nil))
	f.Add(uint8(4), ipcmsg.CmapNotifyEvent{Key: []byte("obj.key"), Event: 4, New: ipcmsg.CmapValue{Type: 2, Data: []byte{1}}}.Append(nil))
	numbers := []int{coroipc.ServiceCPG, coroipc.ServiceCFG, coroipc.ServiceQuorum, coroipc.ServiceVotequorum, coroipc.ServiceConfdb}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		if len(b) < ipcmsg.ResponseHeaderSize {
			return
		}
		s := &Server{cfg: Config{Router: &nullRouter{}, DB: icmap.New()}}
		d := s.dialect(numbers[int(which)%len(numbers)], true)
		if c, ok := d.(*confdb1x); ok {
			// An object with a handle, which is tracked.
			_ = s.cfg.DB.SetUint8("obj.key", 1)
			c.number("obj.")
			c.tracks = []track1x{{path: "obj.", deep: true}, {}}
		}
		if engine, answer := d.request(slices.Clone(b)); engine == nil && len(answer) < ipcmsg.ResponseHeaderSize {
			t.Fatal("neither request nor answer")
		}
		if len(d.reply(slices.Clone(b))) < ipcmsg.ResponseHeaderSize {
			t.Fatal("no answer")
		}
		if d.translates(b) {
			if e := d.event(slices.Clone(b)); e != nil && len(e) < ipcmsg.ResponseHeaderSize {
				t.Fatal("no event")
			}
			d.sent()
		}
	})
}

var _ service.Acknowledger = (*conn)(nil)
