#include "language/state.h"

#include "base/report_text.h"
#include "base/share.h"
#include "base/shell_word.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/part_labels.h"
#include "language/product.h"
#include "language/scenario_assumptions.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define DAY_S  INT64_C(86400)
#define DAY_NS (DAY_S * SIM_S)

/* Space is short below a tenth. An override frees a fifth. */
#define SHORT_SHARE  10
#define MENDED_SHARE 5
/* No backup takes so long, so an older checkpoint has been forgotten. */
#define OLD_CHECKPOINT_NS (3 * DAY_NS)
#define VMS_NAMED         3U

#define MOVE_QDEVICE "pvecm qdevice remove && pvecm qdevice setup 'ADDRESS'"
#define MOVE_WITNESS "Set-ClusterQuorum %s -FileShareWitness '\\\\SERVER\\SHARE'"

#define WORDS(...) arena_print(s->arena, __VA_ARGS__)

struct survey {
    struct arena *arena;
    const struct scenario *scenario;
    struct blemishes found;
    uint32_t *hosts; /* The host of each VM, after the migrations that remedies have advised. */
};

/* ---- words ---- */

const char *state_kind_word(enum blemish_kind kind)
{
    static const char *const words[BLEMISH_KINDS] = {
        "down-host",     "paused-host",   "failed-witness", "down-link",  "missing-switch",
        "failed-role",   "lock",          "low-space",      "redirected", "checkpoint",
        "stale-replica", "excluded-disk", "inner-witness",  "same-host"};
    return words[kind];
}

const char *state_age_words(struct arena *arena, sim_time ns)
{
    char figure[REPORT_FIGURE_BYTES];
    if (ns >= 2 * DAY_NS) {
        return arena_print(arena, "%lld days", (long long)(ns / DAY_NS));
    }
    return arena_print(arena, "%s", report_time(ns, figure));
}

static const char *size_words(const struct survey *s, int64_t bytes)
{
    char figure[REPORT_FIGURE_BYTES];
    return WORDS("%s", report_size((uint64_t)bytes, figure));
}

static const char *quoted(const struct survey *s, const char *name)
{
    return shell_word_powershell(s->arena, name);
}

static const char *shell_quoted(const struct survey *s, const char *name)
{
    char word[SHELL_WORD_BYTES];
    return WORDS("%s", shell_word(name, word));
}

static bool runs_proxmox(const struct survey *s, const struct scenario_node *node)
{
    return product_of_node(s->scenario, (uint32_t)(node - s->scenario->nodes)) == PRODUCT_PROXMOX;
}

/* Returns the real name of a part as a word of PowerShell. */
static const char *named(const struct survey *s, const struct scenario_label *label)
{
    return quoted(s, label_real_name(label));
}

/* Returns the name by which a host knows a network. Its label may begin with the name of a site. */
static const char *network_words(const struct scenario_network *network)
{
    const char *name = label_real_name(&network->label);
    return strpbrk(name, "\t\n\r\033") == NULL ? name : network->label.shown;
}

static const struct scenario_node *host_of(const struct survey *s, const struct scenario_vm *vm)
{
    return &s->scenario->nodes[vm->node];
}

/* Returns the parameters that name a VM to a cmdlet of Hyper-V. */
static const char *vm_parameters(const struct survey *s, const struct scenario_vm *vm)
{
    return WORDS("-ComputerName %s -VMName %s", named(s, &host_of(s, vm)->label),
                 shell_word_powershell_exact(s->arena, label_real_name(&vm->label)));
}

static const char *cluster_parameter(const struct survey *s, uint32_t cluster)
{
    return WORDS("-Cluster %s", named(s, &s->scenario->clusters[cluster].label));
}

/* Returns the cluster in which a blemish lies, or SIM_NONE. */
static uint32_t cluster_of(const struct scenario *scenario, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_CLUSTER:
        return part.index;
    case SCENARIO_VOLUME:
        return scenario->volumes[part.index]->cluster;
    case SCENARIO_NODE:
        return scenario->nodes[part.index].cluster;
    case SCENARIO_VM:
        return scenario->nodes[scenario->vms[part.index].node].cluster;
    default:
        return SIM_NONE;
    }
}

/* Takes out of a blemish what only the simulated product has. */
static void make_neutral(struct blemish *blemish)
{
    static const char *const remedies[BLEMISH_KINDS] = {
        [BLEMISH_WITNESS] = "Bring the witness back, or replace it.",
        [BLEMISH_REDIRECTED] = "Give each host its own way to the volume.",
        [BLEMISH_CHECKPOINT] = "Make room on the volume, and remove what is no longer needed.",
        [BLEMISH_REPLICA] = "Mend the replication, and set an alarm on its health."};
    blemish->command = NULL;
    if (remedies[blemish->kind] != NULL) {
        blemish->remedy = remedies[blemish->kind];
    }
}

/* Adds a blemish. `detail` tells it from others of its kind and part, and may be "". */
static void add(struct survey *s, const char *detail, struct blemish blemish)
{
    struct blemishes *found = &s->found;
    if ((found->count & (found->count - 1)) == 0) {
        struct blemish *grown =
            arena_alloc(s->arena, ((2 * (size_t)found->count) + 1) * sizeof *grown);
        for (uint32_t i = 0; i < found->count; i++) {
            grown[i] = found->items[i];
        }
        found->items = grown;
    }
    if (product_is_stand_in(s->scenario, cluster_of(s->scenario, blemish.part))) {
        make_neutral(&blemish);
    }
    blemish.part_name = WORDS("%s", scenario_part_name(s->scenario, blemish.part));
    blemish.key = WORDS("%s %s%s%s", state_kind_word(blemish.kind), blemish.part_name,
                        detail[0] != '\0' ? " " : "", detail);
    found->items[found->count++] = blemish;
}

