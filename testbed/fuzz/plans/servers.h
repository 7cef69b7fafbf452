/* testbed/fuzz/plans/servers.h - how plans differ in a world whose guests boot images.
 *
 *     0 ── boots, set-up ──► begin ── operations, and faults ──► end of the window ── the list ──► end
 *
 * Such a run costs seconds, most of them for the boots. What is tested is the user's servers.
 *
 *  V1. All plans of a world are one run up to `begin`: they have one seed and the same settings.
 *  V2. They keep the kind of its end, so a plan is over when its workload is.
 *  V3. They draw only faults that a server should survive, and none that hits only a client.
 *  V4. A VM boots again when its node has power again, unless the scenario says otherwise.
 *  V5. Their text has the digest of each image.
 *  V6. Their faults begin at the fork and stay close together, for even idle servers are dear.
 *  V7. Each workload ends with a full checkup, unless the scenario says otherwise.
 *  V8. A disk of a node that is given by its size alone loses any part of what was not flushed. */
#ifndef ORRERY_TESTBED_SERVERS_H
#define ORRERY_TESTBED_SERVERS_H

#include "testbed/fuzz/plans/catalog.h"
#include "testbed/fuzz/plans/sketch.h"

#define SERVERS_ANSWERS_MAX 64U

/* What the run without faults has shown. Plain bytes, so that it goes through pipes. */
struct servers_window {
    sim_time begin, end, run_end;
    sim_time checkup_ns; /* that a plan must leave for the longest checkup */
    /* When changes were acknowledged: an even sample. A crash right then loses most. */
    sim_time answers[SERVERS_ANSWERS_MAX];
    uint32_t answer_count;
    char obstacle[160]; /* what did not work even then, or empty */
};

/* V4, V5, V7 and V8, on the sketch of this scenario. */
void servers_prepare(struct sketch *sketch, const struct scenario *scenario);
/* Whether an expectation is about more than actions, which are judged as soon as they end. */
bool servers_need_recovery(const struct scenario *scenario);
/* V2. Moves the end as it was written, for faults that last `overtime` beyond the window. */
void servers_set_end(struct sketch *sketch, const struct scenario_end *written, sim_time window_end,
                     sim_time overtime, sim_time recovery_ns, sim_time checkup_ns);

/* V3. Instead of the row's own. */
uint32_t servers_weight(const struct catalog_row *row);
/* V3. Whether it is a VM that only runs workloads for others, or a part of a node with only such VMs. */
bool servers_spare(const struct scenario *scenario, struct scenario_part part);

/* Whether it has an image and is not spared; and whether commands may be its store, besides its services. */
bool servers_include(const struct scenario *scenario, uint32_t vm);
bool servers_may_embed(const struct scenario *scenario, uint32_t vm);
/* Whether it is a server with a disk, and how many of those there are. All may stop at once. */
bool servers_keeps_data(const struct scenario *scenario, uint32_t vm);
uint32_t servers_stopped_together(const struct scenario *scenario);

#endif
