package quorumtool

const help = `Usage: corosync-quorumtool [OPTION]...
Show quorum and membership, and change votes.

Status:
  -s                         show the quorum status (default); exit 2 if not quorate
  -m                         show the quorum status after every change
  -l                         list the members
  -W {q|x|qx}                watch quorum (q) or quorum device extra info (x) updates

Output:
  -a                         show all names or addresses of each node
  -i                         show IP addresses instead of names
  -H                         show node IDs in hexadecimal
  -o {a|n|i}                 sort by address (default), name or node ID
  -p                         with -s or -l, print machine-readable output
      --output {text|json}   output format; see corosync_json(7)

Changes (votequorum only):
  -e VOTES                   set the expected votes of the cluster
  -v VOTES                   set the votes of a node
  -n NODEID                  node for -v (default: the local node)
  -X TEXT                    set the local node's quorum device extra info
  -C                         clear the local node's quorum device extra info
  -f                         force the quorum device to unregister (dangerous)

Other options:
  -V                         print the version
  -h                         print upstream's usage text
      --help                 print this help
      --version              print the version of corosync-go

See corosync-quorumtool(8).
`
