/*
 * libcoroipcc: a coroipc connection to any service, with messages that only the application understands.
 *
 * corosync 1.4 hands out pointers into shared memory. This library lends copies, which stay valid if another thread sends a
 * request or closes the connection.
 */
#include <errno.h>
#include <stdlib.h>

#include <corosync/coroipc_types.h>
#include <corosync/coroipcc.h>

#include "legacy.h"

#define BUFFER_MAX (64 << 20) /* coroipc.BufferMax */
#define SOCKET_NAME_MAX 107
#define SERVICE_MAX 64

/* Indexes into a connection's extra.words. */
enum { REQUEST_SIZE, RESPONSE_SIZE };

static void put_object(void *object) { shim_put(object); }

static cs_error_t check_handle(hdb_handle_t handle)
{
	void *unused;

	return shim_context_get(handle, SHIM_COROIPCC, &unused);
}

/* --- connections --- */

EXPORT cs_error_t coroipcc_service_connect(const char *socket_name, unsigned int service, size_t request_size, size_t response_size,
	size_t dispatch_size, hdb_handle_t *handle)
{
	const uint64_t sizes[3] = { request_size, response_size, dispatch_size };
	struct shim *o;
	cs_error_t error;

	if (socket_name == NULL || socket_name[0] == '\0' || strlen(socket_name) > SOCKET_NAME_MAX || request_size > BUFFER_MAX ||
	    response_size > BUFFER_MAX || dispatch_size > BUFFER_MAX)
		return CS_ERR_INVALID_PARAM;
	if (service >= SERVICE_MAX)
		return CS_ERR_NOT_EXIST;
	error = legacy_open_error(shim_open_coroipc(socket_name, (int32_t)service, sizes, &o));
	if (error != CS_OK)
		return error;
	o->extra.words[REQUEST_SIZE] = request_size;
	o->extra.words[RESPONSE_SIZE] = response_size;
	*handle = o->handle;
	shim_put(o);
	return CS_OK;
}

EXPORT cs_error_t coroipcc_service_disconnect(hdb_handle_t handle) { return legacy_finalize(handle, SHIM_COROIPCC); }

EXPORT cs_error_t coroipcc_fd_get(hdb_handle_t handle, int *fd) { return shim_fd(handle, SHIM_COROIPCC, fd); }

EXPORT cs_error_t coroipcc_dispatch_flow_control_get(hdb_handle_t handle, unsigned int *state)
{
	struct shim *o;
	cs_error_t error = shim_get(handle, SHIM_COROIPCC, &o);

	if (error != CS_OK)
		return error;
	*state = (unsigned int)shim_coroipc_congested(o);
	shim_put(o);
	return CS_OK;
}

/* --- messages that the application holds --- */

/*
 * Programs rely on the shared memory of 1.4 in two ways: they read a message after its put, and they omit the put after an error.
 * libSaCkpt does both. So a loan is freed only by a later get of the same thread, or when the thread exits.
 */
enum loan_kind { EVENT, RESPONSE };

struct loan {
	struct loan *next;
	hdb_handle_t handle;
	enum loan_kind kind;
	int returned;
	size_t length;
	unsigned char message[] __attribute__((aligned(16)));
};

static __thread struct loan *loans;
static pthread_key_t thread_end;
static int has_thread_end;

static void free_loans(void *unused)
{
	(void)unused;
	for (struct loan *next; loans != NULL; loans = next) {
		next = loans->next;
		free(loans);
	}
}

__attribute__((constructor)) static void watch_threads(void) { has_thread_end = pthread_key_create(&thread_end, free_loans) == 0; }

static void *lend(hdb_handle_t handle, enum loan_kind kind, struct loan *loan)
{
	for (struct loan **at = &loans, *old; (old = *at) != NULL;) {
		if (old->returned || (old->handle == handle && old->kind == kind)) {
			*at = old->next;
			free(old);
		} else {
			at = &old->next;
		}
	}
	loan->handle = handle;
	loan->kind = kind;
	loan->returned = 0;
	loan->next = loans;
	loans = loan;
	if (has_thread_end)
		pthread_setspecific(thread_end, loan); /* any value but NULL */
	return loan->message;
}

static cs_error_t take_back(hdb_handle_t handle, enum loan_kind kind)
{
	for (struct loan *loan = loans; loan != NULL; loan = loan->next) {
		if (loan->handle == handle && loan->kind == kind) {
			loan->returned = 1;
			return CS_OK;
		}
	}
	return check_handle(handle); /* another thread may have the loan */
}

/* --- events --- */

static __thread struct loan *copied; /* the result of copy_event */

static cs_error_t copy_event(struct shim *o, struct core_event *event)
{
	(void)o;
	copied = malloc(sizeof(*copied) + event->length + 1);
	if (copied == NULL)
		return CS_ERR_NO_MEMORY;
	memcpy(copied->message, event->data, event->length + 1); /* with the NUL; see core.h */
	return CS_OK;
}

/* next_event leaves the next event in `copied`, or returns why there is none. */
static cs_error_t next_event(struct shim *o, int timeout)
{
	struct pollfd fd = { o->record.fd, POLLIN, 0 };
	cs_error_t error = shim_dispatch(o->handle, SHIM_COROIPCC, CS_DISPATCH_ONE_NONBLOCKING, copy_event);

	if (error == CS_ERR_TRY_AGAIN && timeout != 0 && poll(&fd, 1, timeout) > 0)
		error = shim_dispatch(o->handle, SHIM_COROIPCC, CS_DISPATCH_ONE_NONBLOCKING, copy_event);
	return error == CS_ERR_LIBRARY && shim_coroipc_closed(o) ? CS_ERR_IN_SHUTDOWN : error;
}

