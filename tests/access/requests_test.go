//go:build cluster

package access

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/onenode"
)

// The requests of each service in the order of their numbers. A read-only user may send those with a plus.
const (
	cpgRequests = "-join -leave -mcast +membership +local_get +iter_init +iter_next +iter_finalize +finalize"
	zeroCopy    = "-zc_alloc -zc_free -zc_execute"
)

var requests3x = map[string]string{
	"cmap": "-set -delete +get -adjust +iter_init +iter_next +iter_finalize +track_add +track_delete +set_map",
	"cfg": "+ring_status -reenable -kill -shutdown -reply_to_shutdown +node_addrs +local_get -reload -reopen_logs +node_status " +
		"-track_start -track_stop",
	"cpg":    cpgRequests + " " + zeroCopy + " -partial_mcast",
	"quorum": "+quorate +track_start +track_stop +type +model_type",
	"votequorum": "+info -set_expected -set_votes +track_start +track_stop -register -unregister -update -poll -master_wins " +
		"-set_extra_info +extra_info",
	ipcmsg.IPCNameView: "+ask +incidents -absences -fence_result -config",
}

var requests1x = map[int]string{
	coroipc.ServiceCFG: "+ring_status -reenable -track_start -track_stop -admin_set -admin_get -load -unload -kill -shutdown " +
		"-reply_to_shutdown +node_addrs +local_get -crypto_set",
	coroipc.ServiceCPG:    cpgRequests,
	coroipc.ServiceConfdb: strings.Repeat("-any ", ipcmsg.Confdb1xReqKeyCreateTyped2+1),
	coroipc.ServiceQuorum: "+quorate +track_start +track_stop",
	coroipc.ServicePload:  "-start",
	coroipc.ServiceVotequorum: "+info -set_expected -set_votes -register -unregister -poll +disk_info -set_state -leaving " +
		"+track_start +track_stop",
}

const counterKey = "test.counter"

// samples are the requests for which arguments of all zeros would have no effect.
var samples = map[string]interface{ Append([]byte) []byte }{
	"-set":          ipcmsg.CmapSetRequest{Key: []byte(counterKey), Type: ipcmsg.CmapUint8, Value: []byte{9}},
	"-delete":       ipcmsg.CmapKeyRequest{Key: []byte(counterKey)},
	"-adjust":       ipcmsg.CmapAdjustRequest{Key: []byte(counterKey), Step: 1},
	"-kill":         ipcmsg.CfgKillNodeRequest{NodeID: 1},
	"-set_expected": ipcmsg.VotequorumSetExpectedRequest{ExpectedVotes: 1},
	"-set_votes":    ipcmsg.VotequorumSetVotesRequest{NodeID: 1, Votes: 2},
	"+ask":          ipcmsg.ViewAskRequest{Patterns: "totem.*\n" + ipcmsg.ViewShort},
}

type transport interface {
	io.Closer
	Send(flowLimit int, parts [][]byte) error
	Receive(ctx context.Context, dst []byte) ([]byte, error)
}

// dialect1x converts headers for a service of 1.x, which has the size before the number.
type dialect1x struct{ transport }

func swapHeader(m []byte) []byte { return slices.Concat(m[8:16], m[:8], m[16:]) }

func (d dialect1x) Send(flowLimit int, parts [][]byte) error {
	return d.transport.Send(flowLimit, [][]byte{swapHeader(parts[0])})
}

func (d dialect1x) Receive(ctx context.Context, dst []byte) ([]byte, error) {
	response, err := d.transport.Receive(ctx, dst)
	if err != nil {
		return nil, err
	}
	return swapHeader(response), nil
}

func overCoroipc(number int) func() (transport, error) {
	return func() (transport, error) {
		c, err := coroipc.Dial(context.Background(), number, ipcmsg.MaxMessageSize)
		if number < coroipc.Service3x {
			return dialect1x{c}, err
		}
		return c, err
	}
}

