/* The parts of libcorosync-go-shim among themselves: what is one per process. */
#ifndef COROSYNC_GO_PROCESS_H
#define COROSYNC_GO_PROCESS_H

#include "shim.h"

/*
 * State of the process, in a page that a forked child sees zeroed. The child finds no core, and every lock free, whatever
 * the parent's threads were doing.
 */
struct process {
	int lock;            /* futex: 0 free, 1 held, 2 held and wanted */
	int loading;         /* the same, for the loader */
	int loader;          /* who that is, see loader.c */
	uint32_t generation; /* 0: no core yet */
	struct core_functions core;
	void (*attach)(void); /* only a core with an unpatched runtime has it */
};

/* process_get returns the state, or NULL if there is no memory. */
struct process *process_get(void);
void process_lock(struct process *p);
void process_unlock(struct process *p);

/* core_get returns the process with its core loaded, or NULL with the error. */
struct process *core_get(cs_error_t *error);

/* core_open loads a file of the core for a process whose ancestors have loaded that many. NULL: none can be loaded. */
void *core_open(uint32_t generation);

/*
 * qb_greet sends libqb's setup request before the core is loaded. The daemon prepares the connection meanwhile, which saves
 * about a millisecond. Returns the socket, or -1: then the core connects and reports the error.
 */
int qb_greet(const char *service);

/* lease_run starts the thread of a watched lease if this process has none, as after a fork. lease_destroy joins it. */
cs_error_t lease_run(struct shim *o);
void lease_destroy(struct shim *o);

/* fd_above moves a new descriptor away from 0, 1 and 2, which belong to the program. */
int fd_above(int fd);

/*
 * A call into the core is made between these. They block signals: no handler of the program may run on the core's small
 * stacks. Such a call is short and, over shared memory, wakes nobody: another thread may get the signals meanwhile, see
 * direct.h.
 */
typedef struct { uint64_t mask; } core_mask;
core_mask core_enter(void);
void core_leave(core_mask mask);

/*
 * coroipc_ask makes the daemon look at a connection whose request is written. The daemon runs then, so this is not done by
 * the core. coroipc_hint asks for events that wait in the daemon for room. Neither does anything in other protocols.
 */
void coroipc_ask(const struct shim *o);
void coroipc_hint(const struct shim *o);

#endif
