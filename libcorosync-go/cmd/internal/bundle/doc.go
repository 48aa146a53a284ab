// Package bundle writes the support bundle of corosync-status.
//
// It copies no file that an administrator or an application writes. The configuration, cmap and the logs are parsed, and
// only their recognized parts are written. Key files, fence.conf, amf.conf, cluster.conf and the environment files of the
// units are never opened, except Pacemaker's for the path of its log.
package bundle
