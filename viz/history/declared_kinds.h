/* viz/history/declared_kinds.h - the field names of each kind of record in this release.
 *
 * A recording of another release may have other fields, or another order. */
#ifndef ORRERY_VIZ_HISTORY_DECLARED_KINDS_H
#define ORRERY_VIZ_HISTORY_DECLARED_KINDS_H

#include "sim/recording/record.h"

struct declared_kind {
    const char *name;
    const char *fields[RECORD_VALUES_MAX]; /* Unused entries are NULL. */
};

/* Finds a kind of record by name. Returns NULL for a kind that is not Orrery's own. */
const struct declared_kind *declared_kind_find(const char *name);

#endif
