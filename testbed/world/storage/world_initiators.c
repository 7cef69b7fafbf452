#include "testbed/world/storage/world_initiators.h"

#include "language/storage/scenario_initiators.h"
#include "rt/wire_bytes.h"
#include "sim/basics.h"
#include "testbed/world/world_private.h"

#include <string.h>

/* Tracks the longest time between two events. */
struct gaps {
    sim_time last_at; /* 0 before the first event. */
    sim_time longest_ns;
};

struct world_initiator {
    const char *vm;
    const char *port_prefix; /* The start of the name of each of its initiator ports. */
    uint64_t target_ports;   /* A bit for each port that has answered it. */
    int64_t reads, writes, conflicts;
    bool is_refused;          /* It has had a conflict since its last successful write. */
    struct gaps any, writing; /* Between successful commands, and between successful writes. */
};

void world_add_initiators(struct world *world, uint32_t lun)
{
    const struct scenario_parts *vms = &world->scenario->luns[lun]->vms;
    struct world_initiator *all = arena_alloc(&world->arena, vms->count * sizeof *all);
    for (uint32_t i = 0; i < vms->count; i++) {
        all[i].vm = scenario_part_name(world->scenario, vms->items[i]);
        all[i].port_prefix = arena_print(&world->arena, SCENARIO_IQN_PREFIX "%s,", all[i].vm);
    }
    world->luns[lun].initiators = all;
}

/* Returns the guest that sent the command, or NULL if the LUN is not presented to the sender. */
static struct world_initiator *sender_of(struct world *world, uint32_t lun,
                                         const struct scsi_command *command, uint16_t *target_port)
{
    for (uint32_t i = 0; i < world->scenario->luns[lun]->vms.count; i++) {
        struct world_initiator *each = &world->luns[lun].initiators[i];
        if (strncmp(scsi_nexus_ports(command->nexus, target_port), each->port_prefix,
                    strlen(each->port_prefix)) == 0) {
            return each;
        }
    }
    return NULL;
}

static void say(struct world *world, enum run_record kind, uint32_t lun,
                const struct world_initiator *guest, const int64_t *values)
{
    world_say(world, kind, world_origin_of(world, world->scenario->luns[lun]->name), 0, values,
              guest->vm);
}

static sim_time longest_gap(const struct gaps *gaps, sim_time now)
{
    return gaps->last_at > 0 ? max_i64(gaps->longest_ns, now - gaps->last_at) : 0;
}

static void count_success(struct world_initiator *guest, uint8_t operation, sim_time now)
{
    guest->any = (struct gaps){now, longest_gap(&guest->any, now)};
    switch (operation) {
    case SCSI_READ_6:
    case SCSI_READ_10:
    case SCSI_READ_12:
    case SCSI_READ_16:
        guest->reads++;
        break;
    case SCSI_WRITE_6:
    case SCSI_WRITE_10:
    case SCSI_WRITE_12:
    case SCSI_WRITE_16:
        guest->writes++;
        guest->writing = (struct gaps){now, longest_gap(&guest->writing, now)};
        guest->is_refused = false;
        break;
    default:
        break;
    }
}

void world_count_guest_command(struct world *world, uint32_t lun,
                               const struct scsi_command *command)
{
    uint16_t target_port = 0;
    struct world_initiator *guest = sender_of(world, lun, command, &target_port);
    if (guest == NULL) {
        return;
    }
    guest->target_ports |= UINT64_C(1) << (target_port % 64);
    if (command->status == SCSI_GOOD) {
        count_success(guest, command->cdb[0], sim_now(world->sim));
    } else if (command->status == SCSI_RESERVATION_CONFLICT) {
        if (!guest->is_refused) {
            say(world, RUN_LUN_GUEST_REFUSED, lun, guest, NULL);
        }
        guest->is_refused = true;
        guest->conflicts++;
    }
}

void world_record_guest_reservation(struct world *world, uint32_t lun,
                                    const struct scsi_command *command, const uint8_t *list)
{
    uint16_t target_port = 0;
    const struct world_initiator *guest = sender_of(world, lun, command, &target_port);
    if (guest != NULL) {
        const struct lun_guest_reserves_fields fields = {
            .action = command->cdb[1] & 0x1f,
            .key = (int64_t)get_be64(list),
            .action_key = (int64_t)get_be64(list + 8),
        };
        say(world, RUN_LUN_GUEST_RESERVES, lun, guest, record_values(&fields));
    }
}

void world_record_initiators(struct world *world, uint32_t lun)
{
    for (uint32_t i = 0; i < world->scenario->luns[lun]->vms.count; i++) {
        const struct world_initiator *guest = &world->luns[lun].initiators[i];
        const struct lun_guest_totals_fields fields = {
            .paths = __builtin_popcountll(guest->target_ports),
            .reads = guest->reads,
            .writes = guest->writes,
            .conflicts = guest->conflicts,
            .longest_gap = longest_gap(&guest->any, sim_now(world->sim)),
            .write_gap = longest_gap(&guest->writing, sim_now(world->sim)),
        };
        say(world, RUN_LUN_GUEST_TOTALS, lun, guest, record_values(&fields));
    }
}
