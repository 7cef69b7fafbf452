/* report/summary/harm_list.c - turns harmful intervals and failed orders into ranked entries. */
#include "report/summary/harm_list.h"

#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/disturbance.h"
#include "checks/verdict/caveats/lack_caveats.h"
#include "checks/verdict/orders.h"
#include "language/timeline/scenario_timeline.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* An entry that has no place yet, and the index of its sentence or SIM_NONE. */
struct draft {
    struct harm_entry entry;
    uint32_t sentence;
};

struct builder {
    const struct teller *teller;
    const struct uncovered *uncovered;
    struct arena *arena;
    struct draft *drafts;
    uint32_t count;
};

/* ---- sizes ---- */

enum harm harm_of_lack(const struct lack_interval *lack)
{
    if (lack->lack == LACK_RUNNING) {
        return lack->has_ended ? HARM_INTERRUPTION : HARM_STILL_DOWN;
    }
    switch (uncovered_caveat_of(lack)) {
    case CAVEAT_DATA_LOSS:
    case CAVEAT_SPLIT_BRAIN:
        return HARM_LOST_DATA;
    case CAVEAT_STILL_DOWN:
        return HARM_STILL_DOWN;
    case CAVEAT_OUTAGE:
        return HARM_INTERRUPTION;
    case CAVEAT_UNPROTECTED:
        return HARM_UNPROTECTED;
    default:
        return lack->cause.reason == BY_DISK_LEFT_BEHIND ? HARM_LOST_DATA : HARM_WAIT;
    }
}

/* Returns the size that a sentence's traits stand for. A step that is stuck, and a move that was
 * missed without failing, come behind all entries of their kinds. */
static struct harm_size size_of(enum harm harm, int64_t amount)
{
    const enum harm_unit time = amount > 0 ? HARM_UNIT_NS : HARM_UNIT_NONE;
    switch (harm) {
    case HARM_LOST_DATA:
        return (struct harm_size){HARM_KIND_LOST_DATA, time, amount, false};
    case HARM_STILL_DOWN:
        return (struct harm_size){HARM_KIND_STILL_DOWN, HARM_UNIT_PARTS, max_i64(amount, 1), true};
    case HARM_STUCK:
        return (struct harm_size){.kind = HARM_KIND_STILL_DOWN};
    case HARM_INTERRUPTION:
        return (struct harm_size){HARM_KIND_OUTAGE, time, amount, false};
    case HARM_MISSED_MOVE:
        return (struct harm_size){.kind = HARM_KIND_FAILED_ORDER};
    case HARM_WAIT:
        return (struct harm_size){HARM_KIND_WAIT, time, amount, false};
    case HARM_UNPROTECTED:
        return (struct harm_size){HARM_KIND_LOST_PROTECTION, time, amount, true};
    default:
        return (struct harm_size){0};
    }
}

struct harm_size harm_size_of_lack(const struct lack_interval *lack)
{
    const enum harm harm = harm_of_lack(lack);
    if (harm == HARM_STILL_DOWN) {
        return size_of(harm, 1);
    }

    /* Clients wait for the whole of a gap, and not only while the VM runs. */
    const bool is_gap = lack->lack == LACK_REACHABILITY;
    struct harm_size size = size_of(harm, is_gap ? lack->until - lack->from : lack->amount);
    size.is_open = !lack->has_ended;
    if (lack->cause.reason == BY_DISK_LEFT_BEHIND) {
        size.unit = HARM_UNIT_NONE;
    } else if (size.amount > 0 || lack->lack == LACK_RUNNING) {
        size.unit = harm_unit_of(lack->cause.reason);
    }
    return size;
}

static struct harm_size size_of_sentence(const struct sentence *sentence)
{
    enum harm harm = sentence->traits.harm;
    if (sentence->is_ordered || sentence->is_brief) {
        harm = sentence->is_ordered ? HARM_UNPROTECTED : HARM_WAIT;
    }

    /* Real software counts its losses in units of its own. */
    struct harm_size size = size_of(harm, sentence->traits.size);
    if (harm == HARM_LOST_DATA && !sentence->is_recorded) {
        size.unit = HARM_UNIT_NONE;
    }
    return size;
}

/* ---- what all entries have ---- */

static struct harm_entry *add(struct builder *builder, uint32_t sentence, struct harm_size size,
                              const char *summary)
{
    struct draft *draft = &builder->drafts[builder->count++];
    const char *text =
        sentence != SIM_NONE ? builder->teller->sentences->items[sentence].text : summary;
    *draft = (struct draft){{.size = size,
                             .times = 1,
                             .summary = arena_print(builder->arena, "%s", summary),
                             .text = arena_print(builder->arena, "%s", text),
                             .order = SIM_NONE},
                            sentence};
    return &draft->entry;
}