/* ---- hosts and witnesses ---- */

static void find_down_host(struct survey *s, uint32_t index)
{
    const struct scenario_node *node = &s->scenario->nodes[index];
    if (!scenario_state_is_down(node->state)) {
        return;
    }
    const char *name = node->label.shown;
    const bool is_quarantined = node->state == SCENARIO_NODE_QUARANTINED;
    struct blemish found = {
        .kind = BLEMISH_DOWN_HOST,
        .part = {SCENARIO_NODE, index},
        .override = WORDS("nodes.%s.state=up", node->name),
        .brief = WORDS("%s is %s", name, is_quarantined ? "in quarantine" : "down"),
        .mended = WORDS("%s is up again", name),
        .remedy = is_quarantined
                      ? "Find out why the host kept leaving its cluster, and end the quarantine."
                      : "Find out why the host is down, and bring it back."};
    found.sentence = WORDS("%s, so it takes no VMs%s", found.brief,
                           node->cluster != SIM_NONE ? " and casts no vote" : "");
    if (node->cluster != SIM_NONE && !runs_proxmox(s, node)) {
        found.command =
            WORDS("Start-ClusterNode %s -Name %s%s", cluster_parameter(s, node->cluster),
                  named(s, &node->label), is_quarantined ? " -ClearQuarantine" : "");
    }
    add(s, "", found);
}

static void find_paused_host(struct survey *s, uint32_t index)
{
    const struct scenario_node *node = &s->scenario->nodes[index];
    if (node->state != SCENARIO_NODE_PAUSED || node->cluster == SIM_NONE) {
        return;
    }
    const char *name = node->label.shown;
    const char *state = runs_proxmox(s, node) ? "in maintenance mode" : "paused";
    struct blemish found = {
        .kind = BLEMISH_PAUSED_HOST,
        .part = {SCENARIO_NODE, index},
        .override = WORDS("nodes.%s.state=up", node->name),
        .brief = WORDS("%s is %s", name, state),
        .sentence = WORDS("%s is %s, so it takes no VMs when another host fails", name, state),
        .mended = WORDS("%s is no longer %s", name, state)};
    if (runs_proxmox(s, node)) {
        found.remedy = "End the maintenance mode, once the work on the host is done.";
        found.command = WORDS("ha-manager crm-command node-maintenance disable %s",
                              shell_quoted(s, label_real_name(&node->label)));
    } else {
        found.remedy = "Resume the host once the work on it is done, and move VMs back to it.";
        found.command = WORDS("Resume-ClusterNode %s -Name %s -Failback Immediate",
                              cluster_parameter(s, node->cluster), named(s, &node->label));
    }
    add(s, "", found);
}

static void find_witness(struct survey *s, uint32_t index)
{
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    if (cluster->witness_state != SCENARIO_FAILED) {
        return;
    }
    const bool is_proxmox = cluster->version == SCENARIO_VERSION_PROXMOX;
    const char *witness =
        WORDS("the %s of %s", is_proxmox ? "QDevice" : "witness", cluster->label.shown);
    struct blemish found = {
        .kind = BLEMISH_WITNESS,
        .part = {SCENARIO_CLUSTER, index},
        .override = WORDS("clusters.%s.witness-state=ok", cluster->name),
        .brief = WORDS("%s has failed", witness),
        .sentence = WORDS("%s has failed, so the cluster stops if half of its hosts fail together",
                          witness),
        .mended = WORDS("%s works again", witness)};
    if (is_proxmox) {
        found.remedy = "Bring the QDevice's server and its corosync-qnetd back, or set the QDevice "
                       "up on another server.";
        found.command = MOVE_QDEVICE;
    } else if (scenario_find(s->scenario, cluster->witness_name).kind == SCENARIO_LUN) {
        found.remedy = "Bring the witness disk online, or replace it with another disk or a share.";
        found.command = WORDS("(Get-ClusterQuorum %s).QuorumResource | Start-ClusterResource",
                              cluster_parameter(s, index));
    } else {
        found.remedy = "Bring the witness back, or replace it with a share on a living server "
                       "outside the cluster, a disk or a cloud witness.";
        found.command = WORDS(MOVE_WITNESS, cluster_parameter(s, index));
    }
    add(s, "", found);
}

static void find_inner_witness(struct survey *s, uint32_t index)
{
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    if (cluster_of(s->scenario, cluster->witness_on) != index) {
        return;
    }
    const bool is_proxmox = cluster->version == SCENARIO_VERSION_PROXMOX;
    const char *witness =
        WORDS("the %s of %s", is_proxmox ? "QDevice" : "witness", cluster->label.shown);
    struct blemish found = {
        .kind = BLEMISH_INNER_WITNESS,
        .part = {SCENARIO_CLUSTER, index},
        .override = WORDS("clusters.%s.witness-on=null", cluster->name),
        .brief = WORDS("%s is on its own %s %s", witness,
                       cluster->witness_on.kind == SCENARIO_VM ? "VM" : "host",
                       part_shown(s->scenario, cluster->witness_on)),
        .mended = WORDS("%s is outside the cluster", witness),
        .remedy = "Move it to a server outside the cluster.",
        .command = is_proxmox ? MOVE_QDEVICE : WORDS(MOVE_WITNESS, cluster_parameter(s, index))};
    found.sentence =
        WORDS("%s, so the failure of one host takes two votes, and no run shows that", found.brief);
    add(s, "", found);
}

