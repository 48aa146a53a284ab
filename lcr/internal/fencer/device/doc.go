// Package device reads fence.conf, and runs fence agents or Pacemaker's fencer. It is the only code that sees credentials.
// Its errors never contain the value of an agent's option.
package device
