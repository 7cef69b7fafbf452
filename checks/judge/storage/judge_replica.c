/* checks/judge/storage/judge_replica.c - turns the records of replication into facts. */
#include "checks/judge/storage/judge_replica.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "cluster/members/members_records.h"
#include "language/scale/scale.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "records/power_state.h"
#include "records/replica_truth.h"
#include "records/run_records.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"
#include "vm/vm_records.h"

#include <stdio.h>
#include <string.h>

/* A node that cannot open a journal records the error again within this time. */
#define RETRY_NS (120 * SIM_S)

#define RAISE(most, value) ((most) = (value) > (most) ? (value) : (most))

extern const struct facts facts_replica;

struct judge_cut {
    int64_t id;
    sim_time at;
    /* The cut was made at a former primary, where it does not count as a copy of the VM. */
    bool is_left_over;
    int64_t site;
    struct judge_cut *older;
};

/* A change of the site of a job's VM. It has a negative request, and no item. */
struct site_change {
    struct judge_failover facts;
    int64_t request;
    struct site_change *earlier;
};

/* A period in which no request to a disk succeeded, and which only the end of the VM or the run ended. */
struct last_stall {
    sim_time from, until;
};

/* The time in which the losing site of a failover ran with writes that are lost. */
struct loss {
    struct judge_failover *failover;
    sim_time since, until;
    bool has_yielded; /* The site that loses is the one to which the failover had led. */
};

/* The context of the readings of one VM. */
struct entry {
    struct judge_replica facts;
    struct state *state;
    struct scenario_part part;
    struct site_change *changes;
    struct last_stall *stalls; /* By disk. */
    struct loss last_loss;
    uint32_t test_origin;
    uint32_t test_ledgers; /* A bit for each ledger that the test copy has read since it booted. */
};

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct entry **vms; /* By VM; NULL if the VM is not replicated. */
    struct judge_failover *failovers;
    bool *lacks_quorum; /* By node. */
};

const struct judge_replica *judge_replica(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_replica);
    return state->vms[vm] != NULL ? &state->vms[vm]->facts : NULL;
}

const struct judge_failover *judge_failover(const struct judge *judge, uint32_t item)
{
    const struct state *state = judge_facts(judge, &facts_replica);
    return &state->failovers[item];
}

bool judge_replica_is_outdated(struct judge *judge, const struct record *record)
{
    const struct vm_runs_fields *said = record_fields(record);
    uint32_t vm = judge_part_of(judge, record->origin).index;
    uint32_t node = judge_part_of(judge, (uint32_t)said->host).index;
    const struct judge_replica *replica = judge_replica(judge, vm);
    return replica != NULL && replica->sites[replica->primary].running != 0 &&
           !scenario_has_job(judge_scenario(judge), vm) &&
           scenario_site_of(judge_scenario(judge), vm, node) != replica->primary;
}

static const struct judge_site *sender_of(const struct judge_replica *replica, uint32_t leg)
{
    return &replica->sites[leg == 0 ? replica->primary : 1];
}

/* Returns the status that the leg's sender last reported, with critical health if the sender is
 * down. */
static struct judge_status last_said(const struct judge_replica *replica, uint32_t leg)
{
    const struct judge_site *site = sender_of(replica, leg);
    struct judge_status status = site->status[leg];
    status.known = status.known && (leg == 0 || replica->primary == 0);
    if (site->is_off) {
        if (status.health == REPLICA_NORMAL) {
            status.unhealthy_since = site->off_since;
        }
        status.health = REPLICA_CRITICAL;
    }
    return status;
}

sim_time judge_replica_latest(const struct judge_replica *replica, uint32_t leg)
{
    struct judge_status status = last_said(replica, leg);
    return status.known && status.to != REPLICA_NO_SITE ? replica->sites[status.to].latest
                                                        : SIM_NEVER;
}

/* The next cut is made one interval after the latest, and may take another interval to arrive.
 * The third site receives a cut only after the second site, so their intervals add up. */
sim_time judge_replica_overdue_at(const struct judge_replica *replica, uint32_t leg)
{
    sim_time latest = judge_replica_latest(replica, leg);
    if (latest == SIM_NEVER) {
        return SIM_NEVER;
    }
    sim_time every_ns = replica->sites[last_said(replica, leg).to].every_ns;
    return latest + 2 * (every_ns + (leg == 1 ? replica->sites[1].every_ns : 0));
}

