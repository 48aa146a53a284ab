/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * How a plug-in announces its interfaces. It calls lcr_component_register from a
 * function with the constructor attribute. corosync-plugin(8) provides the
 * function, so there is no library to link with.
 */
#ifndef LCR_COMP_H_DEFINED
#define LCR_COMP_H_DEFINED

#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/** A named, versioned table of functions. */
struct lcr_iface {
	const char *name;
	int version;
	int *versions_replace;             /**< unused, as are the next three */
	int versions_replace_count;
	char **dependencies;
	size_t dependency_count;
	int (*constructor)(void *context); /**< runs at each reference; may be NULL */
	void (*destructor)(void *context); /**< runs at each release; may be NULL */
	void **interfaces;                 /**< the table */
};

/** The interfaces of one plug-in. */
struct lcr_comp {
	struct lcr_iface *ifaces;
	size_t iface_count;
};

/** Registers a component, which must stay valid while the plug-in is loaded. */
void lcr_component_register(struct lcr_comp *component);

/** Sets the table of an interface. */
static inline void lcr_interfaces_set(struct lcr_iface *iface, void *table) { iface->interfaces = (void **)table; }

#ifdef __cplusplus
}
#endif

#endif /* LCR_COMP_H_DEFINED */
