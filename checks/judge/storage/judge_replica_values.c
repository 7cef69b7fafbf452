/* checks/judge/storage/judge_replica_values.c - the properties `replica.*` of a VM. */
#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "records/words/value_words.h"

_Static_assert(REPLICA_STATE_WORDS == REPLICA_STATES, "each state has a word");

/* The property ids. An id plus EXTENDED is the same property for the third site. */
enum property {
    STATE,
    HEALTH,
    TO,
    AGE,
    AGE_MAX,
    POINTS,
    CONSISTENT_POINTS,
    LOG,
    LOG_MAX,
    CYCLES,
    MISSED,
    SIZE_MEAN,
    SIZE_MOST,
    LATENCY_MEAN,
    LATENCY_MAX,
    SENT,
    ERRORS,
    FIRST_DURATION,
    FIRST_SENT,
    RESYNCS,
    RESYNC_DURATION,
    RESYNC_SENT,
    LOST,
    LOST_RECORDS,
    SPLIT_FOR,
    EXTENDED
};

#define VM PROPERTY_CLASS(SCENARIO_VM)

const struct property_row judge_replica_rows[] = {
    {VM, "replica.state", IN_WORDS(replica_state_words), MEASURES(LACK_DATA, GAUGE_STATE),
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_HEALTH), HEALTHY_WORD("replicating"), .id = STATE,
     .meaning = "The state of its replication."},
    {VM, "replica.health", IN_WORDS(replica_health_words), MEASURES(LACK_DATA, GAUGE_STATE),
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_HEALTH), HEALTHY_WORD("normal"), .grows = true,
     .id = HEALTH, .meaning = "The health of its replication."},
    {VM, "replica.to", .type = PROPERTY_NODE, NO_LACK, UNTRUSTED(FIGURE_EXACT), .id = TO,
     .meaning = "The node that receives its changes."},
    {VM, "replica.age", IN_UNIT(QUANTITY_TIME, FINAL_STATE), MEASURES(LACK_DATA, GAUGE_STATE),
     UNTRUSTED(FIGURE_COPY), .peak = "replica.age.max", .grows = true, .id = AGE,
     .meaning =
         "The age of the latest state that the replica has. It also grows while the VM is down, "
         "so a failover can lose less; `replica.lost` says how much."},
    {VM, "replica.age.max", IN_UNIT(QUANTITY_TIME, OPEN_OVERDUE), MEASURES(LACK_DATA, GAUGE_TIME),
     SCALED(FIGURE_COPY, SAMPLING_NONE, ESTIMATE_REPLICA_AGE), .peak = "replica.age.max",
     .id = AGE_MAX, .meaning = "The highest age so far."},
    {VM, "replica.points", IN_UNIT(QUANTITY_COUNT, FINAL_WORK), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = POINTS, .meaning = "Recovery points that the replica keeps besides the latest state."},
    {VM, "replica.consistent-points", IN_UNIT(QUANTITY_COUNT, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = CONSISTENT_POINTS,
     .meaning = "Those of them that are application-consistent."},
    {VM, "replica.log", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES),
     .id = LOG,
     .meaning = "The size of the log when the last interval began or the state changed."},
    {VM, "replica.log.max", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = LOG_MAX, .meaning = "The largest such size."},
    {VM, "replica.cycles", IN_UNIT(QUANTITY_COUNT, FINAL_WORK), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = CYCLES, .meaning = "Cycles that the replica has acknowledged."},
    {VM, "replica.missed", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_DATA, GAUGE_EVENTS),
     UNTRUSTED(FIGURE_EXACT), .id = MISSED,
     .meaning = "Cycles that were not acknowledged within their interval."},
    {VM, "replica.size.mean", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = SIZE_MEAN,
     .meaning = "Bytes sent in a cycle, on average."},
    {VM, "replica.size.max", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = SIZE_MOST, .meaning = "Bytes sent in the largest cycle."},
    {VM, "replica.latency.mean", IN_UNIT(QUANTITY_TIME, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_CYCLE), .id = LATENCY_MEAN,
     .meaning = "The time from a cut to its acknowledgement, on average."},
    {VM, "replica.latency.max", IN_UNIT(QUANTITY_TIME, OPEN_OVERDUE), NO_LACK,
     UNTRUSTED(FIGURE_CYCLE), .id = LATENCY_MAX, .meaning = "The longest such time."},
    {VM, "replica.sent", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES),
     .id = SENT, .meaning = "All bytes on the line for it, digests and repeated chunks included."},
    {VM, "replica.errors", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_DATA, GAUGE_EVENTS),
     UNTRUSTED(FIGURE_EXACT), .id = ERRORS,
     .meaning = "Failures and refusals. One that repeats itself counts once."},
    {VM, "replica.first-copy.duration", IN_UNIT(QUANTITY_TIME, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_COPY), .id = FIRST_DURATION,
     .meaning = "How long the first copy took, with the changes made meanwhile."},
    {VM, "replica.first-copy.sent", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = FIRST_SENT, .meaning = "Bytes on the line for it."},
    {VM, "replica.resyncs", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS),
     MEASURES(LACK_DATA, GAUGE_EVENTS), UNTRUSTED(FIGURE_EXACT), .id = RESYNCS,
     .meaning = "How often the log was given up, so that the disks had to be compared."},
    {VM, "replica.resync.duration", IN_UNIT(QUANTITY_TIME, OPEN_RESYNCING), NO_LACK,
     SCALED(FIGURE_CYCLE, SAMPLING_NONE, ESTIMATE_CYCLE_TIME), .id = RESYNC_DURATION,
     .meaning = "How long the longest comparison took, also one to reverse replication."},
    {VM, "replica.resync.sent", IN_UNIT(QUANTITY_SIZE, OPEN_RESYNCING), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = RESYNC_SENT,
     .meaning = "Bytes on the line for all comparisons."},
    {VM, "replica.lost", IN_UNIT(QUANTITY_TIME, FINAL_STATE), MEASURES(LACK_DATA, GAUGE_LOSS),
     SCALED(FIGURE_COPY, SAMPLING_NONE, ESTIMATE_REPLICA_AGE), .id = LOST,
     .meaning = "The span of time whose writes the last failover lost."},
    {VM, "replica.lost-records", IN_UNIT(QUANTITY_COUNT, OPEN_UNREAD),
     MEASURES(LACK_DATA, GAUGE_LOSS), SCALED(FIGURE_NO_ESTIMATE, SAMPLING_NONE, ESTIMATE_LOST_DATA),
     .id = LOST_RECORDS,
     .meaning = "Durable ledger records that failovers lost. `ledger.missing` includes them."},
    {VM, "replica.split-for", IN_UNIT(QUANTITY_TIME, OPEN_SPLIT), MEASURES(LACK_DATA, GAUGE_TIME),
     UNTRUSTED(FIGURE_EXACT), .grows = true, .id = SPLIT_FOR,
     .meaning = "For how long in all the VM ran at two sites at once after a failover."},
    {VM, "replica.extended.state", IN_WORDS(replica_state_words), MEASURES(LACK_DATA, GAUGE_STATE),
     UNTRUSTED(FIGURE_EXACT), HEALTHY_WORD("replicating"), .id = EXTENDED + STATE,
     .meaning = "The state of replication to the third site."},
    {VM, "replica.extended.health", IN_WORDS(replica_health_words),
     MEASURES(LACK_DATA, GAUGE_STATE), UNTRUSTED(FIGURE_EXACT), HEALTHY_WORD("normal"),
     .grows = true, .id = EXTENDED + HEALTH, .meaning = "Its health."},
    {VM, "replica.extended.age", IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_STATE), UNTRUSTED(FIGURE_COPY), .grows = true, .id = EXTENDED + AGE,
     .meaning = "The age of the latest state that the third site has."},
    {VM, "replica.extended.age.max", IN_UNIT(QUANTITY_TIME, OPEN_OVERDUE),
     MEASURES(LACK_DATA, GAUGE_TIME), UNTRUSTED(FIGURE_COPY), .id = EXTENDED + AGE_MAX,
     .meaning = "The highest such age so far."},
    {VM, "replica.extended.points", IN_UNIT(QUANTITY_COUNT, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = EXTENDED + POINTS,
     .meaning = "Recovery points at the third site."},
    {VM, "replica.extended.cycles", IN_UNIT(QUANTITY_COUNT, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = EXTENDED + CYCLES,
     .meaning = "Cycles that the third site has acknowledged."},
    {0},
};

static struct expression_value known_if(bool known, uint64_t value)
{
    return known ? value_count(value) : value_unknown();
}

static struct expression_value statistic(const struct judge_leg *leg, enum property property)
{
    uint64_t cycles = leg->cycles > 0 ? leg->cycles : 1;
    switch (property) {
    case LOG_MAX:
        return value_count(leg->pending_max);
    case CYCLES:
        return value_count(leg->cycles);
    case MISSED:
        return value_count(leg->missed);
    case SIZE_MEAN:
        return known_if(leg->cycles > 0, leg->cycle_bytes / cycles);
    case SIZE_MOST:
        return known_if(leg->cycles > 0, leg->cycle_bytes_max);
    case LATENCY_MEAN:
        return known_if(leg->cycles > 0, (uint64_t)leg->latency / cycles);
    case LATENCY_MAX:
        return known_if(leg->cycles > 0, (uint64_t)leg->latency_max);
    case SENT:
        return value_count(leg->sent);
    case FIRST_DURATION:
        return known_if(leg->is_usable, (uint64_t)leg->first_copy);
    case FIRST_SENT:
        return known_if(leg->is_usable, leg->first_copy_bytes);
    case RESYNCS:
        return value_count(leg->resyncs);
    case RESYNC_DURATION:
        return known_if(leg->resync > 0, (uint64_t)leg->resync);
    case RESYNC_SENT:
        return known_if(leg->resync > 0, leg->resync_bytes);
    default:
        return value_unknown();
    }
}

struct expression_value judge_replica_value(const struct judge *judge, struct scenario_part part,
                                            const struct property_row *property)
{
    const struct judge_replica *replica = judge_replica(judge, part.index);
    uint32_t leg = property->id >= EXTENDED;
    if (replica == NULL || !replica->sites[leg].status[leg].known) {
        return value_unknown();
    }

    struct judge_status status = judge_replica_status(replica, leg, judge_now(judge));
    bool sends = status.known && status.to != REPLICA_NO_SITE;
    /* Until a failover is completed, the recovery points are at the site where the VM runs. */
    bool keeps_own = !sends || status.state == REPLICA_STATE_FAILOVER_PENDING;
    uint32_t site_with_points;
    if (leg == 1) {
        site_with_points = 2;
    } else if (keeps_own) {
        site_with_points = replica->primary;
    } else {
        site_with_points = status.to;
    }
    const struct judge_site *with_points = &replica->sites[site_with_points];
    sim_time latest = judge_replica_latest(replica, leg), age_max = replica->legs[leg].age_max;
    sim_time age = latest != SIM_NEVER ? judge_now(judge) - latest : 0;

    switch (property->id % EXTENDED) {
    case STATE:
        return status.known ? value_word(replica_state_words[status.state]) : value_unknown();
    case HEALTH:
        return status.known ? value_word(replica_health_words[status.health]) : value_unknown();
    case TO:
        return sends ? value_word(judge_scenario(judge)->nodes[replica->sites[status.to].node].name)
                     : value_unknown();
    case AGE:
        return known_if(latest != SIM_NEVER, (uint64_t)age);
    case AGE_MAX:
        return known_if(age + age_max > 0, (uint64_t)(age > age_max ? age : age_max));
    case POINTS:
        return value_count(with_points->points);
    case CONSISTENT_POINTS:
        return value_count(with_points->consistent_points);
    case LOG:
        return value_count(status.pending);
    case ERRORS:
        return value_count(replica->errors);
    case LOST:
        return replica->failover != NULL ? value_between(0, replica->failover->lost)
                                         : value_unknown();
    case SPLIT_FOR:
        return value_between(0, judge_replica_split_time(replica, judge_now(judge)));
    case LOST_RECORDS:
        return value_count(replica->lost_records);
    default:
        return statistic(&replica->legs[leg], (enum property)(property->id % EXTENDED));
    }
}

sim_time judge_replica_since(const struct judge *judge, struct scenario_part part,
                             const struct property_row *property)
{
    const struct judge_replica *replica = judge_replica(judge, part.index);
    uint32_t leg = property->id >= EXTENDED;
    if (replica == NULL) {
        return SIM_NEVER;
    }
    return property->id % EXTENDED == HEALTH ? judge_replica_overdue_at(replica, leg)
                                             : judge_replica_latest(replica, leg);
}

bool judge_replica_applies(const struct scenario *scenario, struct scenario_part part,
                           const struct property_row *property)
{
    const struct scenario_replica *replica = &scenario->vms[part.index].replica;
    return (property->id >= EXTENDED ? replica->third.to : replica->second.to) != NULL;
}
