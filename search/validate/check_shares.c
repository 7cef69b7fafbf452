/* search/validate/check_shares.c - checks whether VMs on shares survive the loss of a part of
 * their file server, and how much room the shares have left. */
#include "search/validate/trial.h"

#include "checks/judge/storage/judge_disks.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

/* The time after the fault in which the test VM's writes have to resume. */
#define RESUME_TIMEOUT_NS (60 * SIM_S)
/* The writes have not resumed if the last one is older than this at the end of the trial. */
#define SILENCE_NS_MAX (5 * SIM_S)

/* Returns whether a VM of the cluster or of its nodes has a disk on the share. It reads the
 * scenario as written, because the VMs may not have been set up. */
static bool is_used(const struct validator *v, uint32_t share)
{
    const struct scenario *written = v->written;
    for (uint32_t i = 0; i < written->vm_count; i++) {
        const struct scenario_vm *vm = &written->vms[i];
        bool is_under_test = vm->cluster == v->cluster || scenario_lists_node(&v->nodes, vm->node);
        for (uint32_t j = 0; is_under_test && j < vm->disk_count; j++) {
            const char *place = vm->disks[j].place;
            if (place != NULL && strcmp(place, written->shares[share]->name) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool uses_shares(const struct validator *v)
{
    for (uint32_t i = 0; i < v->written->share_count; i++) {
        if (is_used(v, i)) {
            return true;
        }
    }
    return false;
}

/* Returns the set of members that are on exactly the same networks as `member`. A test from
 * `member` covers all of them. */
static member_set members_with_same_networks(const struct validator *v, uint32_t member)
{
    member_set set = all_members(v);
    for (uint32_t network = 0; network < v->scenario->network_count; network++) {
        member_set connected = 0;
        for (uint32_t i = 0; i < v->nodes.count; i++) {
            if (scenario_link_find(v->scenario, v->nodes.items[i], network) != SIM_NONE) {
                connected |= member_set_of(i);
            }
        }
        set &= member_set_has(connected, member) ? connected : ~connected;
    }
    return set;
}

struct share_test {
    struct validator *v;
    const struct scenario_file_share *share;
    member_set members;
    sim_time longest_ns; /* The longest stall from which the test VM recovered. */
};

struct loss {
    const char *fault, *description, *remedy;
};

/* Runs a trial in which a VM on the first of the test's members writes to the share while a part
 * fails. Reports a finding if the writes fail or do not resume. */
static void test_writes_during(struct share_test *test, struct loss loss)
{
    struct validator *v = test->v;
    const struct trial_plan plan = {
        .last_step = STEP_CLUSTER,
        .vm = WORDS(v,
                    "cluster: '%s', node: '%s', memory: 8MiB, disks: [{size: 4MiB, place: '%s'}], "
                    "guest: {io: [{rate: 2/s, writes: 100%%}]}",
                    v->check->cluster, member_name(v, member_set_first(test->members)),
                    test->share->name),
        .action = loss.fault};

    struct trial trial;
    if (!trial_start(&trial, v, plan)) {
        return;
    }

    trial_wait(&trial, trial_action_time(v) + RESUME_TIMEOUT_NS);
    const struct judge_disks *disks =
        judge_disks(trial.judge, scenario_find(trial.scenario, TEST_VM).index);
    const char *members = member_names(v, test->members);

    if (disks->done == 0) {
        add_finding(
            v, CHECK_FAIL, test->share->name, WORDS(v, "could not be written from %s", members),
            ADVICE(v, "Check the links to the file server, and that `iscsi` is bound on them.",
                   .steps = "Check the host's links to the file server, and its right to write to "
                            "the share."));
    } else if (disks->failed > 0 || disks->last < trial.now - SILENCE_NS_MAX) {
        add_finding(v, CHECK_WARNING, test->share->name,
                    WORDS(v, "went out of reach of %s when %s failed", members, loss.description),
                    loss.remedy);
    } else if (disks->longest_stall_ns > test->longest_ns) {
        test->longest_ns = disks->longest_stall_ns;
    }

    trial_end(&trial);
}

/* Tests writes to the share while each portal network and each controller of its file server fails,
 * with one trial for each. */
static void fail_each_part(struct share_test *test)
{
    struct validator *v = test->v;
    const struct scenario_san *server = &v->scenario->sans[test->share->server];
    const char *timeout_remedy =
        ADVICE(v,
               "Give each node a working path to every portal, and the share a `timeout` "
               "that outlasts a takeover.",
               .steps = "Give each host a working path to every address of the file server, and a "
                        "time-out that outlasts a takeover.",
               .hyper_v = "Give each host a working path to every address of the file server, and "
                          "an SMB SessionTimeout that outlasts a takeover.");
    const char *network_remedy =
        ADVICE(v, "Add a second network to the file server's `portals`.",
               .steps = "Connect the file server and each host to a second network.");
    if (test->share->protocol == SCENARIO_NFS) {
        network_remedy = ADVICE(
            v, "An NFS mount stays on one network. Give that network `switches: 2` and `team: 2`.",
            .steps = "An NFS mount stays on one network. Give the hosts and the server two NICs on "
                     "it, in a team, on two switches.",
            .proxmox = "An NFS mount stays on one network. Give the nodes and the server a bond on "
                       "it, over two switches.");
    } else if (server->portals.count > 1) {
        network_remedy = timeout_remedy;
    }
    for (uint32_t i = 0; i < server->portals.count; i++) {
        const char *name = v->scenario->networks[server->portals.items[i]].name;
        test_writes_during(test, (struct loss){WORDS(v, "fault: {link: '%s/*/%s', down: true}",
                                                     server->name, name),
                                               WORDS(v, "the network %s", name), network_remedy});
    }
    for (uint32_t i = 0; i < server->controllers; i++) {
        const char *name = v->scenario->controllers[server->first_controller + i].name;
        test_writes_during(
            test,
            (struct loss){WORDS(v, "fault: {machine: '%s', crash: true}", name), name,
                          server->controllers > 1
                              ? timeout_remedy
                              : ADVICE(v, "Give the file server `controllers: 2`.",
                                       .steps = "Give the file server a second controller.")});
    }
}

/* Reports the share's space headroom. Fixed disks are already counted in `taken_bytes`; the data
 * of dynamic disks is subtracted here. */
static void report_share_headroom(struct validator *v, const struct scenario_file_share *share)
{
    const struct scenario *scenario = v->scenario;
    const struct scenario_part part = scenario_find(scenario, share->name);
    int64_t left =
        share->size_bytes - share->taken_bytes - replicas_space_on(v, share->name).growing_bytes;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        for (uint32_t j = 0; j < scenario->vms[i].disk_count; j++) {
            const struct scenario_vm_disk *disk = &scenario->vms[i].disks[j];
            if (scenario_same_part(disk->on, part) && disk->takes_bytes == 0) {
                left -= disk->used_bytes;
            }
        }
    }
    left = max_i64(left, 0);
    add_headroom(v, (struct headroom){
                        .kind = HEADROOM_SPACE,
                        .part = share->name,
                        .value = left,
                        .sentence = WORDS(v, "%s has %s of its %s left beside the disks of the VMs",
                                          share->name, size_words(v, left),
                                          size_words(v, share->size_bytes)),
                        .amount = size_words(v, left),
                        .note = WORDS(v, "of %s", size_words(v, share->size_bytes))});
}

void check_shares(struct validator *v)
{
    struct share_test test = {.v = v};
    for (uint32_t i = 0; i < v->scenario->share_count; i++) {
        if (!is_used(v, i)) {
            continue;
        }
        test.share = v->scenario->shares[i];
        for (member_set left = all_members(v); left != 0; left &= ~test.members) {
            const uint32_t first = member_set_first(left);
            test.members = members_with_same_networks(v, first);
            /* The check system.placement reports nodes that cannot reach the share. */
            if (scenario_reaches(v->scenario, v->nodes.items[first].index,
                                 scenario_find(v->scenario, test.share->name))) {
                fail_each_part(&test);
            }
        }
        if (v->failed_step > STEP_VMS) {
            report_share_headroom(v, test.share);
        }
    }
    if (test.share == NULL) {
        check_skip(v, "no VM is on a share");
    } else if (v->check->findings == NULL) {
        v->check->summary =
            WORDS(v, "a lost path or controller cost up to %s", time_words(v, test.longest_ns));
    }
}
