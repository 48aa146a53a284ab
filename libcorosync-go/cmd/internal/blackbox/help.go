package blackbox

const help = `Usage: corosync-blackbox
Make the local daemon dump its flight recorder, then print the dump. If the daemon
is not running, print the last dump that it wrote.

Options:
      --help   print this help
  --version    print the version of corosync-go

See corosync-blackbox(8).
`
