package register

import (
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"time"
)

// hangTimeout is how long after its deadline a call counts as hung.
const hangTimeout = time.Minute

// link is the workload's connection to one agent.
type link struct {
	closed chan struct{}

	mu       sync.Mutex
	requests *json.Encoder
	pending  map[int]chan Response
}

// newLink waits for the agent's announcement.
func newLink(from io.Reader, to io.Writer) (*link, error) {
	responses := json.NewDecoder(from)
	if err := responses.Decode(&Response{}); err != nil {
		return nil, fmt.Errorf("waiting for the agent: %w", err)
	}
	l := &link{closed: make(chan struct{}), requests: json.NewEncoder(to), pending: map[int]chan Response{}}
	go l.receive(responses)
	return l, nil
}

func (l *link) receive(responses *json.Decoder) {
	defer close(l.closed)
	for {
		var r Response
		if responses.Decode(&r) != nil {
			return
		}
		l.mu.Lock()
		if result := l.pending[r.Client]; result != nil {
			result <- r
			delete(l.pending, r.Client)
		}
		l.mu.Unlock()
	}
}

// call returns an error only if the call hangs.
func (l *link) call(r Request) (Response, error) {
	select {
	case <-l.closed:
		return Response{Outcome: Refused, Error: "the agent is not running"}, nil
	default:
	}
	result := make(chan Response, 1)
	l.mu.Lock()
	l.pending[r.Client] = result
	err := l.requests.Encode(r)
	l.mu.Unlock()
	if err != nil {
		return Response{Outcome: Unknown, Error: err.Error()}, nil
	}
	select {
	case response := <-result:
		return response, nil
	case <-l.closed:
		if len(result) > 0 {
			return <-result, nil
		}
		return Response{Outcome: Unknown, Error: "the agent has exited"}, nil
	case <-time.After(r.Timeout + hangTimeout):
		return Response{Outcome: Unknown}, fmt.Errorf("a %s has not returned %v after its context ended", r.Kind, hangTimeout)
	}
}
