#include "report/summary/opening.h"

#include "checks/judge/judge_item.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/orders.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/settling.h"
#include "report/report_private.h"
#include "report/summary/name_list.h"
#include "report/summary/report_faults.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

/* The opening adds at most so many lines of its own to those of the account and the caveats. */
#define OWN_LINES 4U
/* The sentence about many faults names so many different ones. */
#define FAULTS_NAMED 6U
/* The sentence of a fault is cut to its gist if it does not fit behind the verdict. */
#define FAULT_COLUMNS (REPORT_COLUMNS - strlen("PASS  "))
/* The lengths of the paragraph in lines (O5). */
#define LINES_USUAL 6U
#define LINES_MAX   12U

/* When an entry of the paragraph gives way (O5). */
enum weight {
    WEIGHT_FIXED, /* It stays whole. */
    WEIGHT_GREAT, /* It is cut if the paragraph has more than LINES_MAX. */
    WEIGHT_SMALL, /* It is cut to its gist if the paragraph has more than LINES_USUAL. */
    WEIGHT_MINOR, /* It is left out if the paragraph has more than LINES_USUAL. */
};

struct entry {
    enum weight weight;
    const char *gist;
    const char *clauses; /* Its reason and the lesser harms of its subjects, or NULL. */
    const char *detail;  /* What the details get if the entry is cut or left out. */
    bool is_cut;
};

struct writer {
    const struct account *account;
    const struct run_result *result;
    struct arena *arena;
    struct opening out;
    struct entry *entries; /* For each text of the paragraph. */
    bool *is_placed;       /* For each line of the account. */
    bool *is_named;        /* For each item: whether the paragraph gives it as a cause. */
    bool has_faults, has_outages;
    bool has_worst_harm;         /* The paragraph has told the worst loss of service. */
    bool has_caveat;             /* The paragraph has marked a caveat so far. */
    bool has_harm;               /* The paragraph has told of harm so far. */
    const struct sentence *lead; /* The sentence for opening_lead, or NULL. */
};

static void append(struct writer *writer, struct opening_lines *lines, const char *lead,
                   const char *text)
{
    lines->texts[lines->count++] = arena_print(writer->arena, "%s%s", lead, text);
}

/* Returns the words that stand before a caveat at the present end of the paragraph. */
static const char *caveat_lead(const struct writer *writer, const char *otherwise)
{
    const bool is_first = writer->out.paragraph.count == 0;
    return is_first && writer->result->verdict == RUN_PASS ? "although " : otherwise;
}

/* ---- the kinds of lines ---- */

typedef bool line_test(const struct writer *writer, const struct account_line *line);

static bool is_any(const struct writer *writer, const struct account_line *line)
{
    (void)writer;
    (void)line;
    return true;
}

static bool is_decisive(const struct writer *writer, const struct account_line *line)
{
    (void)writer;
    return line->heading <= HEADING_CAUSE && !line->is_consequence;
}

static bool is_caveat(const struct writer *writer, const struct account_line *line)
{
    return line->sentence != NULL && line->sentence->is_caveat &&
           report_caveats_lead(&writer->result->results);
}

static bool is_harm(const struct writer *writer, const struct account_line *line)
{
    (void)writer;
    return line->sentence != NULL &&
           (line->sentence->is_news || line->sentence->traits.harm > HARM_NONE);
}

/* The wait of a client follows from the harm to a VM or a network, and so comes after that. */
static bool is_direct_harm(const struct writer *writer, const struct account_line *line)
{
    return is_harm(writer, line) && line->sentence->topic != TOPIC_TRAFFIC;
}

/* Returns whether the line tells of lost data, a downtime or a wait, and not just of an order's failure. */
static bool is_loss_of_service(const struct writer *writer, const struct account_line *line)
{
    return is_direct_harm(writer, line) && line->sentence->rank.kind >= HARM_KIND_WAIT &&
           line->sentence->rank.kind != HARM_KIND_FAILED_ORDER &&
           line->sentence->traits.harm != HARM_STUCK;
}

/* Returns whether the line tells entries of the list of harms, or a workload that is stuck. */
static bool is_entry(const struct writer *writer, const struct account_line *line)
{
    (void)writer;
    const struct sentence *own = line->sentence;
    return own != NULL && (own->entry != SIM_NONE || own->is_sum ||
                           (own->traits.harm == HARM_STUCK && own->is_news && own->item == NULL));
}

static bool is_grave(const struct sentence *sentence)
{
    return sentence->traits.harm >= HARM_STILL_DOWN;
}

