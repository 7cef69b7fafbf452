#include "search/assess/commands.h"

#include "base/shell_word.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/part_labels.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

enum product product_of(const struct assessment *a, const struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_part part = finding->blame.part;
    if (part.kind == SCENARIO_CLUSTER) {
        return product_of_node(scenario, scenario->clusters[part.index].nodes.items[0].index);
    }
    return product_of_node(scenario,
                           finding->vms.count > 0 ? scenario->vms[finding->vms.items[0]].node : 0);
}

const char *command_name(const struct assessment *a, struct scenario_part part)
{
    const char *name = part_real_name(a->base->scenario, part);
    return part.kind == SCENARIO_VM ? shell_word_powershell_exact(a->arena, name)
                                    : shell_word_powershell(a->arena, name);
}

const char *command_vm(const struct assessment *a, uint32_t vm)
{
    const struct scenario_part host = {SCENARIO_NODE, a->base->scenario->vms[vm].node};
    return SAY(a, "-ComputerName %s -VMName %s", command_name(a, host),
               command_name(a, (struct scenario_part){SCENARIO_VM, vm}));
}

const char *command_word(const struct assessment *a, const char *text)
{
    char word[SHELL_WORD_BYTES];
    return SAY(a, "%s", shell_word(text, word));
}

struct proxmox_guest command_guest(const struct assessment *a, uint32_t vm)
{
    const struct scenario_vm *own = &a->base->scenario->vms[vm];
    const bool is_container = own->migration == SCENARIO_MIGRATES_BY_RESTART;
    const char *sid = own->ha.sid;
    const char *colon = sid != NULL ? strchr(sid, ':') : NULL;
    if (colon == NULL) {
        return (struct proxmox_guest){is_container, is_container ? "ct:VMID" : "vm:VMID", "VMID"};
    }
    return (struct proxmox_guest){sid[0] == 'c', command_word(a, sid), command_word(a, colon + 1)};
}
