package pg

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
)

// lookahead follows a sender whose frames Preview has taken ahead of Receive.
type lookahead struct {
	frames int
	// start is the beginning of a message that the next frame continues.
	start []byte
}

// previewMax is the size of the largest message that Preview shows, with its group header.
const previewMax = 128

// Preview shows the small messages that a frame completes. Receive must get the same frames later, in the same order.
func (p *PG) Preview(from totem.NodeID, frame []byte, foreign bool, show func(group string, msg []byte, foreign bool)) {
	count, ok := checkFrame(frame, foreign)
	if !ok {
		return
	}
	l, ok := p.ahead[from]
	if !ok {
		l.start = p.assembly(from).data
	}
	next := lookahead{frames: l.frames + 1}
	fragmented, continued, lens := frame[4] != 0, frame[5] != 0, frame[frameHeader:]
	data := lens[lenSize*count:]
	for i := range count {
		piece := data[:u16(lens[lenSize*i:], foreign)]
		data = data[len(piece):]
		if i == 0 && continued {
			if l.start == nil || len(l.start)+len(piece) > previewMax {
				continue
			}
			piece = slices.Concat(l.start, piece)
		}
		switch {
		case len(piece) > previewMax:
		case i == count-1 && fragmented:
			next.start = slices.Clone(piece)
		default:
			set, msg, ok := splitGroups(piece, foreign)
			for g := range groups {
				if ok && set&(1<<g) != 0 {
					show(groups[g].name, msg, foreign)
				}
			}
		}
	}
	if p.ahead == nil {
		p.ahead = map[totem.NodeID]lookahead{}
	}
	p.ahead[from] = next
}

// catchUp counts a frame that has reached Receive.
func (p *PG) catchUp(from totem.NodeID) {
	if len(p.ahead) == 0 {
		return
	}
	if l := p.ahead[from]; l.frames > 1 {
		p.ahead[from] = lookahead{l.frames - 1, l.start}
	} else {
		delete(p.ahead, from)
	}
}
