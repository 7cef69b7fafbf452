/* search/validate/memory_headroom.c - finds a cluster's memory headroom: how many more VMs, or
 * how much more memory per VM, still fit after any one node fails.
 *
 * Each amount is tested by simulating a crash. The search crashes the node whose loss has been
 * the worst so far, and then verifies the result against all other nodes. So the reported
 * headroom has survived the crash of every node, and one step more has failed in the crash of
 * the node that the report names.
 *
 * A VM of low priority that is shut down to make room counts as down. Each attempt places the
 * VMs anew, as an edit of the scenario would, except those that have a `node`. The figures are
 * shown only if the present VMs survive the crash of any one node. */
#include "search/validate/trial.h"

#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

#define ADDED_VMS_MAX      200 /* The search limit, unless the cluster already has more VMs. */
#define GROWTH_PERCENT_MAX 400 /* The search limit for the growth of each VM's memory. */

struct search {
    struct validator *v;
    struct trial_growth growth;
    int64_t *amount; /* The field of `growth` that the search varies. */
    int64_t limit;
    uint32_t worst; /* The member whose crash has left the least headroom so far. */
};

/* Returns whether the cluster, grown by `amount`, tolerates the crash of the member `lost`. */
static bool tolerates_crash(struct search *search, int64_t amount, uint32_t lost)
{
    *search->amount = amount;
    return first_fatal_crash(search->v, member_set_of(lost), &search->growth) == MEMBER_NONE;
}

/* Returns the largest amount below `failing` that tolerates the crash of the worst member. The
 * search moves away from `guess` in doubling steps until the answer changes, and then bisects. */
static int64_t largest_tolerated(struct search *search, int64_t guess, int64_t failing)
{
    int64_t tolerated = 0, step = 1;
    while (failing - tolerated > 1) {
        int64_t amount = guess > tolerated && guess < failing ? guess : (tolerated + failing) / 2;
        bool is_tolerated = tolerates_crash(search, amount, search->worst);
        if (is_tolerated) {
            tolerated = amount;
            guess = amount + step;
        } else {
            failing = amount;
            guess = amount - step;
        }
        step *= 2;
    }
    return tolerated;
}

/* Returns the largest amount that tolerates the crash of any member that is not critical, and
 * updates `worst`. */
static int64_t find_headroom(struct search *search, int64_t guess)
{
    struct validator *v = search->v;
    int64_t headroom = largest_tolerated(search, min_i64(guess, search->limit), search->limit + 1);
    while (headroom > 0) {
        *search->amount = headroom;
        const uint32_t member = first_fatal_crash(
            v, all_members(v) & ~v->critical_members & ~member_set_of(search->worst),
            &search->growth);
        if (member == MEMBER_NONE) {
            break;
        }
        search->worst = member;
        headroom = largest_tolerated(search, headroom - 1, headroom);
    }
    return headroom;
}

static int by_size(const void *one, const void *other)
{
    int64_t a = *(const int64_t *)one, b = *(const int64_t *)other;
    return (a > b) - (a < b);
}

/* The memory totals from which the first guess is calculated. */
struct totals {
    int64_t vm_count, median_bytes, used_bytes, spare_bytes;
    uint32_t largest; /* The non-critical member with the most memory, or MEMBER_NONE. */
};

/* Returns the cluster's memory totals and the median size of its running VMs. The spare memory
 * excludes the largest node whose crash does not lose quorum. */
static struct totals sum_memory(struct validator *v)
{
    const struct scenario *scenario = v->scenario;
    int64_t *sizes = arena_alloc(&v->validation->arena, scenario->vm_count * sizeof *sizes);
    struct totals totals = {.used_bytes = trial_needed_bytes(v), .largest = MEMBER_NONE};
    int64_t largest_bytes = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].cluster == v->cluster && scenario->vms[i].running) {
            sizes[totals.vm_count++] = scenario->vms[i].startup_bytes;
        }
    }
    qsort(sizes, (size_t)totals.vm_count, sizeof *sizes, by_size);
    totals.median_bytes = sizes[totals.vm_count / 2];
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        int64_t bytes = scenario->nodes[v->nodes.items[i].index].memory_bytes;
        totals.spare_bytes += bytes;
        if (!member_set_has(v->critical_members, i) && bytes > largest_bytes) {
            largest_bytes = bytes;
            totals.largest = i;
        }
    }
    totals.spare_bytes -= largest_bytes + totals.used_bytes;
    return totals;
}

