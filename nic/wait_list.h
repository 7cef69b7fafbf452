/* nic/wait_list.h - an intrusive FIFO whose members can be removed at any position. */
#ifndef ORRERY_NIC_WAIT_LIST_H
#define ORRERY_NIC_WAIT_LIST_H

#include <stddef.h>

/* A node of a circular list: either the head, whose owner is NULL, or a member. */
struct wait_list {
    struct wait_list *next, *previous;
    void *owner;
};

static inline void wait_list_init(struct wait_list *head)
{
    *head = (struct wait_list){head, head, NULL};
}

/* Returns the owner of the member that follows `at` (the head or a member), or NULL at the end. */
static inline void *wait_list_next(const struct wait_list *at)
{
    return at->next->owner;
}

static inline void wait_list_append(struct wait_list *head, struct wait_list *member, void *owner)
{
    *member = (struct wait_list){head, head->previous, owner};
    head->previous->next = member;
    head->previous = member;
}

static inline void wait_list_remove(struct wait_list *member)
{
    member->previous->next = member->next;
    member->next->previous = member->previous;
}

#endif
