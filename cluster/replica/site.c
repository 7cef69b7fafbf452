/* cluster/replica/site.c - opens, commits and closes the state of a site. */
#include "cluster/replica/site.h"

#include "cluster/base/format.h"
#include "cluster/orders/orders_records.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

#define IDS_PER_ROUND 4u /* An identifier modulo this number is the site that made it. */
_Static_assert(REPLICA_FIRST_CUT == IDS_PER_ROUND, "it is the first identifier of site 0");

bool site_wait(struct rt *rt, struct rt_condition *condition, rt_time deadline)
{
    enum rt_error err = rt_wait(rt, condition, deadline);
    RT_ASSERT(rt, err != RT_CANCELLED);
    return err == RT_OK;
}

/* A lock passes directly to the task that has waited longest. */
void site_lock(struct rt *rt, struct site_lock *lock)
{
    uint32_t ticket = lock->taken++;
    while (lock->serving != ticket) {
        site_wait(rt, &lock->released, RT_FOREVER); /* The holder never waits without a bound. */
    }
}

void site_unlock(struct rt *rt, struct site_lock *lock)
{
    RT_ASSERT(rt, site_lock_is_held(lock));
    lock->serving++;
    rt_signal_all(rt, &lock->released);
}

rt_time site_clock(const struct site *site)
{
    return rt_now(site->rt) + site->clock_offset;
}

uint64_t site_new_id(struct site *site)
{
    RT_ASSERT(site->rt, site->vm->site < IDS_PER_ROUND);
    uint64_t *last = &site->state.last_id;
    *last = (*last / IDS_PER_ROUND + 1) * IDS_PER_ROUND + site->vm->site;
    return *last;
}

bool site_is_active(const struct site *site)
{
    return site->state.role == SITE_PRIMARY ||
           (site->state.role == SITE_FAILED_OVER && site->state.in.work == SITE_IDLE);
}

/* ---- records ---- */

/* Fills in the `vm` and `site` values, writes the record, and passes it to the observer. */
static void say(const struct relation *relation, enum replica_record kind, const char *text,
                int64_t *values)
{
    const struct replica_settings *settings = relation->service->settings;
    struct replica_step_fields *common = (void *)values; /* Every kind begins like this one. */
    common->vm = relation->vm->number;
    common->site = relation->vm->site;
    rt_record(relation->service->rt, &replica_record_kinds[kind], values, text);
    if (settings->observer != NULL) {
        settings->observer(settings->context, kind, values, reason_sentence(text));
    }
}

void site_say(struct site *site, enum replica_record kind, const char *text, int64_t *values)
{
    if (!site->closed) {
        say(site->relation, kind, text, values);
    }
}

void relation_answer(const struct relation *relation, uint32_t request, const char *why,
                     enum replica_outcome failure)
{
    enum replica_outcome outcome = why == NULL ? REPLICA_SUCCEEDED : failure;
    say(relation, REPLICA_ENDED, why != NULL ? why : "",
        RECORD_VALUES(replica_ended, .request = request, .outcome = outcome,
                      .cause = reason_cause(why)));
}

void site_say_commit(const struct site *site)
{
    const struct order_commits_fields fields = {.request = site->state.start.request};
    rt_record(site->rt, &orders_record_kinds[ORDERS_COMMITS], record_values(&fields),
              site->vm->name);
}

void site_step(struct site *site, const char *step)
{
    site_say(site, REPLICA_STEP, step, RECORD_VALUES(replica_step, 0));
}

void relation_step(const struct relation *relation, const char *step)
{
    say(relation, REPLICA_STEP, step, RECORD_VALUES(replica_step, 0));
}

const char *site_error_text(enum rt_error err)
{
    return err == RT_INVALID     ? REASON(BAD_DATA, "the data are damaged")
           : err == RT_TIMED_OUT ? REASON(STALLED, "it timed out")
           : err == RT_NO_SPACE  ? REASON(NO_SPACE, "no space is left")
                                 : format_error_reason(err);
}

void site_complain(struct site *site, const char *what, enum rt_error err)
{
    char text[REPLICA_REASON_BYTES];
    format_text(text, sizeof text, "%s: %s", what, site_error_text(err));
    site_say(site, REPLICA_ERROR, text, RECORD_VALUES(replica_error, .cause = reason_cause(text)));
}

/* ---- committing and closing ---- */

