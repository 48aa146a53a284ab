/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The logging library of corosync 1.x. Link with -llogsys.
 *
 * A program has one LOGSYS_DECLARE_SYSTEM. A source file may have a
 * LOGSYS_DECLARE_SUBSYS, and then logs under that name with its own settings.
 * log_printf writes to standard error, a file and syslog. All messages, traces
 * and records also go to the flight recorder, a ring buffer in memory.
 *
 * A plug-in declares only subsystems. corosync-plugin(8) writes its messages to
 * the daemon's log, whatever the settings, and has no flight recorder.
 *
 * The functions are thread-safe, but not async-signal-safe.
 */
#ifndef LOGSYS_H_DEFINED
#define LOGSYS_H_DEFINED

#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * Mode bits. With THREADED, a thread writes the messages. It has a queue of
 * 512 kB, and reports how many messages did not fit. With FORK as well, that
 * thread starts at logsys_fork_completed.
 */
#define LOGSYS_MODE_OUTPUT_FILE 1
#define LOGSYS_MODE_OUTPUT_STDERR 2
#define LOGSYS_MODE_OUTPUT_SYSLOG 4
#define LOGSYS_MODE_FORK 8
#define LOGSYS_MODE_THREADED 16

/* Levels are syslog's priorities. */
#define LOGSYS_LEVEL_EMERG LOG_EMERG
#define LOGSYS_LEVEL_ALERT LOG_ALERT
#define LOGSYS_LEVEL_CRIT LOG_CRIT
#define LOGSYS_LEVEL_ERROR LOG_ERR
#define LOGSYS_LEVEL_WARNING LOG_WARNING
#define LOGSYS_LEVEL_NOTICE LOG_NOTICE
#define LOGSYS_LEVEL_INFO LOG_INFO
#define LOGSYS_LEVEL_DEBUG LOG_DEBUG

/* ON logs all levels, and is required for LOGSYS_LEVEL_DEBUG. TRACE also logs TRACE1. */
#define LOGSYS_DEBUG_OFF 0
#define LOGSYS_DEBUG_ON 1
#define LOGSYS_DEBUG_TRACE 2

#define LOGSYS_MAX_SUBSYS_COUNT 64
#define LOGSYS_MAX_SUBSYS_NAMELEN 64
#define LOGSYS_MAX_PERROR_MSG_LEN 128

/* A record's identifier has its level in bits 0-2, its subsystem in 3-9 and its type in 10-31. */
#define LOGSYS_LEVEL_END 3
#define LOGSYS_SUBSYSID_END 10
#define LOGSYS_RECID_LEVEL_MASK 0x7
#define LOGSYS_RECID_SUBSYSID_MASK 0x3f8
#define LOGSYS_RECID_RECID_MASK 0xfffffc00U
#define LOGSYS_ENCODE_RECID(level, subsys, type) \
	((unsigned int)(type) << LOGSYS_SUBSYSID_END | (unsigned int)(subsys) << LOGSYS_LEVEL_END | (unsigned int)(level))
#define LOGSYS_DECODE_LEVEL(id) (LOGSYS_RECID_LEVEL_MASK & (id))
#define LOGSYS_DECODE_SUBSYSID(id) ((LOGSYS_RECID_SUBSYSID_MASK & (id)) >> LOGSYS_LEVEL_END)
#define LOGSYS_DECODE_RECID(id) ((LOGSYS_RECID_RECID_MASK & (id)) >> LOGSYS_SUBSYSID_END)

/* Record types. Applications number their own from 0. */
#define LOGSYS_RECID_MAX 0x3fffffU
#define LOGSYS_RECID_LOG 0x3ffffeU
#define LOGSYS_RECID_ENTER 0x3ffffdU
#define LOGSYS_RECID_LEAVE 0x3ffffcU
#define LOGSYS_RECID_TRACE1 0x3ffffbU
#define LOGSYS_RECID_TRACE2 0x3ffffaU
#define LOGSYS_RECID_TRACE3 0x3ffff9U
#define LOGSYS_RECID_TRACE4 0x3ffff8U
#define LOGSYS_RECID_TRACE5 0x3ffff7U
#define LOGSYS_RECID_TRACE6 0x3ffff6U
#define LOGSYS_RECID_TRACE7 0x3ffff5U
#define LOGSYS_RECID_TRACE8 0x3ffff4U

