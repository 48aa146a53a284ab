/*
 * libconfdb: the object database of corosync 1.x, a tree of objects with keys.
 *
 * The older library has had several requests for one purpose. This one sends those without a limit of 256 bytes for a value. A
 * search is a number that the daemon gives with each object found, and the library keeps for the program.
 */
#define _GNU_SOURCE
#include <stdlib.h>

#include <corosync/confdb.h>

#include "confdb_reader.h"
#include "legacy.h"

enum {
	OBJECT_CREATE = 0, OBJECT_DESTROY = 1, OBJECT_FIND = 2, KEY_DELETE = 6, OBJECT_ITER = 7, OBJECT_PARENT_GET = 8, TRACK_START = 10,
	TRACK_STOP = 11, WRITE = 12, RELOAD = 13, KEY_INCREMENT = 15, KEY_DECREMENT = 16, OBJECT_NAME_GET = 20, KEY_ITER = 21,
	KEY_REPLACE = 22, KEY_GET = 23, KEY_CREATE = 24,
};
enum { KEY_CHANGED_OLD = 12, OBJECT_CREATED = 13, OBJECT_DESTROYED = 14, RELOADED = 22, KEY_CHANGED = 26 };

#define NAME_MOST 256   /* of mar_name_t: length, and 8 bytes later the name */
#define VALUE_MOST 256  /* that a program of 1.4 has room for, where it does not say how much */
#define ITER_HEAD 304   /* before the value of a key */
#define GET_HEAD 40
#define FIRST_ROOM 2048 /* for an answer with a value; it is asked for again if it is longer */

/* What a program is looking through, for each object and purpose. */
enum purpose { FINDING, WALKING, READING };

struct place {
	struct place *next;
	uint64_t object, at;
	enum purpose purpose;
	int begun;
};

struct state {
	confdb_callbacks_t callbacks;
	struct place *places; /* only grows, so it needs no lock. The daemon bounds the objects */
	struct reader *reader; /* in standalone mode; otherwise NULL */
};

_Static_assert(sizeof(struct state) <= sizeof(((struct shim *)0)->extra), "state fits");

static struct state *state_of(struct shim *o) { return (struct state *)&o->extra; }

static void release(struct shim *o)
{
	struct place *p, *next;

	for (p = state_of(o)->places; p != NULL; p = next) {
		next = p->next;
		free(p);
	}
	if (state_of(o)->reader != NULL)
		reader_stop(state_of(o)->reader);
}

static cs_error_t open_standalone(struct shim **o)
{
	struct reader *reader;
	cs_error_t error = reader_start(&reader);

	if (error != CS_OK)
		return error;
	error = shim_new(SHIM_CONFDB, o);
	if (error == CS_OK)
		state_of(*o)->reader = reader;
	else
		reader_stop(reader);
	return error;
}

/* need_daemon fails for a handle in standalone mode, which has no events. */
static cs_error_t need_daemon(confdb_handle_t handle)
{
	struct shim *o;
	cs_error_t error = shim_get(handle, SHIM_CONFDB, &o);

	if (error != CS_OK)
		return error;
	error = state_of(o)->reader != NULL ? CS_ERR_NOT_SUPPORTED : CS_OK;
	shim_put(o);
	return error;
}

EXPORT cs_error_t confdb_initialize(confdb_handle_t *handle, confdb_callbacks_t *callbacks)
{
	const char *readers = secure_getenv("COROSYNC_DEFAULT_CONFIG_IFACE");
	struct shim *o;
	cs_error_t error = readers != NULL && readers[0] != '\0' ? open_standalone(&o) : legacy_open(SHIM_CONFDB, &o);

	if (error != CS_OK)
		return error;
	if (callbacks != NULL)
		state_of(o)->callbacks = *callbacks;
	o->release = release;
	*handle = o->handle;
	shim_put(o);
	return CS_OK;
}

EXPORT cs_error_t confdb_finalize(confdb_handle_t handle) { return legacy_finalize(handle, SHIM_CONFDB); }

EXPORT cs_error_t confdb_fd_get(confdb_handle_t handle, int *fd)
{
	cs_error_t error = need_daemon(handle);

	return error == CS_OK ? shim_fd(handle, SHIM_CONFDB, fd) : error;
}

EXPORT cs_error_t confdb_context_get(confdb_handle_t handle, const void **context)
{
	return shim_context_get(handle, SHIM_CONFDB, (void **)context);
}

