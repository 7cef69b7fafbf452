/* search/assess/remedies_vms.c - the remedies that change the settings of VMs. */
#include "base/shell_word.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/part_labels.h"
#include "language/rules/start_rules.h"
#include "language/scenario_assumptions.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/assess/blame.h"
#include "search/assess/commands.h"
#include "search/assess/remedies.h"
#include "sim/basics.h"

#include <string.h>

static const struct scenario_vm *vm_at(const struct assessment *a,
                                       const struct assess_finding *finding, uint32_t position)
{
    return &a->base->scenario->vms[finding->vms.items[position]];
}

static const char *name_at(const struct assessment *a, const struct assess_finding *finding,
                           uint32_t position)
{
    return command_name(a, (struct scenario_part){SCENARIO_VM, finding->vms.items[position]});
}

static void eject(struct assessment *a, struct remedy *remedy, enum product product, uint32_t vm)
{
    REMEDY_SET(a, remedy, "vms.%s.cds=null", a->base->scenario->vms[vm].name);
    if (product == PRODUCT_HYPER_V) {
        REMEDY_COMMAND(a, remedy, "Get-VMDvdDrive %s | Set-VMDvdDrive -Path $null",
                       command_vm(a, vm));
    } else if (product == PRODUCT_PROXMOX) {
        REMEDY_COMMAND(a, remedy, "qm set %s --DRIVE none,media=cdrom", command_guest(a, vm).id);
    }
}

void propose_eject(struct assessment *a, struct assess_finding *finding)
{
    struct remedy *remedy = remedy_add(
        a, finding,
        remedy_pronoun(finding, "Eject its ISO image, which lies on its host's own drive.",
                       "Eject their ISO images, which lie on their hosts' own drives."));
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        eject(a, remedy, product_of(a, finding), finding->vms.items[i]);
    }
}

/* ---- a VM that the cluster does not look after, or cannot move ---- */

/* A volume whose I/O is always redirected is the last choice. */
static int64_t room_of(const struct scenario *scenario, struct scenario_part place)
{
    if (place.kind != SCENARIO_VOLUME && place.kind != SCENARIO_SHARE) {
        return INT64_MIN;
    }
    const bool is_redirected =
        place.kind == SCENARIO_VOLUME && !scenario->volumes[place.index]->has_direct_io;
    return is_redirected ? -1 : scenario_place_left(scenario_place(scenario, place));
}

/* Returns the place with most room among the cluster's volumes and its VMs' shares, or no part. */
static struct scenario_part roomiest_place(const struct scenario *scenario, uint32_t cluster)
{
    struct scenario_part best = {};
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        for (uint32_t k = 0; k < vm->disk_count && scenario->nodes[vm->node].cluster == cluster;
             k++) {
            const struct scenario_part on = vm->disks[k].on;
            if (room_of(scenario, on) > room_of(scenario, best)) {
                best = on;
            }
        }
    }

    /* An empty volume may be kept for another purpose. */
    const bool is_in_use = best.kind != SCENARIO_NO_PART;
    for (uint32_t i = 0; i < scenario->volume_count && !is_in_use; i++) {
        const struct scenario_part volume = {SCENARIO_VOLUME, i};
        if (scenario->volumes[i]->cluster == cluster &&
            room_of(scenario, volume) > room_of(scenario, best)) {
            best = volume;
        }
    }
    return best;
}

static const char *short_name(const struct scenario *scenario, struct scenario_part place)
{
    return strrchr(scenario_part_name(scenario, place), '/') + 1;
}

static void share_disks(struct assessment *a, struct remedy *remedy, enum product product,
                        uint32_t vm, struct scenario_part place)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_vm *own = &scenario->vms[vm];
    if (!blame_has_local_disk(scenario, vm)) {
        return;
    }
    for (uint32_t i = 0; i < own->disk_count; i++) {
        if (own->disks[i].on.kind == SCENARIO_DISK) {
            REMEDY_SET(a, remedy, "vms.%s.disks.%u.place='%s'", own->name, i,
                       scenario_part_name(scenario, place));
        }
    }

    const char *given = short_name(scenario, place);
    if (product == PRODUCT_HYPER_V) {
        REMEDY_COMMAND(a, remedy, "Move-VMStorage %s -DestinationStoragePath 'FOLDER-ON-%s'",
                       command_vm(a, vm), given);
    } else if (product == PRODUCT_PROXMOX) {
        const struct proxmox_guest guest = command_guest(a, vm);
        REMEDY_COMMAND(a, remedy, "%s %s DISK %s --delete 1",
                       guest.is_container ? "pct move-volume" : "qm disk move", guest.id,
                       command_word(a, given));
    }
}

