/* records/words/value_words.c - the lists, and the fields that use them. */
#include "records/words/value_words.h"

#include "cluster/groups/groups_records.h"
#include "cluster/volumes/csv_records.h"
#include "records/results.h"
#include "sim/basics.h"

#include <string.h>

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

const char *const replica_state_words[] = {
    "waiting",  "copying",          "replicating", "paused",
    "error",    "resync-required",  "resyncing",   "resync-paused",
    "prepared", "failover-pending", "failed-over",
};
const char *const replica_health_words[] = {"normal", "warning", "critical"};

const char *const volume_state_words[] = {
    [CSV_UNAVAILABLE] = "unavailable",
    [CSV_DIRECT] = "direct",
    [CSV_REDIRECTED] = "redirected",
    [CSV_PAUSED] = "paused",
    [CSV_OFFLINE] = "offline",
    [CSV_MAINTENANCE] = "maintenance",
    NULL,
};

const char *const volume_reason_words[] = {
    [CSV_NO_REASON] = "",
    [CSV_NO_PATH] = "no path to the LUN",
    [CSV_ADMINISTRATOR] = "an administrator's order",
    [CSV_BACKUP] = "a backup",
    [CSV_NO_COORDINATOR] = "no answer from a coordinator",
    [CSV_VOLUME_FULL] = "a full volume",
    [CSV_LUN_FULL] = "a full thin LUN",
    [CSV_NO_REGISTRATION] = "no registration on the LUN",
    [CSV_NO_QUORUM] = "no quorum",
    [CSV_MIRROR] = "it is a mirror",
    [CSV_NO_COPY] = "no current copy in reach",
    [CSV_NO_POOL] = "a pool without quorum",
    [CSV_SLOW_REQUESTS] = "slow requests on the old way",
    [CSV_NO_OSDS] = "missing OSDs or monitors",
    [CSV_FILE_SYSTEM] = "its file system has no direct I/O",
    [CSV_FAILED] = "a failed volume that the cluster has yet to try again",
    NULL,
};

static const char *const drive_words[] = {"current", "stale or blank", "out of reach",  "failed",
                                          "retired", "in maintenance", "not yet added", NULL};
static const char *const health_words[] = {"healthy",
                                           "being repaired",
                                           "degraded",
                                           "offline for want of a current copy",
                                           "offline for want of quorum",
                                           "offline with its cluster",
                                           "offline with fewer copies than min-size",
                                           "offline without a quorum of monitors",
                                           NULL};

static const char *const how_words[] = {"",          "planned", "unplanned", "as a test copy",
                                        "cancelled", NULL};

const char *const balloon_words[] = {
    [RT_BALLOON_STATIC] = "static",   [RT_BALLOON_STARTING] = "starting",
    [RT_BALLOON_WORKS] = "works",     [RT_BALLOON_REFUSES] = "refuses",
    [RT_BALLOON_MISSING] = "missing", NULL,
};

