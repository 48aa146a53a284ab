// Package upgrade tells the tools whether a node has a pending upgrade: an executable that is
// installed but not running.
package upgrade
