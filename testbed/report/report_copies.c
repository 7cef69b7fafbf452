/* testbed/report/report_copies.c - says when a long copy is limited by its depth, and not by its disk. */
#include "san/disk/disk.h"
#include "testbed/judge/judge_item.h"
#include "testbed/language/action.h"
#include "testbed/language/scale.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/language/schema_maps.h"
#include "testbed/report/report_private.h"
#include "testbed/report/teller.h"

#include <string.h>

#define LONG_NS (30 * SIM_S)

static const struct copy_kind {
    const char *word, *noun;
    int64_t piece_bytes, usual_depth;
    int64_t requests; /* that a piece makes one after the other, at least */
} kinds[] = {
    {"backup", "backup", 256 * KIB, 1, 1},
    {"move-storage", "storage move", 256 * KIB, 4, 1},
    {"live-migrate", "storage move", 256 * KIB, 4, 1},
    {"export", "export", MIB, 1, 1},
    {"import", "import", MIB, 1, 1},
    {"restore", "restore", MIB, 1, 1},
    {"delete-snapshot", "merge", MIB, 1, 2},
    {"snapshot", "saved memory", MIB, 4, 1},
    {"apply-snapshot", "saved memory", MIB, 4, 1},
    {"quick-migrate", "saved memory", MIB, 4, 1},
};

/* What a copy works on. */
struct source {
    const char *name;
    struct scenario_place place;
    uint32_t node;
};

static int64_t quantity_of(const struct scenario_item *item, const char *key)
{
    const int64_t *value = scale_item_argument(item, key, SCHEMA_QUANTITY);
    return value != NULL && *value > 0 ? *value : 0;
}

/* Without a name if there is none. */
static struct source source_of(const struct scenario *scenario, const struct scenario_item *item)
{
    const uint32_t *volume = scale_item_argument(item, "volume", SCHEMA_INDEX);
    const int *by_array = scale_item_argument(item, "snapshot", SCHEMA_CHOICE);
    const uint32_t vm = scale_item_vm(scenario, item);
    if (volume != NULL && (by_array == NULL || *by_array == 0)) {
        const struct scenario_volume *own = scenario->volumes[*volume];
        return (struct source){own->name, scenario_volume_place(scenario, own),
                               scenario->clusters[own->cluster].nodes.items[0].index};
    }
    if (vm != SIM_NONE && scenario->vms[vm].disk_count > 0) {
        const struct scenario_vm *own = &scenario->vms[vm];
        return (struct source){own->label.shown, scenario_place_of(scenario, own->disks),
                               own->node};
    }
    return (struct source){0};
}

/* By the data sheet of the disk; 0 where that, the network or `rate` would not allow twice as much. */
static int64_t limit_bps(const struct scenario *scenario, const struct scenario_item *item,
                         struct scenario_place place, const struct copy_kind *kind, int64_t depth)
{
    const uint32_t index = scenario_place_is_mirror(place)
                               ? scenario->clusters[place.server.index].pool.disks.items[0].index
                               : place.disk;
    if (index == SIM_NONE || scenario->disks[index]->latency_ns <= 0) {
        return 0;
    }
    const struct scenario_disk *disk = scenario->disks[index];
    const int64_t bits = 8 * kind->piece_bytes / kind->requests;
    const int64_t others[] = {
        disk->throughput_bps > 0 ? disk->throughput_bps
                                 : 8 * (int64_t)disk_models[disk->model].read_rate,
        disk->iops > 0 ? disk->iops * bits : 0, place.is_remote ? scale_host_bps(scenario) : 0,
        quantity_of(item, "rate")};
    int64_t bps = depth * bits * SIM_S / disk->latency_ns;
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        bps = others[i] > 0 && others[i] < 2 * bps ? 0 : bps;
    }
    return bps;
}

static void tell_limit(const struct teller *teller, const struct scenario_item *item,
                       const struct copy_kind *kind)
{
    const struct source source = source_of(teller->scenario, item);
    if (source.name == NULL) {
        return;
    }
    const int64_t of_node = teller->scenario->nodes[source.node].copy_depth;
    const int64_t usual = of_node > 0 ? of_node : kind->usual_depth;
    const int64_t depth = quantity_of(item, "depth") > 0 ? quantity_of(item, "depth") : usual;
    const int64_t bps = limit_bps(teller->scenario, item, source.place, kind, depth);
    if (bps > 0) {
        struct report_text text = {0};
        report_add(&text,
                   "the %s of %s waits for its requests: at `%sdepth: %d` the latency of its disk "
                   "allows at most %lld MB/s",
                   kind->noun, source.name,
                   scale_item_argument(item, "depth", SCHEMA_QUANTITY) != NULL ? "" : "copy-",
                   (int)depth, (long long)(bps / 8000000));
        teller_say(teller, &text);
    }
}

void report_tell_copies(const struct teller *teller)
{
    const struct scenario *scenario = teller->scenario;
    for (const struct copy_kind *kind = kinds; kind < kinds + (sizeof kinds / sizeof *kinds);
         kind++) {
        const struct scenario_item *longest = NULL;
        sim_time longest_ns = LONG_NS;
        for (uint32_t i = 0; i < scenario->item_count; i++) {
            const struct scenario_item *item = &scenario->timeline[i];
            const struct judge_item *facts = judge_item(teller->judge, i);
            const sim_time end =
                facts->ended_at != SIM_NEVER ? facts->ended_at : teller->result->simulated_ns;
            if (strcmp(action_of(item)->word, kind->word) == 0 &&
                end - facts->started_at > longest_ns && scale_item_copies(scenario, item)) {
                longest = item;
                longest_ns = end - facts->started_at;
            }
        }
        if (longest != NULL) {
            tell_limit(teller, longest, kind);
        }
    }
}
