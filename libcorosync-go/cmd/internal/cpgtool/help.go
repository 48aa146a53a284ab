package cpgtool

const help = `Usage: corosync-cpgtool [OPTION]...
List the closed process groups (CPG) and their members.

Options:
  -d CHARACTER               separate fields with this delimiter
  -e                         do not escape unprintable characters in group names
  -n                         list group names only
      --output {text|json}   output format; see corosync_json(7)
  -h                         print upstream's usage text
      --help                 print this help
      --version              print the version of corosync-go

See corosync-cpgtool(8).
`
