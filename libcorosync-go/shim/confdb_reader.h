/*
 * The standalone mode of libconfdb. A child process, corosync --serve-confdb, reads the configuration with the daemon's readers
 * and answers the same requests as the daemon, over a stream socket. Its first message says that it is ready.
 *
 * None of these functions is a cancellation point.
 */
#ifndef COROSYNC_GO_CONFDB_READER_H
#define COROSYNC_GO_CONFDB_READER_H

#include "shim.h"

struct reader;

cs_error_t reader_start(struct reader **reader);
void reader_stop(struct reader *reader);

/* reader_ask copies as much of the response as fits, sets response->iov_len to its full length, and returns its error. */
cs_error_t reader_ask(struct reader *reader, const struct iovec *request, unsigned int parts, struct iovec *response);

#endif
