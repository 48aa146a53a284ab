package pluginhost

const help = `Usage: corosync-plugin NAME [DIRECTORY]
Run an SA Forum service or a corosync 1.x service plug-in as an out-of-process
component. The daemon normally starts it; see corosync-cfgtool --load.

NAME is a service such as openais_ckpt. With DIRECTORY, the service is loaded from
the *.lcrso files there instead of using the built-in SA Forum implementation.

Options:
  -h, --help   print this help
  --version    print the version of corosync-go

See corosync-plugin(8).
`
