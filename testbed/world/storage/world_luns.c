#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "testbed/world/storage/world_initiators.h"
#include "testbed/world/world_private.h"

#include "rt/wire_bytes.h"
#include "san/disk/rt_disks.h"
#include "sim/assert.h"
#include "sim/crc32c.h"

#include <stdio.h>
#include <string.h>

static const struct scenario_san *array_of(const struct world_machine *m)
{
    const struct scenario *scenario = m->world->scenario;
    return &scenario->sans[scenario->controllers[m - m->world->controllers].san];
}

/* The LUN with this address, or SIM_NONE: the array has none of that number. */
static uint32_t lun_of(const struct world_machine *m, const uint8_t address[8])
{
    const struct scenario_san *san = array_of(m);
    uint32_t number = scsi_lun_number(address);
    return number < san->lun_count ? san->first_lun + number : SIM_NONE;
}

static struct lun_user user_of(const struct scsi_command *command)
{
    uint16_t target_port;
    const char *port = scsi_nexus_ports(command->nexus, &target_port);
    return (struct lun_user){port, target_port};
}

static void say_wrong(struct world *world, uint32_t lun, bool fenced, const char *what)
{
    const int64_t values[] = {fenced};
    world_say(world, RUN_LUN_WRONG, world_origin_of(world, world->scenario->luns[lun]->name), 0,
              values, what);
}

/* Returns whether the witness knows the LUN's reservations. A node repeats a change that was
 * interrupted (lun_witness.h U4). A guest need not, so the witness may never learn the outcome. */
static bool knows_reservations(const struct world *world, uint32_t lun)
{
    return world->scenario->luns[lun]->vms.count == 0 ||
           !lun_witness_is_in_doubt(world->luns[lun].witness);
}

static void see_written(struct world *world, uint32_t lun, const struct scsi_command *command)
{
    struct lun_user user = user_of(command);
    if (knows_reservations(world, lun) &&
        lun_witness_written(world->luns[lun].witness, &user) == LUN_WRONG) {
        char what[RECORD_TEXT_MAX];
        snprintf(what, sizeof what, "it is reserved for others, and a write of %s landed",
                 user.port);
        say_wrong(world, lun, true, what);
    }
}

static void see_landed(struct world *world, uint32_t lun, const struct scsi_command *command)
{
    static const char *const after[] = {
        [LUN_AFTER_ABORT] = "its abort was answered",
        [LUN_OVERTAKEN] = "another node had written the same sectors",
        [LUN_AFTER_PREEMPTION] = "its key was preempted",
    };
    struct lun_witness *witness = world->luns[lun].witness;
    struct lun_user user = user_of(command);
    enum lun_lateness lateness =
        lun_witness_landed(witness, command->sight, lun_witness_key_of(witness, &user));
    if (lateness == LUN_AFTER_ABORT ||
        (lateness != LUN_IN_TIME && world->scenario->luns[lun]->cluster != SIM_NONE)) {
        char what[RECORD_TEXT_MAX];
        snprintf(what, sizeof what, "a write of %s landed after %s", user.port, after[lateness]);
        say_wrong(world, lun, true, what);
    }
}

static struct lun_task describe(const struct scsi_command *command)
{
    struct lun_task about = {.nexus = command->nexus,
                             .tag = command->tag,
                             .reserves = command->cdb[0] == SCSI_PERSISTENT_RESERVE_OUT};
    if (command->cdb[0] == SCSI_WRITE_16) {
        const char *port = user_of(command).port;
        about.initiator = crc32c(0, port, strcspn(port, ","));
        about.sector = get_be64(command->cdb + 2);
        about.sectors = get_be32(command->cdb + 10);
    }
    return about;
}

/* Without a reservation, the answer to READ RESERVATION is only its header. */
static bool reports_no_reservation(const struct scsi_command *command)
{
    return command->cdb[0] == SCSI_PERSISTENT_RESERVE_IN &&
           command->cdb[1] == SCSI_PR_READ_RESERVATION && command->status == SCSI_GOOD &&
           command->in_length == 8 && get_be16(command->cdb + 7) > 8;
}

/* A controller that thaws learns of writes that landed earlier, perhaps before a fence. Only a
 * simulated disk tells when they did. */
static bool has_written_since_thaw(const struct world_machine *m)
{
    const struct world *world = m->world;
    return (world->stand_in != NULL ? sim_now(world->sim) : rt_disks_written_at(m->side)) >
           m->thawed_at;
}

