package main

import (
	"github.com/corosync-go/corosync/daemon/cmd/corosync/internal/server"
	"github.com/corosync-go/corosync/libcorosync-go/getopt"
)

// The names that getopt gives to what is not a short option. -h is an invalid option, as in upstream.
const (
	helpOption = iota
	convertOption
	confdbOption
)

var longOptions = []getopt.Long{
	{Name: "help", Short: helpOption}, {Name: "convert", Short: convertOption}, {Name: "serve-confdb", Short: confdbOption},
	{Name: "version", Short: 'v'},
}

const help = `Usage: corosync [OPTION]...
  or:  corosync --convert [-c FILE] [[NAME=]ADDRESS[,ADDRESS]...]...
Run the Corosync Cluster Engine, which provides membership, quorum and totally
ordered messaging for high-availability clusters.

Options:
  -c FILE      read this configuration file (default /etc/corosync/corosync.conf)
  -l FILE      use this PID lock file (default ` + server.LockPath + `)
  -f           run in the foreground
  -t           test the configuration and exit
  -v, --version
               print the version and built-in features, and exit
      --convert
               print a configuration of corosync 1 or 2, or with SCTP links,
               converted for this daemon; the operands become its nodelist
      --serve-confdb
               serve the configuration to libconfdb in standalone mode, which
               runs this command itself
      --help   print this help

See corosync(8) and corosync.conf(5).
`
