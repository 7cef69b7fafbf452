/* report/migration/report_migrations.c - the table of one migration's rounds, and that of many migrations. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "records/reported_migration.h"
#include "report/migration/contention.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* A table shows up to ROUNDS_SHOWN rounds. If there are more, it shows only the first and the
 * last few. */
#define ROUNDS_SHOWN       16U
#define ROUNDS_SHOWN_FIRST 8U
#define ROUNDS_SHOWN_LAST  6U
/* With more than MIGRATIONS_SHOWN migrations, the table shows the MIGRATIONS_WORST worst. It
 * shows further incomplete ones, up to MIGRATIONS_SHOWN rows. */
#define MIGRATIONS_SHOWN 12U
#define MIGRATIONS_WORST 5U

static void add_round(struct report_table *table, const struct judge_round *round,
                      sim_time downtime)
{
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%u", round->round);
    report_cell(table, "%llu", (unsigned long long)round->pages);
    report_cell(table, "%s", report_size(round->bytes, figure));
    report_cell(table, "%s", report_time(round->took, figure));
    report_cell(table, "%llu", (unsigned long long)round->dirtied);
    const bool is_predicted = downtime != REPORTED_UNKNOWN && downtime != SIM_NEVER;
    report_cell(table, "%s", is_predicted ? report_time(downtime, figure) : "-");
    report_row(table, NULL);
}

void report_add_late_round(struct report_table *table, const char *name,
                           const struct judge_round *round, const char *note)
{
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", name);
    report_cell(table, "%llu", (unsigned long long)round->pages);
    report_cell(table, "%s", report_size(round->bytes, figure));
    report_cell(table, "%s", report_time(round->took, figure));
    report_row(table, note);
}

/* Adds the row for what was sent while the VM was paused. A note gives the rest of the pause,
 * which went to disks and resuming. */
static void add_final(struct report_table *table, const struct judge_migration *m,
                      const struct judge_postcopy *postcopy)
{
    const struct judge_round *final = &m->rounds[m->round_count - 1];
    char figure[REPORT_FIGURE_BYTES], note[REPORT_FIGURE_BYTES + 64] = "";
    sim_time pause = m->running_known ? m->resumed_at - m->paused_at : 0;
    sim_time rest = (postcopy != NULL ? postcopy->pause_ns : pause) - final->took;
    if (rest > 0) {
        snprintf(note, sizeof note, "(+%s %s)", report_time(rest, figure),
                 m->completed && rest < SIM_S ? "disks, resume" : "until it ran again");
    }
    report_add_late_round(table, "final", final, note[0] != 0 ? note : NULL);
}

