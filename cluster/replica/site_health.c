/* cluster/replica/site_health.c - the intervals, and the state and health that follow from them. */
#include "cluster/replica/site.h"

#include "cluster/base/format.h"
#include "rt/basics.h"

#include <string.h>

/* The monitoring period over which missed cycles are counted. */
#define PERIOD_NS          (12 * RT_HOUR)
#define MISSED_PERCENT_MAX 20u

static bool is_refused(const struct site *site)
{
    uint32_t status = site->sender.refusal;
    return site->sender.halt[0] != 0 ||
           (status != 0 && status != REPLICA_HTTP_OTHER_NODE && status != REPLICA_HTTP_GARBLED);
}

/* Returns whether replication had failed before the site began, and has not been resumed. */
static bool is_still_failed(const struct site *site)
{
    const struct site_sending *out = &site->state.out;
    return site->vm->first.has_failed && site->vm->site == 0 && out->paused &&
           out->base == REPLICA_FIRST_CUT;
}

enum replica_state site_state_of(const struct site *site)
{
    const struct site_state *state = &site->state;
    const struct site_sending *out = &state->out;
    if (state->handing_over) {
        return REPLICA_STATE_PREPARED;
    }
    if (state->role == SITE_FAILED_OVER) {
        return REPLICA_STATE_FAILOVER_PENDING;
    }
    if (out->to == REPLICA_NO_SITE || state->role == SITE_SUPERSEDED) {
        return REPLICA_STATE_FAILED_OVER;
    }
    if (out->phase == SITE_UNTRACKED && out->has_copied) {
        return REPLICA_STATE_RESYNC_REQUIRED;
    }
    if (is_still_failed(site)) {
        return REPLICA_STATE_ERROR;
    }
    bool resyncs = out->phase == SITE_COPYING && out->has_copied;
    if (out->paused || site->sender.refusal == REPLICA_HTTP_PAUSED) {
        return resyncs ? REPLICA_STATE_RESYNC_PAUSED : REPLICA_STATE_PAUSED;
    }
    if (is_refused(site)) {
        return REPLICA_STATE_ERROR;
    }
    if (out->phase == SITE_COPYING) {
        return resyncs ? REPLICA_STATE_RESYNCING : REPLICA_STATE_COPYING;
    }
    return out->phase == SITE_TRACKING ? REPLICA_STATE_REPLICATING : REPLICA_STATE_WAITING;
}

static const char *why_critical(const struct site *site)
{
    const struct site_sending *out = &site->state.out;
    if (site->sender.halt[0] != 0) {
        return site->sender.halt;
    }
    if (is_still_failed(site)) {
        return "replication has stopped with an error";
    }
    if (site->sender.trouble[0] != 0) {
        return site->sender.trouble;
    }
    return out->has_copied && out->phase != SITE_TRACKING ? "the disks have to be resynchronised"
                                                          : NULL;
}

static const char *why_warning(const struct site *site, enum replica_state state)
{
    const struct site_sending *out = &site->state.out;
    if (state >= REPLICA_STATE_PREPARED) {
        return "replication has not been reversed after the failover";
    }
    if (out->paused) {
        return "replication is paused";
    }
    if (!out->has_copied) {
        return "the first copy is not complete";
    }
    if (out->is_partial) {
        return SITE_PARTIAL;
    }
    if (site_clock(site) - out->delivered > RT_HOUR && !site->vm->is_job) {
        return "the last cycle ended more than an hour ago";
    }
    if (site->sender.is_late) {
        return "a cycle is overdue";
    }
    return !site->vm->is_job &&
                   (uint64_t)out->missed * 100 > (uint64_t)out->cycles * MISSED_PERCENT_MAX
               ? "more than 20% of the cycles were missed"
               : NULL;
}

struct rt_thing site_sending_thing(const struct site *site)
{
    return rt_named(rt_id(site->rt), site->vm->name, RT_ASPECT_REPLICA);
}

/* Records the state and health of replication if they or their reason have changed, or if `always`.
 * Records nothing for a replica that sends to no site, or if this node may not act for the site. */
static void report(struct site *site, bool always, bool missed)
{
    const struct site_state *own = &site->state;
    bool extended = own->role == SITE_REPLICA && !own->handing_over;
    if (extended && own->out.to == REPLICA_NO_SITE) {
        site->sender.said = 0;
        return;
    }
    if (!site_host_sends(site->relation)) {
        return;
    }
    enum replica_state state = site_state_of(site);
    const char *critical = why_critical(site), *warning = why_warning(site, state);
    enum replica_health health = critical != NULL  ? REPLICA_CRITICAL
                                 : warning != NULL ? REPLICA_WARNING
                                                   : REPLICA_NORMAL;
    const char *why = critical != NULL ? critical : warning != NULL ? warning : "";
    uint32_t summary = 1U | (uint32_t)extended << 1 | own->out.to << 2 | (uint32_t)health << 4 |
                       (uint32_t)state << 6;
    if (always || summary != site->sender.said || strcmp(why, site->sender.said_why) != 0) {
        if (site->sender.trouble[0] != 0 || site->sender.is_late) {
            rt_misses(site->rt, site_sending_thing(site), SITE_RETRY_NS);
        }
        site_say(site, REPLICA_STATUS, why,
                 RECORD_VALUES(replica_status, .to = own->out.to, .extended = extended,
                               .state = state, .health = health, .pending = site_log_bytes(site),
                               .missed = missed));
    }
    site->sender.said = summary;
    format_text(site->sender.said_why, sizeof site->sender.said_why, "%s", why);
}

void site_report(struct site *site)
{
    report(site, false, false);
}

/* Counts a new cycle, and returns whether the previous one was missed. A cycle is missed if the
 * next is due before the replica has acknowledged it. */
static bool count_cycle(struct site *site)
{
    struct site_sending *out = &site->state.out;
    if (site_clock(site) >= out->period_end) {
        out->period_end = (site_clock(site) / PERIOD_NS + 1) * PERIOD_NS;
        out->cycles = out->missed = 0;
    }
    if (!out->has_copied || out->paused || site_state_of(site) >= REPLICA_STATE_PREPARED) {
        return false;
    }
    bool is_moving = site->job.is_mirroring || site->job.awaited != 0;
    bool missed = (site->sender.due || out->cut.id != 0) && !is_moving;
    out->cycles++;
    out->missed += missed;
    site->sender.is_late |= missed;
    return missed;
}

/* Makes a cycle due. A job that has failed keeps to the delay before its retry. */
static void begin_interval(struct site *site)
{
    report(site, true, count_cycle(site));
    site->sender.due = true;
    site->sender.prompt |= site->job.failures == 0;
    rt_signal_all(site->rt, &site->changed);
}

rt_time site_tick(struct site *site)
{
    struct site_sending *out = &site->state.out;
    if (out->to == REPLICA_NO_SITE) {
        return RT_FOREVER; /* site_sender_aim wakes the supervisor */
    }
    if (site->vm->is_job) {
        rt_time next = RT_FOREVER;
        if (site_job_tick(site, &next)) {
            begin_interval(site);
        }
        return next;
    }

    /* An administrator may have shortened the interval. */
    const rt_time every = site->vm->sites[out->to].every_ns;
    out->next_cycle = min_i64(out->next_cycle, site_clock(site) + every);

    const rt_time late = site_clock(site) - out->next_cycle;
    if (late >= 0) {
        out->next_cycle += (late / every + 1) * every;
        begin_interval(site);
    }
    return out->next_cycle - site->clock_offset;
}
