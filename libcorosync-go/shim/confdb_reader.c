/* See confdb_reader.h. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "confdb_reader.h"

struct reader {
	pthread_mutex_t lock; /* one request at a time */
	int fd;
	pid_t pid, parent;
};

/* transfer sends or receives exactly `length` bytes, and returns 0 if the connection is lost. */
static int transfer(int fd, int sending, void *bytes, size_t length)
{
	for (size_t done = 0; done < length;) {
		char *at = (char *)bytes + done;
		ssize_t n = sending ? send(fd, at, length - done, MSG_NOSIGNAL) : recv(fd, at, length - done, 0);

		if (n > 0)
			done += (size_t)n;
		else if (n == 0 || errno != EINTR)
			return 0;
	}
	return 1;
}

/* receive needs a buffer that can hold at least the header. */
static cs_error_t receive(int fd, struct iovec *response)
{
	unsigned char *b = response->iov_base, excess[1024];
	size_t length, done, n;

	if (!transfer(fd, 0, b, REPLY_HEAD) || (length = get32(b, 0)) < REPLY_HEAD)
		return CS_ERR_LIBRARY;
	done = length < response->iov_len ? length : response->iov_len;
	if (!transfer(fd, 0, b + REPLY_HEAD, done - REPLY_HEAD))
		return CS_ERR_LIBRARY;
	for (; done < length; done += n) {
		n = length - done < sizeof(excess) ? length - done : sizeof(excess);
		if (!transfer(fd, 0, excess, n))
			return CS_ERR_LIBRARY;
	}
	response->iov_len = length;
	return (cs_error_t)get32(b, REPLY_STATUS);
}

cs_error_t reader_ask(struct reader *r, const struct iovec *request, unsigned int parts, struct iovec *response)
{
	cs_error_t error;
	int cancel, sent = 1;

	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel);
	pthread_mutex_lock(&r->lock);
	for (unsigned int i = 0; i < parts && sent; i++)
		sent = transfer(r->fd, 1, request[i].iov_base, request[i].iov_len);
	error = sent ? receive(r->fd, response) : CS_ERR_LIBRARY;
	pthread_mutex_unlock(&r->lock);
	pthread_setcancelstate(cancel, NULL);
	return error;
}

/* spawn returns 0 or an errno value. The child has its own process group, so that signals from the terminal miss it. */
static int spawn(pid_t *pid, int fd)
{
	char *argv[] = { "corosync", "--serve-confdb", NULL };
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	int error;

	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
	posix_spawn_file_actions_init(&actions);
	error = posix_spawn_file_actions_adddup2(&actions, fd, STDIN_FILENO);
	if (error == 0)
		error = posix_spawnp(pid, argv[0], &actions, &attributes, argv, environ);
	if (error == ENOENT || error == EACCES) /* sbin is not in the PATH of ordinary users */
		error = posix_spawn(pid, "/usr/sbin/corosync", &actions, &attributes, argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	posix_spawnattr_destroy(&attributes);
	return error;
}

/* connect_child starts the child, and returns 0 or an errno value. */
static int connect_child(struct reader *r)
{
	int pair[2], error;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
		return errno;
	r->fd = fcntl(pair[0], F_DUPFD_CLOEXEC, STDERR_FILENO + 1); /* the program may have closed its standard streams */
	error = r->fd < 0 ? errno : spawn(&r->pid, pair[1]);
	close(pair[0]);
	close(pair[1]);
	if (error != 0 && r->fd >= 0)
		close(r->fd);
	return error;
}

static cs_error_t start(struct reader *r)
{
	unsigned char ready[REPLY_HEAD];
	int error = connect_child(r);

	if (error != 0) {
		fprintf(stderr, "libconfdb: cannot run corosync to read the configuration: %s\n", strerror(error));
		free(r);
		return CS_ERR_LIBRARY;
	}
	if (receive(r->fd, &(struct iovec){ ready, sizeof(ready) }) != CS_OK) {
		fprintf(stderr, "libconfdb: corosync --serve-confdb has failed\n");
		reader_stop(r);
		return CS_ERR_LIBRARY;
	}
	return CS_OK;
}

cs_error_t reader_start(struct reader **reader)
{
	cs_error_t error;
	int cancel;

	if ((*reader = malloc(sizeof(**reader))) == NULL)
		return CS_ERR_NO_MEMORY;
	**reader = (struct reader){ .lock = PTHREAD_MUTEX_INITIALIZER, .parent = getpid() };
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel);
	error = start(*reader);
	pthread_setcancelstate(cancel, NULL);
	return error;
}

/* A forked process only closes its copy of the socket, and the reader exits when the last copy is closed. */
void reader_stop(struct reader *r)
{
	int cancel;

	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel);
	if (getpid() == r->parent) {
		shutdown(r->fd, SHUT_RDWR);
		while (waitpid(r->pid, NULL, 0) < 0 && errno == EINTR)
			;
	}
	close(r->fd);
	pthread_setcancelstate(cancel, NULL);
	free(r);
}
