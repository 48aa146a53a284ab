package main

import "github.com/corosync-go/corosync/daemon/internal/server"

// helpOption is the name that getopt gives to --help. -h is an invalid option, as in upstream.
const helpOption = 0

const help = `Usage: corosync [OPTION]...
Run the Corosync Cluster Engine, which provides membership, quorum and totally
ordered messaging for high-availability clusters.

Options:
  -c FILE      read this configuration file (default /etc/corosync/corosync.conf)
  -l FILE      use this PID lock file (default ` + server.LockPath + `)
  -f           run in the foreground
  -t           test the configuration and exit
  -v           print the version and built-in features, and exit
      --help   print this help

See corosync(8) and corosync.conf(5).
`
