/* liblogsys: subsystems, their settings, and the way of a message to its formatted line. */
#define _GNU_SOURCE
#include <errno.h>
#include <time.h>

#include "logsys_parts.h"

#define PROGRAM LOGSYS_MAX_SUBSYS_COUNT /* the id of messages without a subsystem */
#define DEFAULT_FORMAT "%p [%6s] %b"

enum setting { MODE, DEBUG_LEVEL, FILE_PRIORITY, SYSLOG_PRIORITY, FACILITY, SETTINGS };

static struct logger {
	char name[LOGSYS_MAX_SUBSYS_NAMELEN]; /* empty if unused */
	unsigned int settings[SETTINGS];
	struct log_file *file;
} loggers[PROGRAM + 1];

static char *line_format; /* NULL for the default */

void *logsys_rec_end;
void (*log_sink)(int level, const char *text);

/* --- the mutex --- */

pthread_mutex_t log_mutex = PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP; /* see flush_at_exit */

static void before_fork(void) { pthread_mutex_lock(&log_mutex); }

static void in_child(void)
{
	log_mutex = (pthread_mutex_t)PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP;
	log_output_forked();
}

static void survive_fork(void) { pthread_atfork(before_fork, log_unlock, in_child); }

void log_lock(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, survive_fork);
	pthread_mutex_lock(&log_mutex);
}

void log_unlock(void) { pthread_mutex_unlock(&log_mutex); }

/* --- subsystems --- */

static int find(const char *name)
{
	if (name == NULL)
		return PROGRAM;
	for (int i = 0; i <= PROGRAM && name[0] != '\0'; i++)
		if (strcmp(loggers[i].name, name) == 0)
			return i;
	return -1;
}

static void set_file(struct logger *l, struct log_file *file)
{
	log_file_get(file);
	log_file_put(l->file);
	l->file = file;
}

static void inherit(struct logger *l)
{
	memcpy(l->settings, loggers[PROGRAM].settings, sizeof(l->settings));
	set_file(l, loggers[PROGRAM].file);
}

static int valid_name(const char *name) { return name != NULL && name[0] != '\0' && strlen(name) < LOGSYS_MAX_SUBSYS_NAMELEN; }

/* Constructors run in any order, so subsystems may exist already. */
int _logsys_system_setup(const char *name, unsigned int mode, unsigned int debug, const char *path, int logfile_priority,
	int syslog_facility, int syslog_priority)
{
	struct logger *program = &loggers[PROGRAM];
	struct log_file *file = NULL;

	if (!valid_name(name)) {
		errno = EINVAL;
		return -1;
	}
	if (path != NULL && (file = log_file_open(path)) == NULL)
		return -1;
	log_lock();
	strcpy(program->name, name);
	program->settings[MODE] = mode;
	program->settings[DEBUG_LEVEL] = debug;
	program->settings[FILE_PRIORITY] = (unsigned int)logfile_priority;
	program->settings[SYSLOG_PRIORITY] = (unsigned int)syslog_priority;
	program->settings[FACILITY] = (unsigned int)syslog_facility;
	set_file(program, file);
	for (int i = 0; i < PROGRAM; i++)
		inherit(&loggers[i]);
	log_unlock();
	log_file_put(file);
	openlog(program->name, LOG_CONS | LOG_PID, syslog_facility);
	return 0;
}

int _logsys_subsys_create(const char *name)
{
	int i = 0;

	if (!valid_name(name))
		return -1;
	log_lock();
	while (i < PROGRAM && loggers[i].name[0] != '\0' && strcmp(loggers[i].name, name) != 0)
		i++;
	if (i < PROGRAM && loggers[i].name[0] == '\0') {
		strcpy(loggers[i].name, name);
		inherit(&loggers[i]);
	}
	log_unlock();
	return i < PROGRAM ? i : -1;
}

int _logsys_config_subsys_get(const char *name)
{
	int i;

	log_lock();
	i = find(name);
	log_unlock();
	return i;
}

/* --- settings --- */

static int set(const char *subsys, enum setting which, unsigned int value)
{
	int last;

	log_lock();
	last = find(subsys);
	for (int i = subsys == NULL ? 0 : last; i >= 0 && i <= last; i++)
		loggers[i].settings[which] = value;
	log_unlock();
	return last < 0 ? -1 : 0;
}

