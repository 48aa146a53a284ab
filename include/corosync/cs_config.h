/* SPDX-License-Identifier: BSD-3-Clause */

/* Directories of corosync 1.4. */
#ifndef CS_CONFIG_H_DEFINED
#define CS_CONFIG_H_DEFINED

/** Where the daemon looks for plug-ins, whatever the installation prefix. */
#define LCRSODIR "/usr/libexec/lcrso"

/** Unused on Linux, where the socket is in the abstract namespace. */
#define SOCKETDIR "/var/run"

#endif /* CS_CONFIG_H_DEFINED */