static void see(void *context, enum scsi_sight sight, struct scsi_command *command)
{
    struct world_machine *m = context;
    struct world *world = m->world;
    uint32_t lun = lun_of(m, command->lun);
    if (lun == SIM_NONE) {
        return;
    }
    struct lun_witness *witness = world->luns[lun].witness;
    switch (sight) {
    case SCSI_TAKEN:
        command->sight =
            lun_witness_take(witness, (uint32_t)(m - world->controllers), sim_now(world->sim));
        lun_witness_describe(witness, command->sight, describe(command));
        break;
    case SCSI_EXECUTED:
        if (reports_no_reservation(command) && lun_witness_must_be_reserved(witness)) {
            world_say(world, RUN_LUN_UNRESERVED,
                      world_origin_of(world, world->scenario->luns[lun]->name), 0, NULL, m->name);
        }
        break;
    case SCSI_WRITTEN:
        if (has_written_since_thaw(m)) {
            see_written(world, lun, command);
            see_landed(world, lun, command);
        }
        break;
    case SCSI_ANSWERED:
        world_count_guest_command(world, lun, command);
        if (lun_witness_answered(witness, command->sight) == LUN_WRONG) {
            say_wrong(world, lun, false, "a command was answered that had its answer");
        }
        break;
    case SCSI_UNHEARD:
        lun_witness_unheard(witness, command->sight);
        break;
    case SCSI_FORGOTTEN:
        lun_witness_forgotten(witness, command->sight);
        break;
    }
}

static void say_key_ended(struct world *world, const struct scenario_lun *lun, uint64_t key)
{
    if (lun->shared && lun->cluster != SIM_NONE) {
        const int64_t values[] = {(int64_t)key};
        world_say(world, RUN_LUN_KEY_ENDED, world_origin_of(world, lun->name), 0, values, "");
    }
}

static void see_reserves(void *context, const struct scsi_command *command, const uint8_t *list,
                         bool is_sure)
{
    const struct world_machine *m = context;
    uint32_t lun = lun_of(m, command->lun);
    struct lun_user user = user_of(command);
    SIM_ASSERT(lun != SIM_NONE);
    const struct scenario_lun *of = m->world->scenario->luns[lun];
    struct lun_witness *witness = m->world->luns[lun].witness;
    uint8_t action = command->cdb[1] & 0x1f;
    /* Guests may end a reservation in any way. */
    bool must_stay = of->vms.count == 0 && lun_witness_is_reserved(witness) &&
                     !lun_witness_is_in_doubt(witness) &&
                     (action != SCSI_PR_RELEASE || of->shared || of->cluster != SIM_NONE);
    uint64_t key = action == SCSI_PR_PREEMPT_AND_ABORT ? get_be64(list + 8)
                                                       : lun_witness_key_of(witness, &user);
    if (!is_sure) { /* lun_witness.h U4 */
        lun_witness_doubt(witness);
        if (key != 0) {
            say_key_ended(m->world, of, key);
        }
        return;
    }
    world_record_guest_reservation(m->world, lun, command, list);
    if (knows_reservations(m->world, lun)) {
        lun_witness_reserves(witness, &user, action, command->cdb[2], list);
    }
    if (must_stay && !lun_witness_is_reserved(witness)) {
        world_say(m->world, RUN_LUN_UNRESERVED, world_origin_of(m->world, of->name), 0, NULL,
                  user.port);
    }
    /* A node replaces a key only when the requests under it have ended. A standby port may keep it. */
    uint64_t successor = lun_witness_key_of(witness, &user);
    bool is_replaced = action == SCSI_PR_REGISTER_AND_IGNORE_EXISTING_KEY && successor > key;
    if (key != 0 && (is_replaced || !lun_witness_has_key(witness, key))) {
        say_key_ended(m->world, of, key);
    }
}

/* lun_witness.h U4. A change that the other controller has stored is in force from now on, however
 * long that takes to report it. */
static void see_takeover(void *context, const struct scsi_device *device)
{
    const struct world_machine *m = context;
    const struct scenario_san *san = array_of(m);
    for (uint32_t i = 0; i < san->lun_count; i++) {
        struct lun_witness *witness = m->world->luns[san->first_lun + i].witness;
        if (!lun_witness_is_changing(witness)) {
            continue;
        }
        lun_witness_doubt(witness);
        uint64_t key;
        for (uint32_t k = 0; (key = lun_witness_key_at(witness, k)) != 0; k++) {
            if (!scsi_is_registered(device, i, key)) {
                say_key_ended(m->world, m->world->scenario->luns[san->first_lun + i], key);
            }
        }
    }
}