int logsys_config_mode_set(const char *subsys, unsigned int mode) { return set(subsys, MODE, mode); }
int logsys_config_debug_set(const char *subsys, unsigned int value) { return set(subsys, DEBUG_LEVEL, value); }
int logsys_config_logfile_priority_set(const char *subsys, unsigned int priority) { return set(subsys, FILE_PRIORITY, priority); }
int logsys_config_syslog_priority_set(const char *subsys, unsigned int priority) { return set(subsys, SYSLOG_PRIORITY, priority); }
int logsys_config_syslog_facility_set(const char *subsys, unsigned int facility) { return set(subsys, FACILITY, facility); }

unsigned int logsys_config_mode_get(const char *subsys)
{
	unsigned int mode;
	int i;

	log_lock();
	i = find(subsys);
	mode = i < 0 ? UINT_MAX : loggers[i].settings[MODE];
	log_unlock();
	return mode;
}

unsigned int log_mode(void) { return loggers[PROGRAM].settings[MODE]; }

void logsys_fork_completed(void)
{
	log_lock();
	loggers[PROGRAM].settings[MODE] &= ~(unsigned int)LOGSYS_MODE_FORK;
	log_unlock();
	if (_logsys_wthread_create() != 0)
		logsys_flush();
}

int logsys_config_file_set(const char *subsys, const char **error, const char *path)
{
	static __thread char reason[512];
	struct log_file *file = NULL;
	int last = _logsys_config_subsys_get(subsys);

	if (last < 0 || (path != NULL && (file = log_file_open(path)) == NULL)) {
		if (last < 0)
			snprintf(reason, sizeof(reason), "there is no log subsystem %s", subsys);
		else
			snprintf(reason, sizeof(reason), "cannot open log file %.400s: %m", path);
		if (error != NULL)
			*error = reason;
		return -1;
	}
	log_lock();
	for (int i = subsys == NULL ? 0 : last; i <= last; i++)
		set_file(&loggers[i], file);
	log_unlock();
	log_file_put(file);
	return 0;
}

int logsys_format_set(const char *format)
{
	char *copy = NULL;

	if (format != NULL && (copy = strdup(format)) == NULL)
		return -1;
	log_lock();
	free(line_format);
	line_format = copy;
	log_unlock();
	return 0;
}

static char *current_format(void) { return line_format != NULL ? line_format : DEFAULT_FORMAT; }

char *logsys_format_get(void)
{
	char *format;

	log_lock();
	format = current_format();
	log_unlock();
	return format;
}

/* --- lines --- */

/* timestamp does not use strftime, whose month names depend on the locale. */
static void timestamp(char *to, size_t size)
{
	time_t now = time(NULL);
	struct tm t = { 0 };

	localtime_r(&now, &t);
	snprintf(to, size, "%.3s %02d %02d:%02d:%02d", &"JanFebMarAprMayJunJulAugSepOctNovDec"[3 * t.tm_mon], t.tm_mday, t.tm_hour,
		t.tm_min, t.tm_sec);
}

/* expand writes a message in the current format, and returns its length. syslog adds the time and the program itself. */
static size_t expand(char to[LOG_LINE_MAX], const struct log_origin *origin, const char *text, int for_syslog)
{
	size_t n = 0;

	for (char *p = current_format(); *p != '\0' && n < LOG_LINE_MAX - 1; p += *p != '\0') {
		char scratch[64] = "";
		const char *field = scratch;
		size_t width = 0;

		if (*p != '%') {
			to[n++] = *p;
			continue;
		}
		while (*++p >= '0' && *p <= '9')
			width = width * 10 + (size_t)(*p - '0');
		switch (*p) {
		case 'b': field = text; break;
		case 's': field = origin->subsys; break;
		case 'n': field = origin->function; break;
		case 'f': field = origin->file; break;
		case 'p': field = for_syslog ? "" : loggers[PROGRAM].name; break;
		case 'l': snprintf(scratch, sizeof(scratch), "%d", origin->line); break;
		case 't':
			if (!for_syslog)
				timestamp(scratch, sizeof(scratch));
			break;
		}
		for (width = width != 0 ? width : strlen(field); width > 0 && n < LOG_LINE_MAX - 1; width--)
			to[n++] = *field != '\0' ? *field++ : ' ';
	}
	to[n] = '\0';
	return n;
}

static struct logger *logger_of(unsigned int id)
{
	unsigned int i = LOGSYS_DECODE_SUBSYSID(id);

	return &loggers[i < PROGRAM ? i : PROGRAM];
}

