#include "checks/verdict/caveats/differences.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/circumstances.h"
#include "checks/verdict/orders.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/versions.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <ctype.h>
#include <stdlib.h>

#define ONLY(version) (1U << SCENARIO_VERSION_##version)
#define FROM(version) (ONLY(PROXMOX) - ONLY(version))
#define ALL           FROM(2008_R2)

static const struct difference differences[CIRCUMSTANCES] = {
    [MET_SILENCE_ACROSS_SUBNETS] = {"one-threshold", ALL,
                                    "A VM fails over in a cluster that spans subnets or sites",
                                    "the larger heartbeat threshold applies to all nodes",
                                    "a real failover within one subnet may begin sooner"},
    [MET_MIXED_ISOLATION] =
        {"shortest-isolation", FROM(2016),
         "A VM restarts whose silent node still had power, and another VM has a shorter "
         "`isolation`",
         "a silent node is fenced after the shortest `isolation` of its cluster's VMs",
         "a real VM with a longer one may keep its memory"},
    [MET_QUARANTINE] =
        {"quarantined-member", FROM(2016), "A node is quarantined",
         "a node that is quarantined after isolation stays a member, without VMs or a vote",
         "a real cluster may show fewer members"},
    [MET_DEAD_SERVICE] =
        {"cluster-service", ALL | ONLY(PROXMOX), "A VM stops because its cluster service has died",
         "a dead cluster service does not restart, and its VMs wait for the end of its lease",
         "the real outage may be shorter"},
    [MET_PARTITION] = {"no-relay", ALL | ONLY(PROXMOX),
                       "A partition parts only some members, and a node is isolated or removed",
                       "a node that cannot reach the leader is removed, even if others hear it",
                       "a real cluster may keep other nodes"},
    [MET_GROUP_TAKEN_OFFLINE] = {"offline-shuts-down", ALL,
                                 "An order stops a VM, and it boots on another node",
                                 "the VM was shut down where Windows may save it",
                                 "a real VM may keep its memory"},
    [MET_LONE_GUEST_CRASHED] = {"crash-stays-off", ALL,
                                "A PC guest outside a cluster crashes and stays off",
                                "outside a cluster a guest that crashes stays off",
                                "a real one may be back sooner"},
    [MET_SAVED_STATE_UNUSED] =
        {"saved-state-lost", ALL, "A VM outside a cluster was saved with its host, and boots",
         "a saved state is lost if the host loses power or the VM's disks change",
         "a real VM may keep its memory"},
    [MET_START_QUEUE] =
        {"starts-at-once", ALL, "A VM waits for the boots of others on its node",
         "`starts-at-once` counts all of `boot-time`, and Windows only the firmware",
         "real VMs are back sooner"},
    [MET_START_ON_LAST_OWNER] =
        {"last-owner", ALL,
         "After a loss of quorum, a VM boots on its last node and prefers another",
         "a starting cluster gives a VM to its last owner and not to its preferred one",
         "a real VM may start elsewhere"},
    [MET_BALANCING] = {"balancing", FROM(2016), "The cluster moves a VM for balance",
                       "balancing moves one VM at a time", "a real cluster may be balanced sooner"},
    [MET_PATCH_RETRIES] = {"patch-retries", FROM(2012), "A patch repeats the drain of a node",
                           "a failed drain is repeated at once and without a failback, because "
                           "Microsoft documents neither",
                           "a real run may last longer, and move more VMs"},
    [MET_TEN_ROUNDS] =
        {"ten-rounds", FROM(2012), "A live migration ends after ten rounds",
         "pre-copy ends after ten rounds as in 2008 R2, because later rules are not published",
         "the real downtime may be shorter or longer"},
    [MET_LIVE_MIGRATION] =
        {"fixed-times", ALL & ~ONLY(2012),
         "A live migration completes that was ordered, or is part of a patch",
         "the set-up and the switch-over of a move take as long as in Windows Server 2012",
         "real moves may be shorter or longer"},
    [MET_FAST_STREAM] = {"stream-rate", FROM(2012),
                         "Such a migration uses TCP on a network of more than 10 Gbit/s",
                         "the rate of a migration's TCP stream is taken from other products",
                         "real moves may be shorter or longer"},
    [MET_COMPRESSION] = {"compression-rate", FROM(2012_R2), "Such a migration is compressed",
                         "compression took 23% longer than in the one published case",
                         "real moves may be shorter"},
    [MET_NO_COMPRESSION] =
        {"no-compression", FROM(2012_R2),
         "Such a migration has a network that is faster than its compressor (11 Gbit/s)",
         "no move is compressed on so fast a network", "real ones may send less"},
    [MET_RDMA] =
        {"rdma", FROM(2012_R2), "Such a migration uses SMB with `rdma`",
         "RDMA takes no time to pin memory, and was 31 to 63% too fast in two cases of QEMU",
         "real moves may be longer"},
    [MET_BROKEN_CHANNEL] =
        {"smb-channel", FROM(2012_R2), "An ordered migration by SMB loses a connection",
         "a lost network stalls a move by SMB for seconds, and ends it during the hand-over",
         "a real one may go on sooner"},
    [MET_REDIRECTION] =
        {"redirection", ALL, "I/O to a volume on a LUN is redirected",
         "redirected I/O carries blocks and not files, and only through the coordinator",
         "real I/O may be slower or faster"},
    [MET_FULL_DISK] =
        {"full-disk", ALL & ~FROM(2016), "A VM is paused on a full local disk or LUN",
         "a VM is paused at the write that finds no room, and by Windows with 200 MB left",
         "the real pause comes sooner"},
    [MET_FULL_VOLUME] = {"full-volume", ALL, "A VM is paused on a full shared volume",
                         "a full volume pauses its VMs after a second, while Windows looks at "
                         "intervals, and in 2008 R2 only on the coordinator",
                         "real VMs run on for longer"},
    [MET_NEW_COORDINATOR] = {"coordinator-time", ALL, "A shared volume changes its coordinator",
                             "the time for a change of coordinator (`mount-time`) was not measured",
                             "real I/O may wait longer"},
    [MET_MAINTENANCE] = {"maintenance", ALL,
                         "A volume is put into a maintenance mode that stops its VMs",
                         "a volume's maintenance shuts down even the VMs that Windows would save",
                         "real VMs may keep their memory"},
    [MET_BACKUP] = {"backup", FROM(2012_R2), "A volume is backed up, and never incrementally",
                    "a backup copies a whole volume, without checkpoints or change tracking",
                    "a real one may be shorter, like a `backup` of `vms`"},
    [MET_INCREMENTAL_BACKUP] =
        {"incremental-backup", FROM(2012_R2), "A volume has incremental backups",
         "a backup takes no checkpoints, and a node that reboots forgets which blocks it has "
         "changed",
         "a real one merges checkpoints afterwards, and is less often a full one, like a `backup` "
         "of `vms`"},
    [MET_SHARE_BACKUP] =
        {"share-backup", FROM(2012) | ONLY(PROXMOX), "The share of a VM is backed up",
         "the file server backs up a whole share, and no guest is quiesced",
         "a backup that the hosts make also loads their links, and may keep a VM from moving"},
    [MET_BACKUP_BLOCKS_MOVE] =
        {"backup-blocks-move", FROM(2016), "A backup of single VMs keeps a VM from migrating",
         "a VM cannot migrate while it is copied, as operators report; Microsoft documents no rule",
         "with other backup software the VM may move, and its backup fail"},
    [MET_REPAIR] = {"repair-time", FROM(2016), "A mirror is repaired",
                    "the speed of repairs was not measured", "real ones may take far longer"},
    [MET_MIRROR_RETURNS] =
        {"mirror-returns", FROM(2016),
         "A mirror was offline for want of drives, and is online again",
         "a mirror returns with its drives, while Windows may need a scan or an override",
         "the real outage may be longer"},
    [MET_RETIRED_DRIVE_RETURNS] = {"retired-drive", FROM(2016),
                                   "A retired drive is in use again, and was not replaced",
                                   "a retired drive that answers again is taken back",
                                   "a real pool may have less room"},
    [MET_PAUSED_POOL_NODE] = {"paused-drives", FROM(2016), "A node of a pool is drained or patched",
                              "a paused node still serves its drives",
                              "real repairs may copy more"},
    [MET_WRONG_DATA_IN_POOL] = {"no-checksums", FROM(2016),
                                "A fault makes a drive of a pool return wrong data",
                                "mirrors have no checksums and no scrubbing",
                                "a real pool may notice the damage and repair it"},
    [MET_CEPH_PATH] = {"ceph-path", ONLY(PROXMOX), "A volume is on Ceph",
                       "a request to Ceph takes only the time of its networks and drives",
                       "real latencies and throughput differ"},
    [MET_CEPH_STALL] = {"ceph-stall", ONLY(PROXMOX), "Ceph loses an OSD or its monitors",
                        "all disks of a volume on Ceph wait together, and peering takes no time",
                        "real stalls may be some seconds longer"},
    [MET_CEPH_RECOVERY] = {"ceph-recovery", ONLY(PROXMOX), "Ceph recovers",
                           "the speed of Ceph's recovery was not measured",
                           "a real one may take far longer"},
    [MET_CEPH_BLOCKED] =
        {"ceph-blocked", ONLY(PROXMOX), "Ceph is below `min-size`, and marks OSDs out",
         "disks wait for a recovery that copies only their `used` and written data, at full speed",
         "real disks may hang for hours"},
    [MET_CEPH_COROSYNC] =
        {"ceph-corosync", ONLY(PROXMOX),
         "A disk on Ceph can grow, and the cluster loses its quorum or removes a node that runs on",
         "a disk on Ceph cannot grow while its node lacks corosync's quorum",
         "real disks need only Ceph's own network and monitors"},
    [MET_CEPH_RETURNS] = {"ceph-returns", ONLY(PROXMOX),
                          "A volume on Ceph was offline and is online again, or loses a copy and "
                          "has too few hosts for `down-reporters`",
                          "Ceph serves requests as soon as its hosts or its network are back",
                          "a real Ceph stalled for up to twice as long"},
    [MET_TAKEOVER] =
        {"share-takeover", FROM(2012) | ONLY(PROXMOX),
         "The file server of a VM changes its controller with a `takeover` under 20 s",
         "the `takeover` is shorter than the 20 to 90 s that were published for NAS devices",
         "the real stall may be longer"},
    [MET_ARRAY_HAND_OVER] =
        {"array-hand-over", ALL | ONLY(PROXMOX),
         "The array of a VM changes its controller by `fail-over`",
         "a planned change of controllers takes a few seconds, whatever `takeover` says",
         "a real array with a standby controller may stall for as long as after a crash"},
    [MET_PLANNED_FAILOVER] = {"planned-failover", FROM(2012),
                              "A VM makes a planned failover to its replica",
                              "a planned failover shuts its VM down, which Hyper-V leaves to you",
                              "a real one is refused while the VM runs"},
    [MET_REPLICATING_HOST_SHUT_DOWN] = {"replica-suspended", ONLY(2012) | ONLY(2012_R2),
                                        "A VM with a replica stops because its host shuts down",
                                        "shutting a host down never suspends replication",
                                        "a real replica may fall further behind"},
    [MET_SMART_PAGING] = {"smart-paging", FROM(2012), "A VM restarts with smart paging",
                          "smart paging begins without first reclaiming memory from other VMs",
                          "a real VM may page less"},
    [MET_FULL_HOST] = {"host-reserve", FROM(2012),
                       "A host has too little memory to start a VM, or to meet its demand",
                       "Windows sizes a host's `reserve` by a rule that is not published",
                       "a real host may have more or less room"},
    [MET_HA_TIMERS] =
        {"ha-timers", ONLY(PROXMOX), "An HA resource loses its node",
         "the first node is the HA master at first, and timers do not wait for a round",
         "real recovery may take 20 s more, and a minute more or less with another "
         "master"},
    [MET_NO_BULK_MIGRATION] =
        {"bulk-migration", ONLY(PROXMOX),
         "A patch stops a guest without HA that has no `migration: none`",
         "a patch moves a guest without HA only with `bulk-migrate`, and never "
         "its local disks",
         "an administrator may migrate it beforehand"},
    [MET_JOB_COMPARISON] = {"pvesr-comparison", ONLY(PROXMOX),
                            "A replication job compares the disks, as after a crash or a failover",
                            "a job that has lost its log reads both copies, where ZFS sends from "
                            "the last common snapshot",
                            "a real copy is up to date sooner"},
    [MET_HA_RULE_MOVE] = {"ha-rule-moves", ONLY(PROXMOX),
                          "An HA rule moves a VM, or an HA resource migrates that no rule keeps "
                          "with its replica",
                          "rules move no VM during a drain, a patch or a partner's migration, and "
                          "a replicated VM migrates only to its copy",
                          "real VMs may be in place sooner, or copy all their disks to a third "
                          "node"},
    [MET_HA_VOLUME] = {"ha-volumes", ONLY(PROXMOX),
                       "The cluster has `volumes` that are not on Ceph",
                       "a volume is a Cluster Shared Volume, and not Ceph or shared LVM",
                       "real storage stalls and recovers in other ways"},
};

