// Package fencehost is the entry point of corosync-fence(8), the fencing service and its administration tool.
package fencehost
