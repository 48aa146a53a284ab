package register

import (
	"errors"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/tests/await"
)

// Status returns the status lines of the service on a node, or the reason why there are none.
func (w *Workload) Status(node int, timeout time.Duration) string {
	r := w.perform(node, Request{Client: probeClient, Kind: Status, Timeout: timeout})
	return r.Value + r.Error
}

// Probe writes a new key through a node. The write becomes part of the history.
func (w *Workload) Probe(node int, timeout time.Duration) error {
	w.mu.Lock()
	request := Request{Client: probeClient, Kind: Write, Key: w.newKey(), New: w.newValue(), Timeout: timeout}
	w.mu.Unlock()
	if r := w.perform(node, request); r.Outcome != OK {
		return errors.New(r.Error)
	}
	return nil
}

// AwaitProgress waits until each node has acknowledged a new write.
func (w *Workload) AwaitProgress(limit time.Duration) error {
	deadline := time.Now().Add(limit)
	for _, node := range w.opt.Nodes {
		if err := await.Poll(time.Until(deadline), func() error { return w.Probe(node, w.opt.Timeout) }); err != nil {
			err = fmt.Errorf("node %d has acknowledged no write within %v: %w", node, limit, err)
			for _, node := range w.opt.Nodes {
				err = fmt.Errorf("%w\nstatus of node %d: %q", err, node, w.Status(node, w.opt.Timeout))
			}
			return err
		}
	}
	return nil
}

// Finish stops the clients, reads all keys on all nodes, and returns the history. The limit applies to each read. The history is
// valid even if there is an error.
func (w *Workload) Finish(limit time.Duration) ([]Operation, error) {
	w.Stop()
	keys, results := len(w.keys), make(chan error)
	for _, node := range w.opt.Nodes {
		go func() { results <- w.readAll(node, keys, limit) }()
	}
	var err error
	for range w.opt.Nodes {
		err = errors.Join(err, <-results)
	}
	return w.history, errors.Join(err, w.hangs)
}

func (w *Workload) readAll(node, keys int, limit time.Duration) error {
	for key := range keys {
		err := await.Poll(limit, func() error {
			if r := w.perform(node, Request{Client: probeClient, Kind: Read, Key: key, Timeout: w.opt.Timeout}); r.Outcome != OK {
				return errors.New(r.Error)
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("final read of key %d on node %d: %w", key, node, err)
		}
	}
	return nil
}