static const struct value_words rows[] = {
    {"cluster.member", "state",
     WORDS("absent", "up", "isolated", "out", "expired", "fenced", "quarantined", "evicted")},
    {"cluster.member", "reason",
     WORDS("none", "silent", "rebooted", "left", "evicted", "forced quorum",
           "in quarantine although up")},
    {"cluster.network", "role", WORDS("none", "cluster", "", "cluster-and-client")},
    {"group.defined", "priority", WORDS("no automatic start", "low", "medium", "high")},
    {"group.moves", "reason", group_reason_words},
    {"group.owned", "reason", group_reason_words},
    {"group.stops", "reason", group_reason_words},
    {"guest.assertion", "kind", WORDS("always", "sometimes", "reachable", "unreachable")},
    {"guest.checkup", "outcome", WORDS("held", "failed", "judged in part", "not judged")},
    {"guest.health", "event",
     WORDS("begins", "an attempt fails", "a line of its output", "held", "failed", "not judged")},
    {"guest.operation", "f",
     WORDS("add", "list", "write", "read", "cas", "txn", "enqueue", "dequeue", "increment", "count",
           "transfer", "balances")},
    {"guest.operation", "type", WORDS("invoked", "succeeded", "had no effect", "may have had one")},
    {"guest.service", "state",
     WORDS("is being set up", "could not be set up", "started", "", "is ready", "ended by itself",
           "was killed", "has finished")},
    {"guest.test", "event",
     WORDS("template found", "command found", "schedule begins", "begins", "ends", "is killed")},
    {"memory.vm", "driver", balloon_words},
    {"mirror.drive", "state", drive_words},
    {"mirror.health", "health", health_words},
    {"mirror.state", "health", health_words},
    {"lun.guest-reserves", "action",
     WORDS("REGISTER", "RESERVE", "RELEASE", "CLEAR", "PREEMPT", "PREEMPT AND ABORT",
           "REGISTER AND IGNORE EXISTING KEY", "REGISTER AND MOVE")},
    {"pool.drive", "state", drive_words},
    {"order.ends", "result",
     WORDS("has succeeded", "has failed", "was refused", "has failed and may still take effect")},
    {"owner.stops", "action", WORDS("", "shut down", "save")},
    {"patch.step", "step",
     WORDS("waits", "drains", "reboots", "refills", "patched", "failed", "skipped")},
    {"recovery.vm", "outcome",
     WORDS("waits", "starts", "is back", "has failed", "has timed out", "is left alone")},
    {"guest.fence-request", "action", WORDS("off", "reboot", "on", "status", "monitor")},
    {"guest.fences", "action", WORDS("off", "reboot", "on")},
    {"guest.fences", "result", WORDS("done", "failed", "is off", "no such target", "pretended")},
    {"pc.vmbus", "event",
     WORDS("opened", "closed", "failed", "file systems frozen", "thawed", "clock set",
           "shutdown accepted", "request refused")},
    {"action.ends", "outcome", outcome_words},
    {"action.ends", "cause", cause_words},
    {"owner.leaves-off", "cause", cause_words},
    {"group.waits", "cause", cause_words},
    {"migration.ended", "outcome", outcome_words},
    {"migration.ended", "cause", cause_words},
    {"order.dropped", "cause", cause_words},
    {"order.ends", "cause", cause_words},
    {"order.move-fails", "outcome", outcome_words},
    {"order.move-fails", "cause", cause_words},
    {"order.settled", "cause", cause_words},
    {"replica.ended", "cause", cause_words},
    {"replica.error", "cause", cause_words},
    {"snapshot.problem", "cause", cause_words},
    {"replica.checked", "occasion",
     WORDS("after a merge", "before a boot", "after a restart", "after a test")},
    {"replica.cycle", "kind", WORDS("changes", "the first copy", "a resynchronisation")},
    {"replica.ended", "outcome", WORDS("failed", "succeeded", "refused", "in doubt")},
    {"replica.life", "how", how_words},
    {"replica.loss", "how", how_words},
    {"replica.status", "state", replica_state_words},
    {"replica.status", "health", replica_health_words},
    {"volume.access", "state", volume_state_words},
    {"volume.access", "reason", volume_reason_words},
    {"volume.vm-paused", "reason", volume_reason_words},
};

const struct value_words *value_words_at(uint32_t index)
{
    return index < ARRAY_LENGTH(rows) ? &rows[index] : NULL;
}

const char *value_word_of(const char *kind, const char *field, int64_t value)
{
    const struct value_words *row = value_words_at(0);
    for (uint32_t i = 1; row != NULL; row = value_words_at(i++)) {
        if (strcmp(row->field, field) == 0 && strcmp(row->kind, kind) == 0) {
            break;
        }
    }
    for (int64_t i = 0; row != NULL && row->words[i] != NULL; i++) {
        if (i == value) {
            return row->words[i][0] != '\0' ? row->words[i] : NULL;
        }
    }
    return NULL;
}