struct report_table *report_pre_copy_rounds(const struct run_result *result, uint32_t item,
                                            const struct judge_round *rounds, uint32_t count,
                                            bool all)
{
    static const char *const headings[] = {"round", "pages",       "sent",
                                           "time",  "dirty pages", "predicted downtime"};
    struct report_table *table = report_table_new("rrrrrr");
    for (uint32_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    for (uint32_t i = 0; i < count; i++) {
        if (!all && count > ROUNDS_SHOWN && i == ROUNDS_SHOWN_FIRST) {
            report_cell(table, "...");
            report_row(table, NULL);
            i = count - ROUNDS_SHOWN_LAST;
        }
        add_round(table, &rounds[i],
                  item != SIM_NONE ? contention_downtime(result, item, i)
                                   : rounds[i].pause_if_stopped);
    }
    return table;
}

struct report_table *report_rounds(const struct run_result *result, uint32_t item, bool all)
{
    const struct judge_migration *m = judge_migration(result->judge, item);
    if (m->round_count == 0) {
        return NULL;
    }
    struct report_table *table = report_pre_copy_rounds(
        result, item, m->rounds, m->round_count - (m->has_final ? 1 : 0), all);
    if (m->has_final) {
        add_final(table, m, judge_postcopy(result->judge, item));
    }
    return table;
}

bool report_is_begun_migration(const struct run_result *result, uint32_t item)
{
    return scenario_action_moves_one(result->scenario->timeline[item].kind) &&
           judge_action_start(result->judge, item) != SIM_NEVER;
}

const char *report_moved_vm(const struct run_result *result, uint32_t item)
{
    const struct scenario *scenario = result->scenario;
    return scenario->vms[scenario->timeline[item].action.migrate.vm].label.shown;
}

sim_time report_spacing_wait(const struct run_result *result, uint32_t item)
{
    const struct judge_migration *m = judge_migration(result->judge, item);
    if (m->from_node == SIM_NONE || m->step_at[JUDGE_CONFIGURE] == SIM_NEVER) {
        return 0;
    }
    const struct scenario_migration_rules *rules = &result->scenario->nodes[m->from_node].migration;
    sim_time waited = m->step_at[JUDGE_CONFIGURE] - m->step_at[JUDGE_CONNECT] - rules->setup_ns;
    return rules->spacing_ns > 0 && waited > 0 ? waited : 0;
}

/* Returns how long a migration waited in the queue of its two nodes, and for the spacing of its
 * source. */
static sim_time waited_for_turn(const struct run_result *result, uint32_t item)
{
    const struct judge_migration *m = judge_migration(result->judge, item);
    sim_time began = judge_action_start(result->judge, item);
    sim_time connected = m->step_at[JUDGE_CONNECT];
    if (connected != SIM_NEVER) {
        return connected - began + report_spacing_wait(result, item);
    }
    if (m->ended) {
        return m->ended_at - began;
    }
    return 0;
}

/* Adds the row of one migration to the table of many. `waits` says that the table has a column for
 * the time spent queued. */
static void add_summary(struct report_table *table, const struct run_result *result, uint32_t item,
                        bool waits)
{
    const struct scenario *scenario = result->scenario;
    const struct judge_migration *m = judge_migration(result->judge, item);
    sim_time began = judge_action_start(result->judge, item);
    struct report_why why;
    char figure[REPORT_FIGURE_BYTES];
    report_explain(result, item, &why);

    report_cell(table, "%s", scenario->timeline[item].name);
    report_cell(table, "%s", report_moved_vm(result, item));
    report_cell(table, "%s",
                m->from_node != SIM_NONE ? scenario->nodes[m->from_node].label.shown : "-");
    report_cell(table, "%s", scenario->nodes[m->to_node].label.shown);

    report_cell(table, "%s", report_when(result, began, figure));
    if (waits) {
        sim_time waited = waited_for_turn(result, item);
        report_cell(table, "%s", waited >= SIM_MS ? report_time(waited, figure) : "-");
    }
    report_cell(table, "%s", m->ended ? report_time(m->ended_at - began, figure) : "-");
    report_cell(table, "%s",
                m->paused_known && m->running_known
                    ? report_time(m->resumed_at - m->paused_at, figure)
                    : "-");

    report_cell(table, "%u", m->round_count - (m->has_final ? 1 : 0));
    report_cell(table, "%s", report_size(m->bytes_sent, figure));

    bool is_unknown = result->real != NULL && why.limit == REPORT_LIMIT_NONE;
    report_cell(table, "%s", is_unknown ? "-" : report_limit_word(why.limit));
    struct expression_value outcome =
        report_value(result, (struct scenario_part){SCENARIO_ACTION, item}, "outcome");
    report_cell(table, "%s", outcome.known ? outcome.word : "open");
    report_row(table, NULL);
}

/* Adds the row of the attempt by which the cluster has moved the VM after all, if there was one. The
 * judge follows no rounds of such a migration. */
static void add_second_attempt(struct report_table *table, const struct run_result *result,
                               uint32_t item, bool waits)
{
    const struct own_move *move = judge_second_attempt(result->judge, item);
    char figure[REPORT_FIGURE_BYTES];
    if (move == NULL) {
        return;
    }
    report_cell(table, "  again");
    report_cell(table, "%s", report_moved_vm(result, item));
    report_cell(table, "%s", result->scenario->nodes[move->from].label.shown);
    report_cell(table, "%s", result->scenario->nodes[move->to].label.shown);
    report_cell(table, "%s", report_when(result, move->began, figure));
    if (waits) {
        report_cell(table, "-");
    }
    report_cell(table, "%s", report_time(move->ended - move->began, figure));
    report_cell(table, "%s", report_time(move->downtime, figure));
    report_cell(table, "-");
    report_cell(table, "-");
    report_cell(table, "-");
    report_cell(table, "succeeded");
    report_row(table, NULL);
}

static bool began_before(const struct run_result *result, uint32_t item, uint32_t other)
{
    sim_time at = judge_action_start(result->judge, item);
    sim_time other_at = judge_action_start(result->judge, other);
    return at < other_at || (at == other_at && item < other);
}

/* Returns the migrations that began, sorted by start time and then by scenario order. The caller
 * frees the list. */
static uint32_t *migrations_in_order(const struct run_result *result, uint32_t *count)
{
    uint32_t *items = checked_calloc((size_t)result->scenario->item_count + 1, sizeof *items);
    *count = 0;
    /* This list is sorted by when the sources received the orders, so few entries move. */
    const struct judge_items moves = judge_moves_around(result->judge, 0, SIM_NEVER);
    for (uint32_t n = 0; n < moves.count; n++) {
        uint32_t i = moves.items[n];
        if (!report_is_begun_migration(result, i)) {
            continue;
        }
        uint32_t at = (*count)++;
        while (at > 0 && began_before(result, i, items[at - 1])) {
            items[at] = items[at - 1];
            at--;
        }
        items[at] = i;
    }
    return items;
}

/* Returns a migration's downtime for ranking, or SIM_NEVER if the migration did not complete. */
static sim_time harm_of_migration(const struct run_result *result, uint32_t item)
{
    const struct judge_migration *m = judge_migration(result->judge, item);
    if (!m->completed) {
        return SIM_NEVER;
    }
    return m->paused_known && m->running_known ? m->resumed_at - m->paused_at : 0;
}

/* Moves the worst migrations to the front of `items`, and returns how many of them get a row. */
static uint32_t choose_worst(const struct run_result *result, uint32_t *items, uint32_t count,
                             uint32_t most)
{
    uint32_t chosen = 0;
    for (; chosen < most; chosen++) {
        uint32_t worst = chosen;
        for (uint32_t i = chosen; i < count; i++) {
            if (harm_of_migration(result, items[i]) > harm_of_migration(result, items[worst])) {
                worst = i;
            }
        }
        uint32_t item = items[worst];
        if (chosen >= MIGRATIONS_WORST && harm_of_migration(result, item) != SIM_NEVER) {
            break;
        }
        memmove(items + chosen + 1, items + chosen, (worst - chosen) * sizeof *items);
        items[chosen] = item;
    }
    return chosen;
}

struct report_table *report_migrations(const struct run_result *result, uint32_t most)
{
    static const char *const headings[] = {"migration", "VM",     "from",  "to",
                                           "began",     "waited", "time",  "downtime",
                                           "rounds",    "sent",   "limit", "outcome"};
    enum { WAITED = 5 };

    uint32_t count;
    uint32_t *items = migrations_in_order(result, &count);
    uint32_t shown = count <= most ? count : choose_worst(result, items, count, most);
    bool waits = false;
    for (uint32_t i = 0; i < shown; i++) {
        waits = waits || waited_for_turn(result, items[i]) >= SIM_MS;
    }

    struct report_table *table = report_table_new(waits ? "llllrrrrrrll" : "llllrrrrrll");
    for (uint32_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        if (waits || i != WAITED) {
            report_cell(table, "%s", headings[i]);
        }
    }
    report_row(table, NULL);

    for (uint32_t i = 0; i < shown; i++) {
        add_summary(table, result, items[i], waits);
        add_second_attempt(table, result, items[i], waits);
    }
    if (shown < count) {
        report_cell(table, "... %u more", count - shown);
        report_row(table, NULL);
    }

    free(items);
    return table;
}

uint32_t report_longest_away(const struct run_result *result, sim_time *away)
{
    uint32_t longest = SIM_NONE;
    *away = -1;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct judge_migration *m = judge_migration(result->judge, i);
        if (report_is_begun_migration(result, i) && m->paused_known && m->running_known &&
            m->resumed_at - m->paused_at > *away) {
            *away = m->resumed_at - m->paused_at;
            longest = i;
        }
    }
    return longest;
}

static void show_migrations(struct report_page *page)
{
    if (report_migration_count(page->result) > REPORT_TOLD_MIGRATIONS) {
        page->table(page, report_migrations(page->result, page->rows_max == SECTION_ROWS
                                                              ? MIGRATIONS_SHOWN
                                                              : page->rows_max));
    }
}

const struct report_section report_section_migrations = {
    .title = "Migrations", .leads = true, .show = show_migrations};