/* ---- links and switches ---- */

static const char *yaml_quoted(const struct survey *s, const char *text)
{
    char *copy = arena_alloc(s->arena, (2 * strlen(text)) + 1);
    for (char *end = copy; *text != '\0'; text++) {
        *end++ = *text;
        if (*text == '\'' || *text == '$') {
            *end++ = *text;
        }
    }
    return WORDS("'%s'", copy);
}

/* Returns the override that keeps all of a node's `down-links` but `mended`. */
static const char *other_links(const struct survey *s, const struct scenario_node *node,
                               const struct scenario_down_link *mended)
{
    static const char *const lacks[] = {"cable", "contact", "session"};
    const char *list = "";
    for (const struct scenario_down_link *each = node->down_links;
         each < node->down_links + node->down_link_count; each++) {
        if (each != mended) {
            list = WORDS("%s%s{link: %s, lacks: %s%s%s%s}", list, list[0] != '\0' ? ", " : "",
                         each->link, lacks[each->lacks], each->is_partial ? ", partly: true" : "",
                         each->adapter != NULL ? ", adapter: " : "",
                         each->adapter != NULL ? yaml_quoted(s, each->adapter) : "");
        }
    }
    return WORDS("nodes.%s.down-links=[%s]", node->name, list);
}

static void add_link(struct survey *s, const struct scenario_node *node,
                     const struct scenario_down_link *down, uint32_t link)
{
    const struct scenario_network *network =
        &s->scenario->networks[s->scenario->links[link].network];
    const char *host = node->label.shown;
    const char *name = down->adapter != NULL ? down->adapter : network_words(network);
    struct blemish found = {.kind = BLEMISH_LINK,
                            .part = {SCENARIO_LINK, link},
                            .override = other_links(s, node, down)};
    if (down->lacks == SCENARIO_LACKS_CABLE) {
        found.brief = WORDS("the cable %s of %s is dead", name, host);
        found.mended = WORDS("the cable %s of %s works again", name, host);
        found.remedy = "Mend the cable, its adapter or its port of the switch, before any work on "
                       "the host's other paths.";
    } else if (down->lacks == SCENARIO_LACKS_CONTACT) {
        found.brief = WORDS("the adapter %s of %s reaches no other host", name, host);
        found.mended = WORDS("the adapter %s of %s works again", name, host);
        found.remedy = "Check that the adapter is enabled, and check its address, its VLAN and its "
                       "port of the switch.";
    } else {
        found.brief = WORDS("%s lacks %s to its storage over %s", host,
                            down->is_partial ? "some paths" : "all paths", name);
        found.mended = WORDS("%s has its paths over %s again", host, name);
        found.remedy = scenario_is_fabric(network)
                           ? "Check the host's HBAs, their cables and their zones."
                           : "Connect the missing iSCSI sessions again, as persistent ones with "
                             "multipath.";
    }

    found.sentence = found.brief;
    if (down->paths_left != QUANTITY_ABSENT && down->paths_wanted != QUANTITY_ABSENT) {
        found.sentence = WORDS("%s, so the host has %lld of %lld paths to its storage", found.brief,
                               (long long)down->paths_left, (long long)down->paths_wanted);
    } else if (!down->is_partial && scenario_team_size(&network->team) > 1) {
        found.sentence =
            WORDS("%s, so its team %s lacks a member", found.brief, network_words(network));
    }
    const char *key = down->adapter != NULL ? down->adapter : network->label.shown;
    add(s, down->is_partial ? key : "", found);
}

static void find_links(struct survey *s, uint32_t index)
{
    const struct scenario_node *node = &s->scenario->nodes[index];
    for (uint32_t i = 0; i < node->down_link_count; i++) {
        const struct scenario_down_link *down = &node->down_links[i];
        add_link(s, node, down,
                 scenario_find(s->scenario, WORDS("%s/%s", node->name, down->link)).index);
    }
}

static bool lists(const struct scenario_indices *list, uint32_t item)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (list->items[i] == item) {
            return true;
        }
    }
    return false;
}

/* Returns a network that only this node has and no VM uses, or SIM_NONE. Such a network is most likely
 * the missing one under another name. */
static uint32_t stray_network(const struct scenario *scenario, uint32_t node)
{
    const struct scenario_indices *nics = &scenario->nodes[node].nics;
    for (uint32_t i = 0; i < nics->count; i++) {
        bool is_used = false;
        for (uint32_t k = 0; k < scenario->node_count; k++) {
            is_used |= k != node && lists(&scenario->nodes[k].nics, nics->items[i]);
        }
        for (uint32_t k = 0; k < scenario->vm_count; k++) {
            is_used |= lists(&scenario->vms[k].networks, nics->items[i]);
        }
        if (!is_used) {
            return nics->items[i];
        }
    }
    return SIM_NONE;
}

