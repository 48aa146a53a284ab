// Package health checks a node's configuration and host for conditions that endanger the cluster. corosync -t prints the
// findings, and the daemon publishes them in cmap for corosync-status.
package health