/* Returns whether the line is about an item that began. */
static bool has_begun(const struct writer *writer, const struct account_line *line)
{
    return line->sentence != NULL && line->sentence->item != NULL &&
           judge_action_start(writer->result->judge, line->sentence->item_index) != SIM_NEVER;
}

/* Returns whether the line is about a client that had no trouble, or a small order that went well.
 * Maintenance or a failover is never small, and neither is an order that discards data. */
static bool is_plain_success(const struct writer *writer, const struct account_line *line)
{
    if (!has_begun(writer, line)) {
        return false;
    }
    const uint32_t index = line->sentence->item_index;
    const struct scenario_item *item = &writer->result->scenario->timeline[index];
    const struct judge_item *facts = judge_item(writer->result->judge, index);
    if (line->heading == HEADING_CLIENTS) {
        return item->kind == SCENARIO_PING && facts->ping.lost == 0;
    }
    return item_is_order(item) && facts->ended_at != SIM_NEVER &&
           facts->outcome == OUTCOME_SUCCEEDED && item->kind != SCENARIO_PATCH &&
           item->kind != SCENARIO_DRAIN && item->kind != SCENARIO_FAIL_OVER &&
           !action_has(item, ACTION_REVERTS_DISKS);
}

/* Returns whether the line tells what an order or a client achieved. Without faults, each line does. */
static bool is_result(const struct writer *writer, const struct account_line *line)
{
    if (line->is_consequence ||
        (writer->has_faults && writer->has_harm && is_plain_success(writer, line))) {
        return false;
    }
    return !writer->has_faults || line->heading == HEADING_ORDERS ||
           line->heading == HEADING_CLIENTS;
}

/* Returns whether the line gives the result of an order. Its further lines only add details, unless it
 * has failed. So does a line behind the first that explains no property. */
static bool is_result_of_order(const struct writer *writer, const struct account_line *line)
{
    const struct sentence *own = line->sentence;
    if (own->item != NULL && order_has_failed(writer->result->judge, own->item_index)) {
        return true;
    }
    for (const struct account_line *each = writer->account->lines; each < line; each++) {
        if (each->heading == HEADING_ORDERS &&
            (own->item != NULL ? each->sentence->item == own->item : own->explanations == NULL)) {
            return false;
        }
    }
    return line->heading == HEADING_ORDERS;
}

static bool is_unnamed_fault(const struct writer *writer, const struct account_line *line)
{
    return line->heading == HEADING_FAULTS && has_begun(writer, line) &&
           (line->sentence->joined_count > 1 || !writer->is_named[line->sentence->item_index]);
}

/* ---- sentences (O1) ---- */

/* Returns the earliest lesser harm of the sentence's subjects that has no place yet, or NULL. */
static const struct sentence *next_other_harm(const struct writer *writer,
                                              const struct sentence *worst)
{
    const struct sentence *next = NULL;
    for (uint32_t i = 0; i < writer->account->count; i++) {
        const struct sentence *other = writer->account->lines[i].sentence;
        const bool is_clause = !writer->is_placed[i] && other != NULL && other > worst &&
                               other->predicate != NULL && !other->is_cause &&
                               (worst->is_caveat || !other->is_caveat) && other->item == NULL &&
                               strcmp(other->whom, worst->whom) == 0;
        if (is_clause && (next == NULL || other->began_at < next->began_at)) {
            next = other;
        }
    }
    return next;
}

/* Appends the lesser harms of the sentence's subjects as clauses. Their own sentences become details. */
static void add_other_harms(struct writer *writer, struct report_text *text,
                            const struct sentence *worst)
{
    const char *link = worst->subject_count > 1 ? "; they also " : "; it also ";
    for (const struct sentence *other = next_other_harm(writer, worst); other != NULL;
         other = next_other_harm(writer, worst)) {
        report_add(text, "%s%s", link, other->predicate);
        link = ", and ";
        writer->is_placed[other->line] = true;
        append(writer, &writer->out.details, "", other->text);
    }
}

/* Adds the names of many harmed parts to the details, unless the table of outages has them. */
static void add_names(struct writer *writer, const struct sentence *sentence)
{
    const bool has_table = sentence->total == TOTAL_DOWN || sentence->total == TOTAL_STILL_DOWN ||
                           sentence->total == TOTAL_LOST_WRITES;
    const bool is_counted =
        sentence->subject_count > NAME_LIST_FEW ||
        (sentence->subject_count > 1 && sentence->predicate == NULL && sentence->joined_count == 1);
    if (is_counted && sentence->traits.harm > HARM_NONE && !(has_table && writer->has_outages)) {
        append(writer, &writer->out.details, "",
               arena_print(writer->arena, "%s; those affected are %s", sentence->gist.text,
                           sentence->whom));
    }
}