static void add_switch(struct survey *s, uint32_t index, uint32_t network, const char *vms,
                       uint32_t vm_count)
{
    const struct scenario *scenario = s->scenario;
    const struct scenario_node *node = &scenario->nodes[index];
    const uint32_t stray = runs_proxmox(s, node) ? SIM_NONE : stray_network(scenario, index);
    const char *host = node->label.shown;
    const char *name = network_words(&scenario->networks[network]);
    const char *noun = runs_proxmox(s, node) ? "bridge" : "virtual switch";
    const char *nics = "";
    for (uint32_t i = 0; i < node->nics.count; i++) {
        nics = WORDS("%s%s, ", nics, scenario->networks[node->nics.items[i]].name);
    }

    struct blemish found = {
        .kind = BLEMISH_SWITCH,
        .part = {SCENARIO_NODE, index},
        .figure = vm_count,
        .is_setting = true,
        .override =
            WORDS("nodes.%s.nics=[%s%s]", node->name, nics, scenario->networks[network].name),
        .brief = WORDS("%s lacks the %s %s", host, noun, name),
        .sentence = WORDS("%s lacks the %s %s, so %s cannot run there", host, noun, name, vms),
        .mended = WORDS("%s has the %s %s", host, noun, name),
        .remedy = WORDS("Create the %s on the host, under the same name as on the others.", noun)};
    if (stray != SIM_NONE) {
        const char *other = network_words(&scenario->networks[stray]);
        found.remedy = WORDS("Rename the switch %s, which only this host has, if it leads to the "
                             "same network. Otherwise create %s there.",
                             other, name);
        found.command = WORDS("Rename-VMSwitch -ComputerName %s -Name %s -NewName %s",
                              named(s, &node->label), named(s, &scenario->networks[stray].label),
                              named(s, &scenario->networks[network].label));
    } else if (!runs_proxmox(s, node)) {
        found.command = WORDS("New-VMSwitch -ComputerName %s -Name %s -NetAdapterName 'ADAPTER'",
                              named(s, &node->label), named(s, &scenario->networks[network].label));
    }
    add(s, scenario->networks[network].name, found);
}

/* Finds the networks that the node lacks, although VMs that may run on it have them. */
static void find_switches(struct survey *s, uint32_t index)
{
    const struct scenario *scenario = s->scenario;
    const struct scenario_node *node = &scenario->nodes[index];
    for (uint32_t network = 0; network < scenario->network_count; network++) {
        if (node->cluster == SIM_NONE || lists(&node->nics, network)) {
            continue;
        }
        const char *vms = NULL;
        uint32_t count = 0;
        for (const struct scenario_vm *vm = scenario->vms; vm < scenario->vms + scenario->vm_count;
             vm++) {
            const struct scenario_indices *possible = &vm->failover.possible;
            if (vm->cluster == node->cluster && lists(&vm->nics, network) &&
                (possible->count == 0 || lists(possible, index)) && count++ < VMS_NAMED) {
                vms = vms != NULL ? WORDS("%s, %s", vms, vm->label.shown) : vm->label.shown;
            }
        }
        if (count > 0) {
            add_switch(s, index, network,
                       count > VMS_NAMED ? WORDS("%s and %u more", vms, count - VMS_NAMED) : vms,
                       count);
        }
    }
}

/* ---- roles and locks ---- */

static bool is_container(const struct scenario_vm *vm)
{
    return vm->ha.sid != NULL && strncmp(vm->ha.sid, "ct:", strlen("ct:")) == 0;
}

static const char *resource_word(const struct survey *s, const struct scenario_vm *vm)
{
    return shell_quoted(s, vm->ha.sid != NULL ? vm->ha.sid : "vm:VMID");
}

static void find_failed_role(struct survey *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    if (vm->state != SCENARIO_FAILED) {
        return;
    }
    const char *name = vm->label.shown;
    struct blemish found = {.kind = BLEMISH_FAILED_ROLE,
                            .part = {SCENARIO_VM, index},
                            .override = WORDS("vms.%s.state=ok", vm->name),
                            .brief = WORDS("the role %s has failed", name),
                            .mended = WORDS("%s is no longer failed", name),
                            .remedy = "Find the cause in the cluster's events, mend it, and start "
                                      "the role. Remove the role if the VM is no longer needed."};
    if (runs_proxmox(s, host_of(s, vm))) {
        const char *sid = resource_word(s, vm);
        found.brief = WORDS("the HA resource %s is in the state error", name);
        found.remedy = "Disable the resource, mend what kept it from starting, and start it again.";
        found.command = WORDS(
            "ha-manager set %s --state disabled && ha-manager set %s --state started", sid, sid);
    } else if (vm->cluster != SIM_NONE) {
        found.command = WORDS("Start-ClusterGroup %s -Name %s", cluster_parameter(s, vm->cluster),
                              shell_word_powershell_exact(s->arena, label_real_name(&vm->label)));
    }
    found.sentence = WORDS("%s, so the VM does not run", found.brief);
    add(s, "", found);
}

static void find_lock(struct survey *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    if (!scenario_vm_is_locked(vm)) {
        return;
    }
    const char *name = vm->label.shown;
    const char *colon = vm->ha.sid != NULL ? strchr(vm->ha.sid, ':') : NULL;
    add(s, "",
        (struct blemish){
            .kind = BLEMISH_LOCK,
            .part = {SCENARIO_VM, index},
            .override = WORDS("vms.%s.lock=none", vm->name),
            .brief = WORDS("%s is locked (%s)", name, vm->lock),
            .sentence = WORDS("%s is locked (%s), so it cannot migrate", name, vm->lock),
            .mended = WORDS("%s is no longer locked", name),
            .remedy = WORDS("If no task on %s still works on the guest, remove the lock there.",
                            host_of(s, vm)->label.shown),
            .command = WORDS("%s unlock %s", is_container(vm) ? "pct" : "qm",
                             shell_quoted(s, colon != NULL ? colon + 1 : "VMID"))});
}