/* Returns why the leg's sender has stopped reporting, or NULL if its last report still holds. A
 * working sender reports once in each interval. */
static const char *why_silent(const struct judge_replica *replica, uint32_t leg, sim_time now)
{
    const struct judge_site *site = sender_of(replica, leg);
    const struct judge_status *said = &site->status[leg];
    if (site->is_off && !site->is_back) {
        return "the sending host is down";
    }
    if (site->lacks_quorum && site->running == 0) {
        return "the sending host has no quorum";
    }
    if (!site->is_off && (!said->known || said->to == REPLICA_NO_SITE ||
                          now - said->at <= 2 * replica->sites[said->to].every_ns)) {
        return NULL;
    }
    bool is_retrying = site->error_at > said->at && site->error_at > site->off_since &&
                       now - site->error_at <= RETRY_NS;
    return is_retrying ? site->error : "no host is replicating the VM";
}

struct judge_status judge_replica_status(const struct judge_replica *replica, uint32_t leg,
                                         sim_time now)
{
    struct judge_status status = last_said(replica, leg);
    const char *silence = status.health == REPLICA_CRITICAL ? why_silent(replica, leg, now) : NULL;
    if (silence != NULL) {
        snprintf(status.why, sizeof status.why, "%s", silence);
    }
    if (status.health == REPLICA_NORMAL && now >= judge_replica_overdue_at(replica, leg)) {
        status.health = REPLICA_WARNING;
        status.unhealthy_since = judge_replica_overdue_at(replica, leg);
        snprintf(status.why, sizeof status.why, "a cycle is overdue");
    }
    return status;
}

/* ---- the age of the copy ---- */

/* Notes the age of a copy that was cut at `cut`, which is SIM_NEVER if there is no copy. */
static void note_age(struct judge_leg *leg, sim_time cut, sim_time now)
{
    if (cut != SIM_NEVER && now - cut > leg->age_max) {
        leg->age_max = now - cut;
        leg->age_max_at = now;
    }
}

static void note_ages(struct judge_replica *replica, sim_time now)
{
    for (uint32_t leg = 0; leg < 2; leg++) {
        note_age(&replica->legs[leg], judge_replica_latest(replica, leg), now);
    }
}

static void before_age_changes(struct entry *entry, sim_time now)
{
    note_ages(&entry->facts, now);
    judge_evaluate_part(entry->state->judge, entry->part);
}

static void after_age_changed(const struct entry *entry)
{
    judge_changed(entry->state->judge, entry->part);
    judge_time_passes(entry->state->judge, entry->part);
}

static const struct judge_cut *cut_with(const struct entry *entry, int64_t id)
{
    const struct judge_cut *cut = entry->facts.cuts;
    while (cut != NULL && cut->id != id) {
        cut = cut->older;
    }
    return cut;
}

/* Adds a cut to the VM's list. A cut that equals an earlier one takes the time of that one. */
static void take_cut(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_cut_fields *said = record_fields(record);
    const struct judge_cut *same = cut_with(entry, said->same_as);
    struct judge_cut *cut = arena_alloc(entry->state->arena, sizeof *cut);
    *cut = (struct judge_cut){.id = said->cut,
                              .at = same != NULL ? same->at : record->time,
                              .is_left_over = said->site != entry->facts.primary,
                              .site = said->site,
                              .older = entry->facts.cuts};
    if (cut->older == NULL) { /* Only a replica that begins with a copy has an age. */
        cut->at -= scenario_replica_age_ns(&entry->state->scenario->vms[entry->part.index].replica);
    }
    entry->facts.cuts = cut;
}

static sim_time time_of_cut(const struct entry *entry, int64_t id)
{
    const struct judge_cut *cut = cut_with(entry, id);
    return cut != NULL ? cut->at : SIM_NEVER;
}

static struct judge_site *site_of(struct entry *entry, const struct record *record)
{
    const struct replica_opened_fields *said = record_fields(record);
    return &entry->facts.sites[said->site];
}

static void take_received(void *context, const struct record *record)
{
    const struct replica_received_fields *said = record_fields(record);
    const struct judge_cut *cut = cut_with(context, said->cut);
    bool is_copy = cut != NULL && !(cut->is_left_over && cut->site == said->site);
    before_age_changes(context, record->time);
    site_of(context, record)->latest = is_copy ? cut->at : SIM_NEVER;
    after_age_changed(context);
}

