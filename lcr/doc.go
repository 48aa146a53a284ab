// Package lcr is Live Component Replacement: the registry from which the daemon takes its engines and transports.
//
// A component has a name, a version, the names of components it needs, and a constructor. The daemon asks a [Registry] for
// (name, version) and gets a [Ref], which counts who uses it, so that a component is never withdrawn under its user. What is
// linked into the program is registered at start from the ordered list in daemon/node. That list also has the configuration
// readers, but the daemon selects those directly, before a registry exists. Log targets are not components.
//
// The package is a leaf: it knows no engine, no configuration and no totem, and a constructor is a value whose type the
// asker names (see [Constructor]). It has no goroutine; a Registry is used from one goroutine.
//
// It answers to lcr/lcr_ifact.c of corosync 1.4 (lcr_ifact_reference, lcr_ifact_release).
package lcr
