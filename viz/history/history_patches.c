#include "viz/history/history_patches.h"

#include "cluster/orders/orders_records.h"
#include "sim/basics.h"
#include "viz/history/failovers.h"
#include "viz/history/history_book.h"
#include "viz/history/history_memory.h"
#include "viz/history/history_mirrors.h"
#include "viz/history/view_facts.h"

/* Adds a host's patch step, ignoring repeats: any member may record a step again. */
static void take_step(struct history_book *book, const struct record *record)
{
    const struct patch_step_fields *said = record_fields(record);
    if ((uint64_t)said->host >= book->history.machine_count ||
        (uint64_t)said->step > PATCH_SKIPPED) {
        return;
    }
    struct history_machine *host = &book->history.machines[said->host];
    bool has_why =
        said->step == PATCH_WAITS || said->step == PATCH_FAILED || said->step == PATCH_SKIPPED;
    const struct history_patch_step step = {record->time, (uint32_t)said->step,
                                            has_why ? history_text(book, record->text) : ""};
    if (host->patch_step_count == 0 ||
        host->patch_steps[host->patch_step_count - 1].step != step.step) {
        HISTORY_ADD(book, host->patch_steps, host->patch_step_count) = step;
    }
}

const struct history_reading history_patch_readings[] = {{"patch.step", take_step}, {0}};

static void widen(struct patch_night *night, sim_time from, sim_time until)
{
    if (night->until == 0 || from < night->from) {
        night->from = from;
    }
    night->until = max_i64(night->until, until);
}

/* Extends `night` over the times in which the member was paused. Returns whether the member was
 * ever paused. */
static bool add_pauses(struct patch_night *night, const struct history_member *member, sim_time end)
{
    bool was_paused = false;
    for (uint32_t i = 0; i < member->state_count; i++) {
        if (member->states[i].paused) {
            widen(night, member->states[i].at,
                  i + 1 < member->state_count ? member->states[i + 1].at : end);
            was_paused = true;
        }
    }
    return was_paused;
}

struct patch_night patch_night_of(const struct history *history)
{
    struct patch_night ordered = {.is_ordered = true}, by_hand = {0};
    uint32_t paused = 0;
    for (uint32_t nth = 0; nth < history->machine_count; nth++) {
        const struct history_machine *host = &history->machines[nth];
        if (host->patch_step_count > 0) {
            const struct history_patch_step *last = &host->patch_steps[host->patch_step_count - 1];
            widen(&ordered, host->patch_steps[0].at,
                  last->step >= PATCH_DONE ? last->at : history->end);
        }
        paused += host->member != NULL && add_pauses(&by_hand, host->member, history->end);
    }
    if (ordered.until > 0) {
        return ordered;
    }
    if (paused >= 2) {
        return by_hand;
    }
    return (struct patch_night){0};
}

bool patch_touches(const struct history *history, const struct history_cluster *cluster)
{
    bool is_affected = false;
    for (member_set set = cluster->present; set != 0 && !is_affected; set &= set - 1) {
        const struct history_member *member = &cluster->members[member_set_first(set)];
        is_affected = history->machines[member->machine].patch_step_count > 0 ||
                      add_pauses(&(struct patch_night){0}, member, history->end);
    }
    return is_affected;
}

/* ---- headroom ---- */

const char *const spare_costs[SPARE_LACKS] = {
    [SPARE_NO_COPY] = "hit a mirror that already lacked a copy",
    [SPARE_NO_MEMORY] = "left VMs without memory",
    [SPARE_NO_VOTE] = "cost the quorum",
};

/* Returns whether the VM occupies memory at `at`, or is down unplanned and needs memory to
 * restart. */
static bool needs_memory(const struct history *history, uint32_t vm, sim_time at)
{
    bool needs = history_stay_at(&history->vms[vm], at) != SIM_NONE;
    for (struct failover one = {0}; !needs && failover_next_of(history, vm, &one);) {
        needs = !one.planned && one.from <= at && at < one.until;
    }
    return needs;
}

static bool lacks_copy(const struct history *history, const struct history_cluster *cluster,
                       sim_time at)
{
    bool lacks = false;
    for (uint32_t i = 0; i < history->mirror_count; i++) {
        lacks |= history_health_at(&history->mirrors[i], at)->health != POOL_HEALTHY &&
                 history_mirror_is_of(&history->mirrors[i], cluster);
    }
    return lacks;
}

uint64_t spare_memory_of_vm(const struct history_vm *vm, sim_time at)
{
    uint64_t assigned =
        vm->used_bytes > 0 ? vm->used_bytes : history_memory_at(&vm->memory, at).assigned;
    return assigned > 0 ? assigned : vm->pages * RT_PAGE_BYTES;
}

uint64_t spare_memory_of_member(const struct history *history, const struct history_member *member,
                                sim_time at)
{
    const struct history_member_state state = cluster_member_at(history, member, at);
    if (!state.quorum || state.paused) {
        return 0;
    }
    const uint32_t machine = member->machine;
    const struct history_machine *host = &history->machines[machine];
    uint64_t taken = host->reserve_bytes;
    for (uint32_t i = 0; i < history->vm_count; i++) {
        const struct history_vm *vm = &history->vms[i];
        uint32_t stay = cluster_of_vm(history, i, at) == NULL ? history_stay_at(vm, at) : SIM_NONE;
        if (stay != SIM_NONE && vm->stays[stay].machine == machine) {
            taken += spare_memory_of_vm(vm, at);
        }
    }
    return host->memory_bytes > taken ? host->memory_bytes - taken : 0;
}

