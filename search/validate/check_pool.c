/* search/validate/check_pool.c - the capacity of a pool, its reserve, and its fault domains.
 *
 * Microsoft advises a reserve of one drive per node, up to four drives. */
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_sites.h"
#include "search/validate/check_ceph.h"
#include "search/validate/checks.h"
#include "sim/basics.h"

#include <string.h>

#define RESERVE_DRIVES_MAX 4U
#define DOMAINS_MAX        MEMBERS_MAX

/* The capacity of a group of drives, in slots. Only drives that the pool has from the start are
 * counted. */
struct capacity {
    int64_t total, free, largest;
    uint32_t drives;
    member_set members;
};

static void add_drive(struct capacity *capacity, const struct pool_drive *drive)
{
    capacity->total += drive->slots;
    capacity->free += drive->slots - drive->used_slots;
    capacity->largest = max_i64(drive->slots, capacity->largest);
    capacity->drives++;
    capacity->members |= member_set_of(drive->member);
}

static const struct pool_layout *layout_of(const struct validator *v)
{
    return v->scenario->clusters[v->cluster].pool.layout;
}

static int64_t slots_to_bytes(const struct validator *v, int64_t slots)
{
    return slots * (int64_t)layout_of(v)->slab_sectors * POOL_SECTOR_BYTES;
}

bool uses_pool(const struct validator *v)
{
    return v->cluster < v->written->cluster_count &&
           v->written->clusters[v->cluster].pool.source != NULL;
}

/* Warns about each drive that could not be rebuilt within its own fault domain. A mirror that
 * has equally many copies in each domain cannot move a copy to another domain. */
static void check_rebuilds(struct validator *v, const struct capacity *domains,
                           uint32_t domain_count)
{
    const struct pool_layout *layout = layout_of(v);
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        const struct pool_drive *drive = &layout->drives[i];
        int64_t pinned_slots = 0;
        for (uint32_t k = 0; k < layout->mirror_count; k++) {
            if (layout->mirrors[k].copies % domain_count == 0) {
                pinned_slots += layout->mirrors[k].held[i];
            }
        }
        if (pinned_slots > 0 &&
            pinned_slots > domains[drive->domain].free - (drive->slots - drive->used_slots)) {
            add_finding(v, CHECK_WARNING, drive->name,
                        "could not be rebuilt: the other drives of the same fault domain lack the "
                        "room, and the other domains have their copies",
                        "Add drives to that fault domain, or make the mirrors smaller.")
                ->kind = FINDING_NO_REBUILD;
        }
    }
}

/* Returns whether two members are in different racks (with `by_rack`) or at different sites. */
static bool are_apart(const struct validator *v, uint32_t a, uint32_t b, bool by_rack)
{
    const struct scenario_part one = v->nodes.items[a], other = v->nodes.items[b];
    const char *racks[] = {v->scenario->nodes[one.index].rack,
                           v->scenario->nodes[other.index].rack};
    return by_rack ? racks[0] != NULL && racks[1] != NULL && strcmp(racks[0], racks[1]) != 0
                   : scenario_site_holding(v->scenario, one) !=
                         scenario_site_holding(v->scenario, other);
}

/* Warns if one fault domain holds most drives of the pool, or if the pool places copies without
 * regard to its racks or sites. */
static void check_domains(struct validator *v, const struct capacity *overall,
                          const struct capacity *domains)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    const bool is_by_node = cluster->pool.fault_domain == SCENARIO_DOMAIN_NODE;

    for (uint32_t i = 0; i < DOMAINS_MAX && !is_by_node; i++) {
        if (2 * domains[i].drives > overall->drives) {
            add_finding(v, CHECK_WARNING, member_names(v, domains[i].members),
                        "must not fail together: their fault domain has most drives of the pool",
                        "Spread the drives of the pool evenly over the fault domains.");
        }
    }

    for (uint32_t by_rack = 0; by_rack < 2 && is_by_node; by_rack++) {
        bool has_separate_pair = false, has_colocated_pair = false;
        for (uint32_t a = 0; a < v->nodes.count; a++) {
            for (uint32_t b = 0; b < a && member_set_has(overall->members, a); b++) {
                if (!member_set_has(overall->members, b)) {
                    continue;
                }
                if (are_apart(v, a, b, by_rack)) {
                    has_separate_pair = true;
                } else {
                    has_colocated_pair = true;
                }
            }
        }

        const char *word = by_rack ? "rack" : "site";
        if (has_separate_pair && has_colocated_pair) {
            add_finding(
                v, CHECK_WARNING, cluster->name,
                WORDS(v, "has its pool in several %ss, and places copies without regard to them",
                      word),
                ADVICE(v, WORDS(v, "Give the pool `fault-domain: %s`.", word),
                       .steps = WORDS(v, "Let the pool put each copy into another %s.", word)));
        }
    }
}

void check_pool(struct validator *v)
{
    const struct pool_layout *layout = layout_of(v);
    const char *name = v->scenario->clusters[v->cluster].name;
    struct capacity overall = {0}, domains[DOMAINS_MAX] = {{0}};
    uint32_t domain_count = 0;

    for (uint32_t i = 0; layout != NULL && i < layout->drive_count; i++) {
        const struct pool_drive *drive = &layout->drives[i];
        if (drive->joins == POOL_FROM_START) {
            if (domains[drive->domain].drives == 0) {
                domain_count++;
            }
            add_drive(&overall, drive);
            add_drive(&domains[drive->domain], drive);
        }
    }
    if (domain_count == 0) {
        check_skip(v, "the cluster has no mirror");
        return;
    }

    const uint32_t nodes = member_set_size(overall.members),
                   drives = nodes < RESERVE_DRIVES_MAX ? nodes : RESERVE_DRIVES_MAX;
    const int64_t reserve = slots_to_bytes(v, drives * overall.largest),
                  free = slots_to_bytes(v, overall.free);
    v->check->summary = WORDS(v, "%s of the pool's %s are free", size_words(v, free),
                              size_words(v, slots_to_bytes(v, overall.total)));

    if (scenario_pool_is_ceph(&v->scenario->clusters[v->cluster].pool)) {
        check_ceph(v);
        return;
    }

    if (free < reserve) {
        add_finding(
            v, CHECK_WARNING, name,
            WORDS(v,
                  "has %s free in its pool; the reserve for rebuilding should be %u drives, or %s",
                  size_words(v, free), drives, size_words(v, reserve)),
            "Add drives to the pool, or make the mirrors smaller.");
    } else {
        check_rebuilds(v, domains, domain_count);
    }

    const int64_t headroom_bytes = free > reserve ? free - reserve : 0;
    add_headroom(v, (struct headroom){
                        .kind = HEADROOM_POOL,
                        .part = name,
                        .value = headroom_bytes,
                        .sentence = WORDS(
                            v, "The pool of %s has %s beyond its reserve, for all copies together",
                            name, headroom_bytes > 0 ? size_words(v, headroom_bytes) : "nothing"),
                        .amount = size_words(v, headroom_bytes),
                        .note = "beyond the reserve, for all copies"});

    check_domains(v, &overall, domains);
}
