/* servers/workloads/workload_caveats.c - warns of what a passing workload has not shown. For example, it
 * lost values but no expectation forbids that, or one of its servers answered no read. */
#include "checks/judge/expectations/covers.h"
#include "checks/verdict/caveat.h"
#include "language/expression/expectation_reads.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "servers/services/guest_caveats.h"
#include "servers/templates/judge_templates.h"
#include "servers/workloads/judge_workloads.h"
#include "sim/basics.h"

#include <string.h>

struct work {
    struct verdict_list *list;
    const struct run_evidence *run;
    struct scenario_part part;
    const char *name;
    const struct scenario_workload *as;
    const struct judge_workload *facts;
};

/* Returns whether an expectation limits or expects this property of the workload. */
static bool is_covered(const struct work *work, const char *property)
{
    struct covers covers = covers_open(work->run->scenario, work->run->judge);
    bool is_found = false;
    for (uint32_t i = 0; i < covers.count; i++) {
        const struct cover *each = &covers.items[i];
        is_found |= each->part.kind == work->part.kind && each->part.index == work->part.index &&
                    cover_is_about(each, property);
    }
    covers_close(&covers);
    return is_found;
}

/* Adds a caveat for each kind of wrong answer that no expectation is about. */
static void add_wrong_answers(const struct work *work)
{
    const struct judge_workload *facts = work->facts;
    /* A value that is lost has also vanished, and leaves the later lists stale. */
    const bool is_lost = facts->set.lost.count > 0;
    const struct {
        const char *property, *words;
        bool is_found;
    } kinds[] = {
        {"lost", "lost acknowledged values", is_lost},
        {"invented", "read values that nobody wrote", facts->set.invented.count > 0},
        {"duplicated", "read duplicates of values", facts->set.duplicated.count > 0},
        {"vanished", "read values that vanished later", facts->set.vanished.count > 0 && !is_lost},
        {"stale", "read stale lists", facts->set.stale.count > 0 && !is_lost},
        {"counted", "got a wrong count", facts->counter.counts.wrong > 0},
        {"balanced", "got wrong balances", facts->bank.reads.wrong > 0},
        {"linearizable", "is not linearizable",
         facts->registers.verdict == REGISTER_NOT_LINEARIZABLE},
        {"isolated", "is not isolated", facts->transactions.verdict > TXN_ISOLATED},
    };

    for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
        if (kinds[i].is_found && !is_covered(work, kinds[i].property)) {
            struct report_text subject = {0}, clause = {0};
            report_add(&subject, "%s/%s", work->name, kinds[i].property);
            report_add(&clause, "%s %s", work->name, kinds[i].words);
            caveat_add(work->list, CAVEAT_WRONG_ANSWERS, subject.bytes, clause.bytes);
        }
    }
}

/* Adds the caveats for what the checks have decided in favour of the servers. */
static void add_excuses(const struct work *work)
{
    char figure[REPORT_FIGURE_BYTES];
    if (work->facts->set.excused > 0) {
        struct report_text clause = {0};
        report_add(&clause,
                   "the queue of %s lacks %s, which dequeues without an answer may have removed",
                   work->name,
                   report_plural(work->facts->set.excused, "acknowledged value",
                                 "acknowledged values", figure));
        caveat_add(work->list, CAVEAT_EXCUSED_LOSS, work->name, clause.bytes);
    }

    if (work->facts->empty_answers > 0) {
        struct report_text clause = {0};
        report_add(
            &clause, "%s got %s after a fault, from damaged data or from a closed connection",
            work->name,
            report_plural(work->facts->empty_answers, "empty answer", "empty answers", figure));
        caveat_add(work->list, CAVEAT_EMPTY_ANSWER, work->name, clause.bytes);
    }
}

/* Returns whether the server was asked for reads and has answered none. If the checkup has sent reads
 * to the server, only the checkup's reads count. */
static bool is_unread(const struct op_history *history, const char *server)
{
    const struct operation *last = NULL;
    for (uint32_t i = history->count; i-- > 0;) {
        const struct operation *each = &history->operations[i];
        if (!each->reads || strcmp(each->is.server, server) != 0) {
            continue;
        }
        if (last == NULL) {
            last = each;
        }
        if (each->is.type == OPERATION_OK) {
            return last->is_checkup && !each->is_checkup;
        }
    }
    return last != NULL;
}

/* Adds a caveat for each server whose data nobody has seen. Returns whether the remark of the
 * checkup is about one of them. */
static bool add_unread_members(const struct work *work)
{
    const struct scenario_parts *members =
        work->as->list_from.count > 0 ? &work->as->list_from : &work->as->servers;
    const struct op_history *history = &work->facts->history;
    const char *remark = work->facts->checkup.remark;
    bool covers_remark = false;
    for (uint32_t i = 0; i < members->count; i++) {
        const char *server = scenario_part_name(work->run->scenario, members->items[i]);
        if (!is_unread(history, server)) {
            continue;
        }

        const struct op_tally tally = op_history_tally(history, 0, SIM_NEVER, server);
        struct report_text clause = {0};
        report_add(&clause, "%s %sanswered no read of %s%s, so its data was not checked", server,
                   tally.changes_ok > 0 ? "accepted writes but " : "", work->name,
                   tally.reads_ok > 0 ? " at the end" : "");
        caveat_add(work->list, CAVEAT_UNREAD_MEMBER, server, clause.bytes);
        covers_remark |=
            strncmp(remark, server, strlen(server)) == 0 && remark[strlen(server)] == ',';
    }
    return covers_remark;
}

/* Adds the caveats for a checkup that was skipped, or that judged only some servers. */
static void add_checkup(const struct work *work)
{
    const struct judge_workload *facts = work->facts;
    const bool is_wanted =
        work->as->checkup != SCENARIO_CHECKS_NOTHING &&
        (work->as->template == NULL || judge_template(work->run->judge, work->part.index) != NULL);
    struct report_text clause = {0};
    if (facts->checkup.is_over ? facts->checkup.outcome == GUEST_CHECKUP_NOT_JUDGED : is_wanted) {
        report_add(&clause, "the checkup of %s is not judged, because %s", work->name,
                   facts->checkup.is_over ? facts->checkup.remark
                                          : "the workload did not get that far");
        caveat_add(work->list, CAVEAT_SKIPPED_CHECKUP, work->name, clause.bytes);
        return;
    }

    if (facts->checkup.outcome == GUEST_CHECKUP_FAILED) {
        return;
    }
    const bool is_told = add_unread_members(work);
    if (facts->checkup.outcome == GUEST_CHECKUP_PARTIAL && !is_told) {
        report_add(&clause, "the checkup of %s has not judged %s", work->name,
                   facts->checkup.remark);
        caveat_add(work->list, CAVEAT_PARTIAL_CHECKUP, work->name, clause.bytes);
    }
}

void workload_caveats_add(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    const struct work work = {.list = list,
                              .run = run,
                              .part = {SCENARIO_ACTION, item},
                              .name = run->scenario->timeline[item].name,
                              .as = scenario_workload_of(&run->scenario->timeline[item]),
                              .facts = judge_workload(run->judge, item)};
    add_wrong_answers(&work);
    add_excuses(&work);
    add_checkup(&work);
}