/* ---- VMs that should run apart ---- */

static bool share_negative_rule(const struct scenario *scenario, const struct scenario_vm *a,
                                const struct scenario_vm *b)
{
    const struct scenario_ha_manager *ha = &scenario->clusters[a->cluster].ha;
    for (uint32_t i = 0; i < ha->rule_count; i++) {
        const struct scenario_parts *resources = &ha->rules[i].resources;
        uint32_t count = 0;
        for (uint32_t k = 0; k < resources->count; k++) {
            const struct scenario_vm *listed = &scenario->vms[resources->items[k].index];
            count += listed == a || listed == b;
        }
        if (ha->rules[i].affinity == SCENARIO_HA_NEGATIVE && count == 2) {
            return true;
        }
    }
    return false;
}

/* Returns whether both VMs run, and a class or rule asks for different hosts, strictly or not. */
static bool are_rivals(const struct scenario *scenario, const struct scenario_vm *a,
                       const struct scenario_vm *b)
{
    if (a == b || !a->running || !b->running || a->cluster != b->cluster) {
        return false;
    }
    return share_negative_rule(scenario, a, b) ||
           (a->failover.anti_affinity != NULL && b->failover.anti_affinity != NULL &&
            strcmp(a->failover.anti_affinity, b->failover.anti_affinity) == 0);
}

/* Returns the host with most free memory that may run the VM and has none of its rivals, or SIM_NONE. */
static uint32_t host_apart(const struct survey *s, uint32_t index)
{
    const struct scenario *scenario = s->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    const struct scenario_parts *nodes = &scenario->clusters[vm->cluster].nodes;
    uint32_t best = SIM_NONE;
    int64_t most_bytes = INT64_MIN;
    for (uint32_t i = 0; i < nodes->count; i++) {
        const uint32_t node = nodes->items[i].index;
        int64_t free_bytes = scenario->nodes[node].memory_bytes;
        bool is_fit = scenario->nodes[node].state == SCENARIO_NODE_UP &&
                      group_rules_obstacle(scenario, index, node) == OBSTACLE_NONE;
        for (uint32_t k = 0; k < scenario->vm_count && is_fit; k++) {
            const struct scenario_vm *other = &scenario->vms[k];
            if (s->hosts[k] == node && other->running) {
                free_bytes -= other->startup_bytes;
                is_fit = !are_rivals(scenario, vm, other);
            }
        }
        if (is_fit && free_bytes > most_bytes) {
            most_bytes = free_bytes;
            best = node;
        }
    }
    return best;
}

static bool has_known_host(const struct scenario *scenario, uint32_t vm)
{
    return !assumption_holds_for(scenario, "vm-host", (struct scenario_part){SCENARIO_VM, vm});
}

/* Returns an earlier rival on the VM's host, or NULL. */
static const struct scenario_vm *rival_beside(const struct survey *s, uint32_t index)
{
    const struct scenario *scenario = s->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    if (vm->cluster == SIM_NONE || (!vm->ha.has_rival && vm->failover.anti_affinity == NULL)) {
        return NULL;
    }
    for (uint32_t i = 0; i < index; i++) {
        if (s->hosts[i] == vm->node && are_rivals(scenario, vm, &scenario->vms[i]) &&
            has_known_host(scenario, i) && has_known_host(scenario, index)) {
            return &scenario->vms[i];
        }
    }
    return NULL;
}

/* A class with more VMs than hosts has to share some, so a blemish needs a host to move to. */
static void find_same_host(struct survey *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    const struct scenario_vm *rival = rival_beside(s, index);
    const uint32_t target = rival != NULL ? host_apart(s, index) : SIM_NONE;
    if (target == SIM_NONE) {
        return;
    }
    s->hosts[index] = target;

    const struct scenario_node *there = &s->scenario->nodes[target];
    const char *both = WORDS("%s and %s", rival->label.shown, vm->label.shown);
    struct blemish found = {
        .kind = BLEMISH_SAME_HOST,
        .part = {SCENARIO_VM, index},
        .is_setting = true,
        .override = WORDS("vms.%s.node=%s", vm->name, there->name),
        .brief = WORDS("%s run on the same host", both),
        .sentence = WORDS("%s run on %s in spite of their anti-affinity, so they fail together",
                          both, host_of(s, vm)->label.shown),
        .mended = WORDS("%s run apart again", both),
        .remedy = WORDS("Migrate %s to %s.", vm->label.shown, there->label.shown)};
    if (runs_proxmox(s, there)) {
        found.command =
            WORDS("ha-manager %s %s %s", is_container(vm) ? "relocate" : "migrate",
                  resource_word(s, vm), shell_quoted(s, label_real_name(&there->label)));
    } else {
        found.command =
            WORDS("Move-ClusterVirtualMachineRole %s -Name %s -Node %s -MigrationType Live",
                  cluster_parameter(s, vm->cluster), named(s, &vm->label), named(s, &there->label));
    }
    add(s, "", found);
}

/* ---- storage ---- */