EXPORT cs_error_t confdb_context_set(confdb_handle_t handle, const void *context)
{
	return shim_context_set(handle, SHIM_CONFDB, context);
}

/* --- requests --- */

struct request {
	unsigned char head[552];
	size_t length;      /* of the head */
	struct iovec value; /* behind it, and 8 bytes more, as the size counts them */
};

/* begin starts a request about an object, or what is in the place of its handle. */
static void begin(struct request *r, uint32_t number, size_t length, uint64_t object)
{
	memset(r, 0, sizeof(*r));
	r->length = length;
	legacy_head(r->head, number, length);
	if (length >= 24)
		set64(r->head, 16, object);
}

/* name adds the name of a key or an object. */
static cs_error_t name(struct request *r, const void *text, size_t length)
{
	if (length > NAME_MOST)
		return CS_ERR_NAME_TOO_LONG;
	set16(r->head, 24, (uint16_t)length);
	memcpy(r->head + 32, text, length);
	return CS_OK;
}

static cs_error_t ask(confdb_handle_t handle, struct request *r, void *reply, size_t room, size_t least, struct core_call *call)
{
	static const unsigned char spare[8];
	struct iovec iov[3] = { { r->head, r->length }, r->value, { (void *)spare, sizeof(spare) } };
	unsigned int parts = r->value.iov_base != NULL ? 3 : 1;
	struct shim *o;
	cs_error_t error;

	if (r->value.iov_len > CORE_MAX_MESSAGE)
		return CS_ERR_TOO_BIG;
	if (parts == 3)
		set32(r->head, 0, (uint32_t)(r->length + r->value.iov_len + sizeof(spare)));
	if (need_daemon(handle) == CS_OK)
		return legacy_ask(handle, SHIM_CONFDB, iov, parts, reply, room, least, call);
	error = shim_get(handle, SHIM_CONFDB, &o);
	if (error != CS_OK)
		return error;
	call->out[0] = shim_bytes(reply, room);
	error = reader_ask(state_of(o)->reader, iov, parts, &call->out[0]);
	shim_put(o);
	return error == CS_OK && call->out[0].iov_len < least ? CS_ERR_LIBRARY : error;
}

/* tell is ask where the answer is an error only. */
static cs_error_t tell(confdb_handle_t handle, struct request *r)
{
	unsigned char reply[LEGACY_REPLY_HEAD];
	struct core_call call;

	return ask(handle, r, reply, sizeof(reply), sizeof(reply), &call);
}

/* fetch is ask for an answer with a value behind so many bytes, in memory that the caller frees if it is not NULL. */
static cs_error_t fetch(confdb_handle_t handle, struct request *r, size_t head, unsigned char **reply, struct core_call *call)
{
	size_t room = FIRST_ROOM;
	unsigned char *b;
	cs_error_t error;
	int keep;

	for (*reply = NULL; *reply == NULL; room = call->out[0].iov_len) {
		b = malloc(room);
		if (b == NULL)
			return CS_ERR_NO_MEMORY;
		pthread_cleanup_push(free, b);
		error = ask(handle, r, b, room, head, call);
		keep = error == CS_OK && call->out[0].iov_len <= room;
		pthread_cleanup_pop(!keep);
		if (error != CS_OK)
			return error;
		if (keep)
			*reply = b;
	}
	if (get32(*reply, head - 8) <= call->out[0].iov_len - head)
		return CS_OK;
	free(*reply);
	*reply = NULL;
	return CS_ERR_LIBRARY;
}

/* give hands a value on: in the caller's memory, or in new memory with a NUL behind it, which programs have always relied on. */
static cs_error_t give(const unsigned char *reply, size_t head, size_t most, void **value, size_t *length)
{
	size_t n = get32(reply, head - 8);

	if (n > most)
		return CS_ERR_TOO_BIG;
	if (*value == NULL) {
		*value = malloc(n + 1);
		if (*value == NULL)
			return CS_ERR_NO_MEMORY;
		((char *)*value)[n] = '\0';
	}
	memcpy(*value, reply + head, n);
	*length = n;
	return CS_OK;
}

/* --- objects --- */

EXPORT cs_error_t confdb_object_create(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *object_name,
	size_t object_name_len, hdb_handle_t *object_handle)
{
	unsigned char reply[32];
	struct core_call call;
	struct request r;
	cs_error_t error;

	begin(&r, OBJECT_CREATE, 288, parent_object_handle);
	error = name(&r, object_name, object_name_len);
	if (error == CS_OK)
		error = ask(handle, &r, reply, sizeof(reply), sizeof(reply), &call);
	if (error == CS_OK)
		*object_handle = get64(reply, 24);
	return error;
}

