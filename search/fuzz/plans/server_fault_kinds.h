/* search/fuzz/plans/server_fault_kinds.h - the kinds of faults from which pairs are made (server_pairs.h).
 *
 * A new row is both an event and a fault of pairs. Nothing else has to know it. */
#ifndef ORRERY_SEARCH_SERVER_FAULT_KINDS_H
#define ORRERY_SEARCH_SERVER_FAULT_KINDS_H

#include "search/fuzz/plans/catalog.h"

enum server_fault_trait {
    KIND_STOPS_SERVICES = 1 << 0, /* They start again when it ends, and recover. */
    KIND_STOPS_GUEST = 1 << 1,
    KIND_IS_SILENCE = 1 << 2, /* Others notice it only by a timeout, so it outlasts the lease. */
    KIND_HARMS_DATA = 1 << 3, /* It loses or refuses writes. */
    KIND_NEEDS_SERVICES = 1 << 4,
    KIND_NEEDS_DISK = 1 << 5,
    KIND_NEEDS_PEERS = 1 << 6, /* It needs replicated servers, which only a run shows. */
};

struct server_fault_kind {
    const char *name;
    const char *row;         /* The row of the catalog that strikes one member. */
    const char *row_for_all; /* The one that strikes all, or NULL. */
    uint32_t traits;
    /* From 1 to 4, how soon the kind is tried in each part of a pair; 0 for never. A good event leaves
     * unusual state behind, and a good fault makes a server depend on its state. */
    uint32_t event_weight, fault_weight;
};

#define SERVER_FAULT_KILL 0U /* The index of that kind. */

extern const struct server_fault_kind server_fault_kinds[];
extern const uint32_t server_fault_kind_count;

/* Returns a bit for each kind that some server of the scenario can suffer. */
uint32_t server_fault_kinds_of(const struct scenario *scenario);
/* Returns whether the VM can suffer this kind. */
bool server_fault_kind_fits(const struct server_fault_kind *kind, const struct scenario *scenario,
                            uint32_t vm);

#endif