/* ---- a VM that runs at more than one site ---- */

static bool executes(const struct judge_site *site)
{
    return site->running != 0 && !site->is_halted;
}

bool judge_replica_is_split(const struct judge_replica *replica)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < REPLICA_SITES_MAX; i++) {
        count += executes(&replica->sites[i]);
    }
    return count > 1;
}

sim_time judge_replica_split_time(const struct judge_replica *replica, sim_time now)
{
    return replica->split_ns +
           (judge_replica_is_split(replica) ? now - replica->split_counted_at : 0);
}

/* Returns whether the VM runs both at a site to which it has failed over, and at one that had it earlier. */
static bool has_rival(const struct judge_replica *replica, const struct judge_site *to)
{
    for (uint32_t i = 0; i < REPLICA_SITES_MAX && to->failover != NULL && executes(to); i++) {
        const struct judge_site *other = &replica->sites[i];
        if (executes(other) &&
            (other->failover == NULL || other->failover->began < to->failover->began ||
             (other->failover->began == to->failover->began && other < to))) {
            return true;
        }
    }
    return false;
}

/* Counts the time since the last call, for the VM and for each failover that has a rival. Call it
 * before a site starts or stops executing the VM, and at the end of the run. */
static void count_split(struct judge_replica *replica, sim_time now, bool is_end)
{
    for (const struct judge_site *to = replica->sites; to < replica->sites + REPLICA_SITES_MAX;
         to++) {
        if (has_rival(replica, to)) {
            to->failover->both_ran += now - replica->split_counted_at;
            to->failover->both_ran_until = is_end ? SIM_NEVER : now;
        }
    }
    replica->split_ns = judge_replica_split_time(replica, now);
    replica->split_counted_at = now;
}

/* ---- sites and cycles ---- */

/* Notes which node has opened a site's replica, its latest cut, and how many recovery points it
 * has. */
static void take_opened(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_opened_fields *said = record_fields(record);
    struct judge_site *site = site_of(entry, record);
    /* The former primary of a job keeps its copy until it hears from the new one. */
    if (said->replica != 0 || !scenario_has_job(entry->state->scenario, entry->part.index)) {
        take_received(entry, record);
    }
    site->node = judge_part_of(entry->state->judge, record->origin).index;
    site->lacks_quorum = entry->state->lacks_quorum[site->node];
    site->points = (uint32_t)said->points;
    site->consistent_points = (uint32_t)said->consistent_points;
}

static void note_state(struct entry *entry, struct judge_leg *leg, enum replica_state state,
                       sim_time now)
{
    if (leg->last_change == NULL || leg->last_change->state != state) {
        struct judge_state_change *change = arena_alloc(entry->state->arena, sizeof *change);
        *change = (struct judge_state_change){leg->last_change, now, state};
        leg->last_change = change;
    }
}

static void take_status(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_status_fields *said = record_fields(record);
    struct judge_status *status = &site_of(entry, record)->status[said->extended];
    before_age_changes(entry, record->time);
    const struct judge_status before =
        judge_replica_status(&entry->facts, (uint32_t)said->extended, record->time);
    const bool was_unhealthy = before.known && before.health != REPLICA_NORMAL;
    site_of(entry, record)->is_off = false;
    *status = (struct judge_status){.known = true,
                                    .at = record->time,
                                    .to = (uint32_t)said->to,
                                    .state = (enum replica_state)said->state,
                                    .health = (enum replica_health)said->health,
                                    .unhealthy_since =
                                        was_unhealthy ? before.unhealthy_since : record->time,
                                    .pending = (uint64_t)said->pending};
    snprintf(status->why, sizeof status->why, "%s", record->text);
    if (status->to != REPLICA_NO_SITE) { /* `configure` may have changed the interval. */
        const struct scenario_vm *vm = &entry->state->scenario->vms[entry->part.index];
        entry->facts.sites[status->to].every_ns = scenario_site(&vm->replica, status->to)->every_ns;
    }
    if (said->extended != 0 || said->site == entry->facts.primary) {
        note_state(entry, &entry->facts.legs[said->extended], status->state, record->time);
    }
    RAISE(entry->facts.legs[said->extended].pending_max, status->pending);
    entry->facts.legs[said->extended].missed += (uint64_t)said->missed;
    after_age_changed(entry);
}