EXPORT cs_error_t confdb_object_destroy(confdb_handle_t handle, hdb_handle_t object_handle)
{
	struct request r;

	begin(&r, OBJECT_DESTROY, 24, object_handle);
	return tell(handle, &r);
}

EXPORT cs_error_t confdb_object_parent_get(confdb_handle_t handle, hdb_handle_t object_handle, hdb_handle_t *parent_object_handle)
{
	unsigned char reply[32];
	struct core_call call;
	struct request r;
	cs_error_t error;

	begin(&r, OBJECT_PARENT_GET, 24, object_handle);
	error = ask(handle, &r, reply, sizeof(reply), sizeof(reply), &call);
	if (error == CS_OK)
		*parent_object_handle = get64(reply, 24);
	return error;
}

/* name_at copies a name out of an answer. */
static cs_error_t name_at(const unsigned char *reply, size_t at, void *to, size_t *length)
{
	uint16_t n;

	memcpy(&n, reply + at, sizeof(n));
	if (n > NAME_MOST)
		return CS_ERR_LIBRARY;
	memcpy(to, reply + at + 8, n);
	*length = n;
	return CS_OK;
}

EXPORT cs_error_t confdb_object_name_get(confdb_handle_t handle, hdb_handle_t object_handle, char *object_name, size_t *object_name_len)
{
	unsigned char reply[288];
	struct core_call call;
	struct request r;
	cs_error_t error;

	begin(&r, OBJECT_NAME_GET, 24, object_handle);
	error = ask(handle, &r, reply, sizeof(reply), sizeof(reply), &call);
	return error == CS_OK ? name_at(reply, 24, object_name, object_name_len) : error;
}

/* --- searches --- */

/*
 * place_of finds where a program is with an object, for `make` also a new place. It counts for the caller's reference of the
 * connection only.
 */
static struct place *place_of(struct shim *o, enum purpose purpose, uint64_t object, int make)
{
	struct state *s = state_of(o);
	struct place *p, *first = __atomic_load_n(&s->places, __ATOMIC_ACQUIRE);

	for (p = first; p != NULL; p = p->next)
		if (p->object == object && p->purpose == purpose)
			return p;
	if (!make || (p = calloc(1, sizeof(*p))) == NULL)
		return NULL;
	p->object = object;
	p->purpose = purpose;
	p->next = first;
	while (!__atomic_compare_exchange_n(&s->places, &p->next, p, 0, __ATOMIC_RELEASE, __ATOMIC_RELAXED))
		;
	return p;
}

/* start begins anew, or ends for good. */
static cs_error_t start(confdb_handle_t handle, enum purpose purpose, uint64_t object, int begun)
{
	struct shim *o;
	struct place *p;
	cs_error_t error = shim_get(handle, SHIM_CONFDB, &o);

	if (error != CS_OK)
		return error;
	p = place_of(o, purpose, object, begun);
	if (p == NULL || (!begun && !p->begun)) {
		error = begun ? CS_ERR_NO_MEMORY : CS_ERR_LIBRARY;
	} else {
		p->at = 0;
		p->begun = begun;
	}
	shim_put(o);
	return error;
}

/* whereabouts reads the place, or with `move` writes it. */
static cs_error_t whereabouts(confdb_handle_t handle, enum purpose purpose, uint64_t object, uint64_t *at, int move)
{
	struct shim *o;
	struct place *p;
	cs_error_t error = shim_get(handle, SHIM_CONFDB, &o);

	if (error != CS_OK)
		return error;
	p = place_of(o, purpose, object, 0);
	if (p == NULL || !p->begun)
		error = CS_ERR_CONTEXT_NOT_FOUND;
	else if (move)
		p->at = *at;
	else
		*at = p->at;
	shim_put(o);
	return error;
}

EXPORT cs_error_t confdb_object_find_start(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return start(handle, FINDING, parent_object_handle, 1);
}

/* The daemon keeps nothing of a search, so the end of one is no matter of its. */
EXPORT cs_error_t confdb_object_find_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return start(handle, FINDING, parent_object_handle, 0);
}

EXPORT cs_error_t confdb_object_iter_start(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return start(handle, WALKING, parent_object_handle, 1);
}

