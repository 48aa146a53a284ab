// Package ctl tests corosyncctl on real daemons in namespaces, without systemd.
package ctl
