/* search/validate/check_disks.c - which nodes reach each LUN, how fast, and over how many paths. */
#include "search/validate/lun_probe.h"

#include "language/hosts/scenario_networks.h"
#include "language/rules/storage_rules.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

/* A request to an idle disk that takes longer causes a warning, or a failure. */
#define LATENCY_WARNING_NS (50 * SIM_MS)
#define LATENCY_FAILURE_NS (3 * SIM_S)
#define REQUESTS_PER_NODE  4u /* Writes and reads alternate. */

/* ---- the list of disks ---- */

enum lun_use { LUN_FOREIGN, LUN_FREE, LUN_OF_VMS, LUN_OF_VOLUME, LUN_OF_WITNESS };

/* Returns what the cluster under test uses the LUN for, or LUN_FOREIGN if others use it. It
 * reads the scenario as written, because the cluster may not have been created. */
static enum lun_use lun_use_of(const struct validator *v, uint32_t lun)
{
    const struct scenario *written = v->written;
    const char *name = written->luns[lun]->name;
    enum lun_use use = LUN_FREE;
    for (uint32_t i = 0; i < written->cluster_count; i++) {
        const struct scenario_cluster *cluster = &written->clusters[i];
        if (cluster->witness_name != NULL && strcmp(cluster->witness_name, name) == 0) {
            return i == v->cluster ? LUN_OF_WITNESS : LUN_FOREIGN;
        }
        for (uint32_t j = 0; j < cluster->volume_count; j++) {
            if (cluster->volumes[j].lun == lun) {
                return i == v->cluster ? LUN_OF_VOLUME : LUN_FOREIGN;
            }
        }
    }
    for (uint32_t i = 0; i < written->vm_count && use != LUN_OF_VMS; i++) {
        const struct scenario_vm *vm = &written->vms[i];
        bool is_under_test = vm->cluster == v->cluster || scenario_lists_node(&v->nodes, vm->node);
        for (uint32_t j = 0; j < vm->disk_count; j++) {
            if (vm->disks[j].place != NULL && strcmp(vm->disks[j].place, name) == 0) {
                use = is_under_test ? LUN_OF_VMS : LUN_FOREIGN;
            }
        }
    }
    return use;
}

/* Returns whether any node under test is allowed to see the LUN. */
static bool is_visible(const struct validator *v, uint32_t lun)
{
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (storage_sees(v->scenario->luns[lun], v->nodes.items[i].index)) {
            return true;
        }
    }
    return false;
}

/* Reports each node that cannot see or open the LUN, or cannot use all paths to it. Returns the
 * smallest number of paths among the nodes that have access. */
static uint32_t check_access(struct validator *v, const struct lun_probe *probe, enum lun_use use)
{
    const struct scenario_san *array = &v->scenario->sans[v->scenario->luns[probe->lun]->san];
    const char *remedy =
        ADVICE(v, "Check the links to the array, and that `iscsi` is bound on them.",
               .steps = "Check the host's cables to the array, and its sessions on each of them.");
    uint32_t fewest = 0;

    for (uint32_t i = 0; i < v->nodes.count; i++) {
        const struct probe_port *port = &probe->ports[i];
        const char *node = member_name(v, i);
        if (port->options == NULL) {
            add_finding(v, use >= LUN_OF_VOLUME ? CHECK_FAIL : CHECK_WARNING, probe->name,
                        WORDS(v, "could not be seen from %s", node),
                        lun_access_remedy(v, probe->lun, v->nodes.items[i].index));
        } else if (port->error != RT_OK) {
            add_finding(
                v, CHECK_FAIL, probe->name,
                WORDS(v, "could not be opened from %s: %s", node, lun_probe_words(port->error)),
                remedy);
        } else {
            uint32_t paths = lun_probe_paths(probe, i);
            uint32_t expected_paths =
                port->options->session.portal_count / (uint32_t)array->controllers;
            if (fewest == 0 || paths < fewest) {
                fewest = paths;
            }
            if (paths < expected_paths) {
                add_finding(v, CHECK_WARNING, node,
                            WORDS(v, "could use only %u of %u paths to %s", paths, expected_paths,
                                  array->name),
                            remedy);
            }
        }
    }
    return fewest;
}

