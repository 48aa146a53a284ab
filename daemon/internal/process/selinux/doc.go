// Package selinux names the permission behind an error that SELinux may have caused. The kernel reports only EACCES, and
// policies suppress the log of many denials.
package selinux
