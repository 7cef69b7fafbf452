#include "search/assess/remedies.h"

#include "search/assess/commands.h"

const struct assess_cause_row assess_causes[WHYS] = {
    [WHY_NONE] = {.name = "none"},
    [WHY_UNEXPLAINED] = {.name = "unexplained",
                         .why = "Orrery has no recorded cause for this. The finding's scenario "
                                "repeats it, and its report tells what happened."},
    [WHY_NOT_CLUSTERED] = {.name = "not-clustered",
                           .why = "A VM that is no role of the cluster does not fail over.",
                           .proxmox_why = "A guest that is no HA resource waits for its node.",
                           .propose = propose_cluster_role},
    [WHY_LONE_HOST] = {.name = "lone-host",
                       .why = "The host belongs to no cluster, so nothing restarts its VMs "
                              "elsewhere by itself."},
    [WHY_LOCAL_DISK] = {.name = "local-disk",
                        .why = "A VM with a disk on its host's own drive can run only there.",
                        .propose = propose_cluster_role},
    [WHY_LOCAL_IMAGE] = {.name = "local-image",
                         .why = "A VM whose DVD drive has an ISO image from its host's own drive "
                                "can run only there.",
                         .propose = propose_eject},
    [WHY_DEVICE] = {.name = "device",
                    .why = "A VM that uses a device or a folder of its host cannot move.",
                    .propose = propose_no_device},
    [WHY_NO_AUTO_START] = {.name = "no-auto-start",
                           .why = "The cluster does not start a role with the priority No Auto "
                                  "Start after a failover.",
                           .propose = propose_auto_start},
    [WHY_OWNERS] = {.name = "owners",
                    .why = "No other host that could take the VM is among its possible owners.",
                    .proxmox_why =
                        "A strict HA rule allows no other node that could take the guest.",
                    .propose = propose_owners},
    [WHY_NO_COPY] = {.name = "no-copy",
                     .why = "The HA manager chooses a node that has no copy of the guest's disks.",
                     .propose = propose_copy_rule},
    [WHY_MISSING_NETWORK] = {.name = "missing-network",
                             .why = "Other hosts lack a virtual switch that the VM uses.",
                             .proxmox_why = "Other nodes lack a bridge that the guest uses.",
                             .propose = propose_network},
    [WHY_PROCESSOR] = {.name = "processor",
                       .why = "A VM without processor compatibility mode cannot migrate to an "
                              "older processor.",
                       .proxmox_why = "A guest cannot migrate to a processor that lacks features "
                                      "of its CPU type.",
                       .propose = propose_compatibility},
    [WHY_ANTI_AFFINITY] = {.name = "anti-affinity",
                           .why = "Each other host has a VM from which a strict rule keeps this "
                                  "one apart.",
                           .propose = propose_soft_anti_affinity},
    [WHY_MEMORY] = {.name = "memory",
                    .why = "The other hosts have too little free memory.",
                    .propose = propose_memory},
    [WHY_NO_HOST] = {.name = "no-host", .why = "No other host is in service."},
    [WHY_QUORUM] = {.name = "quorum",
                    .why = "The hosts that are left have no majority of the votes.",
                    .propose = propose_witness},
    [WHY_STORAGE_LOST] = {.name = "too-few-copies",
                          .why = "The volume has too few copies or monitors on the other hosts, "
                                 "and goes offline.",
                          .propose = propose_third_copy},
    [WHY_ONE_PATH] = {.name = "one-path",
                      .why = "The network has no second cable and switch to take over.",
                      .propose = propose_second_path},
    [WHY_ONE_CONTROLLER] = {.name = "one-controller",
                            .why = "No other controller takes over in time.",
                            .propose = propose_second_controller},
    [WHY_ONE_PART] = {.name = "one-part",
                      .why = "Nothing takes over from this part, so it has to be repaired."},
    [WHY_NO_REPLICA] = {.name = "no-replica",
                        .why = "A VM without a replica at another site cannot be started there.",
                        .propose = propose_replicas,
                        .takes_part = true},
    [WHY_REPLICA_MEMORY] = {.name = "replica-memory",
                            .why = "The hosts of the replicas have too little memory for all.",
                            .propose = propose_memory},
    [WHY_RESYNC_WINDOW] = {.name = "resync-window",
                           .why = "After a crash a replica gets no changes until it has been "
                                  "resynchronised, and that waits for its daily window or for you.",
                           .propose = propose_resync},
    [WHY_REPLICA_INTERVAL] = {.name = "replica-interval",
                              .why = "A replica lacks what was written since its last cycle.",
                              .propose = propose_interval,
                              .takes_part = true},
    [WHY_FAILOVER_WAIT] = {.name = "failover-wait",
                           .why = "The cluster waits before it gives a silent host up, and the "
                                  "VMs then have to boot.",
                           .propose = propose_less_patience,
                           .guards = EVENTS_OF(EVENT_CUT_OFF),
                           .takes_part = true},
    [WHY_SHORT_PATIENCE] = {.name = "short-patience",
                            .why = "The cluster gives a silent host up before it is back.",
                            .propose = propose_more_patience},
    [WHY_MOVES_OFFLINE] = {.name = "moves-offline",
                           .why = "A VM that moves by quick migration is saved and restored.",
                           .proxmox_why = "A container restarts when it moves.",
                           .propose = propose_live_moves},
    [WHY_STATE] = {.name = "state"},
    [WHY_CHECK] = {.name = "check"},
    [WHY_MIGRATION_NETWORK] = {.name = "migration-network", .propose = propose_migration_network},
    [WHY_NO_REBUILD] = {.name = "no-rebuild",
                        .why = "The pool would lack a copy until the drive is replaced.",
                        .propose = propose_drives},
    [WHY_BACKUP] = {.name = "backup-lock",
                    .why = "A guest cannot migrate while a backup holds its lock.",
                    .propose = propose_other_night},
};

const char *remedies_why(const struct assessment *a, const struct assess_finding *finding)
{
    const struct assess_cause_row *row = &assess_causes[finding->blame.cause];
    return row->proxmox_why != NULL && product_of(a, finding) == PRODUCT_PROXMOX ? row->proxmox_why
                                                                                 : row->why;
}

void remedies_propose(struct assessment *a, struct assess_finding *finding)
{
    if (finding->remedies.count == 0 && assess_causes[finding->blame.cause].propose != NULL) {
        assess_causes[finding->blame.cause].propose(a, finding);
    }
}

struct remedy *remedy_add(struct assessment *a, struct assess_finding *finding,
                          const char *sentence)
{
    LIST_ADD(a->arena, finding->remedies, (struct remedy){.sentence = sentence});
    return &finding->remedies.items[finding->remedies.count - 1];
}

const char *remedy_pronoun(const struct assess_finding *finding, const char *one, const char *many)
{
    return finding->vms.count == 1 ? one : many;
}
