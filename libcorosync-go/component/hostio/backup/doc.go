// Package backup encodes and checks the backup of a service, and reads the files of a diverged history. docs/backups.md
// specifies the format.
package backup
