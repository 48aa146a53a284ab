package tool

import "github.com/corosync-go/corosync/libcorosync-go/getopt"

// Help is what the parser returns for [HelpOption].
const Help = Output + 1

// HelpOption is --help, which lists all options of a tool. -h keeps upstream's text, which omits some.
// packaging/completion/corosync reads the --help text and describes its layout.
var HelpOption = getopt.Long{Name: "help", Short: Help}