EXPORT cs_error_t confdb_object_iter_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return start(handle, WALKING, parent_object_handle, 0);
}

EXPORT cs_error_t confdb_key_iter_start(confdb_handle_t handle, hdb_handle_t object_handle)
{
	return start(handle, READING, object_handle, 1);
}

EXPORT cs_error_t confdb_object_find(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *object_name,
	size_t object_name_len, hdb_handle_t *object_handle)
{
	unsigned char reply[40];
	struct core_call call;
	struct request r;
	cs_error_t error;
	uint64_t at = 0;

	begin(&r, OBJECT_FIND, 296, parent_object_handle);
	error = whereabouts(handle, FINDING, parent_object_handle, &at, 0);
	if (error == CS_OK)
		error = name(&r, object_name, object_name_len);
	if (error != CS_OK)
		return error;
	set64(r.head, 288, at);
	error = ask(handle, &r, reply, sizeof(reply), sizeof(reply), &call);
	if (error != CS_OK)
		return error;
	*object_handle = get64(reply, 24);
	at = get64(reply, 32);
	return whereabouts(handle, FINDING, parent_object_handle, &at, 1);
}

EXPORT cs_error_t confdb_object_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle, hdb_handle_t *object_handle,
	void *object_name, size_t *object_name_len)
{
	unsigned char reply[304];
	struct core_call call;
	struct request r;
	cs_error_t error;
	uint64_t at = 0;

	error = whereabouts(handle, WALKING, parent_object_handle, &at, 0);
	if (error != CS_OK)
		return error;
	begin(&r, OBJECT_ITER, 32, parent_object_handle);
	set64(r.head, 24, at);
	error = ask(handle, &r, reply, sizeof(reply), sizeof(reply), &call);
	if (error == CS_OK)
		error = name_at(reply, 24, object_name, object_name_len);
	if (error != CS_OK)
		return error;
	*object_handle = get64(reply, 288);
	at = get64(reply, 296);
	return whereabouts(handle, WALKING, parent_object_handle, &at, 1);
}

/* --- keys --- */

static cs_error_t create(confdb_handle_t handle, hdb_handle_t object, const void *key, size_t key_length, const void *value,
	size_t value_length, confdb_value_types_t type)
{
	struct request r;
	cs_error_t error;

	begin(&r, KEY_CREATE, 304, object);
	error = name(&r, key, key_length);
	if (error != CS_OK)
		return error;
	set32(r.head, 288, type);
	set32(r.head, 296, (uint32_t)value_length);
	r.value = shim_bytes(value_length > 0 ? value : "", value_length);
	return tell(handle, &r);
}

EXPORT cs_error_t confdb_key_create(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name, size_t key_name_len,
	const void *value, size_t value_len)
{
	return create(handle, parent_object_handle, key_name, key_name_len, value, value_len, CONFDB_VALUETYPE_ANY);
}

EXPORT cs_error_t confdb_key_create_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, const char *key_name,
	const void *value, size_t value_len, confdb_value_types_t type)
{
	return create(handle, parent_object_handle, key_name, strlen(key_name), value, value_len, type);
}

EXPORT cs_error_t confdb_key_delete(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name, size_t key_name_len,
	const void *value, size_t value_len)
{
	struct request r;
	cs_error_t error;

	(void)value; /* it was never compared */
	(void)value_len;
	begin(&r, KEY_DELETE, 552, parent_object_handle);
	error = name(&r, key_name, key_name_len);
	return error == CS_OK ? tell(handle, &r) : error;
}

EXPORT cs_error_t confdb_key_replace(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
	size_t key_name_len, const void *old_value, size_t old_value_len, const void *new_value, size_t new_value_len)
{
	struct request r;
	cs_error_t error;

	(void)old_value; /* nor was this one */
	(void)old_value_len;
	begin(&r, KEY_REPLACE, 296, parent_object_handle);
	error = name(&r, key_name, key_name_len);
	if (error != CS_OK)
		return error;
	set32(r.head, 288, (uint32_t)new_value_len);
	r.value = shim_bytes(new_value_len > 0 ? new_value : "", new_value_len);
	return tell(handle, &r);
}