/* Returns the name of a caveat. It has no subject if the run has summed up several. */
static const char *caveat_name(const struct builder *builder, enum caveat_kind kind,
                               const char *subject)
{
    const struct verdict_list *results = &builder->teller->result->results;
    for (const struct verdict_result *each = results->items; each < results->items + results->count;
         each++) {
        if (each->kind == VERDICT_CAVEAT && caveat_kind_of(each->name) == kind &&
            strcmp(caveat_subject(each), subject) == 0) {
            return arena_print(builder->arena, "%s", each->name);
        }
    }
    return caveat_rows[kind].word;
}

bool harm_is_uncovered(const struct uncovered *uncovered, const struct lack_interval *lack)
{
    const struct lack_record open = lack_record_of(&uncovered->open, lack->subject);
    for (uint32_t i = 0; i < open.count; i++) {
        if (open.items[i].cause.reason == lack->cause.reason && open.items[i].from == lack->from) {
            return true;
        }
    }
    return false;
}

/* ---- intervals (L1) ---- */

struct told {
    const struct lack_interval *lack;
    struct harm_size size;
    uint32_t sentence;
    int group; /* It is equal for the lacks that one summary can stand for. */
};

static int by_entry(const void *first, const void *second)
{
    const struct told *a = first;
    const struct told *b = second;
    if (a->sentence != b->sentence) {
        return a->sentence < b->sentence ? -1 : 1;
    }
    if (a->group != b->group) {
        return a->group - b->group;
    }
    const int order = harm_compare(a->size, b->size);
    if (order != 0 || a->lack->amount == b->lack->amount) {
        return order != 0 ? order : (a->lack > b->lack) - (a->lack < b->lack);
    }
    return a->lack->amount > b->lack->amount ? -1 : 1;
}

static struct report_text summary_of(const struct scenario *scenario, const struct told *told,
                                     uint32_t count)
{
    const enum vm_total_kind kind = vm_total_kind_of(told->lack);
    struct report_text text = {0};
    if (kind == TOTAL_NONE) {
        lack_caveats_describe(&text, scenario, told->lack);
        return text;
    }

    struct lack_record lacks = {0};
    for (uint32_t i = 0; i < count; i++) {
        lack_record_add(&lacks, *told[i].lack);
    }
    lack_record_sort(&lacks);
    const struct vm_total total = vm_total_of(&lacks, kind);
    vm_total_add(&text, scenario, &total);
    lack_record_close(&lacks);
    return text;
}

/* Adds the entry of some intervals, of which the worst comes first. */
static void add_intervals(struct builder *builder, const struct told *told, uint32_t count)
{
    const struct scenario *scenario = builder->teller->scenario;
    struct harm_entry *entry =
        add(builder, told->sentence, told->size, summary_of(scenario, told, count).bytes);
    struct lack_interval *worst = arena_alloc(builder->arena, sizeof *worst);
    *worst = *told->lack;
    entry->worst = worst;
    entry->intervals = arena_alloc(builder->arena, count * sizeof *entry->intervals);
    entry->subjects = (const char **)arena_alloc(builder->arena, count * sizeof *entry->subjects);

    for (const struct told *each = told; each < told + count; each++) {
        const char *name = scenario_part_name(scenario, run_service_part(each->lack->subject));
        uint32_t at = 0;
        while (at < entry->subject_count && entry->subjects[at] != name) {
            at++;
        }
        if (at == entry->subject_count) {
            entry->subjects[entry->subject_count++] = name;
        }
        entry->intervals[entry->interval_count++] =
            (uint32_t)(each->lack - builder->uncovered->record.items);
        entry->times += at == 0 && each->lack->from != worst->from;
        entry->size.is_open |= each->size.is_open;
        if (each > told && entry->size.unit != HARM_UNIT_NS) {
            entry->size.amount += each->size.amount;
        }
        if (entry->caveat == NULL && harm_is_uncovered(builder->uncovered, each->lack)) {
            entry->caveat = caveat_name(
                builder, uncovered_kind_in_record(builder->uncovered, each->lack), name);
        }
    }
    if (entry->size.unit == HARM_UNIT_PARTS) {
        entry->size.amount = entry->subject_count;
    }
}

static void add_lacks(struct builder *builder, const uint32_t *told_by)
{
    const struct lack_record *record = &builder->uncovered->record;
    struct told *told = checked_calloc((size_t)record->count + 1, sizeof *told);
    uint32_t count = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        const struct lack_interval *lack = &record->items[i];
        if (told_by[i] != SIM_NONE) {
            const struct harm_size size = harm_size_of_lack(lack);
            const int total = (int)vm_total_kind_of(lack);
            const int sort = total != TOTAL_NONE ? total : TOTAL_KINDS + (int)lack->cause.reason;
            told[count++] =
                (struct told){lack, size, told_by[i], (sort * HARM_KINDS) + (int)size.kind};
        }
    }
    qsort(told, count, sizeof *told, by_entry);

    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count && told[end].sentence == told[first].sentence &&
               told[end].group == told[first].group) {
            end++;
        }
        add_intervals(builder, &told[first], end - first);
    }
    free(told);
}

