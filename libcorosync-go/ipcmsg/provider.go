package ipcmsg

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// The daemon asks a quorum provider that is a program beside it, and the program answers. Both are text, so that
// programs in any language can take part. 3.1 has no such providers.
//
//	question 17              yes 17
//	ring 1 68                no 17 the arbiter does not answer
//	joined 3
//	left
//	members 1 2 3

// ErrProviderMessage says that a message is none of these.
var ErrProviderMessage = errors.New("not a message between daemon and quorum provider")

// ProviderMessageMax is more than the longest message of either kind has, in bytes.
const ProviderMessageMax = 64 << 10

// ProviderQuestion asks whether some nodes have quorum. Lines with other words are for later versions, and are skipped.
type ProviderQuestion struct {
	Number uint64 `handover:"Number"`
	// Ring is the last one. Forming says that it is broken, and that the next one has no others than Members.
	Ring    RingID   `handover:"Ring"`
	Forming bool     `handover:"Forming"`
	Joined  []uint32 `handover:"Joined"`
	Left    []uint32 `handover:"Left"`
	Members []uint32 `handover:"Members"`
}

// Append writes the question.
func (q ProviderQuestion) Append(b []byte) []byte {
	b = fmt.Appendf(b, "question %d\nring %d %d\n", q.Number, q.Ring.NodeID, q.Ring.Seq)
	if q.Forming {
		b = append(b, "forming\n"...)
	}
	for _, l := range []struct {
		word string
		list []uint32
	}{{"joined", q.Joined}, {"left", q.Left}, {"members", q.Members}} {
		b = append(b, l.word...)
		for _, id := range l.list {
			b = strconv.AppendUint(append(b, ' '), uint64(id), 10)
		}
		b = append(b, '\n')
	}
	return b
}

// ParseProviderQuestion reads a question.
func ParseProviderQuestion(b []byte) (q ProviderQuestion, err error) {
	if len(b) > ProviderMessageMax || !bytes.HasSuffix(b, []byte{'\n'}) {
		return q, ErrProviderMessage
	}
	needed := map[string]bool{"question": true, "ring": true, "members": true}
	for line := range strings.Lines(string(b)) {
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		delete(needed, words[0])
		switch n := len(words) - 1; {
		case words[0] == "question" && n == 1:
			q.Number, err = strconv.ParseUint(words[1], 10, 64)
		case words[0] == "ring" && n == 2:
			var id []uint32
			if id, err = nodeIDs(words[1:2]); err == nil {
				q.Ring.NodeID = id[0]
				q.Ring.Seq, err = strconv.ParseUint(words[2], 10, 64)
			}
		case words[0] == "question", words[0] == "ring":
			err = ErrProviderMessage
		case words[0] == "forming":
			q.Forming = true
		case words[0] == "joined":
			q.Joined, err = nodeIDs(words[1:])
		case words[0] == "left":
			q.Left, err = nodeIDs(words[1:])
		case words[0] == "members":
			q.Members, err = nodeIDs(words[1:])
		}
		if err != nil {
			return ProviderQuestion{}, fmt.Errorf("%w: %w", ErrProviderMessage, err)
		}
	}
	if len(needed) > 0 {
		return ProviderQuestion{}, ErrProviderMessage
	}
	return q, nil
}

func nodeIDs(words []string) ([]uint32, error) {
	list := make([]uint32, 0, len(words))
	for _, w := range words {
		id, err := strconv.ParseUint(w, 10, 32)
		if err != nil {
			return nil, err
		}
		list = append(list, uint32(id))
	}
	return list, nil
}

// ProviderAnswer says whether the nodes of a question have quorum. Reason is for the log.
type ProviderAnswer struct {
	Number  uint64
	Quorate bool
	Reason  string
}

// ProviderReasonMax bounds the reason in bytes.
const ProviderReasonMax = 200

// Append writes the answer.
func (a ProviderAnswer) Append(b []byte) []byte {
	word := "no"
	if a.Quorate {
		word = "yes"
	}
	b = fmt.Appendf(b, "%s %d", word, a.Number)
	if reason := strings.Join(strings.Fields(a.Reason), " "); reason != "" {
		b = append(append(b, ' '), reason[:min(len(reason), ProviderReasonMax)]...)
	}
	return append(b, '\n')
}

// ParseProviderAnswer reads an answer.
func ParseProviderAnswer(b []byte) (a ProviderAnswer, err error) {
	text, ok := strings.CutSuffix(string(b), "\n")
	word, rest, _ := strings.Cut(text, " ")
	number, reason, _ := strings.Cut(rest, " ")
	if !ok || word != "yes" && word != "no" || len(reason) > ProviderReasonMax {
		return a, ErrProviderMessage
	}
	if a.Number, err = strconv.ParseUint(number, 10, 64); err != nil {
		return a, fmt.Errorf("%w: %w", ErrProviderMessage, err)
	}
	a.Quorate, a.Reason = word == "yes", strings.ToValidUTF8(reason, "?")
	return a, nil
}
