// Package locks tests corosyncctl lock and package election on real clusters.
package locks
