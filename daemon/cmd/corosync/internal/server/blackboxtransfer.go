package server

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/lcr/handover"
)

// The blackbox is copied to a successor while the node still runs. The pause covers only the records logged since.
const (
	// featureBlackbox announces a daemon that accepts pieces of the blackbox before the node.
	featureBlackbox = "blackbox"
	// blackboxPiece, in bytes, bounds the time for which the copy blocks logging, and its share of the pause.
	blackboxPiece = 128 << 10
	// maxBlackboxPieces, twice the blackbox, ends the copy if the daemon logs faster than that proceeds.
	maxBlackboxPieces = 128
)

func handBlackboxPiece(state *handover.State, records *[]byte) bool {
	return state.Optional("blackbox piece", records)
}

// copyBlackbox runs off the loop. After an error, the successor has been aborted.
func (n *successor) copyBlackbox(sys *logsys.System) error {
	if !slices.Contains(n.features, featureBlackbox) {
		return nil
	}
	for range maxBlackboxPieces {
		var records []byte
		records, n.copied = sys.ExportBlackbox(n.copied, blackboxPiece)
		state := handover.Save()
		handBlackboxPiece(state, &records)
		if _, err := n.exchange(state, lineReady, startPatience); err != nil {
			return n.abort(err)
		}
		if len(records) < blackboxPiece {
			break
		}
	}
	return nil
}

// awaitNode imports pieces of the blackbox until the state of the node arrives.
func (s *server) awaitNode(from *predecessor) (*handover.State, error) {
	for {
		var records []byte
		state, err := from.node()
		if err != nil || !handBlackboxPiece(state, &records) {
			return state, err
		}
		s.importBlackbox(records)
	}
}

// handBlackbox saves or restores the records that copyBlackbox has not seen.
func (s *server) handBlackbox(state *handover.State) {
	var records []byte
	if state.Saving() && state.Err() == nil && slices.Contains(s.next.features, featureBlackbox) {
		records, _ = s.sys.ExportBlackbox(s.next.copied, blackboxPiece)
	}
	if state.Optional("blackbox tail", &records) && state.Restored() {
		s.importBlackbox(records)
	}
}

func (s *server) importBlackbox(records []byte) {
	if err := s.sys.ImportBlackbox(records); err != nil {
		s.log.Errorf("Part of the previous daemon's blackbox is lost: %v", err)
	}
}
