// Package device reads fence.conf, and compares it with the nodelist. Its errors never contain the value of an agent's option.
package device
