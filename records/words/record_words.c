#include "records/words/record_words.h"

#include "records/words/rows.h"
#include "sim/basics.h"

#include <string.h>

static const struct record_words *const tables[] = {
    cluster_rows,   guests_rows,  migration_rows, net_rows, replica_rows, run_rows,
    snapshots_rows, storage_rows, traffic_rows,   vms_rows, volumes_rows,
};

const struct record_words *record_words_at(uint32_t index)
{
    for (size_t i = 0; i < ARRAY_LENGTH(tables); i++) {
        for (const struct record_words *row = tables[i]; row->kind != NULL; row++) {
            if (index-- == 0) {
                return row;
            }
        }
    }
    return NULL;
}

const struct record_words *record_words_find(const char *kind)
{
    for (size_t i = 0; i < ARRAY_LENGTH(tables); i++) {
        for (const struct record_words *row = tables[i]; row->kind != NULL; row++) {
            if (strcmp(row->kind, kind) == 0) {
                return row;
            }
        }
    }
    return NULL;
}
