//go:build cluster || system

package capi

import (
	"flag"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) { netns.Main(m) }

var needLibraries = netns.BuildLibraries

var (
	onlyPrograms = flag.String("only", "", "regular expression for the programs of TestFunctions")
	update       = flag.Bool("update", false, "rewrite the golden files")
)
