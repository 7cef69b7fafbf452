/* tests/search/validate/test_checks.c - a correctly built cluster passes every check, and each
 * check finds the mistakes that it targets. */
#include "language/load/scenario_tree.h"
#include "search/validate/validation.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME "scenarios/cluster/well-built.yaml"
#define SETS_MAX  3u

#define AT_START(action)  "timeline=[{at: 0s, " action "}]"
#define FAULT(keys)       AT_START("fault: {" keys "}")
#define UNBIND(link, use) AT_START("unbind: {link: " link ", use: " use "}")
/* Redefines the nodes so that node3 has `keys` in place of the usual NICs. */
#define NODE3(keys)                                                                                \
    "nodes={node1..node2: {memory: 16GiB, " NICS "}, node3: {memory: 16GiB, " keys "}}"
#define NICS "nics: [lan, cluster, san1, san2]"

#define ON_NAS(keys)                                                                               \
    "file-servers.nas={disks: [1TiB], shares: {vms: 10GiB}, " keys "}",                            \
        "vms.pacs={cluster: office, memory: 1GiB, disks: [{size: 4GiB, used: 1GiB, place: "        \
        "nas/vms, as: vhdx}]}"

static const struct mistake {
    const char *check;
    enum check_result result;
    const char *expected_text, *sets[SETS_MAX];
} mistakes[] = {
    {"setup.steps", CHECK_FAIL, "Step 2, presenting", {"sans.array.luns.vms=9TiB"}},
    {"setup.steps", CHECK_FAIL, "Step 3, creating", {"nodes={node1..node65: {memory: 1GiB}}"}},
    {"setup.order", CHECK_FAIL, "Connect the initiator: add san1", {NODE3("nics: [lan, cluster]")}},
    {"setup.order", CHECK_FAIL, "before 'array/vms' exists", {"sans={}"}},
    {"setup.order", CHECK_FAIL, "web3 cannot be set up before 'office' exists", {"clusters={}"}},
    {"setup.order",
     CHECK_WARNING,
     "old will not fail over",
     {"vms.old={node: node1, memory: 1GiB}"}},
    {"inventory.unused",
     CHECK_WARNING,
     "node2/cluster and node3/cluster had a virtual network",
     {"vms.old={node: node1, memory: 1GiB, nics: [cluster]}"}},
    {"failures.single",
     CHECK_WARNING,
     "VMs gave up before",
     {"sans.array.path-timeout=100s", "sans.array.luns.own=1GiB",
      "vms.old={node: node1, memory: 1GiB, disks: [{size: 8MiB, place: array/own}]}"}},
    {"inventory.nics",
     CHECK_WARNING,
     "node3 had no NIC on san2",
     {NODE3("nics: [lan, cluster, san1]")}},
    {"network.reach",
     CHECK_FAIL,
     "node2 could not reach node1 and node3 on lan",
     {FAULT("link: node2/lan*, down: true")}},
    {"network.reach", CHECK_WARNING, "node2 lost pings", {FAULT("link: node2/lan*, loss: 20%")}},
    {"network.mtu",
     CHECK_FAIL,
     "node2 could not exchange packets of 9000 bytes",
     {FAULT("link: node2/san2, black-hole: 1500B")}},
    {"storage.shares",
     CHECK_WARNING,
     "when nas/controller1 failed",
     {ON_NAS("portals: [san1, san2]")}},
    {"storage.shares",
     CHECK_WARNING,
     "when the network san1 failed",
     {ON_NAS("portals: [san1], controllers: 2")}},
    {"network.heartbeats", CHECK_FAIL, "node3 had no quorum", {UNBIND("node3/*", "cluster")}},
    {"network.redundancy",
     CHECK_WARNING,
     "cluster is a single point",
     {"clusters.office.networks.lan=none"}},
    {"network.switches",
     CHECK_WARNING,
     "VMs on lan reach their clients through one switch",
     {"networks.lan.switches=1"}},
    {"network.switches",
     CHECK_WARNING,
     "The switch lan/2 is a single point of failure: without it, node2 lost",
     {"networks.lan={rate: 1Gbit/s, switches: 2}", "clusters.office.networks.cluster=none"}},
    {"network.choice",
     CHECK_WARNING,
     "redirected I/O take lan (1Gbit/s)",
     {"clusters.office.networks.lan.metric=1"}},
    {"network.choice",
     CHECK_WARNING,
     "Put cluster first",
     {"clusters.office.migration-networks=[lan]"}},
    {"system.sites",
     CHECK_WARNING,
     "a, which also holds the witness, is a single point",
     {"sites={a: [node1, array], b: [node2, node3]}", "clusters.office.no-vote=node3"}},
    {"system.sites",
     CHECK_WARNING,
     "filer/vms would be lost with the site b",
     {"sites={a: [node1, array], b: [node2, node3, filer]}",
      "file-servers.filer={portals: [lan], disks: [1TiB], shares: {vms: 100GiB}}",
      "vms.web1..web3.disks=[{size: 10GiB, place: filer/vms}]"}},
    {"network.migration",
     CHECK_WARNING,
     "with the SMB traffic to nas",
     {ON_NAS("portals: [lan]"), "clusters.office.migration-networks=[lan]"}},
    {"network.migration",
     CHECK_FAIL,
     "node2 could not migrate a VM to node3",
     {UNBIND("node3/*", "migration")}},
    {"network.migration",
     CHECK_WARNING,
     "less than 500",
     {"networks.cluster=100Mbit/s", "networks.lan.rate=100Mbit/s"}},
    {"network.migration",
     CHECK_WARNING,
     "with iSCSI",
     {"clusters.office.migration-networks=[san1]"}},
    {"storage.disks", CHECK_FAIL, "could not be opened from node3", {UNBIND("node3/*", "iscsi")}},
    {"storage.disks",
     CHECK_FAIL,
     "seen from node3. Present the disk",
     {"sans.array.luns.vms={size: 100GiB, nodes: [node1, node2]}"}},
    {"storage.latency",
     CHECK_WARNING,
     "array/vms and array/witness took up to",
     {FAULT("disk: array/disk1, latency: 80ms")}},
    {"storage.reservations",
     CHECK_FAIL,
     "lost a reservation",
     {"sans.array.keeps-reservations=false"}},
    {"storage.arbitration",
     CHECK_FAIL,
     "write as the new owner",
     {FAULT("disk: array/disk1, write-errors: 100%")}},
    {"storage.failover",
     CHECK_FAIL,
     "what the crashed owner had written",
     {FAULT("disk: array/disk1, phantom-writes: 100%")}},
    {"storage.multipath", CHECK_WARNING, "`controllers: 2`", {"sans.array.controllers=1"}},
    {"storage.multipath",
     CHECK_WARNING,
     "node3 lost access to array when the network san1",
     {UNBIND("node3/san2", "iscsi")}},
    {"storage.volumes", CHECK_WARNING, "redirected", {UNBIND("node3/*", "iscsi")}},
    {"system.processors", CHECK_FAIL, "one maker", {NODE3(NICS ", cpu: amd/zen")}},
    {"system.processors",
     CHECK_WARNING,
     "only by its `cpu-type`",
     {NODE3(NICS ", cpu: amd/zen"), "vms.web1..web3.guest.cpu-type=x86-64-v2"}},
    {"system.processors",
     CHECK_FAIL,
     "one maker",
     {NODE3(NICS ", cpu: amd/zen"), "vms.web1..web3.guest.compatible=true"}},
    {"system.processors",
     CHECK_WARNING,
     "booted on intel/haswell (node3)",
     {NODE3(NICS ", cpu: intel/haswell")}},
    {"system.processors",
     CHECK_PASS,
     "",
     {NODE3(NICS ", cpu: intel/haswell"), "vms.web1..web3.guest.compatible=true"}},
    {"system.processors",
     CHECK_PASS,
     "",
     {NODE3(NICS ", cpu: intel/haswell"), "vms.web1..web3.guest.cpu-type=x86-64-v2"}},
    {"system.processors",
     CHECK_WARNING,
     "cannot migrate, once booted on",
     {NODE3(NICS ", cpu: intel/haswell"),
      "vms.old={cluster: office, node: node1, memory: 1GiB, guest: {cpu-type: x86-64-v4}}",
      "vms.web1..web3.guest.compatible=true"}},
    {"system.processors",
     CHECK_WARNING,
     "old cannot migrate, once booted on",
     {NODE3(NICS ", cpu: intel/haswell"), "vms.web1..web3.guest.compatible=true",
      "vms.old={cluster: office, memory: 1GiB}"}},
    {"system.clocks",
     CHECK_FAIL,
     "node3 had a clock that runs 1500 ppm slow",
     {NODE3(NICS ", clock: {drift: -1500ppm}")}},
    {"system.clocks",
     CHECK_WARNING,
     "node3 had a clock that is 9.00 s behind",
     {NODE3(NICS ", clock: {offset: -9s}")}},
    {"system.quorum",
     CHECK_FAIL,
     "node1 and node2 must not fail",
     {"clusters.office.nodes=[node1, node2]", "clusters.office.witness=none"}},
    {"system.quorum",
     CHECK_WARNING,
     "Replace `quorum: disk-only`",
     {"clusters.office.quorum=disk-only"}},
    {"system.placement",
     CHECK_FAIL,
     "old cannot run on node1 and node2",
     {NODE3(NICS ", disks: [1TiB]"),
      "vms.old={cluster: office, node: node3, memory: 1GiB, disks: [1GiB]}"}},
    {"system.placement",
     CHECK_WARNING,
     "cannot run on node3 for lack of a network",
     {AT_START("remove-virtual-network: node3/lan")}},
    {"system.spare-memory",
     CHECK_FAIL,
     "web1, web2 and web3 stayed down after one of node1, node2 and node3 crashed",
     {"vms.web1..web3.memory=9GiB"}},
    {"system.spare-memory",
     CHECK_WARNING,
     "or accept that VMs of low priority stay down",
     {"vms.web1..web3.memory=9GiB", "vms.web1..web3.failover.priority=low"}},
    {"system.spare-memory",
     CHECK_FAIL,
     "v1, v2 and v3 stayed down",
     {"clusters={}", "vms={v1..v3: {node: node1..node3, memory: 9GiB}}"}},
};
#define MISTAKE_COUNT (sizeof mistakes / sizeof *mistakes)