/* Returns the clause that says after which crashes the headroom holds. */
static const char *crash_clause(const struct search *search, int64_t headroom)
{
    return headroom == search->limit
               ? "after the crash of any node"
               : WORDS(search->v, "after the crash of any node; %s is the worst to lose",
                       member_name(search->v, search->worst));
}

/* Returns the same for the table, with the memory that replicas would need besides. */
static const char *crash_note(const struct search *search, int64_t headroom, int64_t replica_bytes)
{
    struct validator *v = search->v;
    return WORDS(
        v, "if %s fails%s", headroom == search->limit ? "any node" : member_name(v, search->worst),
        replica_bytes > 0 ? WORDS(v, "; replicas need %s of it", size_words(v, replica_bytes))
                          : "");
}

/* Returns a sentence about the memory that replicas would need, or "" if they need none. */
static const char *replica_words(struct validator *v)
{
    const int64_t bytes = replicas_memory(v);
    return bytes > 0
               ? WORDS(v,
                       ". That leaves nothing for its replicas, which need %s once they fail over",
                       size_words(v, bytes))
               : "";
}

void find_memory_headroom(struct validator *v)
{
    const struct totals totals = sum_memory(v);
    const char *cluster = v->check->cluster;
    char figure[REPORT_FIGURE_BYTES];
    if (totals.largest == MEMBER_NONE || totals.vm_count == 0) {
        return;
    }
    struct search search = {.v = v, .growth = {.is_simplified = true}, .worst = totals.largest};
    search.growth.is_simplified =
        first_fatal_crash(v, member_set_of(search.worst), &search.growth) == MEMBER_NONE;
    search.growth.vm_bytes = totals.median_bytes;
    search.amount = &search.growth.added_vms;
    search.limit = max_i64(totals.vm_count, ADDED_VMS_MAX);
    int64_t vms = find_headroom(&search, totals.spare_bytes / totals.median_bytes - 1);
    report_size((uint64_t)totals.median_bytes, figure);
    add_headroom(v, (struct headroom){
                        .kind = HEADROOM_VMS,
                        .part = cluster,
                        .value = vms,
                        .sentence = WORDS(v, "%s has the memory for %s%lld more VM%s of %s %s%s",
                                          cluster, vms == search.limit ? "at least " : "",
                                          (long long)vms, vms == 1 ? "" : "s", figure,
                                          crash_clause(&search, vms), replica_words(v)),
                        .amount = WORDS(v, "%s%lld of %s", vms == search.limit ? "at least " : "",
                                        (long long)vms, figure),
                        .note = crash_note(&search, vms, replicas_memory(v))});

    search.growth.added_vms = 0;
    search.amount = &search.growth.percent;
    search.limit = GROWTH_PERCENT_MAX;
    int64_t percent =
        find_headroom(&search, totals.spare_bytes / (totals.used_bytes / 100 + 1) - 1);
    add_headroom(
        v,
        (struct headroom){
            .kind = HEADROOM_MEMORY,
            .part = cluster,
            .value = percent,
            .sentence = WORDS(
                v,
                "Instead, the memory of each of its VMs can grow by %s%lld%% (%s in all) "
                "and still fit %s",
                percent == search.limit ? "at least " : "", (long long)percent,
                size_words(v, totals.used_bytes * percent / 100), crash_clause(&search, percent)),
            .amount = WORDS(v, "%s%lld%% (%s)", percent == search.limit ? "at least " : "",
                            (long long)percent, size_words(v, totals.used_bytes * percent / 100)),
            .note = crash_note(&search, percent, 0)});
}