/* An import takes an HA resource out of HA if no other node has its disks. */
static bool is_resource_already(const struct scenario *scenario, uint32_t vm)
{
    return assumption_holds_for(scenario, "local-ha", (struct scenario_part){SCENARIO_VM, vm});
}

static void make_role(struct assessment *a, struct remedy *remedy, enum product product,
                      uint32_t vm, struct scenario_part cluster)
{
    const struct scenario *scenario = a->base->scenario;
    const char *name = scenario->vms[vm].name;
    REMEDY_SET(a, remedy, "vms.%s.cluster='%s'", name, scenario_part_name(scenario, cluster));
    if (product == PRODUCT_PROXMOX) {
        REMEDY_SET(a, remedy, "vms.%s.ha.state=started", name);
        if (!is_resource_already(scenario, vm)) {
            REMEDY_COMMAND(a, remedy, "ha-manager add %s", command_guest(a, vm).sid);
        }
    } else if (product == PRODUCT_HYPER_V) {
        REMEDY_COMMAND(a, remedy, "Add-ClusterVirtualMachineRole -Cluster %s -VMName %s",
                       command_name(a, cluster),
                       shell_word_powershell(a->arena, label_real_name(&scenario->vms[vm].label)));
    }
}

void propose_cluster_role(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_part cluster = finding->blame.part;
    const struct scenario_part place = roomiest_place(scenario, cluster.index);
    const enum product product = product_of(a, finding);
    struct remedy *remedy = remedy_add(a, finding, NULL);
    bool makes_role = false;
    bool ejects = false;
    bool is_guessed = false;
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        const uint32_t vm = finding->vms.items[i];
        is_guessed |=
            assumption_holds_for(scenario, "disk-place", (struct scenario_part){SCENARIO_VM, vm});
        if (place.kind != SCENARIO_NO_PART) {
            share_disks(a, remedy, product, vm, place);
        }
        if (start_rules_has_local_cd(&scenario->vms[vm])) {
            eject(a, remedy, product, vm);
            ejects = true;
        }
        if (scenario->vms[vm].cluster == SIM_NONE) {
            make_role(a, remedy, product, vm, cluster);
            makes_role |= !is_resource_already(scenario, vm);
        }
    }

    const char *role = product == PRODUCT_PROXMOX
                           ? remedy_pronoun(finding, "it an HA resource", "them HA resources")
                           : remedy_pronoun(finding, "it a cluster role", "them cluster roles");
    const char *last = ejects ? " Eject local ISO images." : "";
    const char *their = remedy_pronoun(finding, "its", "their");
    if (finding->blame.cause != WHY_LOCAL_DISK) {
        remedy->sentence = SAY(a, "Make %s.%s", role, last);
    } else if (place.kind == SCENARIO_NO_PART) {
        *remedy = (struct remedy){.sentence = SAY(a,
                                                  "Replicate %s local disks to another host, or "
                                                  "put them on shared storage.",
                                                  their)};
    } else {
        remedy->sentence =
            SAY(a, "Move %s local disks to %s%s%s.%s", their, short_name(scenario, place),
                makes_role ? ", and make " : "", makes_role ? role : "", last);
    }
    if (is_guessed && finding->blame.cause == WHY_LOCAL_DISK) {
        remedy->sentence =
            SAY(a, "Check first, because the export does not prove that a disk is local. %s",
                remedy->sentence);
    }
}

/* A run without the device would only show that the model lacks it then. */
void propose_no_device(struct assessment *a, struct assess_finding *finding)
{
    (void)remedy_add(a, finding,
                     SAY(a, "Give %s the host's device over the network, or plan for the outage.",
                         remedy_pronoun(finding, "it", "them")));
}

/* ---- the cluster's rules for a VM ---- */