bool site_commit(struct site *site)
{
    uint8_t bytes[SPOOL_STATE_BYTES];
    site_update_claim(site);
    site_lock(site->rt, &site->commit_lock);
    RT_ASSERT(site->rt, site->closed || site->relation->site == site); /* R9 */
    site->state.clock = site_clock(site);
    site_state_encode(&site->state, bytes);
    memcpy(site->stored_claims, site->state.claims, sizeof site->stored_claims);
    bool is_primary = site->state.role == SITE_PRIMARY;
    bool tells_of_start = site->relation->has_started;
    enum rt_error err = spool_commit(&site->spool, bytes);
    site->relation->has_started &= err != RT_OK || !tells_of_start;
    /* After a failure the journal may hold either state. */
    site->is_primary_durably = is_primary && (err == RT_OK || site->is_primary_durably);
    if (err != RT_OK && !site->closed) {
        site_complain(site, REASON(STORAGE_OFFLINE, "the journal cannot be written"), err);
        site->relation->unlogged =
            site->is_primary_durably && site->state.role == SITE_PRIMARY && site->log.open;
        format_text(site->sender.trouble, sizeof site->sender.trouble,
                    REASON(STORAGE_OFFLINE, "the journal cannot be written"));
        site->sender.refusal = REPLICA_HTTP_FAILED;
        site_report(site);
        site_close(site);
    }
    site_unlock(site->rt, &site->commit_lock);
    site_report(site);
    return !site->closed;
}

void site_await_commit(struct site *site)
{
    site_lock(site->rt, &site->commit_lock);
    site_unlock(site->rt, &site->commit_lock);
}

void site_close(struct site *site)
{
    if (site->closed) {
        return;
    }
    RT_ASSERT(site->rt, site->relation->site == site);
    site_test_end(site, REASON(VM_LOST, "the replica left its node"));
    site->closed = true;
    site_log_drop(site, NULL);
    rt_signal_all(site->rt, &site->log.filled);
    rt_signal_all(site->rt, &site->news);
    rt_signal(site->rt, &site->relation->wake);
    site->relation->site = NULL;
    site_unref(site);
}

struct site *site_ref(struct site *site)
{
    site->references++;
    return site;
}

void site_unref(struct site *site)
{
    if (site == NULL || --site->references > 0) {
        return;
    }
    RT_ASSERT(site->rt, site->closed); /* T2 */
    RT_ASSERT(site->rt, site->log.first == NULL && site->test.request == 0);
    RT_ASSERT(site->rt,
              !site_lock_is_held(&site->commit_lock) && !site_lock_is_held(&site->disks_lock));
    RT_ASSERT(site->rt,
              !site_lock_is_held(&site->log.lock) && !site_lock_is_held(&site->test.lock));
    for (uint32_t i = 0; i < SITE_POINTS_MAX; i++) {
        spool_index_clear(site->rt, &site->undo[i]);
    }
    rt_free(site->rt, site);
}

/* ---- opening ---- */

static enum rt_error run_on_journal(void *context, struct rt_disk_request *request)
{
    struct site *site = context;
    return site_run(site, site->vm->journal, request);
}

/* Sets the initial state of a site whose journal is empty. */
static void begin_anew(struct site *site)
{
    site->clock_offset = -rt_now(site->rt);
    uint64_t cut = site->vm->first.seed == REPLICA_SEED_DONE ? REPLICA_FIRST_CUT : 0;
    site->state.life = REPLICA_FIRST_LIFE;
    site->state.last_id = cut;
    if (site->vm->site == 0) {
        site->state.role = SITE_PRIMARY;
        site_sender_aim(site, 1, cut);
        site->state.out.paused = site->vm->first.is_stopped;
        if (site->vm->first.lacks_log) {
            site->state.out.phase = SITE_UNTRACKED;
        }
        return;
    }
    site->state.in.from = site->vm->site - 1;
    site->state.in.latest.id = site->state.in.merged = cut;
    site_extend(site);
    if (cut != 0 && site->state.out.to != REPLICA_NO_SITE) {
        site_sender_aim(site, site->state.out.to, cut);
    }
}

/* Loads the state that was read from the journal. Returns false if it is invalid. */
static bool restore(struct site *site, const uint8_t *bytes)
{
    struct site_state *state = &site->state;
    if (!site_state_decode(bytes, state) || state->in.from >= site->vm->site_count ||
        (state->out.to != REPLICA_NO_SITE && state->out.to >= site->vm->site_count)) {
        return false;
    }
    if (state->life.site == REPLICA_NO_SITE) {
        state->life.site = state->role != SITE_REPLICA ? site->vm->site : 0;
    }
    /* Do not start the VM twice: an administrator may have switched it off since. */
    if (state->start.due && site_host_has_started(site->relation, state->start.request)) {
        RT_REACHED("a journal calls for a start that has been done");
        state->start.due = false;
    }
    memcpy(site->stored_claims, state->claims, sizeof site->stored_claims);
    struct spool_file files[3 + SITE_POINTS_MAX] = {state->out.sealed, state->out.log,
                                                    state->in.inbox};
    for (uint32_t i = 0; i < state->in.point_count; i++) {
        files[3 + i] = state->in.points[i].undo;
    }
    spool_keep_only(&site->spool, files, 3 + state->in.point_count);
    site->clock_offset = state->clock - rt_now(site->rt);
    site->position = state->in.position;
    site->log.open = state->out.log_open;
    return true;
}

