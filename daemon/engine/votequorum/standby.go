package votequorum

import (
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// keyWitness marks a device that corosyncctl manages.
const keyWitness = "quorum.device.witness"

// onStandby reports a witness of corosyncctl that has no vote, and so is no quorum device. The nodes only stay connected to
// it. Otherwise it would vote for a node with a file from the time when it had one.
func (e *Engine) onStandby() bool {
	votes, err := e.api.DB().GetUint32("quorum.device.votes")
	return err == nil && votes == 0 && e.api.DB().Has(keyWitness)
}

// unlessOnStandby lets a request of corosync-qdevice succeed without effect while its witness is on standby. So no ring waits for
// that device, sbd does not allow for it, and a vote that it has got meanwhile never counts.
func (e *Engine) unlessOnStandby(request func(*client, []byte) cserr.Error) func(*client, []byte) cserr.Error {
	return func(cl *client, req []byte) cserr.Error {
		if !e.us.has(ipcmsg.VotequorumNodeQdeviceRegistered) && e.onStandby() {
			return cserr.OK
		}
		return request(cl, req)
	}
}