/* Sets text to the description of an errno value, with either variant of strerror_r. */
#ifdef __USE_GNU
#define LOGSYS_STRERROR_R(text, error, buffer, size) ((text) = strerror_r(error, buffer, size))
#else
#define LOGSYS_STRERROR_R(text, error, buffer, size) ((text) = strerror_r(error, buffer, size) == 0 ? (buffer) : "")
#endif

/* Logs a message followed by the description and the number of an errno value. */
#define LOGSYS_PERROR(error, level, format, ...) do { \
	const int logsys_errno_ = (error); \
	char logsys_buffer_[LOGSYS_MAX_PERROR_MSG_LEN]; \
	const char *logsys_text_; \
	LOGSYS_STRERROR_R(logsys_text_, logsys_errno_, logsys_buffer_, sizeof(logsys_buffer_)); \
	log_printf(level, format ": %s (%d)\n", ##__VA_ARGS__, logsys_text_, logsys_errno_); \
} while (0)

/* With LOGSYS_UTILS_ONLY, a file gets only the definitions above. */
#ifndef LOGSYS_UTILS_ONLY

/**
 * Sets the outputs of a subsystem. In this and the other logsys_config
 * functions, NULL selects the program and all subsystems. FORK and THREADED
 * count only in the mode of the program.
 *
 * @return 0, or -1 if there is no such subsystem.
 */
int logsys_config_mode_set(const char *subsys, unsigned int mode);

/**
 * Returns the mode of a subsystem, or that of the program for NULL.
 *
 * @return The mode, or UINT_MAX if there is no such subsystem.
 */
unsigned int logsys_config_mode_get(const char *subsys);

/**
 * Opens a log file for appending, and closes the previous one.
 *
 * @param error Receives a description of a failure, in a buffer of the calling
 *   thread.
 * @param path The file, or NULL for none.
 * @return 0, or -1 on failure. The previous file then stays in use.
 */
int logsys_config_file_set(const char *subsys, const char **error, const char *path);

/**
 * Sets a threshold or the syslog facility. The logfile priority also applies to
 * standard error.
 *
 * @return 0, or -1 if there is no such subsystem.
 */
int logsys_config_logfile_priority_set(const char *subsys, unsigned int priority);
int logsys_config_syslog_priority_set(const char *subsys, unsigned int priority);
int logsys_config_syslog_facility_set(const char *subsys, unsigned int facility);

/**
 * Enables or disables debug messages.
 *
 * @param value LOGSYS_DEBUG_OFF, LOGSYS_DEBUG_ON or LOGSYS_DEBUG_TRACE.
 * @return 0, or -1 if there is no such subsystem.
 */
int logsys_config_debug_set(const char *subsys, unsigned int value);

/**
 * Sets the format of log lines. %b is the message, %s the subsystem, %p the
 * program, %t the time, %f the source file, %l the line and %n the function. A
 * number after the percent sign pads or truncates the field to that width. For
 * syslog, %p and %t are empty.
 *
 * @param format The format, or NULL for "%p [%6s] %b".
 * @return 0, or -1 without memory.
 */
int logsys_format_set(const char *format);

/**
 * Returns the format of log lines.
 *
 * @return A string of the library, valid until the format changes.
 */
char *logsys_format_get(void);

/**
 * Converts a name such as "daemon" or "warning" to syslog's number. Case is
 * ignored.
 *
 * @return The number, or -1 for an unknown name.
 */
int logsys_facility_id_get(const char *name);
int logsys_priority_id_get(const char *name);

/**
 * Converts syslog's number of a facility or priority to its name.
 *
 * @return The name, or NULL for an unknown number.
 */
const char *logsys_facility_name_get(unsigned int facility);
const char *logsys_priority_name_get(unsigned int priority);

/**
 * Clears LOGSYS_MODE_FORK. Call it after daemonizing, to write the messages that
 * were held back.
 *
 * @return Nothing.
 */
void logsys_fork_completed(void);

/**
 * Writes all queued messages before it returns. Messages that are not held back
 * by LOGSYS_MODE_FORK are also written when the program exits.
 *
 * @return Nothing.
 */
void logsys_flush(void);
void logsys_atexit(void);

/**
 * Sets the scheduling of the thread that writes messages, now or when it starts.
 *
 * @param yield_after Ignored.
 * @return 0, or an errno value.
 */
int logsys_thread_priority_set(int policy, const struct sched_param *param, unsigned int yield_after);

/**
 * Saves the flight recorder to a file, in the format that corosync-fplay of
 * corosync 1.4 reads.
 *
 * @return 0, or -1 with errno set.
 */