/* Records the state of a newly opened site, and drops a log that a crash left open. */
static void announce(struct site *site)
{
    const struct site_receiving *in = &site->state.in;
    const struct site_start *start = &site->state.start;
    if (start->request != 0 && (start->how != REPLICA_HOW_NONE || site->state.handing_over)) {
        site_say_commit(site);
    }
    site_say(site, REPLICA_OPENED, "",
             RECORD_VALUES(replica_opened, .cut = (int64_t)in->latest.id,
                           .replica = site->state.role == SITE_REPLICA,
                           .intact = site->state.role == SITE_REPLICA && in->work == SITE_IDLE &&
                                     in->latest.id != 0,
                           .points = site_points_offered(site, false),
                           .consistent_points = site_points_offered(site, true)));
    for (uint32_t i = 0; i < in->point_count; i++) {
        const struct site_cut *cut = &in->points[i].cut;
        if (cut->keep) {
            site_say(site, REPLICA_POINT, "",
                     RECORD_VALUES(replica_point, .cut = (int64_t)cut->id, .kept = true,
                                   .consistent = cut->consistent,
                                   .points = site_points_offered(site, false),
                                   .consistent_points = site_points_offered(site, true)));
        }
    }
    if (site->state.out.log_open && !RT_PLANTED(replica_trusts_open_log)) {
        RT_REACHED("a log was left open by a crash");
        site_log_drop(site, "the log was not closed, as after a crash of its host");
    }
    site_report(site);
}

static void (*const bodies[])(struct site *) = {site_log_writer, site_play_role, site_sender};
#define BODIES ((uint32_t)ARRAY_LENGTH(bodies))

/* Returns the number of a site's tasks: one for each entry of `bodies`, then a messenger for
 * each peer. */
static uint32_t task_count(const struct site *site)
{
    return BODIES + site->vm->site_count - 1;
}

/* The entry point of all tasks of a site. The order in which they start decides what each runs. */
static void run_task(struct rt *rt, void *context)
{
    struct site *site = context;
    uint32_t number = site->tasks_begun++;
    RT_ASSERT(rt, number < task_count(site));
    if (number < BODIES) {
        bodies[number](site);
    } else {
        site_messenger(site, (site->vm->site + 1 + number - BODIES) % site->vm->site_count);
    }
    site_unref(site);
}

enum rt_error site_open(struct relation *relation)
{
    struct rt *rt = relation->service->rt;
    uint8_t bytes[SPOOL_STATE_BYTES];
    RT_ASSERT(rt, relation->own == NULL); /* T1 */
    struct site *site = rt_alloc(rt, sizeof *site);
    if (site == NULL) {
        return RT_NO_MEMORY;
    }

    site->rt = site->spool.rt = rt;
    site->relation = relation;
    site->vm = relation->vm;
    site->spool.run = run_on_journal;
    site->spool.context = site;
    site->spool.pages = site->vm->journal_pages;
    site->sender.prompt = true;

    enum rt_error err = spool_open(&site->spool, bytes);
    if (!site_host_may_open(relation)) {
        RT_REACHED("a node loses a VM while it reads its journal");
        rt_free(rt, site);
        return RT_DENIED;
    }

    if (err == RT_NOT_FOUND) {
        begin_anew(site);
    } else if (err != RT_OK || !restore(site, bytes)) {
        err = err != RT_OK ? err : RT_INVALID;
        site_complain(site, REASON(STORAGE_OFFLINE, "the journal cannot be read"), err);
        rt_free(rt, site);
        return err;
    }

    RT_ASSERT(site->rt, relation->site == NULL); /* R9 */
    site->is_primary_durably = site->state.role == SITE_PRIMARY;
    relation->site = site_ref(site);
    relation->unlogged = false;
    announce(site);

    for (uint32_t i = 0; i < task_count(site); i++) {
        if (!spawn_detached(rt, "replica", run_task, site)) {
            site_close(site);
            return RT_NO_MEMORY;
        }
        site_ref(site);
    }
    return RT_OK;
}
