package notifyd

const help = `Usage: corosync-notifyd [OPTION]...
Report membership, quorum, link and client events. At least one destination is required.

Destinations:
  -l             log events to syslog
  -o             also log events to standard error; implies -l and requires -f
  -d             send D-Bus signals
  -s             send SNMP traps
  -m ADDRESS     SNMP manager (default localhost); implies -s

Options:
  -c COMMUNITY   SNMP community name
  -f             run in the foreground
  -n             do not resolve node addresses to names
  -h             print upstream's usage text
      --help     print this help
      --version  print the version of corosync-go

See corosync-notifyd(8).
`