static void see_managed(void *context, const struct scsi_nexus *nexus,
                        enum scsi_management function, const uint8_t *address, uint64_t tag,
                        int64_t began)
{
    const struct world_machine *m = context;
    bool is_own = function == SCSI_ABORT_TASK || function == SCSI_ABORT_TASK_SET;
    bool is_of_unit =
        is_own || function == SCSI_CLEAR_TASK_SET || function == SCSI_LOGICAL_UNIT_RESET;
    const struct lun_abort scope = {.controller = (uint32_t)(m - m->world->controllers),
                                    .nexus = is_own ? nexus : NULL,
                                    .tag = function == SCSI_ABORT_TASK ? &tag : NULL,
                                    .began = began};
    for (uint32_t i = 0; i < m->world->scenario->lun_count; i++) {
        if (address == NULL || (is_of_unit && lun_of(m, address) == i)) {
            lun_witness_aborted(m->world->luns[i].witness, scope);
        }
    }
}

static int64_t read_clock(void *context)
{
    return sim_now(((const struct world_machine *)context)->world->sim);
}

void world_add_witnesses(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->lun_count; i++) {
        world->luns[i].witness = lun_witness_new();
        world_add_initiators(world, i);
    }
    for (uint32_t i = 0; i < world->scenario->controller_count; i++) {
        struct world_machine *m = &world->controllers[i];
        m->observer =
            (struct scsi_observer){see, see_reserves, see_managed, read_clock, see_takeover, m};
    }
}

/* Tells the witness that an array's only controller has lost the reservations without APTPL, which
 * guests often make. */
static void lose_unmirrored(struct world *world, uint32_t lun)
{
    const struct scenario_lun *of = world->scenario->luns[lun];
    if (of->vms.count > 0 && world->scenario->sans[of->san].controllers == 1) {
        lun_witness_lose_power(world->luns[lun].witness, true);
    }
}

void world_tell_witnesses(struct world *world, struct scenario_part part)
{
    for (uint32_t i = 0; i < world->scenario->lun_count; i++) {
        if (part.kind == SCENARIO_CONTROLLER) {
            lun_witness_lose_controller(world->luns[i].witness, part.index);
            if (world->scenario->luns[i]->san == world->scenario->controllers[part.index].san) {
                say_key_ended(world, world->scenario->luns[i], 0); /* lun_witness.h U4 */
                lose_unmirrored(world, i);
            }
        } else if (part.kind == SCENARIO_SAN && world->scenario->luns[i]->san == part.index) {
            struct lun_witness *witness = world->luns[i].witness;
            bool keeps = world->scenario->sans[part.index].keeps_reservations;
            for (uint32_t k = 0; !keeps && lun_witness_key_at(witness, k) != 0; k++) {
                say_key_ended(world, world->scenario->luns[i], lun_witness_key_at(witness, k));
            }
            lun_witness_lose_power(witness, keeps);
        }
    }
}

void world_record_luns(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->lun_count; i++) {
        /* Not even an abort ends a command that a stuck disk still has. */
        const struct disk *disk =
            world
                ->disks[scenario_place(world->scenario, (struct scenario_part){SCENARIO_LUN, i})
                            .disk]
                .disk;
        if (lun_witness_left_behind(world->luns[i].witness) > 0 &&
            disk_busy_for(disk) < LUN_PATIENCE_NS) {
            say_wrong(world, i, false, "a command has no end, and later ones have");
        }
        world_record_initiators(world, i);
        struct lun_totals totals = lun_witness_totals(world->luns[i].witness);
        const int64_t values[] = {(int64_t)totals.commands, (int64_t)totals.aborted,
                                  (int64_t)totals.writes};
        world_say(world, RUN_LUN_WITNESSED, world_origin_of(world, world->scenario->luns[i]->name),
                  0, values, "");
    }
}

void world_free_witnesses(struct world *world)
{
    for (uint32_t i = 0; world->luns != NULL && i < world->scenario->lun_count; i++) {
        lun_witness_free(world->luns[i].witness);
    }
}