static enum weight weight_of(const struct writer *writer, const struct account_line *line)
{
    const struct sentence *sentence = line->sentence;
    if (is_decisive(writer, line) || sentence->entry == 0 ||
        (is_loss_of_service(writer, line) && !writer->has_worst_harm)) {
        return WEIGHT_FIXED;
    }
    if (is_grave(sentence) || line->heading == HEADING_FAULTS || line->heading == HEADING_CLIENTS ||
        is_result_of_order(writer, line)) {
        return WEIGHT_GREAT;
    }
    return sentence->rank.kind != HARM_KIND_NONE || sentence->is_caveat ? WEIGHT_SMALL
                                                                        : WEIGHT_MINOR;
}

/* Returns the short form of a sentence. If there is room in the line, it keeps the fault that the
 * sentence names, because that fault has no line of its own, or else the start of its harm. */
static const char *gist_of(const struct writer *writer, const char *lead,
                           const struct sentence *sentence)
{
    const size_t room = REPORT_COLUMNS - strlen(report_verdict_word(writer->result->verdict)) - 2;
    const char *gist = arena_print(writer->arena, "%s%s", lead, sentence->gist.text);
    if (sentence->fault_words != NULL && sentence->joined_count == 1) {
        const char *longer =
            arena_print(writer->arena, "%s because %s", gist, sentence->fault_words);
        if (strlen(longer) <= room) {
            return longer;
        }
    }

    if (sentence->began_at == SIM_NEVER || sentence->joined_count > 1 || is_grave(sentence)) {
        return gist;
    }
    char from[REPORT_FIGURE_BYTES];
    const char *longer = arena_print(writer->arena, "%s from %s", gist,
                                     report_when(writer->result, sentence->began_at, from));
    return strlen(longer) <= room ? longer : gist;
}

static void place(struct writer *writer, uint32_t index)
{
    const struct account_line *line = &writer->account->lines[index];
    const struct sentence *sentence = line->sentence;
    struct report_text clauses = {0};
    writer->is_placed[index] = true;
    writer->has_harm |=
        sentence != NULL && (sentence->traits.harm > HARM_AT_RISK || sentence->is_caveat);
    if (sentence != NULL &&
        (writer->lead == NULL || (is_grave(sentence) && sentence < writer->lead))) {
        writer->lead = sentence;
    }

    if (sentence != NULL && sentence->predicate != NULL &&
        writer->account->sentences.will_be_joined) {
        add_other_harms(writer, &clauses, sentence);
    }
    if (sentence != NULL && sentence->named_fault != SIM_NONE) {
        writer->is_named[sentence->named_fault] = true;
    }

    const char *lead = "";
    if (is_caveat(writer, line)) {
        const bool needs_mark = !writer->has_caveat && writer->result->verdict == RUN_PASS;
        lead = caveat_lead(writer, needs_mark ? "caveat: " : "");
        writer->has_caveat = true;
    }
    if (sentence != NULL && writer->account->sentences.will_be_joined) {
        writer->entries[writer->out.paragraph.count] = (struct entry){
            .weight = weight_of(writer, line),
            .gist = gist_of(writer, lead, sentence),
            .clauses = arena_print(writer->arena, "%s%s",
                                   sentence->gist_reason != NULL ? sentence->gist_reason : "",
                                   clauses.bytes),
            .detail = line->text};
        writer->has_worst_harm |= is_loss_of_service(writer, line);
        add_names(writer, sentence);
    }
    append(writer, &writer->out.paragraph, lead,
           arena_print(writer->arena, "%s%s", line->text, clauses.bytes));
}

static void place_in_order(struct writer *writer, line_test *test)
{
    for (uint32_t i = 0; i < writer->account->count; i++) {
        if (!writer->is_placed[i] && test(writer, &writer->account->lines[i])) {
            place(writer, i);
        }
    }
}

static void place_worst_first(struct writer *writer, line_test *test)
{
    const struct sentences *all = &writer->account->sentences;
    for (uint32_t index = 0; index < all->count; index++) {
        const struct sentence *each = &all->items[index];
        if (each->is_listed && !writer->is_placed[each->line] &&
            test(writer, &writer->account->lines[each->line])) {
            place(writer, each->line);
        }
    }
}