#define MOVE_PAUSES  MEASURE(LACK_RUNNING, GAUGE_MOVE_TIME)
#define OUTAGE_TIMES MEASURE_OUTAGE(GAUGE_TIME)
#define STALL_TIMES  (MEASURE(LACK_DISKS, GAUGE_TIME) | MEASURE(LACK_DISKS, GAUGE_LATENCY))
#define RECOVERY     (OUTAGE_TIMES | MEASURE_OUTAGE(GAUGE_STATE) | MEASURE(LACK_DISKS, GAUGE_STATE))

#define UNBOUNDED INT64_MAX

/* What the differences can make worse: the properties that measure one of `measures`, and those that
 * match the extended glob. With a factor, the time of the occurrence is multiplied, and `added_ns` comes
 * on top; where the error was not measured, the factor is 2. Without one, no bound is known. The other
 * differences make no figure worse, and give no caveat. */
static const struct bearing {
    uint64_t measures;
    const char *properties;
    int64_t factor;
    sim_time added_ns;
} bearings[CIRCUMSTANCES] = {
    [MET_PARTITION] = {0, "membership", 0, 0},
    [MET_START_ON_LAST_OWNER] = {0, "@(node|owner)", 0, 0},
    [MET_PATCH_RETRIES] = {0, "duration", 0, 0},
    [MET_BACKUP_BLOCKS_MOVE] = {0, "@(outcome|vms-done|vms-failed)", 0, 0},
    [MET_TEN_ROUNDS] = {MOVE_PAUSES, "longest-pause", 2, 0},
    [MET_FAST_STREAM] = {MOVE_PAUSES, "@(total-time|duration)", 2, 0},
    [MET_LIVE_MIGRATION] = {MOVE_PAUSES, "longest-pause", 2, 0},
    [MET_RDMA] = {MOVE_PAUSES, "@(total-time|duration)", 3, 0},
    [MET_REDIRECTION] = {0, "io.latency.!(max)", 2, 0},
    [MET_NEW_COORDINATOR] = {STALL_TIMES, NULL, 2, 0},
    [MET_REPAIR] = {0, "repair.time", 0, 0},
    [MET_MIRROR_RETURNS] = {RECOVERY, "health", 0, 0},
    [MET_CEPH_PATH] = {0, "io.@(latency.*|done|read|written)", 1, LACK_NOTABLE_NS},
    [MET_CEPH_STALL] = {STALL_TIMES, NULL, 1, 6 * SIM_S}, /* osd_heartbeat_interval */
    [MET_CEPH_RECOVERY] = {0, "@(health|repair.time)", 0, 0},
    [MET_CEPH_BLOCKED] = {STALL_TIMES, "health", 0, 0},
    [MET_CEPH_RETURNS] = {STALL_TIMES, NULL, 2, 0}, /* docs/concepts/accuracy.md */
    [MET_TAKEOVER] = {STALL_TIMES, NULL, 1, 20 * SIM_S},
    [MET_ARRAY_HAND_OVER] = {STALL_TIMES, NULL, 1, 20 * SIM_S},
    [MET_REPLICATING_HOST_SHUT_DOWN] = {0, "replica.@(age*|missed|health|lost*)", 0, 0},
    [MET_HA_TIMERS] = {OUTAGE_TIMES, NULL, 1, 80 * SIM_S},
    [MET_HA_RULE_MOVE] = {0, "duration", 0, 0},
    [MET_HA_VOLUME] = {STALL_TIMES, NULL, 2, 0},
};

