/* cluster/storage/lun_record.c - encodes the record of a LUN's owner, and applies its rules. */
#include "cluster/storage/lun_record.h"

#define MARK_SHIFT     58u
#define STANDING_SHIFT 55u
#define NODE_SHIFT     40u
#define VM_SHIFT       25u
#define STANDING_MASK  7u
#define NUMBER_MASK    0x7fffu
#define EPOCH_MASK     ((1u << VM_SHIFT) - 1)

uint64_t lun_record_key(struct lun_record record)
{
    return UINT64_C(1) << MARK_SHIFT | (uint64_t)record.standing << STANDING_SHIFT |
           (uint64_t)record.node << NODE_SHIFT | (uint64_t)record.vm << VM_SHIFT |
           (record.epoch & EPOCH_MASK);
}

bool lun_is_record_key(uint64_t key)
{
    return key >> MARK_SHIFT == 1 && (key >> STANDING_SHIFT & STANDING_MASK) <= LUN_IN_DOUBT;
}

struct lun_record lun_record_of(uint64_t key)
{
    if (!lun_is_record_key(key)) {
        return (struct lun_record){key == 0 ? LUN_UNRESERVED : LUN_OCCUPIED, .vm = LUN_NO_VM};
    }
    return (struct lun_record){.standing =
                                   (enum lun_standing)(key >> STANDING_SHIFT & STANDING_MASK),
                               .node = (uint32_t)(key >> NODE_SHIFT) & NUMBER_MASK,
                               .vm = (uint32_t)(key >> VM_SHIFT) & NUMBER_MASK,
                               .epoch = (uint32_t)key & EPOCH_MASK};
}

/* ---- the verdict ---- */

static bool was_owner(const struct lun_applicant *a)
{
    return a->own.standing == LUN_OCCUPIED && a->own.node == a->node;
}

static bool is_migrating(const struct lun_applicant *a)
{
    return a->purpose == LUN_TO_ARRIVE || a->purpose == LUN_TO_RETURN;
}

/* Decides about a LUN for which the array has no record (R5). */
static enum lun_decision judge_unreserved(const struct lun_applicant *a)
{
    if (a->purpose == LUN_TO_KEEP && !a->needs.is_in_use) {
        return LUN_REFUSE;
    }
    return is_migrating(a) || !a->is_contested ? LUN_TAKE : LUN_CHALLENGE;
}

/* Decides about a CLAIMED record (R3). */
static enum lun_decision judge_claimed(const struct lun_applicant *a, struct lun_record found)
{
    if (found.node == a->node || is_migrating(a) || (was_owner(a) && a->needs.has_residents)) {
        return LUN_TAKE;
    }
    if (a->purpose == LUN_TO_KEEP) {
        return LUN_REFUSE;
    }
    return found.vm == a->vm ? LUN_TAKE : LUN_CHALLENGE;
}

static bool may_end_transit(const struct lun_applicant *a, struct lun_record found)
{
    if (is_migrating(a)) {
        return a->named != LUN_TIE_NONE;
    }
    if (a->named >= LUN_TIE_HERE) {
        return a->purpose != LUN_TO_KEEP || !a->has_lost;
    }
    /* The target of a migration that has ended did not need the LUN, or it would have it by now. */
    bool is_left_over = a->own.standing == LUN_IN_DOUBT && a->own.vm == found.vm;
    return found.node == a->node && (is_left_over || (a->purpose == LUN_TO_KEEP && a->holds));
}

/* Returns whether the applicant may replace an OCCUPIED record (R1). A source that crashes after
 * its commit point leaves such a record. */
static bool may_end_occupation(const struct lun_applicant *a, struct lun_record found)
{
    if (found.node == a->node) {
        return true;
    }
    if (is_migrating(a)) {
        return a->purpose == LUN_TO_ARRIVE ? a->named != LUN_TIE_NONE : found.vm == a->vm;
    }
    if (a->holds || a->has_lost) { /* R4, R5: a former owner was faster to put its copy back */
        return was_owner(a) && found.node != 0 && found.epoch < a->own.epoch;
    }
    return a->named == LUN_TIE_RUNS; /* Other software has moved the VM here. */
}

/* Returns whether the applicant may replace an ASKED_FOR record (R2). The node that asked may
 * have died or given up, and nothing depends on the record yet. */
static bool may_end_offer(const struct lun_applicant *a, struct lun_record found)
{
    return a->purpose == LUN_TO_START || a->purpose == LUN_TO_FORCE ||
           (found.node == a->node && a->purpose != LUN_TO_KEEP) || may_end_transit(a, found);
}

enum lun_decision lun_judge(const struct lun_applicant *applicant, struct lun_record found)
{
    switch (found.standing) {
    case LUN_UNRESERVED:
        return judge_unreserved(applicant);
    case LUN_VACANT:
        return applicant->purpose != LUN_TO_KEEP || applicant->needs.has_residents ? LUN_TAKE
                                                                                   : LUN_REFUSE;
    case LUN_CLAIMED:
        return judge_claimed(applicant, found);
    case LUN_ASKED_FOR:
        return may_end_offer(applicant, found) ? LUN_TAKE : LUN_REFUSE;
    case LUN_IN_TRANSIT:
        return may_end_transit(applicant, found) ? LUN_TAKE : LUN_REFUSE;
    case LUN_OCCUPIED:
        return may_end_occupation(applicant, found) ? LUN_TAKE
               : applicant->purpose == LUN_TO_START ? LUN_ASK
               : applicant->purpose == LUN_TO_FORCE ? LUN_DEMAND
                                                    : LUN_REFUSE;
    case LUN_IN_DOUBT:
        break;
    }
    return LUN_REFUSE;
}

/* ---- the next record ---- */

/* Returns the standing of the applicant's new record. Until an arriving VM belongs to this node
 * permanently, its source must be able to take the LUN back. */
static enum lun_standing next_standing(const struct lun_applicant *a, struct lun_record found)
{
    bool is_free = found.standing == LUN_VACANT || found.standing == LUN_CLAIMED;
    if (found.standing == LUN_OCCUPIED && found.node == a->node) {
        return LUN_OCCUPIED;
    }
    if (a->purpose == LUN_TO_ARRIVE) {
        return is_free ? LUN_OCCUPIED : LUN_IN_TRANSIT;
    }
    if (a->purpose == LUN_TO_KEEP && found.standing == LUN_IN_TRANSIT) {
        bool is_ours = !a->holds || a->named >= LUN_TIE_HERE || a->needs.has_instance;
        return is_ours ? LUN_OCCUPIED : LUN_IN_TRANSIT;
    }
    bool is_for_others = a->purpose == LUN_TO_FILL || (a->purpose == LUN_TO_KEEP && is_free);
    return is_for_others && !a->needs.has_residents ? LUN_CLAIMED : LUN_OCCUPIED;
}

struct lun_record lun_successor(const struct lun_applicant *applicant, struct lun_record found)
{
    uint32_t epoch = found.epoch > applicant->own.epoch ? found.epoch : applicant->own.epoch;
    struct lun_record next = {.standing = next_standing(applicant, found),
                              .node = applicant->node,
                              .vm = applicant->vm != LUN_NO_VM ? applicant->vm : found.vm,
                              .epoch = epoch + (found.node != applicant->node)};
    if (next.standing == LUN_OCCUPIED && applicant->needs.name != LUN_NO_VM) {
        next.vm = applicant->needs.name;
    } else if (next.standing == LUN_IN_TRANSIT && applicant->named != LUN_TIE_NONE) {
        next.vm = found.vm;
    }
    return next;
}
