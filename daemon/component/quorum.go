package component

import (
	"errors"
	"fmt"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// One of the services may be the quorum provider. engine/provider has the questions for it, and knows what an answer is worth.
// Here they only go to and fro. While the program is being replaced, both versions are asked, and the old one counts.

// Provider returns the program of a quorum provider.
func Provider(db *icmap.Map, name string) (string, error) {
	if servicefile.CheckName(name) != nil {
		return "", fmt.Errorf("invalid service name %q", name)
	}
	program, _ := db.GetString("service." + name + ".program")
	program, err := servicefile.Own().Find(Directory, name, program)
	if err == nil && filepath.Ext(program) == plugins {
		return "", fmt.Errorf("%s is a corosync 1.x plug-in, not an executable", program)
	}
	return program, err
}

// Ask hands a question to the quorum provider. A process that is started later gets the last one.
func (s *Supervisor) Ask(question []byte) {
	s.question = append(s.question[:0], question...)
	if c := s.find(s.cfg.Provider); c != nil {
		for _, p := range []*process{c.current, c.next} {
			if p != nil {
				s.ask(p)
			}
		}
	}
}

// ask sends the last question. If a program does not take its questions, they are lost, and it does not answer.
func (s *Supervisor) ask(p *process) {
	if len(s.question) > 0 && p.clients >= 0 {
		_ = unix.Sendmsg(p.clients, s.question, nil, nil, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL)
	}
}

// converse begins to listen to a quorum provider.
func (s *Supervisor) converse(c *component, p *process) error {
	var hears *loop.Watch
	hears, err := s.cfg.Loop.Watch(p.clients, loop.Readable, loop.Low, func(uint32) {
		if !s.answered(c, p) {
			hears.Remove() // it lives on without an end of the line
		}
	})
	if err != nil {
		return err
	}
	p.watch = append(p.watch, hears)
	s.ask(p)
	return nil
}

// mostAnswers bounds what is read in one turn.
const mostAnswers = 16

// answered reads what a quorum provider says. It returns false at the end of the line.
func (s *Supervisor) answered(c *component, p *process) bool {
	if c.Name != s.cfg.Provider || p.clients < 0 {
		return true
	}
	var buf [2 * ipcmsg.ProviderReasonMax]byte
	for range mostAnswers {
		n, _, err := unix.Recvfrom(p.clients, buf[:], unix.MSG_DONTWAIT)
		if err != nil || n == 0 {
			return errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.EINTR)
		}
		if p.Answer = append(p.Answer[:0], buf[:n]...); p == c.current {
			s.speak(c)
		}
	}
	return true
}

// speak passes on the last answer of the process that counts. No answer is that of nobody.
func (s *Supervisor) speak(c *component) {
	switch {
	case c.Name != s.cfg.Provider || s.over:
	case c.current == nil || len(c.current.Answer) == 0:
		s.cfg.Heard(nil)
	default:
		s.cfg.Heard(c.current.Answer)
	}
}