static uint64_t memory_of_vms(const struct history *history, const struct history_cluster *cluster,
                              sim_time at)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < history->vm_count; i++) {
        const struct history_vm *vm = &history->vms[i];
        if (cluster_of_vm(history, i, at) == cluster && needs_memory(history, i, at)) {
            bytes += spare_memory_of_vm(vm, at);
        }
    }
    return bytes;
}

/* Returns what the cluster lacks at an instant, with one bit for each enum spare_lack. */
static uint32_t lacks_at(const struct history *history, const struct history_cluster *cluster,
                         sim_time at)
{
    const struct cluster_status status = cluster_status_at(history, cluster, at);
    uint64_t all = 0, largest = 0;
    /* One crash takes the most votes if it hits a witness that has several. */
    const uint32_t votes_at_risk =
        status.votes.witness_online ? max_u32(status.votes.witness_votes, 1) : 1;
    bool lacks_vote =
        !status.quorum ||
        (status.leader != NULL && status.votes_heard <= status.votes_all / 2 + votes_at_risk);
    for (member_set set = cluster->present; set != 0; set &= set - 1) {
        const struct history_member *member = &cluster->members[member_set_first(set)];
        const uint64_t bytes = spare_memory_of_member(history, member, at);
        all += bytes;
        largest = max_u64(largest, bytes);
    }
    bool lacks_memory = status.quorum && memory_of_vms(history, cluster, at) > all - largest;
    return (uint32_t)!status.quorum << SPARE_NO_QUORUM | (uint32_t)lacks_vote << SPARE_NO_VOTE |
           (uint32_t)lacks_memory << SPARE_NO_MEMORY |
           (uint32_t)lacks_copy(history, cluster, at) << SPARE_NO_COPY;
}

/* Returns the cluster's worst lack among the bits of `asked`, or SPARE_ENOUGH. */
static enum spare_lack lack_at(const struct history *history, const struct history_cluster *cluster,
                               sim_time at, uint32_t asked)
{
    return (enum spare_lack)(
        31 - __builtin_clz((lacks_at(history, cluster, at) & asked) | 1U << SPARE_ENOUGH));
}

/* Returns the earlier of `next` and the time of the first item after `at`. */
static sim_time sooner(sim_time next, const void *items, uint32_t count, size_t bytes, sim_time at)
{
    uint32_t first = facts_first(items, count, bytes, at + 1);
    const sim_time *when =
        first < count ? (const void *)((const char *)items + first * bytes) : &next;
    return *when < next ? *when : next;
}

sim_time spare_next_change(const struct history *history, const struct history_cluster *cluster,
                           sim_time at)
{
    sim_time next =
        sooner(history->end, cluster->votes, cluster->vote_count, sizeof *cluster->votes, at);
    for (member_set set = cluster->present; set != 0; set &= set - 1) {
        const struct history_member *member = &cluster->members[member_set_first(set)];
        const struct history_machine *host = &history->machines[member->machine];
        next = sooner(next, member->states, member->state_count, sizeof *member->states, at);
        next = sooner(next, host->power, host->power_count, sizeof *host->power, at);
    }
    for (uint32_t i = 0; i < history->mirror_count; i++) {
        const struct history_mirror *mirror = &history->mirrors[i];
        uint32_t nth =
            facts_first(mirror->changes, mirror->change_count, sizeof *mirror->changes, at + 1);
        while (nth > 0 && nth < mirror->change_count && mirror->changes[nth].at < next &&
               mirror->changes[nth].health == mirror->changes[nth - 1].health) {
            nth++; /* Skip changes that only report the progress of a repair. */
        }
        next = sooner(next, mirror->changes + nth, mirror->change_count - nth,
                      sizeof *mirror->changes, at);
    }
    return next;
}

/* Advances `span` to the next period of at least a second in which the cluster has no spare copy,
 * memory or vote, as selected by the bits of `asked`. Returns false if there is none. */
static bool next_lack(const struct history *history, const struct history_cluster *cluster,
                      uint32_t asked, struct spare_span *span)
{
    sim_time at = span->until > cluster->formed ? span->until : cluster->formed;
    while (at < history->end) {
        *span = (struct spare_span){at, at, lack_at(history, cluster, at, asked)};
        do {
            at = span->until = spare_next_change(history, cluster, at);
        } while (at < history->end && lack_at(history, cluster, at, asked) == span->lack);
        /* Ignore spans under a second, because votes and leases take a moment to follow a
         * change. */
        if (span->lack != SPARE_ENOUGH && span->until - span->from >= SIM_S) {
            return true;
        }
    }
    return false;
}

bool spare_next_lack(const struct history *history, const struct history_cluster *cluster,
                     struct spare_span *span)
{
    return next_lack(history, cluster, ~(1U << SPARE_NO_QUORUM), span);
}

bool spare_next_of(const struct history *history, const struct history_cluster *cluster,
                   enum spare_lack lack, struct spare_span *span)
{
    while (next_lack(history, cluster, 1U << lack, span)) {
        struct spare_span lost = {.until = span->from};
        if (lack != SPARE_NO_VOTE || !next_lack(history, cluster, 1U << SPARE_NO_QUORUM, &lost)) {
            return true;
        }
        if (lost.from > span->from) {
            span->until = min_i64(span->until, lost.from);
            return true;
        }
        span->until = lost.until;
    }
    return false;
}

sim_time spare_time_lacking(const struct history *history, const struct history_cluster *cluster,
                            enum spare_lack lack)
{
    sim_time all = 0;
    for (struct spare_span span = {0}; spare_next_of(history, cluster, lack, &span);) {
        all += span.until - span.from;
    }
    return all;
}