/* outputs_for returns the mode bits of the outputs that want a message. */
static unsigned int outputs_for(unsigned int id)
{
	const struct logger *l = logger_of(id);
	unsigned int level = LOGSYS_DECODE_LEVEL(id), type = LOGSYS_DECODE_RECID(id), debug = l->settings[DEBUG_LEVEL], outputs = 0;

	if (type != LOGSYS_RECID_LOG && !(type == LOGSYS_RECID_TRACE1 && debug == LOGSYS_DEBUG_TRACE))
		return 0;
	if (level == LOGSYS_LEVEL_DEBUG && !debug)
		return 0;
	if (debug || level <= l->settings[FILE_PRIORITY])
		outputs |= LOGSYS_MODE_OUTPUT_STDERR | (l->file != NULL ? LOGSYS_MODE_OUTPUT_FILE : 0);
	if (debug || level <= l->settings[SYSLOG_PRIORITY])
		outputs |= LOGSYS_MODE_OUTPUT_SYSLOG;
	return outputs & l->settings[MODE];
}

/* compose returns NULL if no output wants the message, or without memory. */
static struct log_entry *compose(const struct log_origin *origin, const char *text)
{
	const struct logger *l = logger_of(origin->id);
	unsigned int outputs = outputs_for(origin->id);
	char lines[2 * LOG_LINE_MAX];
	struct log_entry e = { .syslog_priority = -1 }, *entry;

	if (outputs == 0)
		return NULL;
	e.length = expand(lines, origin, text, 0);
	lines[e.length++] = '\n';
	e.size = sizeof(e) + e.length;
	if (outputs & LOGSYS_MODE_OUTPUT_SYSLOG) {
		e.syslog_priority = (int)(LOGSYS_DECODE_LEVEL(origin->id) | l->settings[FACILITY]);
		e.size += expand(lines + e.length, origin, text, 1) + 1;
	}
	if ((entry = malloc(e.size)) == NULL)
		return NULL;
	e.to_stderr = (outputs & LOGSYS_MODE_OUTPUT_STDERR) != 0;
	e.file = outputs & LOGSYS_MODE_OUTPUT_FILE ? log_file_get(l->file) : NULL;
	*entry = e;
	memcpy(entry->text, lines, e.size - sizeof(e));
	return entry;
}

struct log_entry *log_loss_notice(unsigned long count)
{
	const struct log_origin origin = { LOGSYS_ENCODE_RECID(LOGSYS_LEVEL_WARNING, PROGRAM, LOGSYS_RECID_LOG), loggers[PROGRAM].name,
		__func__, "logsys.c", __LINE__ };
	char text[64];

	snprintf(text, sizeof(text), "%lu messages lost: the log queue was full", count);
	return compose(&origin, text);
}

/* --- messages and records --- */

void _logsys_log_vprintf(unsigned int id, const char *function, const char *file, int line, const char *format, va_list arguments)
{
	const char *slash = strrchr(file, '/');
	const struct log_origin origin = { id, logger_of(id)->name, function, slash != NULL ? slash + 1 : file, line };
	char text[LOG_LINE_MAX] = "";
	struct log_entry *entry;
	int saved_errno = errno;
	size_t length;

	vsnprintf(text, sizeof(text), format, arguments);
	length = strlen(text);
	if (length > 0 && text[length - 1] == '\n')
		text[--length] = '\0';
	log_lock();
	log_record(&origin, &(struct iovec){ text, length + 1 }, 1);
	entry = log_sink == NULL ? compose(&origin, text) : NULL;
	log_unlock();
	if (entry != NULL)
		log_submit(entry);
	else if (log_sink != NULL && LOGSYS_DECODE_RECID(id) == LOGSYS_RECID_LOG)
		log_sink(LOGSYS_DECODE_LEVEL(id), text);
	errno = saved_errno;
}

void _logsys_log_printf(unsigned int id, const char *function, const char *file, int line, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	_logsys_log_vprintf(id, function, file, line, format, arguments);
	va_end(arguments);
}

void _logsys_log_rec(unsigned int id, const char *function, const char *file, int line, ...)
{
	const struct log_origin origin = { id, logger_of(id)->name, function, file, line };
	struct iovec fields[LOG_RECORD_FIELDS];
	va_list arguments;
	int count = 0;

	va_start(arguments, line);
	while (count < LOG_RECORD_FIELDS && (fields[count].iov_base = va_arg(arguments, void *)) != LOGSYS_REC_END)
		fields[count++].iov_len = va_arg(arguments, unsigned int);
	va_end(arguments);
	log_lock();
	log_record(&origin, fields, count);
	log_unlock();
}
