/*
 * liblogsys: the flight recorder, a ring of 32-bit words in host byte order.
 *
 *   record: size in words, identifier, line, sequence number, time in seconds (low word, high word), fields
 *   field:  size in words, data padded to whole words. The first three are the subsystem, the file and the function.
 *   file:   MAGIC, size of the ring in words, the ring, index behind the newest record, index of the oldest
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <time.h>
#include <unistd.h>

#include "logsys_parts.h"

#define MAGIC 0xffffdabbu
#define RING_MIN_WORDS 64000
#define RECORD_HEAD_WORDS 6
#define RECORD_MAX_WORDS 10000 /* corosync-fplay stops at a larger record, so none is stored */

static uint32_t *ring;
static uint32_t ring_words, head, tail, used_words, sequence;

int _logsys_rec_init(unsigned int words)
{
	uint32_t *fresh;

	words = words > RING_MIN_WORDS ? words : RING_MIN_WORDS;
	if ((fresh = calloc(words, sizeof(*fresh))) == NULL)
		return -1;
	log_lock();
	free(ring);
	ring = fresh;
	ring_words = words;
	head = tail = used_words = 0;
	log_unlock();
	return 0;
}

static size_t words_for(size_t bytes) { return (bytes + 3) / 4; }

static void put_word(uint32_t word)
{
	ring[head] = word;
	head = head + 1 < ring_words ? head + 1 : 0;
}

static void put_field(const struct iovec *field)
{
	put_word((uint32_t)words_for(field->iov_len));
	for (size_t at = 0; at < field->iov_len; at += 4) {
		uint32_t word = 0;

		memcpy(&word, (const char *)field->iov_base + at, field->iov_len - at < 4 ? field->iov_len - at : 4);
		put_word(word);
	}
}

static struct iovec string_field(const char *text) { return (struct iovec){ (void *)text, strlen(text) + 1 }; }

void log_record(const struct log_origin *origin, const struct iovec *fields, int count)
{
	struct iovec all[3 + LOG_RECORD_FIELDS];
	size_t words = RECORD_HEAD_WORDS;
	uint64_t now;

	if (ring == NULL)
		return;
	all[0] = string_field(origin->subsys);
	all[1] = string_field(origin->file);
	all[2] = string_field(origin->function);
	memcpy(all + 3, fields, (size_t)count * sizeof(*fields));
	count += 3;
	for (int i = 0; i < count; i++)
		words += 1 + words_for(all[i].iov_len);
	if (words > RECORD_MAX_WORDS)
		return;
	while (ring_words - used_words <= words) { /* one word stays free, so that only an empty ring has head == tail */
		used_words -= ring[tail];
		tail = (uint32_t)(((uint64_t)tail + ring[tail]) % ring_words);
	}
	used_words += (uint32_t)words;
	now = (uint64_t)time(NULL);
	put_word((uint32_t)words);
	put_word(origin->id);
	put_word((uint32_t)origin->line);
	put_word(++sequence);
	put_word((uint32_t)now);
	put_word((uint32_t)(now >> 32));
	for (int i = 0; i < count; i++)
		put_field(&all[i]);
}

/* snapshot returns the content of the file, so that other threads can log while it is written. */
static uint32_t *snapshot(size_t *words)
{
	uint32_t *image = NULL;

	log_lock();
	*words = (size_t)ring_words + 4;
	if (ring == NULL) {
		errno = ENODATA;
	} else if ((image = malloc(*words * sizeof(*image))) != NULL) {
		image[0] = MAGIC;
		image[1] = ring_words;
		memcpy(image + 2, ring, ring_words * sizeof(*ring));
		image[*words - 2] = head;
		image[*words - 1] = tail;
	}
	log_unlock();
	return image;
}

int logsys_log_rec_store(const char *path)
{
	size_t words;
	uint32_t *image = snapshot(&words);
	int fd = image != NULL ? open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600) : -1, result = -1;
	FILE *file = fd >= 0 ? fdopen(fd, "w") : NULL;

	if (file != NULL) {
		size_t written = fwrite(image, sizeof(*image), words, file);

		result = fclose(file) == 0 && written == words ? 0 : -1;
	} else if (fd >= 0) {
		close(fd);
	}
	free(image);
	return result;
}
