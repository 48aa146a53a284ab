//go:build long

package ckpt_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestClientLimitIsNamed(t *testing.T) {
	ctx, _ := onenode.Dial(t, ckpt.Dial)
	for range 256 {
		client, err := ckpt.Dial(ctx)
		if err != nil {
			if want(t, err, syscall.EMFILE); !strings.Contains(err.Error(), "limit of 256 connections") {
				t.Error(err)
			}
			return
		}
		t.Cleanup(func() { _ = client.Close() })
	}
	t.Error("the 257th client was admitted")
}