/* ---- faults (O3) ---- */

static bool has_faults(const struct run_result *result)
{
    for (uint32_t i = result->scenario->state_item_count; i < result->scenario->item_count; i++) {
        if (item_role_of(&result->scenario->timeline[i]) == ITEM_BREAKS &&
            judge_action_start(result->judge, i) != SIM_NEVER) {
            return true;
        }
    }
    return false;
}

/* Returns what a fault did. Unlike its gist, that is the same for equal faults at different times. */
static const char *effect_of(const struct writer *writer, const struct sentence *fault)
{
    const struct scenario *scenario = writer->result->scenario;
    if (fault->joined_count > 1) {
        return fault->text;
    }
    if (scenario->timeline[fault->item_index].kind != SCENARIO_FAULT) {
        return fault->gist.text;
    }
    struct report_text text = {0};
    (void)report_add_fault_outcome(&text, writer->result, fault->item_index);
    return arena_print(writer->arena, "%s", text.bytes);
}

/* Adds one sentence for the faults in these lines. Their own sentences become details. */
static void sum_up_faults(struct writer *writer, const uint32_t *lines, uint32_t count)
{
    struct {
        const char *text;
        bool is_repeated;
    } effects[FAULTS_NAMED] = {0};
    uint32_t named = 0;
    bool has_others = false;
    for (uint32_t i = 0; i < count; i++) {
        const char *effect = effect_of(writer, writer->account->lines[lines[i]].sentence);
        uint32_t at = 0;
        while (at < named && strcmp(effects[at].text, effect) != 0) {
            at++;
        }
        if (at < named) {
            effects[at].is_repeated = true;
        } else if (named < FAULTS_NAMED) {
            effects[named++].text = effect;
        } else {
            has_others = true;
        }
    }

    struct report_text text = {0};
    for (uint32_t i = 0; i < named; i++) {
        report_add(&text, "%s%s%s", i > 0 ? "; " : "", effects[i].text,
                   effects[i].is_repeated ? " (repeatedly)" : "");
    }
    report_add(&text, "%s", has_others ? "; the details have further faults" : "");
    append(writer, &writer->out.paragraph, "", text.bytes);
}

static void place_faults(struct writer *writer)
{
    const struct account *account = writer->account;
    uint32_t *lines = arena_alloc(writer->arena, account->count * sizeof *lines);
    uint32_t count = 0;
    for (uint32_t i = 0; i < account->count; i++) {
        if (!writer->is_placed[i] && is_unnamed_fault(writer, &account->lines[i])) {
            lines[count++] = i;
        }
    }
    if (count > ACCOUNT_FEW_FAULTS) {
        sum_up_faults(writer, lines, count);
        return;
    }

    for (uint32_t i = 0; i < count; i++) {
        const struct sentence *fault = account->lines[lines[i]].sentence;
        if (strlen(fault->text) > FAULT_COLUMNS && fault->joined_count == 1 &&
            strcmp(fault->gist.text, fault->text) != 0) {
            append(writer, &writer->out.paragraph, "", fault->gist.text);
        } else {
            place(writer, lines[i]);
        }
    }
}

/* ---- caveats (O2) ---- */

/* Returns whether the caveat belongs in the line `model`. What the scenario leaves out of the real
 * cluster does so if the paragraph has a caveat about the run, or if the list is long. */
static bool is_about_model(const struct writer *writer, const struct verdict_result *caveat,
                           bool is_long)
{
    const enum caveat_kind kind = caveat_kind_of(caveat->name);
    return kind == CAVEAT_GUESS || kind == CAVEAT_DIFFERENCE ||
           (kind == CAVEAT_LEFT_OUT && (writer->has_caveat || is_long));
}

/* Returns whether the caveats about what the scenario leaves out would fill more than two lines. */
static bool leaves_much_out(const struct verdict_list *all)
{
    size_t length = 0;
    for (const struct verdict_result *each = caveats_next(all, NULL); each != NULL;
         each = caveats_next(all, each)) {
        length += caveat_kind_of(each->name) == CAVEAT_LEFT_OUT ? strlen(each->reason) : 0;
    }
    return length > 2 * FAULT_COLUMNS;
}