static cs_error_t get(confdb_handle_t handle, hdb_handle_t object, const void *key, size_t key_length, size_t most, void **value,
	size_t *length, confdb_value_types_t *type)
{
	struct core_call call;
	struct request r;
	unsigned char *reply;
	cs_error_t error;

	begin(&r, KEY_GET, 288, object);
	error = name(&r, key, key_length);
	if (error == CS_OK)
		error = fetch(handle, &r, GET_HEAD, &reply, &call);
	if (error != CS_OK)
		return error;
	error = give(reply, GET_HEAD, most, value, length);
	if (error == CS_OK && type != NULL)
		*type = (confdb_value_types_t)get32(reply, 24);
	free(reply);
	return error;
}

EXPORT cs_error_t confdb_key_get(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name, size_t key_name_len,
	void *value, size_t *value_len)
{
	return get(handle, parent_object_handle, key_name, key_name_len, VALUE_MOST, &value, value_len, NULL);
}

EXPORT cs_error_t confdb_key_get_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, const char *key_name, void *value,
	size_t *value_len, confdb_value_types_t *type)
{
	return get(handle, parent_object_handle, key_name, strlen(key_name), VALUE_MOST, &value, value_len, type);
}

EXPORT cs_error_t confdb_key_get_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle, const char *key_name, void **value,
	size_t *value_len, confdb_value_types_t *type)
{
	return get(handle, parent_object_handle, key_name, strlen(key_name), SIZE_MAX, value, value_len, type);
}

static cs_error_t adjust(confdb_handle_t handle, uint32_t number, hdb_handle_t object, const void *key, size_t key_length,
	unsigned int *value)
{
	unsigned char reply[32];
	struct core_call call;
	struct request r;
	cs_error_t error;

	begin(&r, number, 288, object);
	error = name(&r, key, key_length);
	if (error == CS_OK)
		error = ask(handle, &r, reply, sizeof(reply), 28, &call);
	if (error == CS_OK)
		*value = get32(reply, 24);
	return error;
}

EXPORT cs_error_t confdb_key_increment(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
	size_t key_name_len, unsigned int *value)
{
	return adjust(handle, KEY_INCREMENT, parent_object_handle, key_name, key_name_len, value);
}

EXPORT cs_error_t confdb_key_decrement(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
	size_t key_name_len, unsigned int *value)
{
	return adjust(handle, KEY_DECREMENT, parent_object_handle, key_name, key_name_len, value);
}

/* iterate gives the next key. Its name gets a NUL. One whose value is too long is passed over, as in 1.4. */
static cs_error_t iterate(confdb_handle_t handle, hdb_handle_t object, char *key, size_t *key_length, size_t most, void **value,
	size_t *length, confdb_value_types_t *type)
{
	struct core_call call;
	struct request r;
	unsigned char *reply;
	cs_error_t error;
	uint64_t at = 0;

	error = whereabouts(handle, READING, object, &at, 0);
	if (error != CS_OK)
		return error;
	begin(&r, KEY_ITER, 32, object);
	set64(r.head, 24, at);
	error = fetch(handle, &r, ITER_HEAD, &reply, &call);
	if (error != CS_OK)
		return error;
	error = name_at(reply, 24, key, key_length);
	if (error == CS_OK) {
		key[*key_length] = '\0';
		error = give(reply, ITER_HEAD, most, value, length);
	}
	if (error == CS_OK && type != NULL)
		*type = (confdb_value_types_t)get32(reply, 288);
	free(reply);
	at++;
	whereabouts(handle, READING, object, &at, 1);
	return error;
}

EXPORT cs_error_t confdb_key_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle, void *key_name, size_t *key_name_len,
	void *value, size_t *value_len)
{
	return iterate(handle, parent_object_handle, key_name, key_name_len, VALUE_MOST, &value, value_len, NULL);
}

EXPORT cs_error_t confdb_key_iter_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, char *key_name, void *value,
	size_t *value_len, confdb_value_types_t *type)
{
	size_t length;

	return iterate(handle, parent_object_handle, key_name, &length, VALUE_MOST, &value, value_len, type);
}

EXPORT cs_error_t confdb_key_iter_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle, char *key_name, void **value,
	size_t *value_len, confdb_value_types_t *type)
{
	size_t length;

	return iterate(handle, parent_object_handle, key_name, &length, SIZE_MAX, value, value_len, type);
}

/* --- the file --- */

