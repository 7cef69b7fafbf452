/* cluster/base/member_set.h - the most members of a cluster, and sets of members.
 *
 *  S1. A set has bit N for member N. A record holds it in one field, which is negative if the set
 *      has the last member.
 *  S2. Messages and stored objects have a *narrow* format for the first MEMBERS_NARROW members, and a
 *      *wide* one for all. Each is written in the narrow format if that can hold it, so a small
 *      cluster has no wide ones. */
#ifndef ORRERY_CLUSTER_BASE_MEMBER_SET_H
#define ORRERY_CLUSTER_BASE_MEMBER_SET_H

#include <stdint.h>

#define MEMBERS_MAX    64U
#define MEMBERS_NARROW 16U

typedef uint64_t member_set;

#define MEMBER_SET_ALL UINT64_MAX

/* Returns the set of one member. It is empty for a number that stands for no member. */
static inline member_set member_set_of(uint32_t member)
{
    return member < MEMBERS_MAX ? (member_set)1 << member : 0;
}

/* Returns the set of the members whose numbers are below `count`. */
static inline member_set member_set_below(uint32_t count)
{
    return member_set_of(count) - 1;
}

static inline bool member_set_has(member_set set, uint32_t member)
{
    return (set & member_set_of(member)) != 0;
}

static inline uint32_t member_set_size(member_set set)
{
    return (uint32_t)__builtin_popcountll(set);
}

/* Returns the member with the lowest number. The set must not be empty. */
static inline uint32_t member_set_first(member_set set)
{
    return (uint32_t)__builtin_ctzll(set);
}

/* Returns how many members the formats of a cluster with `count` members have room for (S2). */
static inline uint32_t members_width(uint32_t count)
{
    return count <= MEMBERS_NARROW ? MEMBERS_NARROW : MEMBERS_MAX;
}

#endif
