// Package client uses the client packages in ways that release 5f50e60 allowed.
package client

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

func Same(a cpg.RingID, b quorum.RingID) bool { return a == b }

func Poll(c *votequorum.Client, r quorum.RingID) error {
	return c.QdevicePoll(context.Background(), "device", true, r)
}

func Version(s cfg.NodeStatus) uint32 { return s.Version }

func Members(c *cpg.Client) ([]ipcmsg.CPGAddress, error) {
	return c.Members(context.Background(), []byte("group"))
}