/* Validates FILE_NAME with the assignments in `sets`. Runs the check `only`, or all checks if
 * that is NULL. */
static struct validation *validate(const char *const *sets, const char *only)
{
    struct validation_options options = {.file = FILE_NAME, .scenario.set = sets, .only = only};
    struct diagnostics *diagnostics = diagnostics_new();
    char *text = scenario_tree_text(FILE_NAME, &options.length, diagnostics);
    while (options.scenario.set_count < SETS_MAX && sets[options.scenario.set_count] != NULL) {
        options.scenario.set_count++;
    }
    options.text = text;
    struct validation *validation = validation_run(&options, stderr);
    cr_assert_not_null(validation);
    free(text);
    diagnostics_free(diagnostics);
    return validation;
}

Test(checks, all_pass_on_a_sound_cluster_and_each_has_a_mistake_to_find)
{
    /* Validation must ignore both faults: a later or temporary fault is not part of the
     * configuration. */
    static const char *const sets[SETS_MAX] = {
        "timeline=[{at: 1s, fault: {machine: node1, crash: true}},"
        " {at: 0s, fault: {machine: node2, crash: true, for: 1h}}]"};
    struct validation *validation = validate(sets, NULL);
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        size_t i = 0;
        while (i < MISTAKE_COUNT && strcmp(mistakes[i].check, check->name) != 0) {
            i++;
        }
        cr_expect_lt(i, MISTAKE_COUNT, "%s never fails", check->name);
        cr_expect_eq(check->result, CHECK_PASS, "%s", check->name);
    }
    validation_free(validation);
}

