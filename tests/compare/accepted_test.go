package compare

import (
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/clients"
)

//go:embed testdata/accepted.txt
var acceptedText string

// acceptance has the reason for each accepted difference of a scenario.
type acceptance map[clients.Criterion]string

// parseAccepted returns the accepted differences by seed.
func parseAccepted(text string) (map[uint64]acceptance, error) {
	all := map[uint64]acceptance{}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		fields := strings.SplitN(line, "|", 3)
		if len(fields) < 3 || fields[2] == "" {
			return nil, fmt.Errorf("accepted.txt: %q: want SEEDS | CRITERIA | REASON", line)
		}
		for number := range strings.SplitSeq(fields[0], ",") {
			seed, err := strconv.ParseUint(strings.TrimSpace(number), 10, 64)
			if err != nil {
				return nil, fmt.Errorf("accepted.txt: %w", err)
			}
			if all[seed] == nil {
				all[seed] = acceptance{}
			}
			for name := range strings.SplitSeq(fields[1], ",") {
				criterion := clients.Criterion(strings.TrimSpace(name))
				if criterion != clients.HostsReset && criterion != clients.TimeStalled {
					return nil, fmt.Errorf("accepted.txt: seed %d: %q cannot be accepted", seed, criterion)
				}
				all[seed][criterion] = strings.TrimSpace(fields[2])
			}
		}
	}
	return all, nil
}

func TestAcceptedDifferences(t *testing.T) {
	all, err := parseAccepted(acceptedText + "\n1, 2 | hosts reset, time stalled | Why.")
	if err != nil || all[2][clients.TimeStalled] != "Why." {
		t.Error(all, err)
	}
	for _, line := range []string{"1 | lost commits | Why.", "1 | two owners | Why.", "1 | hosts reset | ", "x | hosts reset | Why.", "1"} {
		if _, err := parseAccepted(line); err == nil {
			t.Errorf("%q is accepted", line)
		}
	}
}