static bool is_met(const struct occurrence *occurrence, uint32_t row)
{
    return occurrence->circumstance == row &&
           (differences[row].versions >> occurrence->version & 1) != 0;
}

/* Returns the mask of the versions in which a difference was met. */
static uint32_t versions_met(const struct circumstances *met, uint32_t row)
{
    uint32_t versions = 0;
    for (uint32_t i = 0; i < met->count; i++) {
        versions |= (uint32_t)is_met(&met->items[i], row) << met->items[i].version;
    }
    return versions;
}

void differences_each(const struct judge *judge, difference_visitor *visit, void *context)
{
    const struct circumstances met = circumstances_of(judge);
    for (uint32_t row = 0; row < CIRCUMSTANCES; row++) {
        if (versions_met(&met, row) != 0) {
            visit(context, &differences[row], versions_met(&met, row) == ONLY(PROXMOX));
        }
    }
    free(met.items);
}

/* Returns whether a VM or a node is the part `whole`, or is on it or in it. */
static bool belongs_to(const struct judge *judge, struct scenario_part part,
                       struct scenario_part whole)
{
    const struct scenario *scenario = judge_scenario(judge);
    bool belongs = scenario_same_part(part, whole);
    if (part.kind == SCENARIO_NODE) {
        belongs |=
            whole.kind == SCENARIO_CLUSTER && whole.index == scenario->nodes[part.index].cluster;
    } else if (part.kind == SCENARIO_VM) {
        belongs |= whole.kind == SCENARIO_NODE && whole.index == judge_vm(judge, part.index)->node;
        for (uint32_t i = 0; i < scenario->vms[part.index].disk_count; i++) {
            belongs |= scenario_same_part(scenario->vms[part.index].disks[i].on, whole) ||
                       scenario_same_part(judge_disk_location(judge, part.index, i)->on, whole);
        }
    }
    return belongs;
}

