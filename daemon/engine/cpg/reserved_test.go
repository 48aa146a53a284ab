package cpg_test

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/engine/cpg"
	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestClientCannotLeaveForService(t *testing.T) {
	c := cluster(t, 1)
	member, other := connect(t, c, 1, 100), connect(t, c, 1, 100)
	member.mustJoin("component kv")
	other.mustJoin("chat")
	c.Run()
	if res := other.leave("component kv"); res != cserr.Access {
		t.Errorf("leave under the service's name: %v", res)
	}
	if res := member.leave("component kv"); res != cserr.OK {
		t.Errorf("the service's own leave: %v", res)
	}
}

func TestServiceDisplacesEarlierMember(t *testing.T) {
	engine := cpg.New()
	c := servicetest.New(t, 1, func(n *servicetest.Node) { n.Load(engine) })
	c.Form(1)
	early, member, late := connect(t, c, 1, 100), connect(t, c, 1, 101), connect(t, c, 1, 102)
	early.ClientUID, member.ClientUID, late.ClientUID = 1000, 0, 1000
	early.mustJoin("plugin a")
	engine.AuthorizeMember = func(_ string, uid, _ int, _ bool) cserr.Error {
		return map[int]cserr.Error{0: cserr.OK, 1000: cserr.Access}[uid]
	}
	if res := member.join("plugin a"); res != cserr.OK || !early.Closed {
		t.Errorf("the service joins with %v; the earlier member is disconnected: %v", res, early.Closed)
	}
	if res := late.join("stonith-ng\x00"); res != cserr.Access {
		t.Errorf("a user poses as Pacemaker's fencer with %v", res)
	}
	if reserved, other := late.join("plugin a"), late.join("chat"); reserved != cserr.Access || other != cserr.OK {
		t.Errorf("a user joins the service's group with %v, and another with %v", reserved, other)
	}
}

func (p *process) mustJoin(group string) {
	p.t.Helper()
	if res := p.join(group); res != cserr.OK {
		p.t.Fatalf("join %q: %v", group, res)
	}
}