int logsys_log_rec_store(const char *path);

/* The macros below use these. */
int _logsys_system_setup(const char *name, unsigned int mode, unsigned int debug, const char *path, int logfile_priority,
	int syslog_facility, int syslog_priority);
int _logsys_subsys_create(const char *name);
int _logsys_config_subsys_get(const char *name);
int _logsys_rec_init(unsigned int words);
int _logsys_wthread_create(void);
void _logsys_log_printf(unsigned int id, const char *function, const char *file, int line, const char *format, ...)
	__attribute__((format(printf, 5, 6)));
void _logsys_log_vprintf(unsigned int id, const char *function, const char *file, int line, const char *format, va_list arguments)
	__attribute__((format(printf, 5, 0)));
void _logsys_log_rec(unsigned int id, const char *function, const char *file, int line, ...);
extern void *logsys_rec_end;
static int logsys_subsys_id __attribute__((unused)) = LOGSYS_MAX_SUBSYS_COUNT;

/* Sets up logging before main. The flight recorder has `words` 32-bit words, and at least 64000. */
#define LOGSYS_DECLARE_SYSTEM(name, mode, debug, path, logfile_priority, syslog_facility, syslog_priority, format, words) \
	__attribute__((constructor)) static void logsys_system_init(void) \
	{ \
		if (_logsys_system_setup(name, mode, debug, path, logfile_priority, syslog_facility, syslog_priority) < 0 || \
		    logsys_format_set(format) < 0 || _logsys_rec_init(words) < 0 || _logsys_wthread_create() < 0) { \
			perror("cannot set up logging"); \
			exit(EXIT_FAILURE); \
		} \
	}

/* Makes this source file log as a subsystem. */
#define LOGSYS_DECLARE_SUBSYS(name) \
	__attribute__((constructor)) static void logsys_subsys_init(void) \
	{ \
		if ((logsys_subsys_id = _logsys_subsys_create(name)) < 0) { \
			fprintf(stderr, "cannot create log subsystem %s: name too long, or too many subsystems\n", name); \
			exit(EXIT_FAILURE); \
		} \
	}

/* Logs a message of at most 2047 bytes. A final newline is optional. */
#define log_printf(level, ...) \
	_logsys_log_printf(LOGSYS_ENCODE_RECID(level, logsys_subsys_id, LOGSYS_RECID_LOG), __func__, __FILE__, __LINE__, __VA_ARGS__)

/* Adds a record to the flight recorder. The arguments are pairs of an address and an int length. */
#define LOGSYS_REC_END (&logsys_rec_end)
#define log_rec(id, ...) _logsys_log_rec(id, __func__, __FILE__, __LINE__, ##__VA_ARGS__, LOGSYS_REC_END)

/* Traces for the flight recorder. */
#define ENTER() log_rec(LOGSYS_ENCODE_RECID(LOGSYS_LEVEL_DEBUG, logsys_subsys_id, LOGSYS_RECID_ENTER))
#define LEAVE() log_rec(LOGSYS_ENCODE_RECID(LOGSYS_LEVEL_DEBUG, logsys_subsys_id, LOGSYS_RECID_LEAVE))
#define TRACE(type, ...) \
	_logsys_log_printf(LOGSYS_ENCODE_RECID(LOGSYS_LEVEL_DEBUG, logsys_subsys_id, type), __func__, __FILE__, __LINE__, __VA_ARGS__)
#define TRACE1(...) TRACE(LOGSYS_RECID_TRACE1, __VA_ARGS__)
#define TRACE2(...) TRACE(LOGSYS_RECID_TRACE2, __VA_ARGS__)
#define TRACE3(...) TRACE(LOGSYS_RECID_TRACE3, __VA_ARGS__)
#define TRACE4(...) TRACE(LOGSYS_RECID_TRACE4, __VA_ARGS__)
#define TRACE5(...) TRACE(LOGSYS_RECID_TRACE5, __VA_ARGS__)
#define TRACE6(...) TRACE(LOGSYS_RECID_TRACE6, __VA_ARGS__)
#define TRACE7(...) TRACE(LOGSYS_RECID_TRACE7, __VA_ARGS__)
#define TRACE8(...) TRACE(LOGSYS_RECID_TRACE8, __VA_ARGS__)

#endif /* LOGSYS_UTILS_ONLY */

#ifdef __cplusplus
}
#endif

#endif /* LOGSYS_H_DEFINED */
