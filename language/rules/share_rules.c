/* language/rules/share_rules.c - checks shares against their protocols, and witnesses. */
#include "language/rules/share_rules.h"

#include "base/follow_on_errors.h"
#include "cluster/members/members_settings.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/storage/scenario_shares.h"
#include "language/vms/scenario_vms.h"

#include <strings.h>

static void check_share(const struct scenario *scenario, const struct scenario_file_share *share,
                        struct diagnostics *diagnostics)
{
    if (share->protocol == SCENARIO_NFS && share->is_continuous) {
        diagnostics_error(diagnostics, loader_place(share->source, "continuous"),
                          "continuous: is for SMB; NFS has no open files to lose");
    }
    if (share->protocol == SCENARIO_SMB && share->mount == SCENARIO_MOUNT_SOFT) {
        diagnostics_error(diagnostics, loader_place(share->source, "mount"),
                          "mount: is for NFS; give '%s' `protocol: nfs`", share->name);
    }
    for (const struct scenario_file_share *other = scenario->sans[share->server].shares;
         other < share; other++) {
        if (strcasecmp(other->given, share->given) == 0) {
            diagnostics_error(diagnostics, loader_place(share->source, "size"),
                              "'%s' and '%s' differ only in case", other->name, share->name);
        }
    }
}

/* Checks a share that has `vms`. */
static void check_guests(const struct scenario *scenario, const struct scenario_file_share *share,
                         struct diagnostics *diagnostics)
{
    const struct scenario_san *server = &scenario->sans[share->server];
    if (share->protocol != SCENARIO_NFS) {
        diagnostics_error(diagnostics, loader_place(share->source, "vms"),
                          "vms: guests mount only NFS; give '%s' `protocol: nfs`", share->name);
    } else if (share->mount == SCENARIO_MOUNT_SOFT) {
        diagnostics_error(diagnostics, loader_place(share->source, "mount"),
                          "mount: is for nodes; guests give `soft` to their own mount command");
    } else if (server->controllers > 1) {
        diagnostics_error(diagnostics, loader_place(share->source, "vms"),
                          "vms: a guest cannot follow a takeover, because no address moves; give "
                          "'%s' one controller",
                          server->name);
    }
    for (uint32_t i = 0; i < share->vms.count; i++) {
        const struct scenario_vm *vm = &scenario->vms[share->vms.items[i].index];
        if (vm->guest.machine != SCENARIO_PC) {
            diagnostics_error(diagnostics, loader_place(share->source, "vms"),
                              "'%s' has a model guest, which has no NFS client; give it an 'image'",
                              vm->name);
        } else if (scenario_meeting(scenario, &vm->nics, &server->portals) == SIM_NONE) {
            diagnostics_unconnected(diagnostics, loader_place(share->source, "vms"),
                                    "'%s' has no NIC on a network that '%s' has portals on",
                                    vm->name, server->name);
        }
    }
}

static void check_witness(const struct scenario *scenario, const struct scenario_cluster *cluster,
                          struct diagnostics *diagnostics)
{
    const struct scenario_file_share *share = scenario->shares[cluster->witness.index];
    const struct scenario_san *server = &scenario->sans[share->server];
    if (share->protocol != SCENARIO_SMB) {
        diagnostics_error(diagnostics, loader_place(cluster->source, "witness"),
                          "witness: '%s' is an NFS share, and a witness needs SMB", share->name);
    } else if (server->controllers * server->portals.count > MEMBERS_NETWORKS_MAX) {
        diagnostics_error(diagnostics, loader_place(cluster->source, "witness"),
                          "witness: the controllers of '%s' have more than %u addresses together",
                          server->name, MEMBERS_NETWORKS_MAX);
    }
}

void share_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        check_share(scenario, scenario->shares[i], diagnostics);
        if (scenario->shares[i]->vms.count > 0) {
            check_guests(scenario, scenario->shares[i], diagnostics);
        }
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario->clusters[i].witness.kind == SCENARIO_SHARE) {
            check_witness(scenario, &scenario->clusters[i], diagnostics);
        }
    }
}
