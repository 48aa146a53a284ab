/* What the files of the plug-in host share. The interface to plug-ins is in the installed headers. */
#ifndef PLUGIN_H
#define PLUGIN_H

#include <stddef.h>

#include <corosync/coroipc_types.h>
#include <corosync/engine/coroapi.h>

/* A plug-in's undefined symbols resolve to these functions and to those of liblogsys. All others are hidden. */
#pragma GCC visibility push(default)
#include <corosync/lcr/lcr_comp.h>
#include <corosync/lcr/lcr_ifact.h>
#pragma GCC visibility pop

#include "../../libcorosync-go/shim/logsys_parts.h"

_Static_assert(sizeof(struct lcr_iface) == 72 && sizeof(struct corosync_service_engine) == 152 && sizeof(struct memb_ring_id) == 30 &&
	       offsetof(struct corosync_service_engine, confchg_fn) == 104 && sizeof(struct corosync_api_v1) == 664, "layout of 1.x");

/* plugin.c */
extern uint32_t this_node;
extern uint32_t message_epoch;
void tell(int kind, uint32_t number, uint64_t client, const struct iovec *iov, int count);

/* api.c: corosync_api_v1 */
struct client;
struct address;
extern struct corosync_api_v1 api;
struct client *client_new(uint64_t id, unsigned int private_size);
struct client *client_of(uint64_t id);
void client_end(struct client *c);
void addresses_set(const struct address *list, size_t count);
void address_of(uint32_t node, struct totem_ip_address *out);
void quorum_set(int quorate);
int work_due(void); /* milliseconds until something is due; -1 for never */
void work_run(void);

/* objdb.c: the object database, with the configuration file */
int configuration_load(const char *tree, size_t length);
int object_create(uint64_t parent, uint64_t *out, const void *name, size_t length);
int object_key_create(uint64_t object, const void *key, size_t key_length, const void *value, size_t length);
int object_key_get(uint64_t object, const void *key, size_t key_length, void **value, size_t *length);
int object_find_create(uint64_t parent, const void *name, size_t length, uint64_t *find);
int object_find_next(uint64_t find, uint64_t *out);
int object_find_destroy(uint64_t find);
int object_parent_get(uint64_t object, uint64_t *parent);
int object_name_get(uint64_t object, char *name, size_t *length);

#endif