Test(checks, pass_a_redundant_file_server_and_give_the_room_on_its_share)
{
    static const char *const sets[SETS_MAX] = {ON_NAS("portals: [san1, san2], controllers: 2")};
    struct validation *validation = validate(sets, "storage.shares");
    cr_expect_eq(validation->result, CHECK_PASS);
    cr_assert_not_null(validation->headrooms);
    cr_expect_eq(validation->headrooms->value, INT64_C(9) << 30);
    validation_free(validation);
}

struct interruption {
    volatile sig_atomic_t signal;
    uint32_t callbacks_left;
};

static void interrupt(void *context, const struct validation_progress *progress)
{
    struct interruption *interruption = context;
    (void)progress;
    if (interruption->callbacks_left-- == 0) {
        interruption->signal = SIGINT;
    }
}

/* Tests V5 by interrupting the validation at increasingly late steps. */
Test(checks, neither_pass_nor_invent_findings_when_interrupted)
{
    struct validation_options options = {.file = FILE_NAME, .on_progress = interrupt, .jobs = 1};
    struct diagnostics *diagnostics = diagnostics_new();
    char *text = scenario_tree_text(FILE_NAME, &options.length, diagnostics);
    bool was_interrupted = true;
    for (uint32_t nth = 0; was_interrupted;
         nth += getenv("ORRERY_TEST_LONG") != NULL ? 1 : 1 + 2 * nth) {
        struct interruption interruption = {0, nth};
        options.text = text;
        options.progress_context = &interruption;
        options.signal = &interruption.signal;
        struct validation *validation = validation_run(&options, stderr);
        was_interrupted = interruption.signal != 0;
        cr_expect_eq(validation->result, was_interrupted ? CHECK_UNKNOWN : CHECK_PASS, "%u", nth);
        for (const struct check *check = validation->checks; check != NULL; check = check->next) {
            cr_expect_null(check->findings, "%u: %s", nth, check->name);
        }
        validation_free(validation);
    }
    free(text);
    diagnostics_free(diagnostics);
}