/* file asks for something to be done with the configuration file. The answer may have a text about what went wrong. */
static cs_error_t file(confdb_handle_t handle, struct request *r, char *error_text, size_t room)
{
	unsigned char reply[288] = { 0 };
	struct core_call call;
	cs_error_t error = ask(handle, r, reply, sizeof(reply), sizeof(reply), &call);
	char text[NAME_MOST + 1] = "";
	size_t n = 0;

	if (room == 0)
		return error;
	if (name_at(reply, 24, text, &n) == CS_OK)
		text[n] = '\0';
	if (n >= room)
		n = room - 1;
	memcpy(error_text, text, n);
	error_text[n] = '\0';
	return error;
}

EXPORT cs_error_t confdb_write(confdb_handle_t handle, char *error_text, size_t errbuf_len)
{
	struct request r;

	begin(&r, WRITE, 16, 0);
	return file(handle, &r, error_text, errbuf_len);
}

EXPORT cs_error_t confdb_reload(confdb_handle_t handle, int flush, char *error_text, size_t errbuf_len)
{
	struct request r;

	begin(&r, RELOAD, 32, 0);
	set32(r.head, 24, (uint32_t)flush);
	return file(handle, &r, error_text, errbuf_len);
}

/* --- changes --- */

EXPORT cs_error_t confdb_track_changes(confdb_handle_t handle, hdb_handle_t object_handle, unsigned int flags)
{
	struct request r;

	begin(&r, TRACK_START, 32, object_handle);
	set32(r.head, 24, flags);
	return tell(handle, &r);
}

EXPORT cs_error_t confdb_stop_track_changes(confdb_handle_t handle)
{
	struct request r;

	begin(&r, TRACK_STOP, 16, 0);
	return tell(handle, &r);
}

/* length_of is that of a name in an event, or more than any has. */
static size_t length_of(const unsigned char *m, size_t at)
{
	uint16_t n;

	memcpy(&n, m + at, sizeof(n));
	return n;
}

static cs_error_t key_changed(struct shim *o, const unsigned char *m, uint64_t size)
{
	size_t object = length_of(m, 48), key = length_of(m, 312);
	size_t value = get32(m, 8) == KEY_CHANGED ? get32(m, 576) : length_of(m, 576);

	if (object > NAME_MOST || key > NAME_MOST || value > size - 584)
		return CS_ERR_LIBRARY;
	/* The two handles change places on their way, as in 1.4: programs have learned to live with it. */
	if (state_of(o)->callbacks.confdb_key_change_notify_fn != NULL)
		state_of(o)->callbacks.confdb_key_change_notify_fn(o->handle, (confdb_change_type_t)get64(m, 24), get64(m, 40), get64(m, 32),
			m + 56, object, m + 320, key, m + 584, value);
	return CS_OK;
}

static cs_error_t deliver(struct shim *o, struct core_event *e)
{
	const confdb_callbacks_t *callbacks = &state_of(o)->callbacks;
	const unsigned char *m = (const unsigned char *)e->data;
	uint64_t size = e->length;

	switch (get32(m, 8)) {
	case KEY_CHANGED_OLD:
	case KEY_CHANGED:
		return size >= 592 ? key_changed(o, m, size) : CS_ERR_LIBRARY;
	case OBJECT_CREATED:
		if (size < 304 || length_of(m, 40) > NAME_MOST)
			return CS_ERR_LIBRARY;
		if (callbacks->confdb_object_create_change_notify_fn != NULL)
			callbacks->confdb_object_create_change_notify_fn(o->handle, get64(m, 32), get64(m, 24), m + 48, length_of(m, 40));
		return CS_OK;
	case OBJECT_DESTROYED:
		if (size < 296 || length_of(m, 32) > NAME_MOST)
			return CS_ERR_LIBRARY;
		if (callbacks->confdb_object_delete_change_notify_fn != NULL)
			callbacks->confdb_object_delete_change_notify_fn(o->handle, get64(m, 24), m + 40, length_of(m, 32));
		return CS_OK;
	case RELOADED:
		if (size < 28)
			return CS_ERR_LIBRARY;
		if (callbacks->confdb_reload_notify_fn != NULL)
			callbacks->confdb_reload_notify_fn(o->handle, (confdb_reload_type_t)get32(m, 24));
		return CS_OK;
	}
	return CS_ERR_LIBRARY;
}

EXPORT cs_error_t confdb_dispatch(confdb_handle_t handle, cs_dispatch_flags_t dispatch_types)
{
	cs_error_t error = need_daemon(handle);

	return error == CS_OK ? shim_dispatch(handle, SHIM_CONFDB, dispatch_types, deliver) : error;
}
