/*
 * What libconfdb, libevs and libpload share. Their services are those of corosync 1.x, over coroipc and with its messages. A
 * message stands only here, beside the function that uses it: libcorosync-go-shim and the core carry it as it is.
 */
#ifndef COROSYNC_GO_LEGACY_H
#define COROSYNC_GO_LEGACY_H

#include "shim.h"

#define LEGACY_REPLY_HEAD REPLY_HEAD

/* legacy_head writes the header of a request: its size, and its number. */
static inline void legacy_head(unsigned char *request, uint32_t number, size_t size)
{
	set32(request, 0, (uint32_t)size);
	set32(request, 8, number);
}

/* legacy_open_error translates an error of shim_open to that of 1.4. */
static inline cs_error_t legacy_open_error(cs_error_t error)
{
	switch (error) {
	case CS_ERR_ACCESS: return CS_ERR_SECURITY;
	case CS_ERR_NOT_SUPPORTED: return CS_ERR_NOT_EXIST; /* the service is not loaded */
	default: return error;
	}
}

/* legacy_open is shim_open with the errors of 1.4. */
static inline cs_error_t legacy_open(enum shim_kind kind, struct shim **object) { return legacy_open_error(shim_open(kind, object)); }

static inline cs_error_t legacy_finalize(uint64_t handle, enum shim_kind kind)
{
	struct shim *o;
	cs_error_t error = shim_get(handle, kind, &o);

	if (error != CS_OK)
		return error;
	error = shim_finalize(o);
	shim_put(o);
	return error;
}

/*
 * legacy_ask sends a request and copies as much of the reply as there is room for. An answer without error has `least` bytes, or is
 * none. call->out[0].iov_len is then the length of the whole, and call->status not 0 if the service has answered at all.
 */
static inline cs_error_t legacy_ask(uint64_t handle, enum shim_kind kind, const struct iovec *iov, unsigned int iovcnt, void *reply,
	size_t room, size_t least, struct core_call *call)
{
	cs_error_t error;

	memset(call, 0, sizeof(*call));
	call->iov = iov;
	call->iovcnt = iovcnt;
	call->out[0].iov_base = reply;
	call->out[0].iov_len = room;
	error = shim_request(handle, kind, call);
	return error == CS_OK && call->out[0].iov_len < least ? CS_ERR_LIBRARY : error;
}

#endif
