package node

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem/transport/udpu"
)

func TestDeprecatedEnvTransport(t *testing.T) {
	own := &udpu.Transport{}
	n := &Node{env: Env{Transport: own}}
	if err := n.openTransport(); err != nil || n.wire() != own {
		t.Errorf("the node does not use the transport of its Env: %v", err)
	}
}
