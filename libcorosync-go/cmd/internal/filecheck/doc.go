// Package filecheck has the members of a cluster read their configuration files and keys, and collects what a restart
// or a reload would make of them. Nothing is applied. Only root may request it.
package filecheck
