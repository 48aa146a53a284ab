/*
 * The object database of corosync 1.x, as far as plug-ins read it: the configuration file as a tree. A
 * handle is a place in one table.
 */
#include <stdlib.h>
#include <string.h>

#include "host.h"
#include "plugin.h"

struct key {
	char *name, *value;
	size_t name_length, length;
};

static struct object {
	uint64_t parent;
	char *name;
	size_t length;
	struct key *keys;
	size_t count;
} *objects; /* the root is the first */
static size_t object_count;

static struct find {
	uint64_t parent, next;
	char *name; /* NULL: all */
	size_t length;
} *finds;
static size_t find_count;

static void *copy(const void *from, size_t length)
{
	char *to = malloc(length + 1);

	if (to == NULL)
		abort();
	memcpy(to, from, length);
	to[length] = 0;
	return to;
}

static void *grow(void *list, size_t count, size_t size)
{
	list = realloc(list, (count + 1) * size);
	if (list == NULL)
		abort();
	memset((char *)list + count * size, 0, size);
	return list;
}

static struct object *object_of(uint64_t handle)
{
	handle = handle == OBJECT_PARENT_HANDLE ? 0 : handle;
	return handle < object_count ? &objects[handle] : NULL;
}

int object_create(uint64_t parent, uint64_t *out, const void *name, size_t length)
{
	if (object_of(parent) == NULL && object_count > 0)
		return -1;
	objects = grow(objects, object_count, sizeof *objects);
	objects[object_count].parent = parent == OBJECT_PARENT_HANDLE ? 0 : parent;
	objects[object_count].name = copy(name, length);
	objects[object_count].length = length;
	*out = object_count++;
	return 0;
}

int object_key_create(uint64_t object, const void *key, size_t key_length, const void *value, size_t length)
{
	struct object *o = object_of(object);
	struct key *k;

	if (o == NULL)
		return -1;
	o->keys = grow(o->keys, o->count, sizeof *o->keys);
	k = &o->keys[o->count++];
	k->name = copy(key, key_length);
	k->name_length = strnlen(k->name, key_length); /* some count the NUL at the end */
	k->value = copy(value, length);
	k->length = length;
	return 0;
}

int object_key_get(uint64_t object, const void *key, size_t key_length, void **value, size_t *length)
{
	struct object *o = object_of(object);
	size_t i;

	key_length = strnlen(key, key_length);
	for (i = 0; o != NULL && i < o->count; i++)
		if (o->keys[i].name_length == key_length && memcmp(o->keys[i].name, key, key_length) == 0) {
			*value = o->keys[i].value;
			if (length != NULL)
				*length = o->keys[i].length;
			return 0;
		}
	return -1;
}

int object_find_create(uint64_t parent, const void *name, size_t length, uint64_t *find)
{
	if (object_of(parent) == NULL)
		return -1;
	finds = grow(finds, find_count, sizeof *finds);
	finds[find_count].parent = parent == OBJECT_PARENT_HANDLE ? 0 : parent;
	finds[find_count].name = length > 0 ? copy(name, length) : NULL;
	finds[find_count].length = length;
	finds[find_count].next = 1;
	*find = find_count++;
	return 0;
}

int object_find_next(uint64_t find, uint64_t *out)
{
	struct find *f = find < find_count ? &finds[find] : NULL;

	while (f != NULL && f->next < object_count) {
		uint64_t i = f->next++;

		if (objects[i].parent == f->parent &&
		    (f->name == NULL || (objects[i].length == f->length && memcmp(objects[i].name, f->name, f->length) == 0))) {
			*out = i;
			return 0;
		}
	}
	return -1;
}

int object_find_destroy(uint64_t find)
{
	if (find >= find_count)
		return -1;
	free(finds[find].name);
	finds[find].name = NULL;
	finds[find].next = object_count;
	if (find == find_count - 1)
		find_count--;
	return 0;
}

int object_parent_get(uint64_t object, uint64_t *parent)
{
	struct object *o = object_of(object);

	if (o == NULL)
		return -1;
	*parent = o->parent;
	return 0;
}

int object_name_get(uint64_t object, char *name, size_t *length)
{
	struct object *o = object_of(object);

	if (o == NULL)
		return -1;
	memcpy(name, o->name, o->length);
	*length = o->length;
	return 0;
}

/* configuration_load stores the body of TO_START. It returns -1 if that is malformed. */
int configuration_load(const char *tree, size_t length)
{
	const char *end = tree + length;
	struct statement s;
	uint64_t at;

	object_create(0, &at, "", 0);
	while ((size_t)(end - tree) >= sizeof s) {
		memcpy(&s, tree, sizeof s);
		tree += sizeof s;
		if ((uint64_t)s.name_length + s.value_length > (size_t)(end - tree))
			return -1;
		if (s.kind == STATEMENT_KEY)
			object_key_create(at, tree, s.name_length, tree + s.name_length, s.value_length);
		else if (s.kind == STATEMENT_OPEN)
			object_create(at, &at, tree, s.name_length);
		else if (s.kind == STATEMENT_CLOSE)
			at = objects[at].parent;
		else
			return -1;
		tree += s.name_length + s.value_length;
	}
	return tree == end ? 0 : -1;
}
