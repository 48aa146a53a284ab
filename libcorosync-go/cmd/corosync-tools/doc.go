// Command corosync-tools is several tools in one executable, which selects one by its name; see corosync-tools(8).
package main
