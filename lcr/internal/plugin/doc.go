// Package plugin is the program corosync-plugin: it runs a plug-in of corosync 1.x (a file *.lcrso, as those
// of openais) as a service beside the daemon.
//
//	clients of 1.x -> daemon -> corosync-plugin -> a process with the plug-in (lcr/plugin, in C)
//	                               |
//	                               +-> process group: the same plug-in on other nodes
//
// The daemon opens the socket for all clients of 1.x, and passes on those that ask for this service. The
// ring messages of the plug-in travel in a process group. sync.go does for it what the daemon of 1.x did after
// a change of the membership.
//
// A crash of the plug-in costs its clients an error, and nothing else.
package plugin