static void take_sent(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_sent_fields *said = record_fields(record);
    entry->facts.legs[said->extended].sent += (uint64_t)said->bytes;
}

/* Adds a finished cycle to the statistics of regular cycles, of the first copy or of
 * resynchronisations. */
static void take_cycle(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_cycle_fields *said = record_fields(record);
    struct judge_leg *leg = &entry->facts.legs[said->extended];
    uint64_t bytes = leg->sent - leg->sent_before;
    sim_time took = said->took;
    leg->sent_before = leg->sent;
    if (said->kind == REPLICA_CYCLE_CHANGES) {
        leg->cycles++;
        leg->cycle_bytes += bytes;
        leg->logged += (uint64_t)said->logged;
        leg->latency += took;
        RAISE(leg->cycle_bytes_max, bytes);
        RAISE(leg->latency_max, took);
    } else if (!leg->is_usable) {
        leg->is_usable = true;
        leg->first_copy = took;
        leg->first_copy_bytes = bytes;
    } else {
        leg->resync_bytes += bytes;
        RAISE(leg->resync, took);
    }
}

static void take_point(void *context, const struct record *record)
{
    const struct replica_point_fields *said = record_fields(record);
    struct judge_site *site = site_of(context, record);
    site->points = (uint32_t)said->points;
    site->consistent_points = (uint32_t)said->consistent_points;
}

static void take_log_lost(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_log_lost_fields *said = record_fields(record);
    struct judge_leg *leg = &entry->facts.legs[said->extended];
    if (said->extended == 0 && said->site != entry->facts.primary) {
        return; /* The log of a former primary is no longer needed. */
    }
    leg->resyncs++;
    leg->log_lost_at = record->time;
    RAISE(leg->pending_max, (uint64_t)said->logged);
    snprintf(leg->log_lost, sizeof leg->log_lost, "%s", record->text);
}

static void take_error(void *context, const struct record *record)
{
    struct entry *entry = context;
    struct judge_site *site = site_of(entry, record);
    site->error_at = record->time;
    snprintf(site->error, sizeof site->error, "%s", record->text);
    entry->facts.errors++;
    entry->facts.error_at = record->time;
    snprintf(entry->facts.error, sizeof entry->facts.error, "%s", record->text);
}

/* Marks the sites on a node as off when it is switched off or frozen, and as on when it thaws.
 * After a boot they stay off until they report. */
static void take_machine(void *context, const struct record *record)
{
    const struct state *state = context;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind != SCENARIO_NODE) {
        return;
    }
    const enum power_state power = power_state_of(record);
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        struct entry *entry = state->vms[i];
        for (uint32_t site = 0; entry != NULL && site < REPLICA_SITES_MAX; site++) {
            struct judge_site *own = &entry->facts.sites[site];
            if (own->has_run && own->ran_on == part.index) {
                count_split(&entry->facts, record->time, false);
                own->is_halted = !power_state_runs(power);
            }
            if (own->node == part.index) {
                own->is_back = power_state_runs(power);
            }
            if (own->node == part.index && power != POWER_STATE_ON) {
                own->is_off = power != POWER_STATE_THAWED;
                own->off_since = record->time;
                judge_changed(state->judge, entry->part);
            }
        }
    }
}

/* Notes whether the node that wrote the record has quorum, also for the sites on it. */
static void note_quorum(const struct state *state, const struct record *record, bool has_quorum)
{
    const uint32_t node = judge_part_of(state->judge, record->origin).index;
    state->lacks_quorum[node] = !has_quorum;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        struct entry *entry = state->vms[i];
        for (uint32_t site = 0; entry != NULL && site < REPLICA_SITES_MAX; site++) {
            if (entry->facts.sites[site].node == node) {
                entry->facts.sites[site].lacks_quorum = !has_quorum;
            }
        }
    }
}

static void take_cluster_start(void *context, const struct record *record)
{
    note_quorum(context, record, false);
}

static void take_quorum(void *context, const struct record *record)
{
    const struct cluster_quorum_fields *said = record_fields(record);
    note_quorum(context, record, said->has != 0);
}

/* ---- failovers ---- */

