package ipcserver

import (
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// confdb1x is 1.4's object database, a tree of objects with keys. It is another view of the map of keys:
//
//   - An object is a prefix of keys, "totem.interface.0.". So there is one of a name, except in the trees of libccs.
//   - Objects that a client has made, and that have no key yet, are in shared1x.
//   - Only tracking needs the engine, which is cmap. It has one tracker of all keys, and the dialect picks.
type confdb1x struct {
	same1x `handover:"same1x"`
	server *Server        `handover:"-"`
	root   bool           `handover:"-"`     // the client's user
	nodes  []node1x       `handover:"nodes"` // by the lower half of their handle
	index  map[string]int `handover:"-"`     // of nodes, by path
	top    node1x         `handover:"top"`   // the root of the tree

	asked   int32     `handover:"asked"` // of the engine
	wanted  track1x   `handover:"wanted"`
	tracks  []track1x `handover:"tracks"`
	tracker uint64    `handover:"tracker"` // the engine's handle
	out     []byte    `handover:"-"`
}

// node1x is an object that the client has a handle of.
type node1x struct {
	path string `handover:"path"` // with the dot at its end
	// How far an iteration over its keys has come. Clients count, and we go on where the last key stood.
	at   uint64 `handover:"at"`
	last string `handover:"last"`
}

// track1x is an object that a client tracks.
type track1x struct {
	path string `handover:"path"`
	deep bool   `handover:"deep"` // and all below it
}

// Bounds, each for one connection except the last.
const (
	maxObjects = 4096
	maxTracks  = 256
	// maxSteps bounds the keys and objects that one request passes over. They are those of one level: the others are skipped.
	maxSteps = 1 << 14
	// maxDestroyed bounds the keys that one request deletes.
	maxDestroyed = 1 << 14
	// maxEmpty bounds the objects without keys, of the whole node.
	maxEmpty = 1024
)

// objectTag is the upper half of handles.
const objectTag = 1 << 32

// keyReload says whether the configuration is being read anew.
const keyReload = "config.reload_in_progress"

// texts1x are the sections of the configuration file. 1.4 keeps their values as texts, numbers too.
var texts1x = map[string]bool{
	"totem": true, "logging": true, "nodelist": true, "quorum": true, "system": true, "uidgid": true, "resources": true,
	"nozzle": true, "service": true,
}

func (d *confdb1x) request(req []byte) (engine, answer []byte) {
	r, err := ipcmsg.ParseConfdb1xRequest(req)
	if err != nil {
		return nil, short(0, cserr.InvalidParam)
	}
	switch d.asked = r.ID; r.ID {
	case ipcmsg.Confdb1xReqTrackStart:
		return d.trackStart(&r)
	case ipcmsg.Confdb1xReqTrackStop:
		if d.tracker == 0 {
			return nil, short(ipcmsg.Confdb1xResTrackStop, cserr.OK)
		}
		return ipcmsg.CmapHandleRequest{ID: ipcmsg.CmapReqTrackDelete, Handle: d.tracker}.Append(nil), nil
	}
	a := d.answer(&r)
	if a.Error != cserr.OK {
		a.Confdb1xFields = confdbFields{}
	}
	d.out = a.Append(d.out[:0])
	return nil, d.out
}

type (
	confdbRequest = ipcmsg.Confdb1xRequest
	confdbAnswer  = ipcmsg.Confdb1xAnswer
	confdbFields  = ipcmsg.Confdb1xFields
)

// answers1x are the numbers of the answers by that of the request. Those to TRACK_START and TRACK_STOP are made elsewhere.
var answers1x = [...]int32{
	ipcmsg.Confdb1xReqObjectCreate: ipcmsg.Confdb1xResObjectCreate, ipcmsg.Confdb1xReqObjectDestroy: ipcmsg.Confdb1xResObjectDestroy,
	ipcmsg.Confdb1xReqObjectFind: ipcmsg.Confdb1xResObjectFind, ipcmsg.Confdb1xReqObjectIter: ipcmsg.Confdb1xResObjectIter,
	ipcmsg.Confdb1xReqObjectParentGet: ipcmsg.Confdb1xResObjectCreate, ipcmsg.Confdb1xReqObjectNameGet: ipcmsg.Confdb1xResObjectNameGet,
	ipcmsg.Confdb1xReqObjectFindDestroy: ipcmsg.Confdb1xResObjectFindDestroy,
	ipcmsg.Confdb1xReqKeyCreate:         ipcmsg.Confdb1xResKeyCreate, ipcmsg.Confdb1xReqKeyCreateTyped: ipcmsg.Confdb1xResKeyCreate,
	ipcmsg.Confdb1xReqKeyCreateTyped2: ipcmsg.Confdb1xResKeyCreate, ipcmsg.Confdb1xReqKeyDelete: ipcmsg.Confdb1xResKeyDelete,
	ipcmsg.Confdb1xReqKeyReplace: ipcmsg.Confdb1xResKeyReplace, ipcmsg.Confdb1xReqKeyReplace2: ipcmsg.Confdb1xResKeyReplace,
	ipcmsg.Confdb1xReqKeyIncrement: ipcmsg.Confdb1xResKeyIncrement, ipcmsg.Confdb1xReqKeyDecrement: ipcmsg.Confdb1xResKeyDecrement,
	ipcmsg.Confdb1xReqKeyGet: ipcmsg.Confdb1xResKeyGet, ipcmsg.Confdb1xReqKeyGetTyped: ipcmsg.Confdb1xResKeyGetTyped,
	ipcmsg.Confdb1xReqKeyGetTyped2: ipcmsg.Confdb1xResKeyGetTyped2, ipcmsg.Confdb1xReqKeyIter: ipcmsg.Confdb1xResKeyIter,
	ipcmsg.Confdb1xReqKeyIterTyped: ipcmsg.Confdb1xResKeyIterTyped, ipcmsg.Confdb1xReqKeyIterTyped2: ipcmsg.Confdb1xResKeyIterTyped2,
	ipcmsg.Confdb1xReqWrite: ipcmsg.Confdb1xResWrite, ipcmsg.Confdb1xReqReload: ipcmsg.Confdb1xResReload,
}

// answer does what needs no engine. Nearly every failure is ACCESS, as in 1.4.
func (d *confdb1x) answer(r *confdbRequest) confdbAnswer {
	a := confdbAnswer{ID: answers1x[r.ID], Error: cserr.OK}
	path, ok := d.path(r.Object)
	if strings.IndexByte(string(r.Name), '.') >= 0 {
		ok = false // it would be below another object
	}
	switch r.ID {
	case ipcmsg.Confdb1xReqWrite, ipcmsg.Confdb1xReqReload: // the file stays as it is, as with 1.4's own reader
		ok = true
	case ipcmsg.Confdb1xReqObjectFindDestroy: // there is nothing to give back
		ok = true
	case ipcmsg.Confdb1xReqObjectCreate, ipcmsg.Confdb1xReqObjectDestroy, ipcmsg.Confdb1xReqObjectFind, ipcmsg.Confdb1xReqObjectIter,
		ipcmsg.Confdb1xReqObjectParentGet, ipcmsg.Confdb1xReqObjectNameGet:
		ok = ok && d.onObject(r, path, &a)
	default:
		ok = ok && d.onKey(r, path, &a)
	}
	if !ok {
		a.Error = cserr.Access
	}
	return a
}

// onObject answers a request about an object, or returns false.
func (d *confdb1x) onObject(r *confdbRequest, path string, a *confdbAnswer) bool {
	switch r.ID {
	case ipcmsg.Confdb1xReqObjectCreate:
		a.Object, a.Error = d.create(d.server.newObject(path, string(r.Name)))
	case ipcmsg.Confdb1xReqObjectDestroy:
		return d.destroy(path)
	case ipcmsg.Confdb1xReqObjectFind:
		below, ok := d.find(path, string(r.Name), r.Find)
		if !ok || len(r.Name) == 0 {
			return false
		}
		a.Object, a.Error = d.number(below)
		a.Find = a.Object
	case ipcmsg.Confdb1xReqObjectIter:
		name, ok := d.child(path, r.Find)
		if !ok {
			return false
		}
		a.Object, a.Error = d.number(path + name + ".")
		a.Find, a.Name = a.Object, []byte(objectName(path+name+"."))
	case ipcmsg.Confdb1xReqObjectParentGet:
		if path != "" {
			a.Object, a.Error = d.number(parent1x(path))
		}
	case ipcmsg.Confdb1xReqObjectNameGet:
		a.Name = []byte(objectName(path))
	}
	return true
}

// onKey answers a request about a key of an object, or returns false.
func (d *confdb1x) onKey(r *confdbRequest, path string, a *confdbAnswer) (ok bool) {
	db, key := d.server.cfg.DB, path+string(r.Name)
	switch r.ID {
	case ipcmsg.Confdb1xReqKeyCreate:
		return d.set(key, ipcmsg.Confdb1xAny, r.Value)
	case ipcmsg.Confdb1xReqKeyCreateTyped, ipcmsg.Confdb1xReqKeyCreateTyped2:
		return d.set(key, r.Type, r.Value)
	case ipcmsg.Confdb1xReqKeyReplace, ipcmsg.Confdb1xReqKeyReplace2:
		v, found := db.Get(key)
		kind, _ := shown1x(key, v)
		return found && d.set(key, kind, r.Value)
	case ipcmsg.Confdb1xReqKeyDelete:
		return d.allowed(key) && db.Delete(key) == nil
	case ipcmsg.Confdb1xReqKeyIncrement:
		a.Word, ok = d.adjust(key, 1)
		return ok
	case ipcmsg.Confdb1xReqKeyDecrement:
		a.Word, ok = d.adjust(key, -1)
		return ok
	case ipcmsg.Confdb1xReqKeyIter, ipcmsg.Confdb1xReqKeyIterTyped, ipcmsg.Confdb1xReqKeyIterTyped2:
		if key, ok = d.key(d.node(r.Object), r.Find); !ok {
			return false
		}
		a.Name = []byte(key[len(path):])
	}
	v, found := db.Get(key)
	a.Type, a.Value = shown1x(key, v)
	long := r.ID == ipcmsg.Confdb1xReqKeyGetTyped2 || r.ID == ipcmsg.Confdb1xReqKeyIterTyped2
	if !long && len(a.Value) > ipcmsg.Confdb1xNameMax {
		a.Error = cserr.TooBig
	}
	return found
}

// --- objects ---

// name1x is the last name of a path, and parent1x the path before it.
func name1x(path string) string { return strings.TrimSuffix(path[len(parent1x(path)):], ".") }
func parent1x(path string) string {
	return path[:strings.LastIndexByte(strings.TrimSuffix(path, "."), '.')+1]
}

// node returns what a handle stands for, or nil.
func (d *confdb1x) node(handle uint64) *node1x {
	if handle == ipcmsg.Confdb1xRoot {
		return &d.top
	}
	if i := handle - objectTag; i < uint64(len(d.nodes)) {
		return &d.nodes[i]
	}
	return nil
}

// path is the prefix of an object's keys. An object that was destroyed meanwhile has none.
func (d *confdb1x) path(handle uint64) (string, bool) {
	n := d.node(handle)
	if n == nil || !d.server.hasObject(n.path) {
		return "", false
	}
	return n.path, true
}

// number returns the handle of an object.
func (d *confdb1x) number(path string) (uint64, cserr.Error) {
	if path == "" {
		return ipcmsg.Confdb1xRoot, cserr.OK
	}
	if d.index == nil {
		d.index = make(map[string]int)
		for i := range d.nodes {
			d.index[d.nodes[i].path] = i
		}
	}
	i, ok := d.index[path]
	if !ok {
		if len(d.nodes) == maxObjects {
			return 0, cserr.NoMemory
		}
		i = len(d.nodes)
		d.nodes = append(d.nodes, node1x{path: path})
		d.index[path] = i
	}
	return objectTag + uint64(i), cserr.OK
}

// hasObject says whether there is a key below a path, or an object that a client has made.
func (s *Server) hasObject(path string) bool {
	if key, ok := s.cfg.DB.From(path); ok && strings.HasPrefix(key, path) {
		return true
	}
	_, ok := s.emptyFrom(path, path)
	return ok || path == ""
}

// emptyFrom returns the first object without keys that is not before from, if it is in the parent.
func (s *Server) emptyFrom(from, parent string) (string, bool) {
	list := s.legacy.empty
	i, _ := slices.BinarySearch(list, from)
	if i == len(list) || !strings.HasPrefix(list[i], parent) {
		return "", false
	}
	return list[i], true
}

// child returns the name of the first object in a parent, or of that behind the one that a search has found last.
func (d *confdb1x) child(parent string, find uint64) (string, bool) {
	from := parent + "\x00" // the parent itself may be among the objects without keys
	if find != 0 {
		last := d.node(find)
		if last == nil || !strings.HasPrefix(last.path, parent) || last.path == parent {
			return "", false
		}
		from = behind(last.path)
	}
	return d.childFrom(parent, from)
}

// childFrom returns the name of the first object in a parent that is not before from.
func (d *confdb1x) childFrom(parent, from string) (string, bool) {
	best, _ := d.server.emptyFrom(from, parent)
	for range maxSteps {
		key, ok := d.server.cfg.DB.From(from)
		if !ok || !strings.HasPrefix(key, parent) {
			break
		}
		if strings.IndexByte(key[len(parent):], '.') >= 0 {
			if best == "" || key < best {
				best = key
			}
			break
		}
		from = key + "\x00" // a key of the parent itself
	}
	name, _, ok := strings.Cut(strings.TrimPrefix(best, parent), ".")
	return name, ok
}

// behind is where the keys end that begin with a path. The slash follows the dot.
func behind(path string) string { return path[:len(path)-1] + "/" }

func (d *confdb1x) create(path string) (uint64, cserr.Error) {
	s := d.server
	if !s.hasObject(path) {
		i, _ := slices.BinarySearch(s.legacy.empty, path)
		switch {
		case !icmap.ValidKey(path+"key") || name1x(path) == "" || !d.allowed(path):
			return 0, cserr.Access
		case len(s.legacy.empty) == maxEmpty:
			return 0, cserr.NoMemory
		}
		s.legacy.empty = slices.Insert(s.legacy.empty, i, path)
		s.objectChanged(path, false)
	}
	return d.number(path)
}

// destroy deletes an object with all below it, or nothing.
func (d *confdb1x) destroy(path string) bool {
	s := d.server
	var keys []string
	for key := range s.cfg.DB.All(path) {
		if len(keys) == maxDestroyed || !d.allowed(key) {
			return false
		}
		keys = append(keys, key)
	}
	if path == "" || !d.allowed(path) {
		return false
	}
	for _, key := range keys {
		_ = s.cfg.DB.Delete(key) // one that is gone already was deleted by a tracker
	}
	s.legacy.empty = slices.DeleteFunc(s.legacy.empty, func(p string) bool { return strings.HasPrefix(p, path) })
	s.objectChanged(path, true)
	return true
}

// --- keys ---

// allowed says whether the client may change a key: as in engine/cmap.
func (d *confdb1x) allowed(key string) bool {
	return !d.server.cfg.DB.IsReadOnly(key) && (d.root || !icmap.IsForRoot(key))
}

// key returns the next key of an object for a client that has seen at of them.
func (d *confdb1x) key(n *node1x, at uint64) (string, bool) {
	if at != n.at || at == 0 {
		n.at, n.last = 0, ""
	}
	from := n.path
	if n.at > 0 {
		from = n.last + "\x00"
	}
	for range maxSteps {
		key, ok := d.server.cfg.DB.From(from)
		if !ok || !strings.HasPrefix(key, n.path) {
			return "", false
		}
		if i := strings.IndexByte(key[len(n.path):], '.'); i >= 0 {
			from = behind(key[:len(n.path)+i+1])
			continue
		}
		n.at, n.last = n.at+1, key
		if n.at > at {
			return key, true
		}
		from = key + "\x00"
	}
	return "", false
}

// set stores a value that came with a type of 1.4.
func (d *confdb1x) set(key string, kind int32, data []byte) bool {
	db := d.server.cfg.DB
	if !d.allowed(key) {
		return false
	}
	old, found := db.Get(key)
	v := icmap.Value{Type: icmap.TypeBinary, Data: data}
	switch {
	case kind == ipcmsg.Confdb1xString:
		v.Type = icmap.TypeString
		text, _, _ := strings.Cut(string(data), "\x00")
		if section, _, _ := strings.Cut(key, "."); texts1x[section] {
			var ok bool
			if v, ok = config.Value(key, text); !ok || found && old.Type != v.Type && old.Type.Size() > 0 {
				return false // not what the file may say
			}
		}
	case kind >= ipcmsg.Confdb1xInt16 && kind <= ipcmsg.Confdb1xDouble:
		v.Type = icmap.TypeInt16 + icmap.Type(kind)
		if found && old.Type.Size() == 1 && len(data) == 2 {
			n := int16(binary.NativeEndian.Uint16(data))
			if v = icmap.Uint8(uint8(n)); old.Type == icmap.TypeInt8 {
				v = icmap.Int8(int8(n))
			}
			if same, _ := v.Int(); same != int64(n) {
				return false
			}
		}
	}
	return db.Set(key, v) == nil
}

// adjust adds to a number, or to four bytes of no type. It returns the lower half of the new value.
func (d *confdb1x) adjust(key string, step int32) (uint32, bool) {
	db := d.server.cfg.DB
	v, found := db.Get(key)
	kind, data := shown1x(key, v)
	if !found || !d.allowed(key) {
		return 0, false
	}
	if kind == ipcmsg.Confdb1xAny && len(data) == 4 {
		n := binary.NativeEndian.Uint32(data) + uint32(step)
		return n, db.Set(key, icmap.Binary(binary.NativeEndian.AppendUint32(nil, n))) == nil
	}
	if kind >= ipcmsg.Confdb1xString || db.Adjust(key, step) != nil {
		return 0, false
	}
	v, _ = db.Get(key)
	if n, ok := v.Int(); ok {
		return uint32(n), true
	}
	n, _ := v.Uint()
	return uint32(n), true
}

// shown1x is a value as a client of 1.4 sees it. What is or could be in the configuration file is a text.
func shown1x(key string, v icmap.Value) (kind int32, data []byte) {
	section, _, _ := strings.Cut(key, ".")
	switch {
	case v.Type == icmap.TypeString:
		return ipcmsg.Confdb1xString, v.Data
	case v.Type.Size() == 0:
		return ipcmsg.Confdb1xAny, v.Data
	case texts1x[section]:
		return ipcmsg.Confdb1xString, append([]byte(text1x(v)), 0)
	case v.Type == icmap.TypeInt8:
		return ipcmsg.Confdb1xInt16, binary.NativeEndian.AppendUint16(nil, uint16(int8(v.Data[0])))
	case v.Type == icmap.TypeUint8:
		return ipcmsg.Confdb1xUint16, binary.NativeEndian.AppendUint16(nil, uint16(v.Data[0]))
	}
	return int32(v.Type - icmap.TypeInt16), v.Data
}

// text1x is a number as a text.
func text1x(v icmap.Value) string {
	if n, ok := v.Uint(); ok {
		return strconv.FormatUint(n, 10)
	}
	if n, ok := v.Int(); ok {
		return strconv.FormatInt(n, 10)
	}
	f, _ := v.Float64()
	return strconv.FormatFloat(f, 'g', -1, 64)
}

// --- changes ---

func (d *confdb1x) trackStart(r *confdbRequest) (engine, answer []byte) {
	path, ok := d.path(r.Object)
	t := track1x{path: path, deep: r.Word&1 != 0}
	switch {
	case !ok:
		return nil, short(ipcmsg.Confdb1xResTrackStart, cserr.Access)
	case len(d.tracks) == maxTracks:
		return nil, short(ipcmsg.Confdb1xResTrackStart, cserr.NoMemory)
	case d.tracker != 0:
		d.tracks = append(d.tracks, t)
		return nil, short(ipcmsg.Confdb1xResTrackStart, cserr.OK)
	}
	d.wanted = t
	return ipcmsg.CmapTrackAddRequest{TrackType: int32(icmap.EventAny | icmap.EventPrefix)}.Append(nil), nil
}

// reply is that to a change of the engine's tracker.
func (d *confdb1x) reply(msg []byte) []byte {
	e := errorOf(msg)
	if d.asked == ipcmsg.Confdb1xReqTrackStop {
		if e == cserr.OK {
			d.tracker, d.tracks = 0, nil
		}
		return short(ipcmsg.Confdb1xResTrackStop, e)
	}
	if r, err := ipcmsg.ParseCmapHandleResponse(msg); err == nil && e == cserr.OK {
		d.tracker, d.tracks = r.Handle, append(d.tracks, d.wanted)
	}
	return short(ipcmsg.Confdb1xResTrackStart, e)
}

func (d *confdb1x) translates(head []byte) bool { return idOf(head) == ipcmsg.CmapEventNotify }

// event tells of a changed key if the client tracks its object. Who tracks the root is told of reloads only.
func (d *confdb1x) event(msg []byte) []byte {
	e, err := ipcmsg.ParseCmapNotifyEvent(msg)
	if err != nil {
		return nil
	}
	key := string(e.Key)
	object := key[:strings.LastIndexByte(key, '.')+1]
	if key == keyReload && slices.ContainsFunc(d.tracks, func(t track1x) bool { return t.path == "" }) {
		step := uint32(ipcmsg.Confdb1xReloadEnd)
		if n, _ := (icmap.Value{Type: icmap.Type(e.New.Type), Data: e.New.Data}).Uint(); n != 0 {
			step = ipcmsg.Confdb1xReloadStart
		}
		return ipcmsg.AppendConfdb1xReload(nil, step)
	}
	t := d.tracked(object)
	if t == nil {
		return nil
	}
	out := ipcmsg.Confdb1xKeyChange{Name: []byte(name1x(object)), Key: []byte(key[len(object):])}
	out.Object, _ = d.number(object)
	out.Parent, _ = d.number(parent1x(t.path))
	switch icmap.Event(e.Event) {
	case icmap.EventDelete:
		out.Change = ipcmsg.Confdb1xKeyDeleted
		return out.Append(nil)
	case icmap.EventModify:
		out.Change = ipcmsg.Confdb1xKeyReplaced
	}
	v := icmap.Value{Type: icmap.Type(e.New.Type), Data: e.New.Data}
	if size := v.Type.Size(); size > 0 && size != len(v.Data) {
		return nil
	}
	_, out.Value = shown1x(key, v)
	return out.Append(nil)
}

// tracked returns why a client hears of changes in an object, or nil.
func (d *confdb1x) tracked(object string) *track1x {
	for i := range d.tracks {
		if t := &d.tracks[i]; t.path != "" && (t.path == object || t.deep && strings.HasPrefix(object, t.path)) {
			return t
		}
	}
	return nil
}

// objectChanged tells clients that an object was made, or destroyed with all below it. Objects that come and go with keys of
// other clients are not announced.
func (s *Server) objectChanged(path string, destroyed bool) {
	for _, c := range s.conns {
		if c.coro == nil {
			continue
		}
		d, ok := c.coro.dialect.(*confdb1x)
		if !ok {
			continue
		}
		t := d.tracked(parent1x(path))
		if t == nil && destroyed {
			if t = d.tracked(path); t != nil && !t.deep {
				t = nil
			}
		}
		if t == nil {
			continue
		}
		e := ipcmsg.Confdb1xObjectEvent{Destroyed: destroyed, Name: []byte(name1x(path))}
		e.Parent, _ = d.number(parent1x(path))
		if !destroyed {
			e.Object, _ = d.number(path)
		}
		c.Event(e.Append(nil))
	}
}