Test(checks, advise_a_replica_only_for_vms_that_have_none)
{
    static const char *const sets[SETS_MAX] = {
        "sites={a: [node1, array], b: [node2, node3, dr]}",
        "nodes.dr={memory: 16GiB, nics: [lan], disks: [1TiB]}", "vms.web1..web3.replica={to: dr}"};
    for (uint32_t has_replica = 0; has_replica < 2; has_replica++) {
        const char *const chosen[SETS_MAX] = {sets[0], sets[1], has_replica ? sets[2] : NULL};
        struct validation *validation = validate(chosen, "system.sites");
        bool advises = false;
        for (const struct check *check = validation->checks; check != NULL; check = check->next) {
            for (const struct finding *finding = check->findings; finding != NULL;
                 finding = finding->next) {
                advises = advises || strstr(finding->remedy, "`replica`") != NULL;
            }
        }
        cr_expect_eq(advises, !has_replica);
        validation_free(validation);
    }
}

Test(checks, find_their_mistakes)
{
    /* A long run applies all checks to each mistake. */
    bool runs_all_checks = getenv("ORRERY_TEST_LONG") != NULL;
    for (const struct mistake *mistake = mistakes; mistake < mistakes + MISTAKE_COUNT; mistake++) {
        struct validation *validation =
            validate(mistake->sets, runs_all_checks ? NULL : mistake->check);
        const struct check *check = validation->checks;
        struct report_text output = {0};
        while (strcmp(check->name, mistake->check) != 0) {
            check = check->next;
        }
        for (const struct finding *finding = check->findings; finding != NULL;
             finding = finding->next) {
            finding_add_sentence(&output, finding);
            report_add(&output, " %s\n", finding->remedy);
        }
        cr_expect(check->result == mistake->result &&
                      strstr(output.bytes, mistake->expected_text) != NULL,
                  "%s with %s: result %d, %s", check->name, mistake->sets[0], check->result,
                  output.bytes);
        validation_free(validation);
    }
}