/* Returns the facts of the failover with this request, which begin as zeroes. */
static struct judge_failover *failover_for(struct entry *entry, int64_t request)
{
    if (request > 0) {
        return &entry->state->failovers[request - 1];
    }

    struct site_change *change = entry->changes;
    while (change != NULL && change->request != request) {
        change = change->earlier;
    }
    if (change == NULL) {
        change = arena_alloc(entry->state->arena, sizeof *change);
        *change = (struct site_change){.request = request, .earlier = entry->changes};
        entry->changes = change;
    }
    return &change->facts;
}

static void failover_changed(const struct entry *entry, const struct judge_failover *failover)
{
    const struct state *state = entry->state;
    if (entry->changes != NULL) {
        return; /* No item stands for it. */
    }
    judge_changed(state->judge,
                  (struct scenario_part){SCENARIO_ACTION, (uint32_t)(failover - state->failovers)});
}

/* Handles the cancellation of the failover to `site`. Its lost records are subtracted, unless
 * another failover has followed it. */
static void take_cancel(struct entry *entry, uint32_t site)
{
    struct judge_replica *replica = &entry->facts;
    const struct judge_failover *cancelled = replica->sites[site].failover;
    if (site == replica->primary && cancelled != NULL) {
        replica->lost_records -= cancelled->lost_records;
        judge_groups_failover_undone(entry->state->judge, entry->part.index);
    }
    replica->sites[site].failover = NULL;
    replica_rank_last(site, entry->state->scenario->vms[entry->part.index].replica.site_count,
                      &replica->primary, &replica->former);
    replica->failover = replica->sites[replica->primary].failover;
    if (replica->failover != NULL) {
        replica->failover->kept_by = replica->primary;
    }
}

/* Handles a primary that yields to the failover of another site, which becomes the primary. */
static void take_locked(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_locked_fields *said = record_fields(record);
    struct judge_replica *replica = &entry->facts;
    uint32_t winner = (uint32_t)said->at;
    if (said->request != 0 || said->site != replica->primary ||
        replica->sites[winner].failover == NULL) {
        return;
    }
    before_age_changes(entry, record->time);
    if (replica->sites[replica->primary].failover != NULL) {
        replica->sites[replica->primary].failover->kept_by = winner;
    }
    replica_rank_first(winner, &replica->primary, &replica->former);
    judge_groups_failover_undone(entry->state->judge, entry->part.index);
    after_age_changed(entry);
}

/* Handles the start or the cancellation of a failover. */
static void take_life(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_life_fields *said = record_fields(record);
    struct judge_replica *replica = &entry->facts;
    enum replica_how how = (enum replica_how)said->how;
    struct judge_failover *failover = failover_for(entry, said->request);

    before_age_changes(entry, record->time);
    if (how == REPLICA_HOW_CANCELLED) {
        take_cancel(entry, (uint32_t)said->site);
    } else if (failover->how == REPLICA_HOW_NONE) {
        *failover = (struct judge_failover){.how = how,
                                            .from = replica->primary,
                                            .to = (uint32_t)said->site,
                                            .kept_by = (uint32_t)said->site,
                                            .began = record->time,
                                            .cut = time_of_cut(entry, said->cut),
                                            .started = SIM_NEVER,
                                            .downtime = SIM_NEVER,
                                            .lost = SIM_NEVER};
        if (how == REPLICA_HOW_TEST) {
            replica->test = failover;
            entry->test_ledgers = 0;
        } else if (how == REPLICA_HOW_PLANNED && said->request < 0) { /* a move, not a failover */
            replica->sites[failover->to].status[0] = replica->sites[failover->from].status[0];
            replica->sites[failover->to].status[0].to = failover->from;
            replica->sites[failover->to].is_off = false;
            replica->sites[failover->from].latest = failover->cut;
            replica_rank_first(failover->to, &replica->primary, &replica->former);
        } else {
            failover->earlier = replica->failover;
            replica->failover = replica->sites[failover->to].failover = failover;
            replica_rank_first(failover->to, &replica->primary, &replica->former);
            replica->sites[failover->from].latest =
                how == REPLICA_HOW_PLANNED ? failover->cut : SIM_NEVER;
        }
    }

    after_age_changed(entry);
}