/* ---- orders (L2) ---- */

/* A command or a workload is a test, and may be expected to fail. */
static bool has_failed(const struct builder *builder, uint32_t item)
{
    const enum scenario_action_kind kind = builder->teller->scenario->timeline[item].kind;
    return kind == SCENARIO_EXEC || kind == SCENARIO_WORKLOAD
               ? builder->uncovered->is_failed_order[item]
               : order_has_failed(builder->teller->judge, item);
}

static uint32_t first_sentence_of(const struct sentences *all, uint32_t item)
{
    for (uint32_t i = 0; i < all->count; i++) {
        if (all->items[i].item != NULL && all->items[i].item_index == item) {
            return i;
        }
    }
    return SIM_NONE;
}

static void add_orders(struct builder *builder)
{
    const struct teller *teller = builder->teller;
    struct harm_entry *entry = NULL;
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        const struct scenario_item *item = &teller->scenario->timeline[i];
        if (!has_failed(builder, i)) {
            continue;
        }

        if (entry != NULL && i - entry->order < item->repetition) {
            entry->size.amount = ++entry->times;
        } else {
            struct report_text summary = {0};
            order_add_failure(&summary, teller->judge, i);
            entry = add(builder, first_sentence_of(teller->sentences, i),
                        (struct harm_size){HARM_KIND_FAILED_ORDER, HARM_UNIT_ORDERS, 1, false},
                        summary.bytes);
            entry->order = i;
        }
        if (builder->uncovered->is_failed_order[i] && !builder->uncovered->is_swept) {
            const bool is_command = item->kind == SCENARIO_EXEC;
            entry->caveat = caveat_name(
                builder,
                disturbance_kind_of(builder->uncovered, i,
                                    is_command ? CAVEAT_FAILED_COMMAND : CAVEAT_FAILED_ORDER),
                item->given);
        }
    }
}

/* ---- other sentences (L3) ---- */

static void add_sentences(struct builder *builder)
{
    const struct scenario *scenario = builder->teller->scenario;
    const struct sentences *all = builder->teller->sentences;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct sentence *each = &all->items[i];
        const struct harm_size size = size_of_sentence(each);
        if (size.kind == HARM_KIND_NONE || size.kind == HARM_KIND_FAILED_ORDER ||
            each->traits.harm == HARM_STUCK || each->is_recorded || each->is_brief ||
            each->topic == TOPIC_TRAFFIC) {
            continue;
        }

        struct harm_entry *entry = add(builder, i, size, each->gist.text);
        const struct scenario_part subject = scenario_find(scenario, each->traits.name);
        if (subject.kind != SCENARIO_NO_PART) {
            entry->subjects = (const char **)arena_alloc(builder->arena, sizeof *entry->subjects);
            entry->subjects[entry->subject_count++] = scenario_part_name(scenario, subject);
        }
    }
}

/* ---- the whole (L4) ---- */

static int by_rank(const void *first, const void *second)
{
    const struct draft *a = first;
    const struct draft *b = second;
    const int order = harm_compare(a->entry.size, b->entry.size);
    if (order != 0 || a->sentence == b->sentence) {
        return order != 0 ? order : strcmp(a->entry.summary, b->entry.summary);
    }
    return a->sentence < b->sentence ? -1 : 1;
}

void harm_list_build(const struct teller *teller, const struct uncovered *uncovered,
                     const uint32_t *told_by)
{
    struct sentences *all = teller->sentences;
    struct harm_list *list = &all->harms;
    const size_t most = (size_t)uncovered->record.count + teller->scenario->item_count + all->count;
    struct builder builder = {.teller = teller,
                              .uncovered = uncovered,
                              .arena = &list->arena,
                              .drafts = checked_calloc(most + 1, sizeof(struct draft))};
    add_lacks(&builder, told_by);
    add_orders(&builder);
    add_sentences(&builder);
    qsort(builder.drafts, builder.count, sizeof *builder.drafts, by_rank);

    for (struct sentence *each = all->items; each < all->items + all->count; each++) {
        if (harm_compare(size_of_sentence(each), each->rank) < 0) {
            each->rank = size_of_sentence(each);
        }
    }
    list->items = arena_alloc(&list->arena, builder.count * sizeof *list->items);
    for (const struct draft *each = builder.drafts; list->count < builder.count; each++) {
        if (each->sentence != SIM_NONE && all->items[each->sentence].entry == SIM_NONE) {
            all->items[each->sentence].entry = list->count;
            all->items[each->sentence].rank = each->entry.size;
        }
        list->items[list->count++] = each->entry;
    }
    free(builder.drafts);
}
