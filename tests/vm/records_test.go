package vm

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// checkRecords checks that the stored lines "NUMBER NODE" are numbered consecutively, which shows mutual
// exclusion, and include all acknowledged ones, which shows durability.
func checkRecords(stored, acked string) error {
	if acked == "" {
		return errors.New("no write was acknowledged")
	}
	records := map[string]bool{}
	for line := range strings.Lines(stored) {
		record, number := strings.TrimSpace(line), len(records)+1
		if !strings.HasPrefix(record, fmt.Sprintf("%d ", number)) {
			return fmt.Errorf("record %d is %q", number, record)
		}
		records[record] = true
	}
	for line := range strings.Lines(acked) {
		record := strings.TrimSpace(line)
		if !records[record] {
			return fmt.Errorf("acknowledged record %q is lost", record)
		}
		delete(records, record)
	}
	return nil
}

func TestCheckRecords(t *testing.T) {
	for _, tc := range []struct {
		name, stored, acked string
		valid               bool
	}{
		{"complete", "1 a\n2 b\n", "2 b\n1 a\n", true},
		{"writer died before the acknowledgement", "1 a\n2 b\n", "1 a\n", true},
		{"no writes", "", "", false},
		{"two lock holders", "1 a\n1 b\n", "1 a\n1 b\n", false},
		{"truncated", "1 a\n", "1 a\n2 b\n", false},
		{"overwritten by another node", "1 a\n2 a\n", "1 a\n2 a\n2 b\n", false},
		{"overwritten by the same node", "1 a\n", "1 a\n1 a\n", false},
	} {
		if err := checkRecords(tc.stored, tc.acked); (err == nil) != tc.valid {
			t.Errorf("%s: got error %v, want valid=%t", tc.name, err, tc.valid)
		}
	}
}