/* Returns whether the guest may write to a disk, which counts from 0. */
static bool may_write_to(const struct scenario_guest *guest, uint32_t disk)
{
    bool writes = guest->machine != SCENARIO_MODEL;
    for (uint32_t i = 0; i < guest->io_count; i++) {
        writes |= guest->io[i].writes_ppb > 0 && guest->io[i].disk == disk + 1;
    }
    for (uint32_t i = 0; i < guest->ledger_count; i++) {
        writes |= guest->ledgers[i].disk == disk + 1;
    }
    return writes;
}

/* Returns until when the losing site could write. That is before its VM stopped if all the disks to
 * which it writes had stalled for good. */
static sim_time writes_end(const struct entry *entry, const struct loss *loss)
{
    const struct scenario_vm *vm = &entry->state->scenario->vms[entry->part.index];
    sim_time end = -1;
    for (uint32_t i = 0; i < vm->disk_count && !loss->has_yielded; i++) {
        const struct last_stall *stall = &entry->stalls[i];
        const bool is_of_loser = stall->from > loss->since && stall->until >= loss->until &&
                                 stall->from < loss->failover->started;
        if (may_write_to(&vm->guest, i)) {
            end = max_i64(end, is_of_loser ? stall->from : loss->until);
        }
    }
    return end >= 0 ? min_i64(end, loss->until) : loss->until;
}

/* Stores the span of time whose writes a failover has lost. */
static void measure_loss(struct entry *entry, const struct loss *loss)
{
    struct judge_failover *failover = loss->failover;
    const sim_time until = writes_end(entry, loss);
    failover->lost = failover->lost_since_cut = 0;
    if (failover->lost_bytes > 0 || failover->may_hide_loss) {
        RAISE(failover->lost, until - loss->since);
    }
    if (failover->lost_bytes > 0) {
        RAISE(failover->lost_since_cut, until - failover->cut);
    }
    failover_changed(entry, failover);
}

/* A stall is recorded only when its VM or the run ends, which may be after the failover. */
static void take_stall(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct io_stalled_fields *said = record_fields(record);
    const sim_time until = record->time - said->ended_ago;
    if (said->cut_off == 0 || said->lasted < SIM_S ||
        said->disk >= entry->state->scenario->vms[entry->part.index].disk_count) {
        return;
    }

    const struct judge_failover *failover = entry->last_loss.failover;
    const struct last_stall stall = {until - said->lasted, until};
    entry->stalls[said->disk] = stall;
    if (failover != NULL && stall.from < failover->started) {
        measure_loss(entry, &entry->last_loss);
    }
}

/* Stores the bytes, ledger records and time of writes that a failover has lost, replacing its
 * earlier figures. A test failover does not add to the VM's total. */
static void take_loss(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_loss_fields *said = record_fields(record);
    struct judge_failover *failover = failover_for(entry, said->request);
    const struct judge_site *from = &entry->facts.sites[said->from];
    sim_time until = from->running != 0 ? record->time : from->stopped;
    if (failover->how != REPLICA_HOW_TEST) {
        entry->facts.lost_records += (uint64_t)said->records - failover->lost_records;
    }
    failover->lost_bytes = (uint64_t)said->bytes;
    failover->lost_records = (uint64_t)said->records;
    failover->may_hide_loss =
        failover->how != REPLICA_HOW_PLANNED && until > failover->cut &&
        scale_samples_writes(judge_scenario(entry->state->judge), (uint32_t)said->vm);
    /* A job can return to the disks on its former node, which have received no sync. */
    if (failover->lost_bytes > 0 &&
        scenario_has_job(judge_scenario(entry->state->judge), entry->part.index)) {
        note_age(&entry->facts.legs[0], said->since, failover->began);
    }

    entry->last_loss = (struct loss){
        .failover = failover,
        .since = failover->lost_bytes > 0 ? said->since : failover->cut,
        .until = until,
        .has_yielded = said->from != failover->from,
    };
    measure_loss(entry, &entry->last_loss);
}

/* Counts a disk that the replica lacks at a failover, and remembers the first such disk. */
static void take_lacking(void *context, const struct record *record)
{
    const struct entry *entry = context;
    const struct replica_lacks_disk_fields *said = record_fields(record);
    struct judge_failover *failover = &entry->state->failovers[said->request - 1];
    failover->lacking_bytes += (uint64_t)said->bytes;
    if (failover->lacking_count++ == 0) {
        failover->lacking_disk = (uint32_t)said->disk;
    }
}

