// Command corosync-fence is the fencing service and its administration tool; see corosync-fence(8).
//
// Deprecated: Build lcr/cmd/corosync-fence, which is the same program.
package main

import "github.com/corosync-go/corosync/lcr/fencehost"

func main() { fencehost.Main() }
