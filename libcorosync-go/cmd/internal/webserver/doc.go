// Package webserver is the HTTP server of corosync-exporter and corosync-status. Prometheus's exporter-toolkit provides
// TLS and authentication, and reads its configuration file again for each handshake and each request.
package webserver