static void take_left_behind(void *context, const struct record *record)
{
    const struct entry *entry = context;
    const struct replica_left_behind_fields *said = record_fields(record);
    entry->state->failovers[said->request - 1].left = (struct judge_left_behind){
        (uint32_t)said->disk, (uint32_t)said->disks, (uint32_t)said->from, (uint64_t)said->bytes};
}

static uint32_t host_of(const struct entry *entry, const struct record *record)
{
    const struct vm_runs_fields *said = record_fields(record);
    return judge_part_of(entry->state->judge, (uint32_t)said->host).index;
}

static struct judge_site *site_of_host(struct entry *entry, const struct record *record)
{
    uint32_t node = host_of(entry, record);
    return &entry->facts.sites[scenario_site_of(entry->state->scenario, entry->part.index, node)];
}

/* Returns for how long a VM that begins to run at the site `to` has been down. A VM that has never
 * run was not down (records/downtime.h, D1). */
static sim_time downtime_before(const struct judge_replica *replica, const struct judge_site *from,
                                const struct judge_site *to, sim_time now)
{
    if (from->has_run) {
        return from->running != 0 && from != to ? 0 : now - from->stopped;
    }
    sim_time shortest = SIM_NEVER;
    for (const struct judge_site *site = replica->sites; site < replica->sites + REPLICA_SITES_MAX;
         site++) {
        const sim_time down = site->running != 0 && site != to ? 0 : now - site->stopped;
        if (site->has_run && down < shortest) {
            shortest = down;
        }
    }
    return shortest != SIM_NEVER ? shortest : 0;
}

/* Notes that the VM runs at a site. If a failover to that site awaited this start, stores its nodes
 * and downtime. */
static void take_runs(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct vm_runs_fields *said = record_fields(record);
    struct judge_site *site = site_of_host(entry, record);
    struct judge_failover *failover = site->failover;
    count_split(&entry->facts, record->time, false);
    site->running = said->instance;
    site->is_halted = false;
    site->ran_on = host_of(entry, record);
    if (failover != NULL && failover->started == SIM_NEVER) {
        const struct judge_site *from = &entry->facts.sites[failover->from];
        failover->from_node = from->ran_on;
        failover->to_node = site->ran_on;
        failover->started = record->time;
        failover->downtime = downtime_before(&entry->facts, from, site, record->time);
        failover_changed(entry, failover);
    }
    site->has_run = true;
}

/* Notes that the instance that ran at a site was paused or destroyed. */
static void take_stops(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct vm_paused_fields *said = record_fields(record);
    struct judge_site *site = site_of_host(entry, record);
    if (site->running == said->instance) {
        count_split(&entry->facts, record->time, false);
        site->running = 0;
        site->stopped = record->time;
    }
}

static void take_part(void *context, const struct record *record)
{
    struct entry *entry = context;
    const struct replica_site_fields *said = record_fields(record);
    entry->test_origin = (uint32_t)said->test;
}

static void take_test_runs(void *context, const struct record *record)
{
    const struct state *state = context;
    if (judge_part_of(state->judge, record->origin).kind == SCENARIO_VM) {
        return;
    }
    for (uint32_t vm = 0; vm < state->scenario->vm_count; vm++) {
        struct entry *entry = state->vms[vm];
        if (entry != NULL && entry->test_origin == record->origin && entry->facts.test != NULL) {
            entry->facts.test->has_test_booted = true;
            entry->facts.test->to_node = host_of(entry, record);
        }
    }
}

static void take_test_ledger(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct ledger_read_fields *said = record_fields(record);
    uint32_t bit = UINT32_C(1) << said->ledger;
    bool is_part = judge_part_of(state->judge, record->origin).kind != SCENARIO_NO_PART;
    for (uint32_t i = 0; i < state->scenario->vm_count && !is_part; i++) {
        struct entry *entry = state->vms[i];
        if (entry != NULL && entry->test_origin == record->origin && entry->facts.test != NULL &&
            (entry->test_ledgers & bit) == 0) {
            entry->test_ledgers |= bit;
            entry->facts.test->found += (uint64_t)said->records;
            entry->facts.test->missing += (uint64_t)(said->missing + said->damaged);
        }
    }
}

/* ---- registration with the judge ---- */