void check_disks(struct validator *v)
{
    static const char *const headings[] = {"LUN", "size", "use", "paths", "opened by", NULL};
    static const char *const uses[] = {[LUN_FREE] = "none",
                                       [LUN_OF_VMS] = "disks of VMs",
                                       [LUN_OF_VOLUME] = "shared volume",
                                       [LUN_OF_WITNESS] = "witness"};

    struct report_table *table = NULL;
    char figure[REPORT_FIGURE_BYTES];
    struct trial trial;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        return;
    }

    for (uint32_t lun = 0; lun < v->scenario->lun_count; lun++) {
        enum lun_use use = lun_use_of(v, lun);
        struct lun_probe probe;
        if (use == LUN_FOREIGN || (use == LUN_FREE && !is_visible(v, lun))) {
            continue;
        }
        lun_probe_open(&probe, &trial, lun, all_members(v));
        v->lun_members[lun] = probe.members;

        if (table == NULL) {
            table = add_listing(v, "luns", headings);
        }
        report_cell(table, "%s", probe.name);
        report_cell(table, "%s", report_size((uint64_t)v->scenario->luns[lun]->size_bytes, figure));
        report_cell(table, "%s", uses[use]);
        report_cell(table, "%u", check_access(v, &probe, use));
        report_cell(table, "%s",
                    probe.members == all_members(v) ? "all nodes" : member_names(v, probe.members));
        report_row(table, NULL);
        lun_probe_close(&probe);
    }

    if (table == NULL) {
        check_skip(v, "the nodes see no LUN");
    }
    trial_end(&trial);
}

/* ---- latency ---- */

/* Times writes and reads from each node to the LUN, and reports failed or slow requests.
 * `context` points to the longest latency so far. */
static void time_requests(struct lun_probe *probe, void *context)
{
    struct validator *v = probe->trial->v;
    sim_time *overall_longest_ns = context, longest_ns = 0;
    member_set slow = 0, failed = 0;
    enum rt_error err = RT_OK;

    for (uint32_t i = 0; i < v->nodes.count; i++) {
        const struct probe_port *port = &probe->ports[i];
        for (uint32_t n = 0; n < REQUESTS_PER_NODE && member_set_has(probe->members & ~failed, i);
             n++) {
            if (lun_probe_one(probe, i, n % 2 == 0 ? PROBE_WRITE : PROBE_READ, i) != RT_OK) {
                failed |= member_set_of(i);
                err = port->error;
            }
            if (port->latency_ns > LATENCY_WARNING_NS) {
                slow |= member_set_of(i);
            }
            longest_ns = max_i64(port->latency_ns, longest_ns);
        }
    }

    if (failed != 0) {
        add_finding(v, CHECK_FAIL, probe->name,
                    WORDS(v, "could not be written and read back from %s: %s",
                          member_names(v, failed), lun_probe_words(err)),
                    "Repair the array's disk, or the network that leads to it.");
    } else if (slow != 0) {
        add_worst_finding(
            v, longest_ns > LATENCY_FAILURE_NS ? CHECK_FAIL : CHECK_WARNING, probe->name,
            longest_ns,
            WORDS(v, "took up to %s for 4 KiB from %s", time_words(v, longest_ns),
                  member_names(v, slow)),
            "An idle disk should answer within 50 ms. Check the disk, and the delay and "
            "packet loss of the storage network.");
    }

    *overall_longest_ns = max_i64(longest_ns, *overall_longest_ns);
}

void check_latency(struct validator *v)
{
    sim_time longest_ns = 0;
    lun_probe_each(v, 1, time_requests, &longest_ns);
    v->check->summary = WORDS(v, "reads and writes took up to %s", time_words(v, longest_ns));
}

/* ---- multipath ---- */

/* Powers a controller off, or hangs the nodes' NICs on a network (all NICs, if the network is
 * routed). */