EXPORT cs_error_t coroipcc_dispatch_get(hdb_handle_t handle, void **event, int timeout)
{
	struct shim *o;
	cs_error_t error = shim_get(handle, SHIM_COROIPCC, &o);

	if (error != CS_OK)
		return error;
	*event = copied = NULL;
	pthread_cleanup_push(put_object, o);
	error = next_event(o, timeout);
	pthread_cleanup_pop(1);
	if (copied == NULL)
		return error;
	*event = lend(handle, EVENT, copied);
	return CS_OK;
}

EXPORT cs_error_t coroipcc_dispatch_put(hdb_handle_t handle) { return take_back(handle, EVENT); }

/* --- requests --- */

static int fits(const struct shim *o, const struct iovec *iov, unsigned int iov_len)
{
	uint64_t total = 0;

	for (unsigned int i = 0; i < iov_len; i++) {
		if (iov[i].iov_len > o->extra.words[REQUEST_SIZE] - total)
			return 0;
		total += iov[i].iov_len;
	}
	return total >= sizeof(coroipc_request_header_t);
}

/* exchange_on sends a request, and returns the response in new memory: its header, and up to `most` bytes in all. */
static cs_error_t exchange_on(struct shim *o, const struct iovec *iov, unsigned int iov_len, size_t most, struct loan **response)
{
	struct core_call call = { .iov = iov, .iovcnt = iov_len };
	size_t size = most < o->extra.words[RESPONSE_SIZE] ? most : o->extra.words[RESPONSE_SIZE];
	cs_error_t error;

	if (!fits(o, iov, iov_len))
		return CS_ERR_INVALID_PARAM;
	size = size > REPLY_HEAD ? size : REPLY_HEAD;
	if ((*response = malloc(sizeof(**response) + size)) == NULL)
		return CS_ERR_NO_MEMORY;
	call.out[0] = shim_bytes((*response)->message, size);
	pthread_cleanup_push(free, *response);
	error = shim_call_raw(o, &call);
	(*response)->length = call.out[0].iov_len < size ? call.out[0].iov_len : size;
	pthread_cleanup_pop(error != CS_OK);
	return error;
}

static cs_error_t exchange(hdb_handle_t handle, const struct iovec *iov, unsigned int iov_len, size_t most, struct loan **response)
{
	struct shim *o;
	cs_error_t error = shim_get(handle, SHIM_COROIPCC, &o);

	if (error != CS_OK)
		return error;
	pthread_cleanup_push(put_object, o);
	error = exchange_on(o, iov, iov_len, most, response);
	pthread_cleanup_pop(1);
	return error;
}

/* The response takes a detour, so that a caller with one buffer for both directions can repeat a refused request. */
EXPORT cs_error_t coroipcc_msg_send_reply_receive(hdb_handle_t handle, const struct iovec *iov, unsigned int iov_len, void *response,
	size_t response_len)
{
	struct loan *got;
	cs_error_t error = exchange(handle, iov, iov_len, response_len, &got);

	if (error != CS_OK)
		return error;
	if (get32(got->message, REPLY_STATUS) == CS_ERR_TRY_AGAIN) {
		error = CS_ERR_TRY_AGAIN;
	} else if (response_len > 0) {
		size_t n = got->length < response_len ? got->length : response_len;

		memcpy(response, got->message, n);
		memset((char *)response + n, 0, response_len - n);
	}
	free(got);
	return error;
}

EXPORT cs_error_t coroipcc_msg_send_reply_receive_in_buf_get(hdb_handle_t handle, const struct iovec *iov, unsigned int iov_len,
	void **response)
{
	struct loan *got;
	cs_error_t error = exchange(handle, iov, iov_len, SIZE_MAX, &got);

	if (error == CS_OK)
		*response = lend(handle, RESPONSE, got);
	return error;
}

EXPORT cs_error_t coroipcc_msg_send_reply_receive_in_buf_put(hdb_handle_t handle) { return take_back(handle, RESPONSE); }

/* --- "zero-copy" buffers. Sending them as ordinary requests works with every service, also outside the daemon. --- */

struct zcb {
	size_t size;
	unsigned char request[] __attribute__((aligned(16)));
};

static struct zcb *zcb_of(void *buffer) { return (struct zcb *)((char *)buffer - offsetof(struct zcb, request)); }

EXPORT cs_error_t coroipcc_zcb_alloc(hdb_handle_t handle, void **buffer, size_t size, size_t header_size)
{
	cs_error_t error = check_handle(handle);
	struct zcb *z;

	if (error != CS_OK)
		return error;
	if (size > SIZE_MAX / 4 || header_size > SIZE_MAX / 4 || (z = calloc(1, sizeof(*z) + header_size + size)) == NULL)
		return CS_ERR_NO_MEMORY;
	z->size = header_size + size;
	*buffer = z->request;
	return CS_OK;
}

EXPORT cs_error_t coroipcc_zcb_free(hdb_handle_t handle, void *buffer)
{
	cs_error_t error = check_handle(handle);

	if (error == CS_OK)
		free(zcb_of(buffer));
	return error;
}

EXPORT cs_error_t coroipcc_zcb_msg_send_reply_receive(hdb_handle_t handle, void *buffer, void *response, size_t response_len)
{
	const struct zcb *z = zcb_of(buffer);
	struct iovec iov;

	if (z->size < sizeof(coroipc_request_header_t) || get32(z->request, 0) > z->size)
		return CS_ERR_INVALID_PARAM;
	iov = shim_bytes(z->request, get32(z->request, 0));
	return coroipcc_msg_send_reply_receive(handle, &iov, 1, response, response_len);
}
