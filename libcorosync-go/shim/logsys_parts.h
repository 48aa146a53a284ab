/* What the files of liblogsys share. The plug-in host compiles them too, and sets log_sink. */
#ifndef COROSYNC_GO_LOGSYS_PARTS_H
#define COROSYNC_GO_LOGSYS_PARTS_H

#include <sys/uio.h>

#pragma GCC visibility push(default)
#include <corosync/engine/logsys.h>
#pragma GCC visibility pop

#define LOG_LINE_MAX 2048

/* Where a message or a record comes from. */
struct log_origin {
	unsigned int id;
	const char *subsys, *function, *file;
	int line;
};

/* An open log file. Subsystems and unwritten messages hold references. */
struct log_file {
	unsigned int refs;
	int fd;
	int failed; /* a write error has been reported */
	char path[];
};

/* A formatted message with its destinations. */
struct log_entry {
	struct log_entry *next;
	struct log_file *file; /* or NULL */
	int to_stderr;
	int syslog_priority;   /* with the facility; -1: not for syslog */
	size_t length;         /* of the line for the file and stderr, with its newline */
	size_t size;           /* of this allocation */
	char text[];           /* that line, and then the string for syslog */
};

/* logsys.c. One mutex guards the settings, the queue and the flight recorder. No output is written while it is held. */
extern pthread_mutex_t log_mutex;
void log_lock(void);
void log_unlock(void);
extern void (*log_sink)(int level, const char *text); /* if set, receives the messages in place of the outputs */
unsigned int log_mode(void);                          /* of the program; needs the mutex */
struct log_entry *log_loss_notice(unsigned long count); /* needs the mutex; may return NULL */

/* logsys_output.c */
struct log_file *log_file_open(const char *path);
struct log_file *log_file_get(struct log_file *file);
void log_file_put(struct log_file *file);
void log_submit(struct log_entry *entry);
void log_output_forked(void);

/* logsys_recorder.c. It needs the mutex. */
#define LOG_RECORD_FIELDS 60
void log_record(const struct log_origin *origin, const struct iovec *fields, int count);

#endif