void propose_auto_start(struct assessment *a, struct assess_finding *finding)
{
    struct remedy *remedy = remedy_add(a, finding,
                                       SAY(a, "Change %s priority from No Auto Start to Low.",
                                           remedy_pronoun(finding, "its", "their")));
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        REMEDY_SET(a, remedy, "vms.%s.failover.priority=low", vm_at(a, finding, i)->name);
        if (product_of(a, finding) == PRODUCT_HYPER_V) {
            REMEDY_COMMAND(a, remedy, "(Get-ClusterGroup -Cluster %s -Name %s).Priority = 1000",
                           command_name(a, finding->blame.part), name_at(a, finding, i));
        }
    }
}

static void loosen_rules(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario_cluster *cluster =
        &a->base->scenario->clusters[finding->blame.part.index];
    struct remedy *remedy = remedy_add(
        a, finding,
        SAY(a, "Turn `strict` off in %s HA rule.", remedy_pronoun(finding, "its", "their")));
    for (uint32_t i = 0; i < cluster->ha.rule_count; i++) {
        const struct scenario_ha_rule *rule = &cluster->ha.rules[i];
        bool is_theirs = false;
        for (uint32_t k = 0; k < finding->vms.count; k++) {
            is_theirs |= vm_at(a, finding, k)->ha.node_rule == rule;
        }
        if (is_theirs && rule->is_strict) {
            REMEDY_SET(a, remedy, "clusters.%s.ha.rules.%u.strict=false", cluster->name, i);
            REMEDY_COMMAND(a, remedy, "ha-manager rules set node-affinity %s --strict 0",
                           command_word(a, rule->name != NULL ? rule->name : "RULE"));
        }
    }
}

void propose_owners(struct assessment *a, struct assess_finding *finding)
{
    const enum product product = product_of(a, finding);
    if (product == PRODUCT_PROXMOX) {
        loosen_rules(a, finding);
        return;
    }

    const char *cluster = command_name(a, finding->blame.part);
    struct remedy *remedy = remedy_add(
        a, finding,
        SAY(a, "Make all hosts possible owners of %s.", remedy_pronoun(finding, "it", "them")));
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        REMEDY_SET(a, remedy, "vms.%s.failover.possible-owners=[]", vm_at(a, finding, i)->name);
        if (product == PRODUCT_HYPER_V) {
            REMEDY_COMMAND(a, remedy,
                           "Get-ClusterGroup -Cluster %s -Name %s | Get-ClusterResource | "
                           "Set-ClusterOwnerNode -Owners (Get-ClusterNode -Cluster %s).Name",
                           cluster, name_at(a, finding, i), cluster);
        }
    }
}

/* Returns the other guests of a rule as the items of a list, or "". */
static const char *other_resources(const struct assessment *a, const struct assess_finding *finding,
                                   const struct scenario_ha_rule *rule)
{
    const char *items = "";
    for (uint32_t i = 0; i < rule->resources.count; i++) {
        const uint32_t vm = rule->resources.items[i].index;
        if (!index_list_has(finding->vms, vm)) {
            items = SAY(a, "%s%s'%s'", items, *items != '\0' ? ", " : "",
                        a->base->scenario->vms[vm].name);
        }
    }
    return items;
}

/* Returns a strict rule for the two nodes that have the guest's disks, and adds its commands. */
static const char *copy_rule(struct assessment *a, struct remedy *remedy, uint32_t index)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    const struct scenario_node *here = &scenario->nodes[vm->node];
    const struct scenario_node *there =
        &scenario->nodes[scenario_site_vm(scenario, vm->replica.site_vms[1])->node];
    const struct proxmox_guest guest = command_guest(a, index);
    if (vm->ha.node_rule != NULL) {
        REMEDY_COMMAND(a, remedy, "# First take %s out of its present node-affinity rule.",
                       guest.sid);
    }
    REMEDY_COMMAND(a, remedy,
                   "ha-manager rules add node-affinity copies-%s --resources %s --nodes %s "
                   "--strict 1",
                   guest.id, guest.sid,
                   command_word(a, SAY(a, "%s,%s", label_real_name(&here->label),
                                       label_real_name(&there->label))));
    return SAY(a, "{resources: ['%s'], nodes: {'%s': 0, '%s': 0}, strict: true}", vm->name,
               here->name, there->name);
}