/* The checkpoints of a VM that have been forgotten. */
struct checkpoints {
    const struct scenario_old_snapshot *oldest; /* NULL if there is none. */
    uint32_t count;
    int64_t bytes;
    int64_t daily_bytes; /* Their mean growth, or 0 if it is unknown. */
};

static struct checkpoints checkpoints_of(const struct scenario_vm *vm)
{
    struct checkpoints all = {0};
    for (uint32_t i = 0; i < vm->snapshots.existing_count; i++) {
        const struct scenario_old_snapshot *each = &vm->snapshots.existing[i];
        if (each->age_ns == QUANTITY_ABSENT || each->age_ns >= OLD_CHECKPOINT_NS) {
            all.count++;
            all.bytes += max_i64(each->size_bytes, 0);
            if (all.oldest == NULL || each->age_ns > all.oldest->age_ns) {
                all.oldest = each;
            }
        }
    }
    if (all.oldest != NULL && all.oldest->age_ns > 0) {
        all.daily_bytes = share_of(all.bytes, DAY_S, all.oldest->age_ns / SIM_S);
    }
    return all;
}

/* Returns by how much checkpoints fill a place each day. Those of a VM whose disks lie on several
 * places grow in proportion to the sizes of the disks. */
static int64_t daily_growth(const struct scenario *scenario, struct scenario_part place)
{
    int64_t bytes = 0;
    for (const struct scenario_vm *vm = scenario->vms; vm < scenario->vms + scenario->vm_count;
         vm++) {
        int64_t here_bytes = 0;
        int64_t all_bytes = 0;
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            all_bytes += vm->disks[i].size_bytes;
            here_bytes += scenario_same_part(vm->disks[i].on, place) ? vm->disks[i].size_bytes : 0;
        }
        if (vm->running && here_bytes > 0) {
            bytes += share_of(checkpoints_of(vm).daily_bytes, here_bytes, all_bytes);
        }
    }
    return bytes;
}

/* Returns the part of a blemish that volumes and stores have in common. `path` is that of its key. */
static struct blemish short_space(const struct survey *s, const char *name, const char *path,
                                  int64_t free_bytes, int64_t size_bytes)
{
    return (struct blemish){
        .kind = BLEMISH_SPACE,
        .figure = free_bytes,
        .override = WORDS("%s=%lldB", path, (long long)(size_bytes / MENDED_SHARE)),
        .brief = WORDS("%s has %s free", name, size_words(s, free_bytes)),
        .sentence = WORDS("%s has only %s of its %s free (%lld%%)", name, size_words(s, free_bytes),
                          size_words(s, size_bytes),
                          (long long)report_percent((uint64_t)free_bytes, (uint64_t)size_bytes)),
        .mended = WORDS("%s has a tenth free again", name),
        .remedy = "Delete files that no VM needs, such as old exports and images, move disks "
                  "elsewhere, or add space. A VM stops when its disk cannot grow."};
}

static void find_space(struct survey *s, uint32_t index)
{
    const struct scenario *scenario = s->scenario;
    const struct scenario_part part = scenario_file_system_at(scenario, index);
    const struct scenario_volume keys = scenario_file_system(scenario, part);
    const struct scenario_place place = scenario_place(scenario, part);
    int64_t size_bytes = keys.size_bytes != QUANTITY_ABSENT ? keys.size_bytes : place.size_bytes;
    if (keys.free.source != NULL && keys.free.of_bytes != QUANTITY_ABSENT) {
        size_bytes = keys.free.of_bytes;
    }
    if (keys.free.source == NULL || keys.free.bytes >= size_bytes / SHORT_SHARE) {
        return;
    }

    const char *path =
        part.kind == SCENARIO_VOLUME
            ? WORDS("clusters.%s.volumes.%s", scenario->clusters[keys.cluster].name, keys.given)
            : WORDS("file-servers.%s.shares.%s", scenario_part_name(scenario, place.server),
                    keys.given);
    struct blemish found = short_space(s, keys.label.text != NULL ? keys.label.shown : keys.given,
                                       WORDS("%s.free.size", path), keys.free.bytes, size_bytes);
    found.part = part;
    const int64_t daily_bytes = daily_growth(scenario, part);
    if (daily_bytes > 0) {
        found.days_left = (keys.free.bytes / daily_bytes) + 1;
        found.sentence = WORDS(
            "%s. Old checkpoints on it grow by %s a day, so it is full in %lld days",
            found.sentence, size_words(s, daily_bytes), (long long)(keys.free.bytes / daily_bytes));
        found.remedy = "First make room: delete files that no VM needs, such as old exports, or "
                       "enlarge the volume. Then remove the old checkpoints, whose merge needs "
                       "space. A VM is paused when its disk cannot grow.";
    }
    add(s, "", found);
}

static void find_stores(struct survey *s, uint32_t index)
{
    const struct scenario_node *node = &s->scenario->nodes[index];
    for (uint32_t i = 0; i < node->store_count; i++) {
        const struct scenario_store *store = &node->stores[i];
        if (store->free_bytes < store->size_bytes / SHORT_SHARE) {
            struct blemish found =
                short_space(s,
                            WORDS("the %s %s of %s", runs_proxmox(s, node) ? "storage" : "drive",
                                  store->name, node->label.shown),
                            WORDS("nodes.%s.stores.%u.free", node->name, i), store->free_bytes,
                            store->size_bytes);
            found.part = (struct scenario_part){SCENARIO_NODE, index};
            add(s, store->name, found);
        }
    }
}

