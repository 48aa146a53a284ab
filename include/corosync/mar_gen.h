/* SPDX-License-Identifier: BSD-3-Clause */

/* Fixed-size types for messages. Each swab_ function reverses the byte order of its argument in place. */
#ifndef MAR_GEN_H_DEFINED
#define MAR_GEN_H_DEFINED

#include <stdint.h>
#include <string.h>

#include <corosync/coroipc_types.h>
#include <corosync/corotypes.h>
#include <corosync/swab.h>

#define MAR_INTEGER_(name, type, swap) \
	typedef type name; \
	static inline void swab_##name(name *value) { *value = (name)swap(*value); }

MAR_INTEGER_(mar_int8_t, int8_t, +)
MAR_INTEGER_(mar_uint8_t, uint8_t, +)
MAR_INTEGER_(mar_int16_t, int16_t, swab16)
MAR_INTEGER_(mar_uint16_t, uint16_t, swab16)
MAR_INTEGER_(mar_int32_t, int32_t, swab32)
MAR_INTEGER_(mar_uint32_t, uint32_t, swab32)
MAR_INTEGER_(mar_int64_t, int64_t, swab64)
MAR_INTEGER_(mar_uint64_t, uint64_t, swab64)
MAR_INTEGER_(mar_size_t, uint64_t, swab64)
MAR_INTEGER_(mar_invocation_t, uint64_t, swab64)
MAR_INTEGER_(mar_time_t, uint64_t, swab64)

#undef MAR_INTEGER_

typedef enum { MAR_FALSE, MAR_TRUE } mar_bool_t;

/* Values of mar_time_t, which counts nanoseconds. */
#define MAR_TIME_BEGIN 0ULL
#define MAR_TIME_END INT64_MAX
#define MAR_TIME_MAX CS_TIME_END
#define MAR_TIME_UNKNOWN (1ULL << 63)
#define MAR_TIME_ONE_MICROSECOND 1000ULL
#define MAR_TIME_ONE_MILLISECOND (1000 * MAR_TIME_ONE_MICROSECOND)
#define MAR_TIME_ONE_SECOND (1000 * MAR_TIME_ONE_MILLISECOND)
#define MAR_TIME_ONE_MINUTE (60 * MAR_TIME_ONE_SECOND)
#define MAR_TIME_ONE_HOUR (60 * MAR_TIME_ONE_MINUTE)
#define MAR_TIME_ONE_DAY (24 * MAR_TIME_ONE_HOUR)

#define MAR_TRACK_CURRENT CS_TRACK_CURRENT
#define MAR_TRACK_CHANGES CS_TRACK_CHANGES
#define MAR_TRACK_CHANGES_ONLY CS_TRACK_CHANGES_ONLY

/** A cs_name_t with the same layout on all architectures. */
typedef struct {
	mar_uint16_t length __attribute__((aligned(8)));
	mar_uint8_t value[CS_MAX_NAME_LENGTH] __attribute__((aligned(8)));
} mar_name_t;

/** Returns the text of a name. It ends with a NUL only if the sender has stored one. */
static inline const char *get_mar_name_t(const mar_name_t *name) { return (const char *)name->value; }

/** Returns nonzero if two names are equal. */
static inline int mar_name_match(const mar_name_t *a, const mar_name_t *b)
{
	return a->length == b->length && strncmp(get_mar_name_t(a), get_mar_name_t(b), a->length) == 0;
}

static inline void marshall_to_mar_name_t(mar_name_t *to, const cs_name_t *from)
{
	memcpy(to->value, from->value, sizeof(to->value));
	to->length = from->length;
}

static inline void marshall_from_mar_name_t(cs_name_t *to, const mar_name_t *from)
{
	memcpy(to->value, from->value, sizeof(to->value));
	to->length = from->length;
}

static inline void swab_mar_name_t(mar_name_t *name) { name->length = swab16(name->length); }

static inline void swab_coroipc_request_header_t(coroipc_request_header_t *header)
{
	header->id = (int)swab32(header->id);
	header->size = (int)swab32(header->size);
}

#endif /* MAR_GEN_H_DEFINED */