/* Each guest gets a rule of its own, and leaves its earlier rule for nodes. */
void propose_copy_rule(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario_cluster *cluster =
        &a->base->scenario->clusters[finding->blame.part.index];
    struct remedy *remedy =
        remedy_add(a, finding,
                   SAY(a, "Keep %s on the nodes that have a copy, by a strict HA rule.",
                       remedy_pronoun(finding, "it", "each")));
    const char *rules = "";
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        rules =
            SAY(a, "%s%s%s", rules, i > 0 ? ", " : "", copy_rule(a, remedy, finding->vms.items[i]));
    }

    text_list trimmed = {};
    uint32_t position = finding->vms.count;
    for (uint32_t i = 0; i < cluster->ha.rule_count; i++) {
        const struct scenario_ha_rule *rule = &cluster->ha.rules[i];
        const char *others = other_resources(a, finding, rule);
        if (rule->nodes != NULL && *others == '\0') {
            continue;
        }
        if (rule->nodes != NULL) {
            LIST_ADD(
                a->arena, trimmed,
                SAY(a, "clusters.%s.ha.rules.%u.resources=[%s]", cluster->name, position, others));
        }
        rules = SAY(a, "%s, %s", rules, yaml_flow_text(a->arena, rule->source));
        position++;
    }
    REMEDY_SET(a, remedy, "clusters.%s.ha.rules=[%s]", cluster->name, rules);
    text_list_append(a->arena, &remedy->sets, trimmed);
}

/* ---- migrations ---- */

static void propose_cpu_types(struct assessment *a, struct assess_finding *finding)
{
    static const struct {
        const char *key, *name;
    } types[] = {
        {"x86-64-v3", "x86-64-v3"}, {"x86-64-v2-aes", "x86-64-v2-AES"}, {"x86-64-v1", "kvm64"}};
    for (size_t i = 0; i < ARRAY_LENGTH(types); i++) {
        struct remedy *remedy = remedy_add(a, finding,
                                           SAY(a, "Give %s the CPU type %s, and restart %s.",
                                               remedy_pronoun(finding, "it", "them"), types[i].name,
                                               remedy_pronoun(finding, "it", "them")));
        for (uint32_t k = 0; k < finding->vms.count; k++) {
            REMEDY_SET(a, remedy, "vms.%s.guest.cpu-type=%s", vm_at(a, finding, k)->name,
                       types[i].key);
            REMEDY_COMMAND(a, remedy, "qm set %s --cpu %s",
                           command_guest(a, finding->vms.items[k]).id, types[i].name);
        }
    }
}

void propose_compatibility(struct assessment *a, struct assess_finding *finding)
{
    const enum product product = product_of(a, finding);
    if (product == PRODUCT_PROXMOX) {
        propose_cpu_types(a, finding);
        return;
    }

    struct remedy *remedy =
        remedy_add(a, finding,
                   SAY(a, "Shut %s down, and turn on processor compatibility mode.",
                       remedy_pronoun(finding, "it", "them")));
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        REMEDY_SET(a, remedy, "vms.%s.guest.compatible=true", vm_at(a, finding, i)->name);
        if (product == PRODUCT_HYPER_V) {
            REMEDY_COMMAND(a, remedy, "Set-VMProcessor %s -CompatibilityForMigrationEnabled $true",
                           command_vm(a, finding->vms.items[i]));
        }
    }
}

void propose_live_moves(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario_part part = finding->blame.part;
    if (part.kind != SCENARIO_CLUSTER || product_of(a, finding) != PRODUCT_HYPER_V ||
        a->base->scenario->clusters[part.index].placement.live_from <= PRIORITY_LOW) {
        return;
    }
    struct remedy *remedy =
        remedy_add(a, finding, "Let a drain move VMs of low priority live too.");
    REMEDY_SET(a, remedy, "clusters.%s.failover.live-from=low",
               scenario_part_name(a->base->scenario, part));
    REMEDY_COMMAND(a, remedy,
                   "Get-ClusterResourceType -Cluster %s -Name 'Virtual Machine' | "
                   "Set-ClusterParameter -Name MoveTypeThreshold -Value 1000",
                   command_name(a, part));
}
