package component

import (
	"errors"
	"os"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestAuthorizeMember(t *testing.T) {
	uid, db := os.Geteuid()+1, icmap.New()
	if err := errors.Join(db.SetString("service.configured.program", ""), db.SetUint32("service.remote.uid", 0),
		db.SetString("service.assigned.program", ""), db.SetUint32("service.assigned.uid", uint32(uid))); err != nil {
		t.Fatal(err)
	}
	s := &Supervisor{cfg: Config{DB: db}, list: []*component{{Name: "loaded"}}}
	for name, want := range map[string]cserr.Error{
		"corosync_fence": cserr.Access, "corosync_evs": cserr.Access, "openais_lck": cserr.Access, "configured": cserr.Access,
		"loaded": cserr.Access, "remote": cserr.Access, "contested": cserr.Access, "assigned": cserr.OK, "own": cserr.OK,
	} {
		contested := name == "contested"
		if user, root := s.AuthorizeMember(name, uid, 1, contested), s.AuthorizeMember(name, 0, 1, contested); user != want || root != cserr.OK {
			t.Errorf("%s: a user gets %v, and root %v", name, user, root)
		}
	}
}
