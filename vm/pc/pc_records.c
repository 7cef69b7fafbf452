#include "vm/pc/pc_private.h"

#include "cpu/boot/post_mortem.h"

const struct record_kind pc_record_kinds[PC_RECORD_KINDS] = {
    [PC_LINE] = {.name = "pc.line",
                 .meaning = "The guest wrote a line to a serial port (0, 1) or to port E9 (2); the "
                            "last one before it waits may have no end.",
                 .fields = {{"instance", RECORD_NUMBER}, {"port", RECORD_NUMBER}},
                 .text = "line"},
    [PC_POST] = {.name = "pc.post",
                 .meaning = "The guest wrote a code to port 190.",
                 .fields = {{"instance", RECORD_NUMBER}, {"code", RECORD_NUMBER}}},
    [PC_STOPPED] = {.name = "pc.stopped",
                    .meaning = "The guest powered off or crashed.",
                    .fields = {{"instance", RECORD_NUMBER},
                               {"value", RECORD_NUMBER},
                               {"eip", RECORD_NUMBER},
                               {"esp", RECORD_NUMBER}},
                    .text = "why"},
    [PC_STATE] = {.name = "pc.state",
                  .meaning =
                      "One line of a guest's crash report: registers, last exceptions, backtrace.",
                  .fields = {{"instance", RECORD_NUMBER}},
                  .text = "line"},
    [PC_TOTALS] = {.name = "pc.totals",
                   .meaning = "What an instance's processor did until now: instructions, in how "
                              "much of its own time, TLB misses, table entries read for them, and "
                              "pages that became dirty.",
                   .fields = {{"instance", RECORD_NUMBER},
                              {"instructions", RECORD_COUNT},
                              {"worked", RECORD_NS},
                              {"read_misses", RECORD_COUNT},
                              {"write_misses", RECORD_COUNT},
                              {"fetch_misses", RECORD_COUNT},
                              {"references", RECORD_COUNT},
                              {"dirtied", RECORD_PAGES}}},
    [PC_EXITS] = {.name = "pc.exits",
                  .meaning = "The number and duration of VM exits for one cause.",
                  .fields = {{"instance", RECORD_NUMBER},
                             {"kind", RECORD_NUMBER},
                             {"count", RECORD_COUNT},
                             {"took", RECORD_NS}},
                  .text = "for"},
    [PC_CLOCKS] =
        {.name = "pc.clocks",
         .meaning =
             "A guest's clocks, pending interrupts and next timer, when it starts, pauses or ends.",
         .fields = {{"instance", RECORD_NUMBER},
                    {"instructions", RECORD_COUNT},
                    {"cycles", RECORD_COUNT},
                    {"time_stamp", RECORD_NUMBER},
                    {"wall_clock", RECORD_NUMBER},
                    {"interrupts", RECORD_NUMBER},
                    {"next_timer", RECORD_NS}}},
    [PC_DIFFERS] = {.name = "pc.differs",
                    .meaning = "This part of a migrated VM's state differs from the source.",
                    .fields = {{"instance", RECORD_NUMBER}},
                    .text = "part"},
    [PC_VMBUS] =
        {.name = "pc.vmbus",
         .meaning =
             "An event on a channel of the VMBus: 0 opened, 1 closed, 2 failed, 3 file systems "
             "frozen, 4 thawed, 5 clock set, 6 shutdown accepted, 7 request refused.",
         .fields = {{"instance", RECORD_NUMBER},
                    {"channel", RECORD_NUMBER},
                    {"device", RECORD_NUMBER},
                    {"event", RECORD_NUMBER},
                    {"fault", RECORD_NUMBER}},
         .text = "name"},
    [PC_HEARTBEAT] =
        {.name = "pc.heartbeat",
         .meaning = "The guest has not answered its heartbeat for too long, or answers again.",
         .fields = {{"instance", RECORD_NUMBER}, {"lost", RECORD_FLAG}, {"silent", RECORD_NS}}},
    [PC_MISSED] = {.name = "pc.missed",
                   .meaning = "The guest tried instructions of an extension that its processor "
                              "does not have, such as AVX.",
                   .fields = {{"instance", RECORD_NUMBER}, {"count", RECORD_COUNT}},
                   .text = "why"},
};

const char *pc_exit_word(enum x86_exit cause)
{
    static const char *const causes[X86_EXITS] = {
        [X86_EXIT_PORT] = "ports", [X86_EXIT_DEVICE] = "memory of devices",
        [X86_EXIT_HALT] = "halts", [X86_EXIT_MEMORY] = "dirty log, shadow tables",
        [X86_EXIT_MSR] = "MSRs",   [X86_EXIT_HYPERCALL] = "hypercalls"};
    return causes[cause];
}

void pc_record_clocks(const struct pc *pc)
{
    struct board_clocks clocks;
    board_clocks(pc->board, &clocks);
    const int64_t values[] = {pc->with.instance,      (int64_t)clocks.instructions,
                              (int64_t)clocks.cycles, (int64_t)clocks.time_stamp,
                              clocks.wall_clock,      clocks.interrupts,
                              clocks.next_timer};
    (void)pc_say(pc, PC_CLOCKS, values, "");
}

void pc_record_difference(const struct pc *pc, const struct pc *from)
{
    const int64_t values[] = {pc->with.instance};
    const char *part = board_differs(pc->board, from->board);
    (void)pc_say(pc, PC_DIFFERS, values,
                 part != NULL ? part : "its console, its queues or its processor time");
}

void pc_record_totals(struct pc *pc)
{
    struct board_statistics did;
    if (pc->told || !pc->started) {
        return;
    }
    pc->told = true;
    pc_record_clocks(pc);
    board_statistics(pc->board, &did);
    const int64_t totals[] = {pc->with.instance,
                              (int64_t)did.instructions,
                              board_worked(pc->board) - pc->worked_before,
                              (int64_t)did.misses[GUEST_READ],
                              (int64_t)did.misses[GUEST_WRITE],
                              (int64_t)did.misses[GUEST_EXECUTE],
                              (int64_t)did.references,
                              (int64_t)vm_memory_stores(pc->with.memory)};
    (void)pc_say(pc, PC_TOTALS, totals, "");
    for (uint32_t i = 0; i < X86_EXITS; i++) {
        const int64_t values[] = {pc->with.instance, i, (int64_t)did.exits[i].count,
                                  did.exits[i].ns};
        if (did.exits[i].count > 0) {
            (void)pc_say(pc, PC_EXITS, values, pc_exit_word(i));
        }
    }
    char why[POST_MORTEM_LINE_BYTES];
    if (post_mortem_missed(pc->board, why)) {
        const int64_t values[] = {pc->with.instance, (int64_t)board_missed(pc->board).count};
        (void)pc_say(pc, PC_MISSED, values, why);
    }
}
