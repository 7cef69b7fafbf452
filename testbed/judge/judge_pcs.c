#include "testbed/judge/judge_pcs.h"

#include "sim/assert.h"
#include "testbed/judge/judge_private.h"
#include "vm/pc/pc.h"

#include <stdio.h>
#include <string.h>

void judge_pc_init(struct judge_pc *pc)
{
    *pc = (struct judge_pc){.stopped_at = SIM_NEVER};
}

static void judge_pc_line(void *context, const struct record *record)
{
    struct judge_pc *pc = context;
    char *line = pc->lines[pc->line_count++ % JUDGE_PC_LINES];
    snprintf(line, JUDGE_PC_LINE_BYTES, "%s", record->text != NULL ? record->text : "");
}

static void judge_pc_stopped(void *context, const struct record *record)
{
    struct judge_pc *pc = context;
    pc->stopped_at = record->time;
    pc->exit_value = record->values[1];
    pc->state_count = 0;
    snprintf(pc->why, sizeof pc->why, "%s", record->text != NULL ? record->text : "");
}

static void judge_pc_state(void *context, const struct record *record)
{
    struct judge_pc *pc = context;
    if (pc->state_count < JUDGE_PC_STATE) {
        snprintf(pc->state[pc->state_count++], JUDGE_PC_LINE_BYTES, "%s",
                 record->text != NULL ? record->text : "");
    }
}

static void judge_pc_missed(void *context, const struct record *record)
{
    struct judge_pc *pc = context;
    snprintf(pc->missed, sizeof pc->missed, "%s", record->text != NULL ? record->text : "");
}

static void judge_pc_totals(void *context, const struct record *record)
{
    struct judge_pc *pc = context;
    struct judge_pc_totals *totals = &pc->totals;
    totals->known = true;
    totals->instructions += (uint64_t)record->values[1];
    totals->worked_ns += record->values[2];
    for (uint32_t i = 0; i < 3; i++) {
        totals->misses[i] += (uint64_t)record->values[3 + i];
    }
    totals->references += (uint64_t)record->values[6];
    totals->dirtied += (uint64_t)record->values[7];
}

static void judge_pc_exits(void *context, const struct record *record)
{
    struct judge_pc *pc = context;
    SIM_ASSERT(record->values[1] >= 0 && record->values[1] < X86_EXITS);
    struct x86_exit_statistics *exits = &pc->totals.exits[record->values[1]];
    exits->count += (uint64_t)record->values[2];
    exits->ns += record->values[3];
}

static void judge_pc_vmbus(void *context, const struct record *record)
{
    struct judge_vmbus *bus = &((struct judge_pc *)context)->vmbus;
    int64_t event = record->values[3];
    bus->opened += event == VMBUS_OPENED;
    bus->freezes += event == VMBUS_FROZE;
    if (event == VMBUS_FAILED && bus->failures++ == 0) {
        bus->failed_at = record->time;
        bus->failed_device = (enum vmbus_device)record->values[2];
        bus->fault = (enum vmbus_fault)record->values[4];
    }
}

static void judge_pc_heartbeat(void *context, const struct record *record)
{
    struct judge_vmbus *bus = &((struct judge_pc *)context)->vmbus;
    if (record->values[1] != 0 && bus->hangs++ == 0) {
        bus->hung_at = record->time;
        bus->silent_ns = record->values[2];
    }
}

static bool vmbus_value(const struct judge_vmbus *bus, const char *property,
                        struct expression_value *out)
{
    const struct {
        const char *name;
        int64_t value;
    } rows[] = {
        {"vmbus.opened", bus->opened},
        {"vmbus.failures", bus->failures},
        {"vmbus.freezes", bus->freezes},
        {"vmbus.hangs", bus->hangs},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (strcmp(property, rows[i].name) == 0) {
            *out = (struct expression_value){.known = true, .number = rows[i].value};
            return true;
        }
    }
    return false;
}

