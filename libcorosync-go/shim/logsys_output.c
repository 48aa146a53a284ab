/* liblogsys: writes formatted messages, in the caller's thread or through a queue. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include "logsys_parts.h"

#define QUEUE_BYTES 512000

/* --- destinations --- */

struct log_file *log_file_open(const char *path)
{
	struct log_file *file = calloc(1, sizeof(*file) + strlen(path) + 1);

	if (file == NULL)
		return NULL;
	file->fd = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY, 0666);
	if (file->fd < 0) {
		free(file);
		return NULL;
	}
	file->refs = 1;
	strcpy(file->path, path);
	return file;
}

struct log_file *log_file_get(struct log_file *file)
{
	if (file != NULL)
		__atomic_add_fetch(&file->refs, 1, __ATOMIC_RELAXED);
	return file;
}

void log_file_put(struct log_file *file)
{
	int cancel;

	if (file == NULL || __atomic_sub_fetch(&file->refs, 1, __ATOMIC_ACQ_REL) > 0)
		return;
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel); /* the caller may hold the mutex */
	close(file->fd);
	pthread_setcancelstate(cancel, NULL);
	free(file);
}

static int write_all(int fd, const char *bytes, size_t length)
{
	while (length > 0) {
		ssize_t n = write(fd, bytes, length);

		if (n < 0 && errno != EINTR)
			return -1;
		if (n > 0) {
			bytes += n;
			length -= (size_t)n;
		}
	}
	return 0;
}

static void discard(struct log_entry *e)
{
	log_file_put(e->file);
	free(e);
}

static void write_entry(struct log_entry *e)
{
	if (e->syslog_priority >= 0)
		syslog(e->syslog_priority, "%s", e->text + e->length);
	if (e->file != NULL && write_all(e->file->fd, e->text, e->length) != 0 && !__atomic_exchange_n(&e->file->failed, 1, __ATOMIC_RELAXED))
		syslog(LOG_ERR, "cannot write to log file %s: %m", e->file->path);
	if (e->to_stderr)
		write_all(STDERR_FILENO, e->text, e->length);
	discard(e);
}

/* --- the queue; all of this is guarded by the mutex --- */

static struct queue {
	struct log_entry *first, *last;
	size_t bytes;
	unsigned long lost;
} queue;

static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int writing;  /* a thread is writing what it has taken from the queue */
static int flushing; /* threads in logsys_flush, to which the writer thread yields */

static struct {
	pthread_t thread;
	int running;
	int has_policy, policy;
	struct sched_param param;
} writer;

/* write_queue empties the queue. It releases the mutex meanwhile, so that other threads can log. */
static void write_queue(void)
{
	struct log_entry *e = queue.first, *notice = queue.lost > 0 ? log_loss_notice(queue.lost) : NULL, *next;

	queue = (struct queue){ 0 };
	writing = 1;
	log_unlock();
	for (; e != NULL; e = next) {
		next = e->next;
		write_entry(e);
	}
	if (notice != NULL)
		write_entry(notice);
	log_lock();
	writing = 0;
	pthread_cond_broadcast(&changed);
}

static void *run_writer(void *unused)
{
	log_lock();
	for (;;) {
		if (queue.first != NULL && flushing == 0)
			write_queue();
		else
			pthread_cond_wait(&changed, &log_mutex);
	}
	return unused;
}

/* start_writer starts the thread if the mode requires it, and returns 0 or an errno value. */
static int start_writer(void)
{
	sigset_t all, old;
	int error;

	if (writer.running || (log_mode() & (LOGSYS_MODE_THREADED | LOGSYS_MODE_FORK)) != LOGSYS_MODE_THREADED)
		return 0;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old); /* the thread must not receive the program's signals */
	error = pthread_create(&writer.thread, NULL, run_writer, NULL);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	writer.running = error == 0;
	if (writer.running && writer.has_policy)
		pthread_setschedparam(writer.thread, writer.policy, &writer.param);
	return error;
}

int _logsys_wthread_create(void)
{
	int error;

	log_lock();
	error = start_writer();
	log_unlock();
	if (error != 0)
		errno = error;
	return error != 0 ? -1 : 0;
}

int logsys_thread_priority_set(int policy, const struct sched_param *param, unsigned int yield_after)
{
	int error = 0;

	(void)yield_after;
	if (param == NULL)
		return 0;
	log_lock();
	if (writer.running)
		error = pthread_setschedparam(writer.thread, policy, param);
	if (error == 0) {
		writer.has_policy = 1;
		writer.policy = policy;
		writer.param = *param;
	}
	log_unlock();
	return error;
}

/* flush returns when all that was queued before the call is written. */
static void flush(void)
{
	int cancel;

	if (queue.first == NULL && !writing)
		return;
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel);
	flushing++;
	while (writing)
		pthread_cond_wait(&changed, &log_mutex);
	write_queue();
	flushing--;
	pthread_setcancelstate(cancel, NULL);
}

void logsys_flush(void)
{
	log_lock();
	flush();
	log_unlock();
}

void logsys_atexit(void) { logsys_flush(); }

/* Without a writer thread, the queue holds messages for a daemonizing child, and its parent must not write them too. */
__attribute__((destructor)) static void flush_at_exit(void)
{
	if (pthread_mutex_lock(&log_mutex) != 0)
		return; /* a signal handler has called exit while this thread was logging */
	if (writer.running)
		flush();
	log_unlock();
}

void log_submit(struct log_entry *e)
{
	log_lock();
	if (!(log_mode() & LOGSYS_MODE_THREADED) || start_writer() != 0) {
		flush();
		log_unlock();
		write_entry(e);
		return;
	}
	if (queue.bytes + e->size > QUEUE_BYTES) {
		queue.lost++;
		discard(e);
	} else {
		*(queue.first == NULL ? &queue.first : &queue.last->next) = e;
		queue.last = e;
		queue.bytes += e->size;
		pthread_cond_broadcast(&changed);
	}
	log_unlock();
}

/* In a child, the parent's thread is gone and still writes its own queue. The next message starts a new one. */
void log_output_forked(void)
{
	if (writer.running)
		queue = (struct queue){ 0 };
	writer.running = writing = flushing = 0;
	changed = (pthread_cond_t)PTHREAD_COND_INITIALIZER;
}
