package conn

import (
	"errors"
	"syscall"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestDeprecatedCoroService(t *testing.T) {
	if n, err := CoroService(ipcmsg.IPCNameCpg); n != coroipc.Service3x+ipcmsg.ServiceCpg || err != nil {
		t.Errorf("cpg: %d, %v", n, err)
	}
	if _, err := CoroService("unknown"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("unknown service: %v", err)
	}
}
