// Command corosync-fence is the fencing service and its administration tool; see corosync-fence(8).
package main

import "github.com/corosync-go/corosync/lcr/fencehost"

func main() { fencehost.Main() }
