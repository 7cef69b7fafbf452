#include "vm/guest/disk_holds.h"

#include "rt/rt.h"
#include "sim/kernel/holds.h"

__extension__ const struct record_kind disk_hold_record_kinds[DISK_HOLD_RECORD_KINDS] = {
    RECORD_ROWS(DISK_HOLD_RECORD_LIST)};

static uint64_t key_of(const struct machine *machine)
{
    return hold_key_of_thing(NULL, sim_origin_path(machine_sim(machine), machine_origin(machine)),
                             RT_ASPECT_DISKS);
}

uint64_t disk_holds_report(struct recorder *recorder, const struct machine *machine,
                           const struct disk_stall_report *stall)
{
    const struct sim *sim = machine_sim(machine);
    const sim_time until = sim_now(sim) - stall->ended_ago_ns;
    const struct hold_shares shares = holds_shares(
        holds_of(sim), &(struct hold_keys){1, {key_of(machine)}}, until - stall->lasted_ns, until);
    if (shares.count == 0) {
        return 0;
    }

    const uint32_t kind = recorder_kind_find(recorder, disk_hold_record_kinds[DISK_HELD].name);
    for (uint32_t i = 0; kind != SIM_NONE && i < shares.count; i++) {
        RECORD(recorder, kind, machine_origin(machine), shares.each[i].cause, "",
               shares.each[i].held_ns, sim_now(sim) - shares.each[i].from);
    }
    return DISK_HOLD_LEAST_PART * shares.each[0].held_ns >= stall->lasted_ns ? shares.each[0].cause
                                                                             : 0;
}
