// Package inject applies the scenarios of package faults to real daemons in network namespaces.
package inject
