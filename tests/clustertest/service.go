package clustertest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"weak"

	"github.com/corosync-go/corosync/lcr/pluginhost"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// service is one run of a service on a node.
type service struct {
	name string
	run  func(context.Context) error
	saf  *pluginhost.Embedded // nil unless it is an SA Forum service

	exited  chan struct{}
	failure error // set before exited is closed, unless the daemon has ended first
}

func (c *Cluster) newServices() (list []*service, err error) {
	for _, name := range c.options.Services {
		if name == kv.Name {
			list = append(list, &service{name: name, run: kv.NewServer().Run})
			continue
		}
		saf, err := pluginhost.Embed(name)
		if err != nil {
			return nil, err
		}
		list = append(list, &service{name: name, run: saf.Run, saf: saf})
	}
	for i, newServer := range c.options.Servers {
		s := newServer()
		if s == nil || s.Name == "" || s.Service == nil || slices.Contains(c.servers, weak.Make(s)) {
			return nil, fmt.Errorf("the function Servers[%d] must return a new server, with a Name and a Service, at each call", i)
		}
		c.servers = append(c.servers, weak.Make(s))
		list = append(list, &service{name: s.Name, run: s.Run})
	}
	for i, s := range list {
		if slices.ContainsFunc(list[:i], func(other *service) bool { return other.name == s.name }) {
			return nil, fmt.Errorf("two services have the name %s", s.name)
		}
	}
	return list, nil
}

// startServices runs the services until their daemon ends. Cancelling them would be an orderly stop instead of a crash.
func (n *Node) startServices() {
	d := n.daemon
	n.services = d.services
	for _, s := range n.services {
		s.exited = make(chan struct{})
		go func() {
			defer close(s.exited)
			if err := s.run(context.WithoutCancel(n.ctx)); !d.ending() {
				s.failure = fmt.Errorf("node %d: service %s has exited: %w", n.id, s.name, err)
			}
		}()
	}
}

// reapServices waits for the services of a daemon that has ended, and returns their failures.
func (n *Node) reapServices() (err error) {
	for _, s := range n.services {
		hung, cancel := n.cluster.world.withHangTimeout(context.Background())
		select {
		case <-s.exited:
			err = errors.Join(err, s.failure)
		case <-hung.Done():
			err = errors.Join(err, fmt.Errorf("node %d: service %s does not exit; one of its methods may be blocked", n.id, s.name))
		}
		cancel()
	}
	n.services = nil
	return err
}
