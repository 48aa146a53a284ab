package cfgtool

const help = `Usage: corosync-cfgtool [OPTION]...
Show the state of links and nodes, and administer the running daemon.

Status:
  -s, --status                 show the local links and the nodes on each
  -b, --brief                  with -s, print one character per node
  -n, --nodes                  show the reachable nodes and their links
  -a, --address NODEID         print the addresses of a node
      --components             list the out-of-process services
      --output {text|json}     output format; see corosync_json(7)

Administration:
  -R, --reload                 reload corosync.conf on all nodes
  -L, --reopen                 reopen the local log files
  -k, --kill NODEID            make the daemon on a node exit immediately
  -H, --shutdown               shut down the local daemon cleanly
      --force                  with -H, override client vetoes;
                               with --replace, skip the check for a supervisor
      --replace [PATH]         live upgrade of the daemon and changed services;
                               PATH defaults to the installed executable
      --refresh                --replace, then -R if corosync.conf has changed

Out-of-process services:
      --load SERVICE [PATH]    start a service on this node
      --replace SERVICE [PATH]
                               live upgrade of one service
      --unload SERVICE         stop a service on this node
      --force-primary SERVICE  end the wait of a service; may lose writes

Other options:
  -i, --if ADDRESS             ignored; accepted for compatibility
  -r                           ignored; accepted for compatibility
  -h                           print upstream's usage text
      --help                   print this help
      --version                print the version of corosync-go

See corosync-cfgtool(8).
`