static void *by_number(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct replica_site_fields *said = record_fields(record);
    judge_changed(state->judge, state->vms[said->vm]->part);
    return state->vms[said->vm];
}

static void *by_origin(void *context, const struct record *record)
{
    const struct state *state = context;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    return part.kind == SCENARIO_VM ? state->vms[part.index] : NULL;
}

static const struct reading readings[] = {
    READS_INTO(replica_truth_kinds[REPLICA_PART], by_number, take_part),
    READS_INTO(replica_record_kinds[REPLICA_OPENED], by_number, take_opened),
    READS_INTO(replica_record_kinds[REPLICA_STATUS], by_number, take_status),
    READS_INTO(replica_record_kinds[REPLICA_CUT], by_number, take_cut),
    READS_INTO(replica_record_kinds[REPLICA_SENT], by_number, take_sent),
    READS_INTO(replica_record_kinds[REPLICA_CYCLE], by_number, take_cycle),
    READS_INTO(replica_record_kinds[REPLICA_RECEIVED], by_number, take_received),
    READS_INTO(replica_record_kinds[REPLICA_POINT], by_number, take_point),
    READS_INTO(replica_record_kinds[REPLICA_LOG_LOST], by_number, take_log_lost),
    READS_INTO(replica_record_kinds[REPLICA_ERROR], by_number, take_error),
    READS_INTO(replica_record_kinds[REPLICA_LIFE], by_number, take_life),
    READS_INTO(replica_record_kinds[REPLICA_LOCKED], by_number, take_locked),
    READS_INTO(replica_truth_kinds[REPLICA_LOSS], by_number, take_loss),
    READS_INTO(replica_truth_kinds[REPLICA_LACKS], by_number, take_lacking),
    READS_INTO(replica_truth_kinds[REPLICA_STAYS], by_number, take_left_behind),
    READS_INTO(vm_record_kinds[VM_RUNS], by_origin, take_runs),
    READS_INTO(vm_record_kinds[VM_PAUSED], by_origin, take_stops),
    READS_INTO(vm_record_kinds[VM_GONE], by_origin, take_stops),
    READS_INTO(io_record_kinds[IO_STALLED], by_origin, take_stall),
    READS(vm_record_kinds[VM_RUNS], take_test_runs),
    READS(io_record_kinds[LEDGER_READ], take_test_ledger),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(members_record_kinds[CLUSTER_STARTED], take_cluster_start),
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge, .scenario = scenario, .arena = arena};
    state->vms = arena_alloc(arena, scenario->vm_count * sizeof(struct entry *));
    state->lacks_quorum = arena_alloc(arena, scenario->node_count * sizeof(bool));
    state->failovers =
        arena_alloc(arena, scenario_item_capacity(scenario) * sizeof *state->failovers);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_replica *settings = &scenario->vms[i].replica;
        if (settings->site_count == 0) {
            continue;
        }
        struct entry *entry = state->vms[i] = arena_alloc(arena, sizeof *entry);
        entry->state = state;
        entry->stalls = arena_alloc(arena, scenario->vms[i].disk_count * sizeof *entry->stalls);
        entry->facts.former = 1;
        entry->facts.legs[0].is_usable = entry->facts.legs[1].is_usable =
            settings->first_copy.by == REPLICA_SEED_DONE;
        entry->part = (struct scenario_part){SCENARIO_VM, i};
        for (uint32_t site = 0; site < settings->site_count; site++) {
            entry->facts.sites[site].node = entry->facts.sites[site].ran_on =
                scenario_site_vm(scenario, settings->site_vms[site])->node;
            entry->facts.sites[site].every_ns = scenario_site(settings, site)->every_ns;
            entry->facts.sites[site].latest = SIM_NEVER;
        }
    }
    return state;
}

/* Updates, at the end of the run, each replica's greatest age and the time in which a VM ran at two
 * sites. */
static void finish(void *context, sim_time now)
{
    const struct state *state = context;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        if (state->vms[i] != NULL) {
            note_ages(&state->vms[i]->facts, now);
            count_split(&state->vms[i]->facts, now, true);
        }
    }
}

const struct facts facts_replica = {
    .open = open_state,
    .readings = readings,
    .finish = finish,
    .properties = {.rows = judge_replica_rows,
                   .value = judge_replica_value,
                   .since = judge_replica_since,
                   .applies = judge_replica_applies},
};
