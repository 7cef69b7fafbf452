/* language/schema/schema_ha.c - rows of the schema: the HA manager of Proxmox VE, its rules and its
 * resources, and backup jobs. */
#include "language/hosts/scenario_groups.h"
#include "language/hosts/scenario_ha.h"
#include "language/schema_maps.h"
#include "language/storage/backup_jobs.h"

static const struct schema_choice affinities[] = {
    {"none", SCENARIO_HA_NO_AFFINITY, "the rule has `nodes`"},
    {"positive", SCENARIO_HA_POSITIVE, "they run on the same node, and follow each other"},
    {"negative", SCENARIO_HA_NEGATIVE, "they run on different nodes, or not at all"},
    {0}};

static const struct schema_key rule_keys[] = {
    {.name = "name",
     AT(scenario_ha_rule, name),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .undrawn = UNDRAWN_NAME,
     .meaning = "Its name in `rules.cfg`."},
    {.name = "resources",
     AT(scenario_ha_rule, resources),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VMs that it concerns."},
    {.name = "nodes",
     AT(scenario_ha_rule, nodes),
     .type = SCHEMA_TEXT_MAP,
     .derived = "none",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Node affinity: nodes with their priorities from 0 to 1000, as in `{pve1: 2, "
                "pve2: 1}`. The highest wins, and all other nodes come last."},
    {.name = "strict",
     AT(scenario_ha_rule, is_strict),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Whether the VMs stay off rather than go to a node outside `nodes`."},
    {.name = "affinity",
     AT(scenario_ha_rule, affinity),
     .type = SCHEMA_CHOICE,
     .choices = affinities,
     .default_text = "none",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Resource affinity: how the VMs are placed relative to each other."},
};

static const struct schema_map rule_map = {
    .name = "clusters.NAME.ha.rules",
    .bytes = sizeof(struct scenario_ha_rule),
    KEYS(rule_keys),
    .meaning = "An HA rule, with either `nodes` or an `affinity`. The cluster migrates VMs until "
               "its rules hold.",
};

static const struct schema_choice shutdown_policies[] = {
    {"conditional", SCENARIO_SHUTDOWN_CONDITIONAL,
     "`freeze` if the node comes back by `for`, else `failover`"},
    {"freeze", SHUTDOWN_WAIT, "they shut down, and wait for the node however long it is away"},
    {"failover", SHUTDOWN_FAIL_OVER,
     "they shut down, and boot elsewhere unless the node is back within 70 to 80 s"},
    {"migrate", SHUTDOWN_MIGRATE,
     "they migrate, and return when the node is back; the shutdown waits for one that cannot"},
    {0}};

static const struct schema_key manager_keys[] = {
    {.name = "shutdown-policy",
     AT(scenario_ha_manager, shutdown_policy),
     .type = SCHEMA_CHOICE,
     .choices = shutdown_policies,
     .default_text = "conditional",
     .safe = SCHEMA_WRITTEN,
     .meaning = "What becomes of the HA resources of a node that is shut down or rebooted in "
                "order."},
    {.name = "max-workers",
     AT(scenario_ha_manager, max_workers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 500,
     .default_text = "4",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How many VMs leave a node at once, unless the node's `migration` has a limit."},
    {.name = "lock-timeout",
     AT(scenario_ha_manager, lock_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 24 * HOURS,
     .default_text = "2min",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long the locks of a silent node last. Its VMs are recovered no sooner. "
                "Proxmox VE cannot change this."},
    {.name = "round",
     AT(scenario_ha_manager, round_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = HOURS,
     .default_text = "10s",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How often the rules are enforced. Proxmox VE cannot change this."},
    {.name = "rules",
     LIST_AT(scenario_ha_manager, rules, rule_count),
     .type = SCHEMA_MAP_LIST,
     .map = &rule_map,
     .derived = "none",
     .meaning = "Its node and resource affinity rules."},
};

const struct schema_map schema_ha_manager = {
    .name = "clusters.NAME.ha",
    .bytes = sizeof(struct scenario_ha_manager),
    KEYS(manager_keys),
    .source_marks = true,
    .meaning = "The HA manager of a Proxmox VE cluster.\n\n"
               "With an even number of hosts, a QDevice has one vote, which in a tie goes to "
               "the half with the lowest ID. With an odd number N, it has N - 1 votes, which "
               "go to the largest group of hosts. A single host then keeps the quorum, but "
               "without the QDevice the cluster has quorum only while all hosts are up.\n\n"
               "Every 10 s, the HA manager checks that each VM runs where its HA rules want "
               "it, and migrates the VM if not. So as soon as a host with a higher priority "
               "is up, the VM moves to that host, even if you have just moved the VM away "
               "from there. To prevent this move, set `failback: false` under the VM's key "
               "`ha`.\n\n"
               "Orrery's QDevice votes only for hosts whose copy of the cluster's state is "
               "up to date. So a host that was off for a while cannot keep the cluster "
               "running alone with the QDevice, although a real host can. A container's "
               "shutdown takes no time, so add the real shutdown time to its "
               "`failover.boot-time`. A guest that HA does not manage migrates as if its two "
               "hosts were in no cluster. If the target host dies just as the guest is "
               "handed over, the guest stays paused for as long as that host is down. You "
               "cannot configure Proxmox VE's static-load scheduler, or give a host more "
               "than one vote. Scaled runs have not been checked with containers or backup "
               "jobs. With either, the estimate can at most tell you whether each order "
               "succeeds. To get times, run at full size with `--scale 1`.\n\n"
               "The disks of a guest without HA may be on a file share, on local storage or "
               "on Ceph, but on no other shared volume.",
};

static const struct schema_choice states[] = {
    {"started", SCENARIO_HA_STARTED, "it runs at the start, unless it has `running: false`"},
    {"stopped", SCENARIO_HA_STOPPED, "it is off, and gets a new node when its own fails"},
    {"disabled", SCENARIO_HA_DISABLED, "it is off, and stays with its node while it is"},
    {"ignored", SCENARIO_HA_IGNORED,
     "it is no HA resource: it stays with its node, like a VM without a `cluster`"},
    {0}};

static const struct schema_key resource_keys[] = {
    {.name = "state",
     AT(scenario_ha_resource, state),
     .type = SCHEMA_CHOICE,
     .choices = states,
     .default_text = "started",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Its state in `resources.cfg`."},
    {.name = "sid",
     AT(scenario_ha_resource, sid),
     .type = SCHEMA_TEXT,
     .derived = "its name",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Its ID, such as `vm:100` or `ct:101`, which the commands in remedies use. "
                "Resources are placed in the order of these texts."},
    {.name = "failback",
     AT(scenario_ha_resource, fails_back),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Whether it leaves an allowed node for one of higher priority, or for the node "
                "that it left in a shutdown."},
    {.name = "max-restart",
     AT(scenario_ha_resource, restarts_max),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = INT32_MAX,
     .default_text = "1",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How often a failed start is repeated on the same node."},
    {.name = "max-relocate",
     AT(scenario_ha_resource, relocations_max),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = INT32_MAX,
     .default_text = "1",
     .safe = SCHEMA_WRITTEN,
     .meaning = "On how many further nodes a failed start is tried. After that the VM is in the "
                "state `error`, and stays off until a `power` order."},
};

const struct schema_map schema_ha_resource = {
    .name = "vms.NAME.ha",
    .bytes = sizeof(struct scenario_ha_resource),
    KEYS(resource_keys),
    .shorthand = "state",
    .source_marks = true,
    .meaning = "The VM as a resource of a Proxmox VE cluster. A "
               "state may stand in place of the map.",
};

static const struct schema_key job_keys[] = {
    {.name = "schedule",
     AT(scenario_backup_job, schedule_text),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "When it starts, as in `jobs.cfg`: `'22:00'` or `'mon..fri 2,21:30'`. Without "
                "`window-date`, only the time of day counts."},
    {.name = "vms",
     AT(scenario_backup_job, vms),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "Its guests, in the order in which a node backs them up."},
    {.name = "node",
     AT(scenario_backup_job, node),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .derived = "all nodes",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The only node that runs it."},
    {.name = "time-per-vm",
     AT(scenario_backup_job, vm_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = 12 * HOURS,
     .default_text = "2min",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long the backup of one guest takes."},
};

const struct schema_map schema_backup_job = {
    .name = "clusters.NAME.backup-jobs",
    .bytes = sizeof(struct scenario_backup_job),
    KEYS(job_keys),
    .meaning = "A job of vzdump. Each node locks its running guests in turn. The migration of a "
               "locked guest is refused, and only the HA manager tries it again. No data is "
               "copied. Jobs run only in a scenario with `window-start` or `time-of-day`.",
};