uint64_t judge_pc_speed(const struct judge_pc_totals *totals)
{
    uint64_t us = (uint64_t)totals->worked_ns / 1000;
    return us > 0 ? totals->instructions / us * 1000000 + totals->instructions % us * 1000000 / us
                  : 0;
}

static bool totals_value(const struct judge_pc_totals *totals, const char *property,
                         struct expression_value *out)
{
    const struct x86_exit_statistics *exits = totals->exits;
    const struct {
        const char *name;
        uint64_t value;
    } rows[] = {
        {"instructions", totals->instructions},
        {"instructions-per-second", judge_pc_speed(totals)},
        {"tlb-misses.read", totals->misses[GUEST_READ]},
        {"tlb-misses.write", totals->misses[GUEST_WRITE]},
        {"tlb-misses.fetch", totals->misses[GUEST_EXECUTE]},
        {"walk-references", totals->references},
        {"pages-dirtied", totals->dirtied},
        {"exits.port", exits[X86_EXIT_PORT].count},
        {"exits.device", exits[X86_EXIT_DEVICE].count},
        {"exits.halt", exits[X86_EXIT_HALT].count},
        {"exits.memory", exits[X86_EXIT_MEMORY].count},
        {"exits.msr", exits[X86_EXIT_MSR].count},
        {"exits.hypercall", exits[X86_EXIT_HYPERCALL].count},
        {"exit-time.port", (uint64_t)exits[X86_EXIT_PORT].ns},
        {"exit-time.device", (uint64_t)exits[X86_EXIT_DEVICE].ns},
        {"exit-time.halt", (uint64_t)exits[X86_EXIT_HALT].ns},
        {"exit-time.memory", (uint64_t)exits[X86_EXIT_MEMORY].ns},
        {"exit-time.msr", (uint64_t)exits[X86_EXIT_MSR].ns},
        {"exit-time.hypercall", (uint64_t)exits[X86_EXIT_HYPERCALL].ns},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (strcmp(property, rows[i].name) == 0) {
            *out =
                (struct expression_value){.known = totals->known, .number = (int64_t)rows[i].value};
            return true;
        }
    }
    return false;
}

bool judge_pc_value(const struct judge_pc *pc, const char *property, struct expression_value *out)
{
    bool stopped = pc->stopped_at != SIM_NEVER;
    if (strcmp(property, "stopped") == 0) {
        *out = (struct expression_value){.known = stopped, .number = stopped ? pc->stopped_at : 0};
    } else if (strcmp(property, "exit-value") == 0) {
        *out = (struct expression_value){.known = stopped, .number = pc->exit_value};
    } else {
        return vmbus_value(&pc->vmbus, property, out) || totals_value(&pc->totals, property, out);
    }
    return true;
}

static void *find_pc(void *context, const struct record *record)
{
    struct judge *judge = context;
    uint32_t index = judge_touch(judge, record, SCENARIO_VM);
    return index != SIM_NONE ? &judge->pcs[index] : NULL;
}

const struct reading judge_pc_readings[] = {
    READS_INTO(pc_record_kinds[PC_LINE], find_pc, judge_pc_line),
    READS_INTO(pc_record_kinds[PC_STOPPED], find_pc, judge_pc_stopped),
    READS_INTO(pc_record_kinds[PC_STATE], find_pc, judge_pc_state),
    READS_INTO(pc_record_kinds[PC_TOTALS], find_pc, judge_pc_totals),
    READS_INTO(pc_record_kinds[PC_EXITS], find_pc, judge_pc_exits),
    READS_INTO(pc_record_kinds[PC_VMBUS], find_pc, judge_pc_vmbus),
    READS_INTO(pc_record_kinds[PC_HEARTBEAT], find_pc, judge_pc_heartbeat),
    READS_INTO(pc_record_kinds[PC_MISSED], find_pc, judge_pc_missed),
    {0},
};