/* Returns whether an occurrence bears on the cover's part (D1). The software in guests, and an item
 * without a VM of its own, may depend on any VM. */
static bool concerns(const struct judge *judge, const struct occurrence *occurrence,
                     struct scenario_part part)
{
    if (part.kind != SCENARIO_ACTION) {
        return part.kind == SCENARIO_RESOURCE || belongs_to(judge, part, occurrence->part) ||
               (part.kind != SCENARIO_NODE && belongs_to(judge, occurrence->part, part));
    }
    const struct judge_item *facts = judge_item(judge, part.index);
    const struct scenario_part vm = {SCENARIO_VM, uncovered_vm_of(judge_scenario(judge), part)};
    return facts->started_at <= occurrence->until && facts->ended_at >= occurrence->from &&
           (vm.index == SIM_NONE || belongs_to(judge, vm, occurrence->part));
}

/* Returns the length of the interval behind a figure that an occurrence would prolong (D2). The record has no stall
 * of less than a second. A figure that is no time of a VM's lack is itself taken for the interval. */
static sim_time time_at_stake(const struct uncovered *uncovered, const struct cover *cover,
                              const struct occurrence *occurrence, int64_t value)
{
    const enum gauge gauge = cover->property->gauge;
    if (cover->part.kind != SCENARIO_VM || (gauge != GAUGE_TIME && gauge != GAUGE_MOVE_TIME)) {
        return value;
    }
    const struct lack_record own =
        lack_record_of(&uncovered->record, (struct lack_subject){SUBJECT_VM, cover->part.index});
    const sim_time length = occurrence_longest_lack(occurrence, &own, cover->property->lack);
    return min_i64(value,
                   length == 0 && cover->property->lack == LACK_DISKS ? LACK_NOTABLE_NS : length);
}

