// Package constants reads the daemon's table of constants, for the manual and for the simulation that varies them.
package constants