/* Appends the open caveats of a list as one line. */
static void append_caveats(struct writer *writer, struct opening_lines *lines,
                           const struct verdict_list *list)
{
    struct report_text text = {0};
    const uint32_t count = caveats_describe(&text, list, REPORT_CAVEATS_TOLD);
    const char *lead = count == 1 ? "caveat: " : "caveats: ";
    if (count == 0) {
        return;
    }
    if (lines == &writer->out.paragraph) {
        struct report_text first = {0};
        (void)caveats_describe(&first, list, 1);
        const char *own_lead = caveat_lead(writer, lead);
        writer->entries[lines->count] =
            (struct entry){.weight = WEIGHT_SMALL,
                           .gist = arena_print(writer->arena, "%s%s", own_lead, first.bytes),
                           .detail = arena_print(writer->arena, "%s%s", lead, text.bytes)};
        lead = own_lead;
    }
    append(writer, lines, lead, text.bytes);
}

/* Places the caveats that no sentence tells. */
static void place_caveats(struct writer *writer)
{
    const struct verdict_list *all = &writer->result->results;
    struct verdict_list of_run = {0};
    struct verdict_list of_model = {0};
    const bool is_strict = caveats_decide(all) && !caveats_object(all);
    const bool is_long = leaves_much_out(all) && !is_strict;
    for (const struct verdict_result *each = caveats_next(all, NULL); each != NULL;
         each = caveats_next(all, each)) {
        if (caveats_object(all) && caveat_class_of(each) == caveat_class_of(verdict_decider(all))) {
            continue; /* The first sentence has it. */
        }
        if (is_about_model(writer, each, is_long) && !is_strict) {
            verdict_add(&of_model, *each, each->name, each->reason);
        } else if (!account_tells_caveat(writer->account, each)) {
            verdict_add(&of_run, *each, each->name, each->reason);
        }
    }

    struct opening *out = &writer->out;
    append_caveats(writer, report_caveats_lead(all) ? &out->paragraph : &out->details, &of_run);
    if (is_long && report_caveats_lead(all) && !writer->has_caveat && of_run.count == 0) {
        append(writer, &out->paragraph, caveat_lead(writer, "caveat: "),
               "the scenario leaves out parts of the real cluster (see `model`)");
    }
    append_caveats(writer, &out->model, &of_model);
    verdict_list_close(&of_run);
    verdict_list_close(&of_model);
}

static void place_each_caveat(struct writer *writer)
{
    const struct verdict_list *all = &writer->result->results;
    for (const struct verdict_result *each = caveats_next(all, NULL); each != NULL;
         each = caveats_next(all, each)) {
        append(writer, &writer->out.paragraph, caveat_lead(writer, "caveat: "), each->reason);
    }
}

/* ---- the length of the paragraph (O5) ---- */

static uint32_t lines_of(const struct writer *writer, const char *text)
{
    const uint32_t indent = (uint32_t)strlen(report_verdict_word(writer->result->verdict)) + 2;
    char *wrapped = NULL;
    size_t length = 0;
    FILE *stream = open_memstream(&wrapped, &length);
    SIM_ASSERT(stream != NULL);
    report_wrap(stream, indent, indent + 2, text);
    (void)fclose(stream);

    uint32_t lines = 0;
    for (size_t i = 0; i < length; i++) {
        lines += wrapped[i] == '\n';
    }
    free(wrapped);
    return lines;
}

/* What remains of an entry that is cut. */
enum remains { GIST_AND_CLAUSES, GIST, NOTHING };

/* Cuts the entries that weigh no more than `weight`, from the last one to the second, until the
 * paragraph has at most `wanted` lines. Returns how many lines it has then. */
static uint32_t cut_down(struct writer *writer, uint32_t lines, uint32_t wanted, enum weight weight,
                         enum remains remains)
{
    for (uint32_t i = writer->out.paragraph.count - 1; i > 0 && lines > wanted; i--) {
        const char **text = &writer->out.paragraph.texts[i];
        struct entry *entry = &writer->entries[i];
        if (*text == NULL || entry->weight < weight) {
            continue;
        }
        const char *rest = remains != NOTHING ? entry->gist : NULL;
        if (remains == GIST_AND_CLAUSES && entry->clauses != NULL) {
            rest = arena_print(writer->arena, "%s%s", rest, entry->clauses);
        }

        const uint32_t before = lines_of(writer, *text);
        const uint32_t after = rest != NULL ? lines_of(writer, rest) : 0;
        if (after < before) {
            *text = rest;
            entry->is_cut = true;
            lines -= before - after;
        }
    }
    return lines;
}

