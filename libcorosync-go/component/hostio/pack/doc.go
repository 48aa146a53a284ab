// Package pack turns the changes and states of the SA Forum services into bytes and back. What it reads may come from anybody:
// a [Reader] fails once, and returns zeros from then on.
package pack
