/* liblogsys: the names of syslog's facilities and priorities. */
#include <strings.h>

#include "logsys_parts.h"

struct name {
	const char *text; /* NULL ends a table */
	int number;
};

static const struct name facilities[] = {
	{ "kern", LOG_KERN }, { "user", LOG_USER }, { "mail", LOG_MAIL }, { "daemon", LOG_DAEMON }, { "auth", LOG_AUTH },
	{ "syslog", LOG_SYSLOG }, { "lpr", LOG_LPR }, { "news", LOG_NEWS }, { "uucp", LOG_UUCP }, { "cron", LOG_CRON },
	{ "local0", LOG_LOCAL0 }, { "local1", LOG_LOCAL1 }, { "local2", LOG_LOCAL2 }, { "local3", LOG_LOCAL3 },
	{ "local4", LOG_LOCAL4 }, { "local5", LOG_LOCAL5 }, { "local6", LOG_LOCAL6 }, { "local7", LOG_LOCAL7 }, { NULL, -1 },
};

static const struct name priorities[] = {
	{ "emerg", LOG_EMERG }, { "alert", LOG_ALERT }, { "crit", LOG_CRIT }, { "err", LOG_ERR }, { "error", LOG_ERR },
	{ "warning", LOG_WARNING }, { "notice", LOG_NOTICE }, { "info", LOG_INFO }, { "debug", LOG_DEBUG }, { NULL, -1 },
};

static int number_of(const struct name *n, const char *text)
{
	while (n->text != NULL && strcasecmp(n->text, text) != 0)
		n++;
	return n->number;
}

static const char *text_of(const struct name *n, unsigned int number)
{
	while (n->text != NULL && (unsigned int)n->number != number)
		n++;
	return n->text;
}

int logsys_facility_id_get(const char *name) { return number_of(facilities, name); }
int logsys_priority_id_get(const char *name) { return number_of(priorities, name); }
const char *logsys_facility_name_get(unsigned int facility) { return text_of(facilities, facility); }
const char *logsys_priority_name_get(unsigned int priority) { return text_of(priorities, priority); }
