/* language/state_changes.h - compares the blemishes (state.h) of two exports of a cluster.
 *
 *  C1. Free space and the age of a replica are worse if they differ by more than a tenth.
 *  C2. A blemish is mended only if its part still exists, and if the later export has read states as
 *      the earlier one has. */
#ifndef ORRERY_LANGUAGE_STATE_CHANGES_H
#define ORRERY_LANGUAGE_STATE_CHANGES_H

#include "language/state.h"

/* The changes are told in this order. */
enum state_change_kind { STATE_NEW, STATE_WORSE, STATE_MENDED, STATE_UNREAD, STATE_CHANGE_KINDS };

struct state_change {
    enum state_change_kind kind;
    const char *text;
};

struct state_changes {
    struct state_change *items; /* In the order of their kinds. */
    uint32_t count, unchanged_count;
};

/* What was wrong in the earlier export. Its blemishes need only `part_name`, `key`, `figure`,
 * `brief` and `mended`. */
struct earlier_state {
    struct blemishes blemishes;
    const char *exported; /* May be NULL. */
};

/* Compares an earlier state with `present`, which are blemishes of `scenario`. */
struct state_changes state_changes_of(struct arena *arena, struct earlier_state earlier,
                                      const struct scenario *scenario, struct blemishes present);
/* Returns a change as a line, such as "mended    hv4 is no longer paused". */
const char *state_change_line(struct arena *arena, struct state_change change);

#endif
