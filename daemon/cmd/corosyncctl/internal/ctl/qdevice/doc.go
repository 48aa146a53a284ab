// Package qdevice operates the distribution's corosync-qdevice and corosync-qnetd, and their NSS databases.
//
// The databases have the layout that corosync-qdevice-net-certutil and corosync-qnetd-certutil create, so pcs, crmsh and
// pvecm can use the same hosts.
package qdevice
