//go:build linux

package lab

import (
	"math"
	"testing"
)

func TestDropRuleValidation(t *testing.T) {
	for _, rule := range []DropRule{{Percent: -1}, {Percent: 101}, {Percent: math.NaN()}, {From: "n1", Percent: 100}} {
		if _, err := dropBatch([]DropRule{rule}); err == nil {
			t.Errorf("%+v is accepted", rule)
		}
	}
}
