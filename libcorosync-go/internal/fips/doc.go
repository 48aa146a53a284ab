// Package fips turns Go's FIPS 140-3 mode on when the kernel is in FIPS mode. The daemon and corosyncctl cannot import it,
// and have daemon/internal/process/fips.
package fips
