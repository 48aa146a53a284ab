/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The client end of the IPC protocol of corosync 1.x, on which the client
 * library of a service is built. Link with -lcoroipcc, and compile with the
 * options from pkg-config --cflags libcoroipcc. They select the 1.4 versions of
 * corodefs.h, corotypes.h and hdb.h.
 *
 * A connection carries requests, each with one response, and events from the
 * service. A request begins with a coroipc_request_header_t, and a response or
 * an event with a coroipc_response_header_t; see corosync/coroipc_types.h.
 * Threads may share a connection, and their requests are served one at a time.
 */
#ifndef COROIPCC_H_DEFINED
#define COROIPCC_H_DEFINED

#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <corosync/corotypes.h>
#include <corosync/hdb.h>

#ifdef __cplusplus
extern "C" {
#endif

/**
 * Connects to a service.
 *
 * @param socket_name COROSYNC_SOCKET_NAME.
 * @param service The service id.
 * @param request_size The size of the largest request, in bytes.
 * @param response_size The size of the largest response.
 * @param dispatch_size The size of the buffer for undelivered events.
 * @param handle Receives the handle.
 * @retval CS_ERR_TRY_AGAIN The daemon is not running or not ready.
 * @retval CS_ERR_NOT_EXIST The service is not loaded.
 * @retval CS_ERR_SECURITY This user is not authorized.
 * @retval CS_ERR_INVALID_PARAM A size exceeds 64 MiB, or the name 107 bytes.
 */
cs_error_t coroipcc_service_connect(
	const char *socket_name,
	unsigned int service,
	size_t request_size,
	size_t response_size,
	size_t dispatch_size,
	hdb_handle_t *handle);

/**
 * Closes a connection. Threads that wait on it return with an error.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_service_disconnect(
	hdb_handle_t handle);

/**
 * Returns a descriptor that is readable while an event is pending, or after the
 * connection is lost.
 *
 * @param fd Receives the descriptor, which belongs to the library.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_fd_get(
	hdb_handle_t handle,
	int *fd);

/**
 * Takes the next event. It stays valid until coroipcc_dispatch_put, or until
 * this thread exits or takes another event from the connection.
 *
 * @param event Receives its address.
 * @param timeout How long to wait, in milliseconds; -1 means no limit.
 * @retval CS_ERR_TRY_AGAIN No event arrived in time, or a signal interrupted
 *   the wait.
 * @retval CS_ERR_IN_SHUTDOWN The service has closed the connection.
 * @retval CS_ERR_LIBRARY The connection is lost.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_dispatch_get(
	hdb_handle_t handle,
	void **event,
	int timeout);

/**
 * Releases the event from the latest coroipcc_dispatch_get. The connection may
 * have been closed in between.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, and has no event.
 */
cs_error_t coroipcc_dispatch_put(
	hdb_handle_t handle);

/**
 * Reports whether the event buffer is full, so that the service queues events.
 *
 * @param state Receives 1 if so, and 0 otherwise.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_dispatch_flow_control_get(
	hdb_handle_t handle,
	unsigned int *state);

/**
 * Sends a request and waits for the response. The result of the request itself
 * is in the header of the response.
 *
 * @param iov The parts of the request.
 * @param iov_len Their number.
 * @param response Receives the response, truncated or padded with zeros.
 * @param response_len The size of that buffer.
 * @retval CS_ERR_TRY_AGAIN The service has refused the request for now. The
 *   buffer is unchanged.
 * @retval CS_ERR_INVALID_PARAM The request is shorter than its header, or longer
 *   than the connection allows.
 * @retval CS_ERR_LIBRARY The connection is lost.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_msg_send_reply_receive(
	hdb_handle_t handle,
	const struct iovec *iov,
	unsigned int iov_len,
	void *response,
	size_t response_len);

/**
 * Sends a request whose response has an unknown size. The response stays valid
 * until coroipcc_msg_send_reply_receive_in_buf_put, or until this thread exits or
 * repeats this call on the connection. A refusal is reported only in its header,
 * as CS_ERR_TRY_AGAIN.
 *
 * @param response Receives the address of the response.
 * @retval CS_ERR_INVALID_PARAM The request is shorter than its header, or longer
 *   than the connection allows.
 * @retval CS_ERR_LIBRARY The connection is lost.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_msg_send_reply_receive_in_buf_get(
	hdb_handle_t handle,
	const struct iovec *iov,
	unsigned int iov_len,
	void **response);

/**
 * Releases the response from the latest
 * coroipcc_msg_send_reply_receive_in_buf_get.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, and has no response.
 */
cs_error_t coroipcc_msg_send_reply_receive_in_buf_put(
	hdb_handle_t handle);

/**
 * Allocates a zeroed buffer for coroipcc_zcb_msg_send_reply_receive. Unlike in
 * corosync 1.4, it is private memory, and sending copies it.
 *
 * @param buffer Receives the address of header_size + size bytes.
 * @retval CS_ERR_NO_MEMORY The buffer cannot be allocated.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_zcb_alloc(
	hdb_handle_t handle,
	void **buffer,
	size_t size,
	size_t header_size);

/**
 * Frees a buffer from coroipcc_zcb_alloc.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t coroipcc_zcb_free(
	hdb_handle_t handle,
	void *buffer);

/**
 * Sends the request in a buffer from coroipcc_zcb_alloc. Otherwise it is like
 * coroipcc_msg_send_reply_receive.
 *
 * @retval CS_ERR_INVALID_PARAM The size in the request's header exceeds the
 *   buffer, or what the connection allows.
 */
cs_error_t coroipcc_zcb_msg_send_reply_receive(
	hdb_handle_t handle,
	void *buffer,
	void *response,
	size_t response_len);

#ifdef __cplusplus
}
#endif

#endif /* COROIPCC_H_DEFINED */