static void find_redirection(struct survey *s, uint32_t index)
{
    static const struct {
        const char *reason, *remedy;
    } reasons[] = {
        [SCENARIO_BY_UNKNOWN] = {"by its setting `direct-io: false`",
                                 "Ask Windows for the reason. ReFS needs a new volume with NTFS, "
                                 "and a file-system filter needs an update or has to go."},
        [SCENARIO_BY_REFS] = {"because it has ReFS",
                              "Move its VMs to a volume with NTFS. ReFS on an array is always "
                              "redirected, whatever the paths."},
        [SCENARIO_BY_FILTER] = {"because of a file-system filter",
                                "Update or remove the filter driver, which usually belongs to a "
                                "virus scanner or a backup agent. `fltmc instances` lists the "
                                "filters of a host."},
        [SCENARIO_BY_TIERING] = {"because it has storage tiers",
                                 "Move its VMs to a volume without tiers, or run them on the "
                                 "volume's owner."},
        [SCENARIO_BY_REQUEST] = {"because somebody has turned redirected access on",
                                 "Turn redirected access off, unless a backup is using it."},
    };
    const struct scenario_volume *volume = s->scenario->volumes[index];
    if (volume->has_direct_io) {
        return;
    }
    const char *name = volume->label.text != NULL ? volume->label.shown : volume->given;
    const char *real_name =
        quoted(s, volume->label.known_as != NULL ? volume->label.known_as : name);
    const char *cluster = cluster_parameter(s, volume->cluster);
    struct blemish found = {
        .kind = BLEMISH_REDIRECTED,
        .part = {SCENARIO_VOLUME, index},
        .is_setting = true,
        .override = WORDS("clusters.%s.volumes.%s.direct-io=true",
                          s->scenario->clusters[volume->cluster].name, volume->given),
        .brief = WORDS("%s is redirected %s", name, reasons[volume->redirected_by].reason),
        .mended = WORDS("%s has direct I/O again", name),
        .remedy = reasons[volume->redirected_by].remedy};
    found.sentence = WORDS("%s, so all its I/O goes through its owner", found.brief);
    if (volume->redirected_by == SCENARIO_BY_REQUEST) {
        found.command = WORDS("Get-ClusterSharedVolume %s -Name %s | Resume-ClusterResource",
                              cluster, real_name);
    } else if (volume->redirected_by == SCENARIO_BY_UNKNOWN) {
        found.command = WORDS("Get-ClusterSharedVolumeState %s -Name %s", cluster, real_name);
    }
    add(s, "", found);
}

static void find_checkpoint(struct survey *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    const struct checkpoints all = checkpoints_of(vm);
    if (all.oldest == NULL) {
        return;
    }
    const char *name = vm->label.shown;
    struct blemish found = {
        .kind = BLEMISH_CHECKPOINT,
        .part = {SCENARIO_VM, index},
        .figure = all.bytes,
        .override = WORDS("vms.%s.snapshots.existing=[]", vm->name),
        .brief = WORDS("%s has %s", name,
                       all.count > 1 ? WORDS("%u checkpoints", all.count) : "a checkpoint"),
        .mended = WORDS("%s has no old checkpoint any more", name),
        .remedy = "Remove what is no longer needed, when no backup runs. Make room on the volume "
                  "first, because the merge may enlarge the parent disks by as much."};
    if (all.oldest->age_ns != QUANTITY_ABSENT) {
        found.brief =
            WORDS("%s %s %s old", found.brief, all.count > 1 ? "that are up to" : "that is",
                  state_age_words(s->arena, all.oldest->age_ns));
    }
    if (all.oldest->name != NULL) {
        found.command = WORDS("Get-VMSnapshot %s | Where-Object Name -EQ %s | Remove-VMSnapshot",
                              vm_parameters(s, vm), quoted(s, all.oldest->name));
    } else if (all.oldest->age_ns == QUANTITY_ABSENT) {
        found.brief = WORDS("%s runs on the files of a checkpoint that is no longer listed", name);
        found.remedy =
            "Make room on the volume, and shut the VM down, which lets Hyper-V merge the "
            "files. If they stay, merge each into its parent with Merge-VHD.";
    }

    found.sentence = found.brief;
    if (all.bytes > 0) {
        found.sentence =
            WORDS("%s. The changes since then take %s", found.brief, size_words(s, all.bytes));
    }
    if (all.daily_bytes > 0 && vm->running) {
        found.sentence =
            WORDS("%s, and grow by %s a day", found.sentence, size_words(s, all.daily_bytes));
    }
    add(s, "", found);
}

/* ---- replicas ---- */

static void advise_on_job(const struct survey *s, const struct scenario_vm *vm,
                          struct blemish *found)
{
    const bool is_disabled = vm->replica.state == SCENARIO_REPLICA_PAUSED;
    found->remedy = is_disabled ? "Enable the replication job."
                                : "Read the job's log, mend the cause, and run the job again. Send "
                                  "notifications of failed jobs to somebody who reads them.";
    found->command = WORDS("pvesr %s %s", is_disabled ? "enable" : "schedule-now",
                           shell_quoted(s, vm->replica.job != NULL ? vm->replica.job : "JOB"));
}