// send returns the result of a request, and whether that is the response for an unknown number.
func send(t *testing.T, c transport, number int, name string) (result cserr.Error, unknown bool) {
	t.Helper()
	request := make([]byte, 8192)
	if sample := samples[name]; sample != nil {
		request = sample.Append(nil)
	}
	binary.NativeEndian.PutUint32(request, uint32(number))
	binary.NativeEndian.PutUint32(request[8:], uint32(len(request)))
	harness.Must(t, c.Send(1, [][]byte{request}))
	if _, qb := c.(*qbipc.Client); qb && name == "-mcast" {
		return cserr.Access, false // it has no response; one would be taken for that of the next request
	}
	response, err := c.Receive(onenode.Context(t), nil)
	harness.Must(t, err)
	h, err := ipcmsg.ParseResponseHeader(response)
	if err != nil || int(h.Size) != len(response) {
		t.Fatalf("%s: malformed response % x", name, response)
	}
	return h.Error, h.ID == 0 && h.Error == cserr.InvalidParam
}

// sendAll sends the listed requests, and checks as root that the service has no others.
func (u user) sendAll(endpoint, list string, connect func() (transport, error)) {
	t, names := u.t, strings.Fields(list)
	c, err := tryDial(u, connect)
	if (err == nil) != (list != "") {
		t.Errorf("%s: %d requests are classified, and connecting returns %v", endpoint, len(names), err)
	}
	if err != nil {
		return
	}
	for number, name := range names {
		if result, _ := send(t, c, number, name); (result == cserr.Access) != (name[0] == '-') {
			t.Errorf("%s: %s returns %v", endpoint, name, result)
		}
	}
	root, err := connect()
	harness.Must(t, err)
	for number := len(names); number < service.MaxHandlers; number++ {
		if _, unknown := send(t, root, number, ""); !unknown {
			t.Errorf("%s: request %d is not classified", endpoint, number)
		}
	}
	harness.Must(t, root.Close())
	harness.Must(t, c.Close())
}

// dump returns all keys but the samples of the host's load. They include the number of messages that each engine has sent.
func dump(t *testing.T, keys *cmap.Client) (lines []string) {
	t.Helper()
	for e, err := range keys.All(t.Context(), "") {
		harness.Must(t, err)
		v, err := keys.Get(t.Context(), e.Key)
		harness.Must(t, err)
		if !strings.HasPrefix(e.Key, "resources.system.") {
			lines = append(lines, fmt.Sprintf("%s %q", e.Key, v.Data))
		}
	}
	return lines
}

func TestEveryRequest(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	harness.Must(t, cmap.Set(ctx, u.root, counterKey, uint8(1)))
	before := dump(t, u.root)
	tested := 0
	for e, err := range u.root.All(ctx, "runtime.services.") {
		harness.Must(t, err)
		name, ok := strings.CutSuffix(strings.TrimPrefix(e.Key, "runtime.services."), ".service_id")
		if !ok {
			continue
		}
		id, err := cmap.Get[uint16](ctx, u.root, e.Key)
		harness.Must(t, err)
		u.sendAll(name, requests3x[name], func() (transport, error) { return qbipc.Dial(ctx, name, 1<<16) })
		if number := coroipc.Service3x + int(id); number < coroipc.ServiceMax {
			u.sendAll(name+" over coroipc", requests3x[name], overCoroipc(number))
		}
		if requests3x[name] != "" {
			tested++
		}
	}
	if tested != len(requests3x) {
		t.Errorf("found %d of %d services", tested, len(requests3x))
	}
	for number := range coroipc.Service3x {
		u.sendAll(fmt.Sprint("1.x service ", number), requests1x[number], overCoroipc(number))
	}
	groups := dial(u, overCoroipc(coroipc.ServiceCPG))
	for i, name := range strings.Fields(zeroCopy) { // 1.x gives them negative numbers
		if result, _ := send(t, groups, -1-i, name); result != cserr.Access {
			t.Errorf("1.x: %s returns %v", name, result)
		}
	}
	if after := dump(t, u.root); !slices.Equal(before, after) {
		t.Errorf("cmap has changed: %q", slices.DeleteFunc(after, func(line string) bool { return slices.Contains(before, line) }))
	}
}
