// Package sample has a test for each way in which a test can end.
package sample

import (
	"os"
	"testing"

	"github.com/corosync-go/corosync/tests/seed"
)

func TestPass(*testing.T)   {}
func TestSkip(t *testing.T) { t.Log("earlier line"); t.Skip("needs a peer") }
func TestFail(t *testing.T) { seed.Each(t, 7, 1, func(t *testing.T, _ uint64) { t.Error("wrong") }) }
func TestExit(t *testing.T) { t.Log("last words"); os.Exit(3) }
