// Corosyncctl creates a cluster, and changes its nodes, its configuration and its key. See corosyncctl(8).
package main
