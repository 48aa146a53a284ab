//go:build system && long

package models

import (
	"testing"
)

func TestRuleWithLargerBounds(t *testing.T) {
	checkRule(t, primaryModel, "-O2",
		"NODES=3 SESSIONS=2 DURABLE=1",
		"NODES=3 SERVERS=2 SESSIONS=3",
		"NODES=3 SERVERS=2 SESSIONS=3 DURABLE=3",
		"NODES=5 SESSIONS=1",
		"NODES=5 SESSIONS=1 DURABLE=31",
		"NODES=4 SERVERS=3 SESSIONS=2",
		"NODES=5 SERVERS=3 SESSIONS=2",
		"NODES=3 SESSIONS=3",
	)
}

func TestMajorityRuleWithLargerBounds(t *testing.T) {
	checkRule(t, majorityModel, "-O2",
		"SESSIONS=2 FAULTS=3",
		"SESSIONS=2 FAULTS=2 SILENT=1",
		"NODES=5 SESSIONS=1 FAULTS=1",
	)
}

func TestSequencerWithLargerBounds(t *testing.T) {
	checkRule(t, sequencerModel, "-O2", "NODES=3 HOPS=7", "NODES=2 HOPS=9")
}
