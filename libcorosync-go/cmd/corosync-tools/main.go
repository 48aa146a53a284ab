package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/blackbox"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cfgtool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cmapctl"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cpgtool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/keygen"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/quorumtool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/xmlproc"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// commands has the names of TOOL_NAMES in the Makefile, and those of two tools that are also installed separately.
var commands = map[string]func(){
	"blackbox":   blackbox.Main,
	"cfgtool":    cfgtool.Main,
	"cmapctl":    cmapctl.Main,
	"cpgtool":    cpgtool.Main,
	"keygen":     keygen.Main,
	"quorumtool": quorumtool.Main,
	"xmlproc":    xmlproc.Main,
}

// help has the layout that packaging/completion/corosync reads.
const help = `Usage: corosync-tools COMMAND [ARGUMENT]...
Run one of these tools. A link or copy named corosync-COMMAND runs that tool.

Available commands:
  blackbox      dump and print the daemon's flight recorder
  cfgtool       display and configure a running corosync
  cmapctl       read and change the cmap database
  cpgtool       display process groups and their members
  keygen        generate the key for cluster traffic
  quorumtool    set and display quorum settings
  xmlproc       convert corosync.xml to corosync.conf

Options:
  --help        print this help
  --version     print the version of corosync-go

See corosync-tools(8).
`

func main() {
	comm, _ := os.ReadFile("/proc/self/comm") // without /proc, the other names decide
	switch name, args := selectTool(os.Args, strings.TrimSpace(string(comm))); {
	case name != "":
		os.Args = args
		commands[name]()
	case len(args) == 2 && (args[1] == "--help" || args[1] == "-h"):
		fmt.Print(help)
	default:
		version.HandleFlag("corosync-tools")
		fmt.Fprintf(os.Stderr, "corosync-tools: neither the name %q nor the first argument selects a tool\n\n%s", args[0], help)
		os.Exit(tool.Failure)
	}
}
