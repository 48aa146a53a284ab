// Package tuning is the table of the constants that decide when the daemon probes, waits, retransmits and evicts. Timeouts
// that users choose are in corosync.conf instead, and sizes that a format or buffer fixes stay with their code.
//
// Each constant has a type, and a comment that starts with its unit and gives its reason. docs/constants.md is generated from
// them. None may affect safety: `make sim-constants` searches with each one halved and doubled. That build makes them variables,
// so they must not be used in constant expressions.
package tuning
