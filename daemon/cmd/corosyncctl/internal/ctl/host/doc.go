// Package host is the local machine as corosyncctl needs it: its addresses, files that are replaced reversibly, and the
// services corosync and Pacemaker, with or without systemd.
package host
