/* SPDX-License-Identifier: BSD-3-Clause */

/* Intrusive, circular, doubly linked lists. The head is a node that belongs to no element. */
#ifndef LIST_H_DEFINED
#define LIST_H_DEFINED

#include <stddef.h>

struct list_head {
	struct list_head *next;
	struct list_head *prev;
};

/** Defines an empty list. */
#define DECLARE_LIST_INIT(head) struct list_head head = { &(head), &(head) }

/** Returns the element of the given type whose member `field` is this node. */
#define list_entry(node, type, field) ((type *)(void *)((char *)(node) - offsetof(type, field)))

/* Private: makes two nodes neighbours. */
static inline void list_link_(struct list_head *left, struct list_head *right)
{
	left->next = right;
	right->prev = left;
}

static inline void list_init(struct list_head *head) { list_link_(head, head); }

static inline int list_empty(const struct list_head *head) { return head->next == head; }

/** Inserts a node at the front. */
static inline void list_add(struct list_head *node, struct list_head *head)
{
	list_link_(node, head->next);
	list_link_(head, node);
}

/** Inserts a node at the back. */
static inline void list_add_tail(struct list_head *node, struct list_head *head) { list_add(node, head->prev); }

/** Removes a node. Its own pointers are unchanged. */
static inline void list_del(struct list_head *node) { list_link_(node->prev, node->next); }

/** Moves all nodes of `from` to the front of `head`. Initialize `from` before using it again. */
static inline void list_splice(struct list_head *from, struct list_head *head)
{
	if (list_empty(from))
		return;
	list_link_(from->prev, head->next);
	list_link_(head, from->next);
}

#endif /* LIST_H_DEFINED */
