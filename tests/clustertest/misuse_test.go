package clustertest_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/tests/clustertest"
)

// recorder keeps the failures and the log of a test to itself.
type recorder struct {
	testing.TB
	output string
	failed bool
}

func (r *recorder) Failed() bool                      { return r.failed }
func (r *recorder) Logf(format string, args ...any)   { r.output += fmt.Sprintf(format+"\n", args...) }
func (r *recorder) Errorf(format string, args ...any) { r.failed = true; r.Logf(format, args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.Errorf(format, args...); runtime.Goexit() }

type unloadable struct{ journal }

func (*unloadable) Load([]byte) error { return errors.New("unreadable snapshot") }

func TestFailuresNameTheCause(t *testing.T) {
	t.Parallel()
	type options = clustertest.Options
	shared := newJournal()
	for want, test := range map[string]struct {
		options options
		use     func(*clustertest.Cluster)
	}{
		"Nodes is -1":                {options: options{Nodes: -1}},
		"Token is 300ns":             {options: options{Token: 300}},
		`unknown service "lck"`:      {options: options{Services: []string{"lck"}}},
		"needs its own process":      {options: options{Services: []string{"openais_amf"}}},
		"must return a new server":   {options: serving(func() *component.Server { return shared })},
		"two services have the name": {options: serving(newJournal, newJournal)},
		"there is no node 0":         {use: func(c *clustertest.Cluster) { c.Node(0) }},
		"lists node 1 twice":         {use: func(c *clustertest.Cluster) { c.Partition([]int{1}, []int{1, 2}) }},
		"the loss (5)":               {use: func(c *clustertest.Cluster) { c.Degrade(5, 0) }},
		"node 3: [QUORUM] Members":   {use: func(c *clustertest.Cluster) { c.Node(4) }},
		"unreadable snapshot": {
			options: serving(func() *component.Server { return &component.Server{Name: "journal", Service: &unloadable{}} }),
			use: func(c *clustertest.Cluster) {
				_, _ = write(c.Node(1), "a")
				c.Node(2).Restart()
				c.Wait()
			},
		},
	} {
		var r recorder
		t.Run(want, func(t *testing.T) {
			r.TB = t
			t.Cleanup(func() { // after that of the cluster
				if !r.failed || !strings.Contains(r.output, want) {
					t.Errorf("failed: %v; output:\n%s", r.failed, r.output)
				}
			})
			done := make(chan struct{})
			go func() {
				defer close(done)
				if c := clustertest.New(&r, test.options); test.use != nil {
					test.use(c)
				}
			}()
			<-done
		})
	}
}
