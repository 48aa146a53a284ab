//go:build system

package capi

import (
	"sync"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/onenode"
)

// inProcessNode is a ring of one in this process: the engines and the IPC server, in the network namespace of the tests.
// It lives until the process ends. Hosts of the libraries run as children of the test.
func inProcessNode(t *testing.T) {
	t.Helper()
	harness.Require(t, harness.Namespaces)
	theNode.once.Do(func() { theNode.err = onenode.Start("capi") })
	if theNode.err != nil {
		t.Fatal(theNode.err)
	}
}

var theNode struct {
	once sync.Once
	err  error
}
