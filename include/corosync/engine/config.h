/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The interface of a configuration plug-in. It is declared so that source trees
 * with such a plug-in build. The daemon has its readers built in, and loads none.
 */
#ifndef CONFIG_H_DEFINED
#define CONFIG_H_DEFINED

#include <corosync/engine/objdb.h>

struct config_iface_ver0 {
	int (*config_readconfig)(struct objdb_iface_ver0 *objdb, const char **error);
	int (*config_writeconfig)(struct objdb_iface_ver0 *objdb, const char **error);
	int (*config_reloadconfig)(struct objdb_iface_ver0 *objdb, int flush, const char **error);
};

#endif /* CONFIG_H_DEFINED */
