/* From an effect back to what somebody asked for: each record of a golden run names its cause (docs/reference/formats.md, "What causes what"). */
#include "sim/recording/recording.h"
#include "tests/lib/output_run.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define STEPS_MAX 16u

/* What is kept of a record; by id, 0 where a frame has it. */
struct link_of_chain {
    uint64_t cause;
    const char *kind;
    char text[48];
};

struct chains {
    struct recording *recording;
    struct link_of_chain *links;
    uint64_t count; /* one past the last id */
};

static void read_chains(struct chains *chains, const struct output_run *run)
{
    char why[512];
    struct record record;
    chains->recording = recording_open(run->recording, why, sizeof why);
    cr_assert_not_null(chains->recording, "%s", why);
    chains->count = run->records + 1;
    chains->links = calloc(chains->count, sizeof *chains->links);
    cr_assert_not_null(chains->links);
    while (recording_next(chains->recording, &record)) {
        if (record.id == 0) {
            continue; /* a record of detail */
        }
        cr_assert_lt(record.id, chains->count);
        cr_assert_lt(record.cause, record.id);
        struct link_of_chain *link = &chains->links[record.id];
        link->cause = record.cause;
        link->kind = recording_kind(chains->recording, record.kind)->name;
        snprintf(link->text, sizeof link->text, "%.40s", record.text);
        cr_assert(record.cause == 0 || chains->links[record.cause].kind != NULL,
                  "%s is caused by what is no record", link->kind);
    }
}

static void free_chains(struct chains *chains)
{
    recording_close(chains->recording);
    free(chains->links);
}

/* "machine.state off": a kind, and where a text follows, that. */
static bool is(const struct link_of_chain *link, const char *step)
{
    size_t length = strlen(link->kind);
    return strncmp(link->kind, step, length) == 0 &&
           (step[length] == 0 ||
            (step[length] == ' ' && strcmp(link->text, step + length + 1) == 0));
}

/* Whether the steps come in this order on the way back from a record, others between them, and the way ends where nobody asked. */
static bool leads_back(const struct chains *chains, uint64_t id, const char *const *steps)
{
    uint32_t step = 0;
    uint64_t first = id;
    for (; id != 0; id = chains->links[id].cause) {
        step += steps[step] != NULL && is(&chains->links[id], steps[step]);
        first = id;
    }
    return steps[step] == NULL && is(&chains->links[first], "action.starts");
}

static const struct {
    const char *scenario;
    const char *steps
        [STEPS_MAX]; /* from the effect; at least one record of the first kind leads back like this */
} cases[] = {
    {"small-migration",
     {"ping.reply", "net.icmp_reply", "net.switch_learned", "net.arp_announce", "vm.announced",
      "vm.runs", "migration.handover owned", "migration.handover given",
      "migration.handover prepared", "migration.round", "vm.paused", "migration.step stop-copy",
      "migration.rule", "migration.ordered", "action.starts live-migrate"}},
    {"small-migration",
     {"action.ends completed", "migration.ended completed", "migration.handover freed", "vm.runs",
      "migration.handover owned", "action.starts live-migrate"}},
    {"small-migration",
     {"ping.reply", "net.icmp_reply", "net.icmp_sent", "ping.sent", "action.starts ping"}},
    {"lossy-link",
     {"migration.round", "net.tcp_timeout", "net.frame_lost down", "fault.starts node2/migration",
      "action.starts fault", "migration.step stop-copy", "migration.rule", "migration.round"}},
    {"lossy-link",
     {"migration.round", "net.tcp_recovery", "net.frame_lost loss", "fault.starts node2/migration",
      "action.starts fault"}},
    {"partition",
     {"ping.lost", "net.frame_lost crash", "vm.gone", "vm.runs", "net.tcp_timeout",
      "net.frame_lost partition", "fault.starts", "action.starts fault"}},
    {"source-crash",
     {"action.ends the source lost power", "machine.state off", "fault.starts node1",
      "action.starts fault"}},
    {"source-crash", {"vm.gone", "machine.state off", "fault.starts node1", "action.starts fault"}},
    {"target-hangs",
     {"migration.ended", "net.tcp_timeout", "machine.state frozen", "fault.starts node2",
      "action.starts fault"}},
    {"drain",
     {"action.starts live-migrate", "drain.moves", "migration.ended", "action.starts drain"}},
};

Test(causes, lead_back_to_what_was_asked_for)
{
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct output_run run;
        struct chains chains;
        uint32_t found = 0;
        output_run(&run,
                   &(struct output_run_options){.scenario = cases[i].scenario, .record = true});
        read_chains(&chains, &run);
        for (uint64_t id = 1; id < chains.count; id++) {
            found += chains.links[id].kind != NULL && is(&chains.links[id], cases[i].steps[0]) &&
                     leads_back(&chains, id, cases[i].steps);
        }
        cr_expect_gt(found, 0, "%s, row %zu: no %s leads back as it should", cases[i].scenario, i,
                     cases[i].steps[0]);
        free_chains(&chains);
        output_run_close(&run);
    }
}

/* What may stand at the beginning of a chain. All others have a cause, in these runs. Frames that wait for ARP are lost
 * to those behind them; an instance that has never run was never switched off. */
static const char *const first_causes[] = {
    "machine.state",      "vm.created", "action.starts", "vm.gone",
    "link.totals",        "vm.totals",  "vm.work",       "node.totals",
    "node.guests",        "run.leaks",  "run.ends",      "net.frame_lost arp",
    "net.frame_lost off",
};

Test(causes, are_missing_only_at_the_beginning)
{
    static const char *const scenarios[] = {"small-migration", "lossy-link",     "source-crash",
                                            "target-hangs",    "there-and-back", "drain",
                                            "auto-converge",   "compressed"};
    for (size_t s = 0; s < sizeof scenarios / sizeof scenarios[0]; s++) {
        struct output_run run;
        struct chains chains;
        output_run(&run, &(struct output_run_options){.scenario = scenarios[s], .record = true});
        read_chains(&chains, &run);
        for (uint64_t id = 1; id < chains.count; id++) {
            const struct link_of_chain *link = &chains.links[id];
            bool first = link->kind == NULL || link->cause != 0;
            for (size_t i = 0; i < sizeof first_causes / sizeof first_causes[0] && !first; i++) {
                first = is(link, first_causes[i]);
            }
            cr_expect(first, "%s: record %lu, %s %s, has no cause", scenarios[s], (unsigned long)id,
                      link->kind, link->text);
        }
        free_chains(&chains);
        output_run_close(&run);
    }
}