/* Returns the value that the cover's property could have on a real cluster because of one difference.
 * That is 0 if the difference does not bear on it, and UNBOUNDED if no bound is known. */
static int64_t real_value(const struct uncovered *uncovered, const struct circumstances *met,
                          uint32_t row, const struct cover *cover)
{
    const struct judge *judge = uncovered->run->judge;
    const struct bearing *bearing = &bearings[row];
    const bool is_named = bearing->properties != NULL && cover_is_about(cover, bearing->properties);
    if (!is_named && !property_measures(cover->property, bearing->measures)) {
        return 0;
    }

    const int64_t value = judge_value(judge, cover->part, cover->property).number;
    int64_t longest = 0;
    int64_t total = value;
    for (uint32_t i = 0; i < met->count; i++) {
        const struct occurrence *each = &met->items[i];
        if (!is_met(each, row) || (each->spares_vms && !is_named) ||
            !concerns(judge, each, cover->part)) {
            continue;
        }
        if (bearing->factor == 0 || cover->property->type != PROPERTY_QUANTITY ||
            cover->property->unit != QUANTITY_TIME) {
            return UNBOUNDED;
        }
        const sim_time length = time_at_stake(uncovered, cover, each, value);
        if (length > 0) {
            const sim_time extra =
                (min_i64(length, each->until - each->from) * (bearing->factor - 1)) +
                bearing->added_ns - each->credit_ns;
            longest = max_i64(longest, length + extra);
            total += extra;
        }
    }
    if (longest == 0) {
        return 0;
    }
    return cover_is_about(cover, "@(away-total|total-time|duration)") ? total
                                                                      : max_i64(longest, value);
}

