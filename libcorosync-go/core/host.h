/* The C files of the core, which fit the Go runtime into a host program that knows nothing of Go. */
#ifndef COROSYNC_GO_HOST_H
#define COROSYNC_GO_HOST_H

#define HIDDEN __attribute__((visibility("hidden")))

int csgo_abi(void);

/* unpatched.c compensates for the missing patches. */
#ifdef PATCHED_RUNTIME
static inline void restore_handlers(void) {}
static inline void keep_signals_blocked(void) {}
static inline int has_address_space(void) { return 1; }
static inline void csgo_attach(void) {}
#else
HIDDEN void restore_handlers(void);
HIDDEN void keep_signals_blocked(void);
HIDDEN int has_address_space(void);
void csgo_attach(void);
#endif

#endif
