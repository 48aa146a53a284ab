// Package backup encodes and checks the backup of a service, and reads the files of a diverged history. docs/snapshot-format.md
// specifies the format.
package backup
