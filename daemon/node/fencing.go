package node

import (
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/incident"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func (h host) recorder() (*incident.Recorder, cserr.Error) {
	switch {
	case h.env.Diagnosis == nil:
		return nil, cserr.NotSupported
	case h.diagnosis.recorder == nil:
		return nil, cserr.TryAgain
	}
	return h.diagnosis.recorder, cserr.OK
}

// Absences serves the view service.
func (h host) Absences() (ipcmsg.Absences, cserr.Error) {
	r, res := h.recorder()
	if res != cserr.OK {
		return ipcmsg.Absences{}, res
	}
	return r.Absences(), res
}

// Fenced serves the view service.
func (h host) Fenced(result ipcmsg.FenceResult) cserr.Error {
	r, res := h.recorder()
	if res == cserr.OK && !r.Fenced(result) {
		return cserr.InvalidParam
	}
	return res
}
