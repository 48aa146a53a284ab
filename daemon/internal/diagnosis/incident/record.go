package incident

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Bounds of one record.
const (
	maxFacts    = 48
	maxEvidence = 12
	maxText     = 200
)

// record is an incident with everything needed to revise it.
type record struct {
	ipcmsg.Incident
	Basis basis `json:"basis"`

	// began and tokenSeq identify a near miss of this process.
	began    clock.Instant
	tokenSeq uint32
	logged   string // the cause in the log
	encoded  []byte

	unconfirmed bool // see ipcmsg.Absence
}

type basis struct {
	// The incident ended the ring with the sequence number From and the members Before. This node's next ring was To.
	From   uint64   `json:"from"`
	To     uint64   `json:"to"`
	Before []uint32 `json:"before,omitempty"`
	// Token and Detection are the token timeout and the failure detection time, in milliseconds.
	Token     int64  `json:"token_ms"`
	Detection int64  `json:"detection_ms"`
	Trigger   string `json:"trigger,omitempty"`
	// Regained marks a loss of quorum that has ended.
	Regained bool `json:"regained,omitempty"`

	// Own are the facts of this node, and Others those from accounts.
	Own    []fact `json:"own,omitempty"`
	Others []fact `json:"others,omitempty"`
	// Reported are the nodes whose final account has arrived. Untold have not received the account of this node.
	Reported []uint32 `json:"reported,omitempty"`
	Untold   []uint32 `json:"untold,omitempty"`
}

func (r *record) facts() []fact { return slices.Concat(r.Basis.Own, r.Basis.Others) }

func (r *record) departure(node uint32) *ipcmsg.Departure {
	for i := range r.Left {
		if r.Left[i].Node == node {
			return &r.Left[i]
		}
	}
	return nil
}

// addFacts appends those that are new to list. Facts about paths, of which there can be many, cannot crowd out the others.
func addFacts(list []fact, facts ...fact) []fact {
	for _, f := range facts {
		f.Text = printable(f.Text)
		limit := maxFacts
		switch f.Kind {
		case factSilent, factUnheard:
			limit /= 2
		case factStopped, factLeft, factCrashed:
			limit += totem.MaxNodes // all members may stop together
		}
		same := func(o fact) bool { return o.Kind == f.Kind && o.Node == f.Node && o.Peer == f.Peer }
		if i := slices.IndexFunc(list, same); i >= 0 && list[i].Text == "" {
			list[i] = f
		} else if i < 0 && len(list) < limit {
			list = append(list, f)
		}
	}
	return list
}

func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, text[:min(len(text), maxText)])
}

func (r *record) encode() []byte {
	if r.encoded == nil {
		var err error
		if r.encoded, err = json.Marshal(r); err != nil { // a year beyond 9999
			r.encoded = []byte("{}")
		}
	}
	return r.encoded
}

func stamp(t time.Time) time.Time { return t.Round(time.Millisecond) }