static void shorten(struct writer *writer)
{
    struct opening_lines *paragraph = &writer->out.paragraph;
    uint32_t lines = 0;
    for (uint32_t i = 0; i < paragraph->count; i++) {
        lines += lines_of(writer, paragraph->texts[i]);
    }

    lines = cut_down(writer, lines, LINES_USUAL, WEIGHT_MINOR, NOTHING);
    lines = cut_down(writer, lines, LINES_USUAL, WEIGHT_SMALL, GIST_AND_CLAUSES);
    lines = cut_down(writer, lines, LINES_MAX, WEIGHT_SMALL, GIST);
    lines = cut_down(writer, lines, LINES_MAX, WEIGHT_GREAT, GIST);
    const bool is_too_long = lines > LINES_MAX;
    if (is_too_long) {
        (void)cut_down(writer, lines, LINES_MAX - 1, WEIGHT_GREAT, NOTHING);
    }

    uint32_t kept = 0;
    for (uint32_t i = 0; i < paragraph->count; i++) {
        if (writer->entries[i].is_cut) {
            append(writer, &writer->out.details, "", writer->entries[i].detail);
        }
        if (paragraph->texts[i] != NULL) {
            paragraph->texts[kept++] = paragraph->texts[i];
        }
    }
    paragraph->count = kept;
    if (is_too_long) {
        append(writer, paragraph, "", "more happened, as the details below tell");
    }
}

/* ---- the whole ---- */

static void write_in_full(struct writer *writer)
{
    if (report_caveats_lead(&writer->result->results)) {
        place_each_caveat(writer);
        place_in_order(writer, is_any);
    } else {
        place_in_order(writer, is_any);
        place_each_caveat(writer);
    }
}

static void write_briefly(struct writer *writer)
{
    place_in_order(writer, is_decisive);
    place_worst_first(writer, is_entry);
    place_worst_first(writer, is_loss_of_service);
    place_worst_first(writer, is_caveat);
    place_caveats(writer);
    if (writer->has_faults) {
        place_worst_first(writer, is_direct_harm);
        place_worst_first(writer, is_harm);
    }
    place_in_order(writer, is_result);
    place_in_order(writer, is_harm);

    if (writer->out.paragraph.count == 0 && writer->account->is_undisturbed) {
        append(writer, &writer->out.paragraph, "", "no VM was interrupted for a second or more");
    }
    place_faults(writer);
    if (writer->out.paragraph.count == 0) {
        place(writer, 0);
    }
    shorten(writer);

    for (uint32_t i = 0; i < writer->account->count; i++) {
        const struct account_line *line = &writer->account->lines[i];
        if (!writer->is_placed[i]) {
            append(writer, &writer->out.details, "", line->text);
        }
    }
}

static struct writer writer_of(struct account *account)
{
    const struct run_result *result = account->result;
    struct arena *arena = &account->sentences.arena;
    const size_t count = (2 * (size_t)account->count) + result->results.count + OWN_LINES;
    const size_t bytes = count * sizeof(char *);
    return (struct writer){
        .account = account,
        .result = result,
        .arena = arena,
        .out = {.paragraph.texts = (const char **)arena_alloc(arena, bytes),
                .details.texts = (const char **)arena_alloc(arena, bytes),
                .model.texts = (const char **)arena_alloc(arena, bytes)},
        .entries = arena_alloc(arena, count * sizeof(struct entry)),
        .is_placed = arena_alloc(arena, account->count * sizeof(bool)),
        .is_named = arena_alloc(arena, (result->scenario->item_count + 1) * sizeof(bool)),
        .has_faults = has_faults(result),
        .has_outages = report_outage_count(result) > 0,
    };
}

const char *opening_lead(struct account *account)
{
    struct writer writer = writer_of(account);
    write_briefly(&writer);
    if (account->lines[0].heading == HEADING_ALARM || writer.lead == NULL) {
        return account->lines[0].text;
    }
    return writer.lead->text;
}

struct opening opening_of(struct account *account)
{
    const struct run_result *result = account->result;
    struct writer writer = writer_of(account);
    if (caveats_object(&result->results)) {
        append(&writer, &writer.out.paragraph, "", settling_reason(result).bytes);
    } else if (caveats_decide(&result->results)) {
        append(&writer, &writer.out.paragraph, "",
               "no check failed, but `strict` allows no caveat; mend each, or add:");
        writer.out.acceptance =
            arena_print(writer.arena, "%s", report_caveats_acceptance(&result->results).bytes);
    }
    if (result->verbose) {
        write_in_full(&writer);
    } else {
        write_briefly(&writer);
    }
    return writer.out;
}
