package cmapctl

const help = `Usage: corosync-cmapctl [OPTION]... [PREFIX]...
Read and change the cmap database of the local daemon. Without an action, print
all keys, or those that begin with a PREFIX.

Actions:
  -g KEY...                  print keys
  -s KEY TYPE VALUE          set a key; TYPE is i8, u8, i16, u16, i32, u32, i64, u64,
                             flt, dbl, str or bin (VALUE names a file, - for stdin)
  -d KEY...                  delete keys
  -D PREFIX...               delete all keys with a prefix
  -t KEY...                  track changes of keys
  -T PREFIX...               track changes of all keys with a prefix
  -p FILE                    apply a file whose lines are "KEY TYPE VALUE" (set),
                             "^KEY" (delete) or "^^PREFIX" (delete by prefix)
  -C {knet|ipc|totem|schedmiss|all}
                             clear statistics

Options:
  -m {icmap|stats}           select the map: configuration and runtime state
                             (icmap, the default) or statistics
  -b                         show binary values
  -q                         print values only, without key names and types
      --output {text|json}   output format; see corosync_json(7)
  -h                         print upstream's usage text
      --help                 print this help
      --version              print the version of corosync-go

See corosync-cmapctl(8) and cmap_keys(7).
`