static void add_caveat(struct verdict_list *list, const struct difference *difference)
{
    struct report_text clause = {0};
    report_add(&clause, "in the model %s (%s)", difference->what, difference->error);
    caveat_add(list, CAVEAT_DIFFERENCE, difference->name, clause.bytes);
}

/* Returns whether a difference could carry the figures of an expectation across its limit. */
static bool could_break_limit(const struct uncovered *uncovered, const struct circumstances *met,
                              uint32_t row)
{
    const struct run_evidence *run = uncovered->run;
    int64_t *values = checked_calloc((size_t)uncovered->covers.count + 1, sizeof *values);
    bool could_break = false;
    for (uint32_t expect = 0; expect < run->scenario->expect_count && !could_break; expect++) {
        const struct covers covers = covers_of_expectation(&uncovered->covers, expect);
        int64_t most = 0;
        for (uint32_t i = 0; i < covers.count; i++) {
            const struct cover *cover = &covers.items[i];
            values[i] = cover->limits ? real_value(uncovered, met, row, cover) : 0;
            most = max_i64(most, values[i]);
        }
        could_break = most == UNBOUNDED ||
                      (most > 0 && covers_break_at(run->judge, &run->scenario->expect[expect],
                                                   &covers, values));
    }
    free(values);
    return could_break;
}

void differences_add_caveats(struct verdict_list *list, const struct uncovered *uncovered)
{
    const struct judge *judge = uncovered->run->judge;
    const struct circumstances met = circumstances_of(judge);
    for (uint32_t row = 0; row < CIRCUMSTANCES; row++) {
        /* With this one, the page for a change request shows another night than the real one. */
        const bool bears_on_window = row == MET_NO_BULK_MIGRATION && orders_have_window(judge);
        if (versions_met(&met, row) != 0 &&
            (bears_on_window || could_break_limit(uncovered, &met, row))) {
            add_caveat(list, &differences[row]);
        }
    }
    free(met.items);
}

int64_t differences_worst_value(const struct uncovered *uncovered, const struct covers *covers,
                                struct verdict_list *unbounded)
{
    const struct circumstances met = circumstances_of(uncovered->run->judge);
    int64_t worst = 0;
    for (uint32_t row = 0; row < CIRCUMSTANCES; row++) {
        for (uint32_t i = 0; i < covers->count; i++) {
            const int64_t value = real_value(uncovered, &met, row, &covers->items[i]);
            if (value == UNBOUNDED) {
                add_caveat(unbounded, &differences[row]);
            } else {
                worst = max_i64(worst, value);
            }
        }
    }
    free(met.items);
    return worst;
}

/* Prints a nonempty bit set of versions as a list, or as "from X" if it has all versions from X
 * on. */
static void print_versions(FILE *out, uint32_t set)
{
    uint32_t first = (uint32_t)__builtin_ctz(set);
    if (set != ONLY(PROXMOX) && (set & ALL) + (1U << first) == ONLY(PROXMOX)) {
        fprintf(out, "from %s%s", version_choices[first].word,
                (set & ONLY(PROXMOX)) != 0 ? ", proxmox" : "");
        return;
    }
    for (; set != 0; set &= set - 1) {
        fprintf(out, "%s%s", version_choices[__builtin_ctz(set)].word,
                (set & (set - 1)) != 0 ? ", " : "");
    }
}

void differences_print(FILE *out)
{
    fputs("# Differences that a report names\n\n"
          "These differences from [Windows](products.md#differences-from-windows) and from "
          "[Proxmox VE](../guides/cluster/proxmox.md) "
          "can change a result.\nThe report of a run "
          "with a `version` counts\n"
          "those that it met, and `--verbose` lists them behind the word `windows` or `proxmox`. "
          "`orrery docs "
          "differences` prints this "
          "page.\n\n"
          "| Name | Versions | It matters when | Difference | Direction of the error |\n"
          "|---|---|---|---|---|\n",
          out);
    for (const struct difference *row = differences; row < differences + CIRCUMSTANCES; row++) {
        fprintf(out, "| `%s` | ", row->name);
        print_versions(out, row->versions);
        fprintf(out, " | %s. | %c%s. | %c%s. |\n", row->when, toupper(row->what[0]), row->what + 1,
                toupper(row->error[0]), row->error + 1);
    }
}