static void advise_on_replica(const struct survey *s, const struct scenario_vm *vm,
                              struct blemish *found)
{
    const char *parameters = vm_parameters(s, vm);
    switch (vm->replica.state) {
    case SCENARIO_REPLICA_BEHIND:
        found->remedy = "Check the line and the free space of the replica server, and replicate "
                        "less if the line is full.";
        return;
    case SCENARIO_REPLICA_NO_COPY:
        found->remedy = "Start the initial replication, or let it finish.";
        found->command = WORDS("Start-VMInitialReplication %s", parameters);
        return;
    case SCENARIO_REPLICA_NEEDS_RESYNC:
        found->remedy = "Resynchronise the replica, and set an alarm on its health.";
        found->command = WORDS("Resume-VMReplication %s -Resynchronize", parameters);
        return;
    default:
        found->remedy = "Mend what stopped the replication, and resume it, with -Resynchronize if "
                        "Hyper-V asks for that. Set an alarm on its health.";
        found->command = WORDS("Resume-VMReplication %s", parameters);
    }
}

static void find_replica(struct survey *s, uint32_t index)
{
    static const char *const states[] = {
        [SCENARIO_REPLICA_BEHIND] = "has fallen behind",
        [SCENARIO_REPLICA_PAUSED] = "is paused",
        [SCENARIO_REPLICA_ERROR] = "has stopped with an error",
        [SCENARIO_REPLICA_NEEDS_RESYNC] = "waits for a resynchronisation",
        [SCENARIO_REPLICA_NO_COPY] = "has not finished its first copy"};
    const struct scenario_vm *vm = &s->scenario->vms[index];
    const struct scenario_replica *replica = &vm->replica;
    if (replica->site_count == 0 || replica->state <= SCENARIO_REPLICATING) {
        return;
    }
    const char *name = vm->label.shown;
    const char *state = WORDS("the replication of %s %s", name, states[replica->state]);
    struct blemish found = {.kind = BLEMISH_REPLICA,
                            .part = {SCENARIO_VM, index},
                            .figure = scenario_replica_age_ns(replica),
                            .override = WORDS("vms.%s.replica.state=replicating", vm->name),
                            .brief = state,
                            .sentence = WORDS("%s, so a failover %s", state,
                                              replica->state == SCENARIO_REPLICA_NO_COPY
                                                  ? "finds no replica"
                                                  : "would lose all that has changed since then"),
                            .mended = WORDS("the replica of %s is in step again", name)};
    if (found.figure > 0) {
        const char *age = state_age_words(s->arena, found.figure);
        found.brief = WORDS("the replica of %s is %s old", name, age);
        found.sentence =
            WORDS("%s, so a failover would lose %s%s", state, age,
                  replica->pending_bytes > 0 ? WORDS(" (%s)", size_words(s, replica->pending_bytes))
                                             : "");
    }
    if (runs_proxmox(s, host_of(s, vm))) {
        advise_on_job(s, vm, &found);
    } else {
        advise_on_replica(s, vm, &found);
    }
    add(s, "", found);
}

static void find_excluded_disks(struct survey *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    for (uint32_t i = 0; vm->replica.site_count > 0 && i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        if (disk->replicate || !disk->attached) {
            continue;
        }
        const char *name = WORDS("disk %u of %s", i + 1, vm->label.shown);
        add(s, WORDS("%u", i + 1),
            (struct blemish){
                .kind = BLEMISH_EXCLUDED_DISK,
                .part = {SCENARIO_VM, index},
                .figure = i + 1,
                .is_setting = true,
                .override = WORDS("vms.%s.disks.%u.replicate=true", vm->name, i),
                .brief = WORDS("%s has no replica", name),
                .sentence = WORDS("%s (%s) has no replica, so after a failover the VM starts "
                                  "without it",
                                  name, size_words(s, disk->size_bytes)),
                .mended = WORDS("%s is no longer without a replica", name),
                .remedy = "Replicate all disks of the VM, unless this one holds only a page file "
                          "or other data that can be lost.",
                .command = WORDS("Set-VMReplication %s -ReplicatedDisks (Get-VMHardDiskDrive %s)",
                                 vm_parameters(s, vm), vm_parameters(s, vm))});
    }
}

/* ---- the list ---- */

struct blemishes state_blemishes(struct arena *arena, const struct scenario *scenario)
{
    const struct {
        void (*find)(struct survey *s, uint32_t index);
        uint32_t count;
    } finders[] = {
        {find_down_host, scenario->node_count},
        {find_paused_host, scenario->node_count},
        {find_witness, scenario->cluster_count},
        {find_links, scenario->node_count},
        {find_switches, scenario->node_count},
        {find_failed_role, scenario->vm_count},
        {find_lock, scenario->vm_count},
        {find_space, scenario_file_system_count(scenario)},
        {find_stores, scenario->node_count},
        {find_redirection, scenario->volume_count},
        {find_checkpoint, scenario->vm_count},
        {find_replica, scenario->vm_count},
        {find_excluded_disks, scenario->vm_count},
        {find_inner_witness, scenario->cluster_count},
        {find_same_host, scenario->vm_count},
    };
    struct survey survey = {.arena = arena, .scenario = scenario};
    survey.hosts = arena_alloc(arena, (scenario->vm_count + 1) * sizeof *survey.hosts);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        survey.hosts[i] = scenario->vms[i].node;
    }

    for (size_t i = 0; i < ARRAY_LENGTH(finders); i++) {
        for (uint32_t index = 0; index < finders[i].count; index++) {
            finders[i].find(&survey, index);
        }
    }
    return survey.found;
}

bool state_is_imported(const struct scenario *scenario)
{
    return scenario->exported != NULL || scenario->assumption_count > 0;
}