static void fail_part(struct trial *trial, struct scenario_part part)
{
    if (part.kind == SCENARIO_CONTROLLER) {
        world_set_power(trial->world, part, false, 0);
        return;
    }
    for (uint32_t i = 0; i < trial->scenario->link_count; i++) {
        const struct scenario_link *link = &trial->scenario->links[i];
        bool is_routed = trial->scenario->networks[link->network].router != SIM_NONE;
        if (link->network == part.index && (link->machine.kind == SCENARIO_NODE || is_routed)) {
            nic_set_hung(trial->world->links[i].nic, true, 0);
        }
    }
}

/* Runs a trial in which `part` fails and each node then writes to the LUN, and warns about nodes
 * that lose access. Returns the longest wait among the nodes whose write succeeded. */
static sim_time test_writes_without(struct validator *v, uint32_t lun, struct scenario_part part,
                                    const char *remedy)
{
    struct trial trial;
    struct lun_probe probe;
    sim_time longest_ns = 0;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        return 0;
    }
    lun_probe_open(&probe, &trial, lun, v->lun_members[lun]);
    member_set before = lun_probe_all(&probe, probe.members, PROBE_WRITE, 0);
    fail_part(&trial, part);
    member_set after = lun_probe_all(&probe, before, PROBE_WRITE, 0);
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (member_set_has(before & ~after, i)) {
            add_finding(v, CHECK_WARNING, member_name(v, i),
                        WORDS(v, "lost access to %s when %s%s failed",
                              v->scenario->sans[v->scenario->luns[lun]->san].name,
                              part.kind == SCENARIO_NETWORK ? "the network " : "",
                              scenario_part_name(v->scenario, part)),
                        remedy);
        } else if (member_set_has(after, i) && probe.ports[i].latency_ns > longest_ns) {
            longest_ns = probe.ports[i].latency_ns;
        }
    }
    trial_end(&trial);
    return longest_ns;
}

void check_multipath(struct validator *v)
{
    const char *timeout_remedy =
        ADVICE(v,
               "Give each node a working path to every portal, and keep the array's "
               "`path-timeout` well below the nodes' `disk-timeout`.",
               .steps = "Give each host a working path to every port of the array, and let "
                        "multipath give a path up well before the disk time-out.",
               .hyper_v = "Give each host a working path to every port of the array, and keep "
                          "MPIO's times well below the disk time-out; Get-MPIOSetting shows both.");
    sim_time longest_ns = 0;

    for (uint32_t i = 0; i < v->scenario->san_count; i++) {
        const struct scenario_san *san = &v->scenario->sans[i];
        uint32_t lun = representative_lun(v, i);
        for (uint32_t j = 0; lun != SIM_NONE && j < san->portals.count; j++) {
            sim_time wait_ns = test_writes_without(
                v, lun, (struct scenario_part){SCENARIO_NETWORK, san->portals.items[j]},
                san->portals.count > 1
                    ? timeout_remedy
                    : ADVICE(
                          v,
                          "Add a second network to the array's `portals` and to the nodes' `nics`.",
                          .steps = "Connect the array and each host to a second storage network, "
                                   "and use multipath.",
                          .hyper_v = "Connect the array and each host to a second storage network, "
                                     "and let MPIO use both."));
            longest_ns = max_i64(wait_ns, longest_ns);
        }

        for (uint32_t j = 0; lun != SIM_NONE && j < san->controllers; j++) {
            sim_time wait_ns = test_writes_without(
                v, lun, (struct scenario_part){SCENARIO_CONTROLLER, san->first_controller + j},
                san->controllers > 1 ? timeout_remedy
                                     : ADVICE(v, "Give the array `controllers: 2`.",
                                              .steps = "Give the array a second controller."));
            longest_ns = max_i64(wait_ns, longest_ns);
        }
    }

    if (longest_ns == 0) {
        check_skip(v, "no node could write");
    } else if (v->check->findings == NULL) {
        v->check->summary =
            WORDS(v, "a lost path or controller cost up to %s", time_words(v, longest_ns));
    }
}
