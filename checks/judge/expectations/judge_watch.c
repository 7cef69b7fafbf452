/* Watched conditions: when they are evaluated, and who is told. */
#include "checks/judge/judge_private.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

/* ---- watching --------------------------------------------------------------------------------------------------------------- */

void judge_number_parts(struct judge *judge)
{
    for (uint32_t kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        judge->part_base[kind] = judge->part_count;
        judge->part_count += scenario_part_count(judge->scenario, (enum scenario_part_kind)kind);
        judge->part_count += kind == SCENARIO_ACTION ? judge->scenario->item_room : 0;
    }
    judge->readers = calloc(judge->part_count + 1, sizeof *judge->readers);
    SIM_ASSERT(judge->readers != NULL);
}

static struct judge_readers *readers_of(const struct judge *judge, struct scenario_part part)
{
    SIM_ASSERT(part.kind != SCENARIO_NO_PART);
    uint32_t number = judge->part_base[part.kind] + part.index;
    SIM_ASSERT(number < judge->part_count);
    return &judge->readers[number];
}

static void add_reader(struct judge_watch_entry *watch, struct scenario_part part,
                       uint32_t quantifier, uint32_t index)
{
    struct judge_readers *readers = readers_of(watch->judge, part);
    struct judge_reader reader = {watch, quantifier, index};
    if (quantifier == SIM_NONE && readers->count > 0 &&
        readers->items[readers->count - 1].watch == watch) {
        return; /* the watch stands there already */
    }
    if (readers->count == readers->capacity) {
        readers->capacity = readers->capacity == 0 ? 2 : readers->capacity * 2;
        readers->items = realloc(readers->items, readers->capacity * sizeof *readers->items);
        SIM_ASSERT(readers->items != NULL);
    }
    readers->items[readers->count++] = reader;
}

/* Quantifiers first: a part that is read both ways then has the entry that a memory needs. */
static void add_readers(struct judge_watch_entry *watch)
{
    const struct expression *expression = watch->expression;
    for (uint32_t i = 0; i < expression->quantifier_count; i++) {
        const struct expression_quantifier *quantifier = &expression->quantifiers[i];
        for (uint32_t j = 0; j < quantifier->part_count; j++) {
            add_reader(watch, quantifier->parts[j], i, j);
        }
    }
    for (uint32_t i = 0; i < expression->reference_count; i++) {
        if (expression->references[i].rows == NULL) {
            add_reader(watch, expression->references[i].part, SIM_NONE, 0);
        }
    }
}

/* Whether a value that it reads grows with time alone. */
static bool reads_time(const struct expression *expression)
{
    for (uint32_t i = 0; i < expression->reference_count; i++) {
        const struct expression_reference *reference = &expression->references[i];
        uint32_t rows =
            reference->rows == NULL ? 0 : expression->quantifiers[reference->quantifier].part_count;
        bool grows = reference->property->grows;
        for (uint32_t j = 0; j < rows && !grows; j++) {
            grows = reference->rows[j]->grows;
        }
        if (grows) {
            return true;
        }
    }
    return false;
}

static uint32_t count_unstarted(const struct judge *judge)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        count += !judge->scenario->vms[i].running && judge->vms[i].node == SIM_NONE;
    }
    return count;
}

static void narrow(struct judge_watch_entry *watch)
{
    expression_memory_free(watch->memory);
    arena_close(&watch->arena);
    arena_init(&watch->arena);
    watch->meant = judge_without_idle(watch->judge, watch->expression, &watch->arena);
    watch->unstarted = count_unstarted(watch->judge);
    watch->memory = expression_memory_new(watch->meant);
}

static void forget(const struct judge_reader *reader, struct scenario_part part)
{
    const struct expression_quantifier *all =
        &reader->watch->meant->quantifiers[reader->quantifier];
    /* Parts that were left out have moved it forward. */
    for (uint32_t i = reader->index + 1; i-- > 0;) {
        if (i < all->part_count && all->parts[i].kind == part.kind &&
            all->parts[i].index == part.index) {
            expression_memory_forget(reader->watch->memory, reader->quantifier, i);
            return;
        }
    }
}

static void evaluate(struct judge_watch_entry *watch)
{
    if (watch->may_have_started && count_unstarted(watch->judge) != watch->unstarted) {
        narrow(watch);
    }
    watch->may_have_started = false;
    enum truth truth =
        expression_evaluate_again(watch->meant, watch->memory, judge_resolve, watch->judge);
    if (truth != watch->was) {
        watch->was = truth;
        watch->changed(watch->context, truth);
    }
}

/* Into the list of those that are due, in the order of their numbers. */
static void set_due(struct judge *judge, struct judge_watch_entry *watch)
{
    uint32_t at = judge->due_count++;
    SIM_ASSERT(judge->due_count <= judge->watch_count);
    while (at > 0 && judge->due[at - 1]->number > watch->number) {
        judge->due[at] = judge->due[at - 1];
        at--;
    }
    judge->due[at] = watch;
    watch->due = true;
}

void judge_changed(struct judge *judge, struct scenario_part part)
{
    const struct judge_readers *readers = readers_of(judge, part);
    for (uint32_t i = 0; i < readers->count; i++) {
        const struct judge_reader *reader = &readers->items[i];
        if (reader->quantifier != SIM_NONE && reader->watch->memory != NULL) {
            forget(reader, part);
        }
        reader->watch->may_have_started |= reader->watch->unstarted > 0 &&
                                           part.kind == SCENARIO_VM &&
                                           !judge->scenario->vms[part.index].running;
        if (!reader->watch->due) {
            set_due(judge, reader->watch);
        }
    }
}

void judge_evaluate_changed(struct judge *judge)
{
    uint32_t count = judge->due_count;
    judge->due_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        judge->due[i]->due = false;
        evaluate(judge->due[i]);
    }
    SIM_ASSERT(judge->due_count == 0);
}

void judge_evaluate_part(struct judge *judge, struct scenario_part part)
{
    const struct judge_readers *readers = readers_of(judge, part);
    for (uint32_t i = 0; i < readers->count; i++) {
        if (i == 0 || readers->items[i].watch != readers->items[i - 1].watch) {
            evaluate(readers->items[i].watch);
        }
    }
}

/* The next instant after now at which a value that counts from `since` reaches one of the
 * expression's times, or a nanosecond more. */
static void next_instant(const struct judge *judge, const struct expression_node *node,
                         sim_time since, sim_time *next)
{
    if (node == NULL || since == SIM_NEVER) {
        return;
    }
    next_instant(judge, node->left, since, next);
    next_instant(judge, node->right, since, next);
    if (node->op != EXPRESSION_CONSTANT || node->type != EXPRESSION_QUANTITY ||
        node->unit != QUANTITY_TIME || node->value > SIM_NEVER - 2 - since) {
        return;
    }
    for (sim_time at = since + node->value; at <= since + node->value + 1; at++) {
        if (at > judge->now && at < *next) {
            *next = at;
        }
    }
}

/* The same for the growing properties of features that a reference reads. */
static void next_of_features(const struct judge *judge, const struct expression *expression,
                             const struct expression_reference *reference, sim_time *next)
{
    const struct expression_quantifier *all =
        reference->rows != NULL ? &expression->quantifiers[reference->quantifier] : NULL;
    for (uint32_t i = 0; i < (all != NULL ? all->part_count : 1); i++) {
        const struct property_row *row = all != NULL ? reference->rows[i] : reference->property;
        if (row->grows && row->set != NULL) {
            sim_time since =
                row->set->since(judge, all != NULL ? all->parts[i] : reference->part, row);
            if (row->words == NULL) {
                next_instant(judge, expression->root, since, next);
            } else if (since > judge->now && since < *next) {
                *next = since; /* for a value in words, that is when it changes */
            }
        }
    }
}

/* When time alone may next change its truth. */
static sim_time next_look(const struct judge_watch_entry *watch)
{
    sim_time next = SIM_NEVER;
    const struct judge *judge = watch->judge;
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        next_instant(judge, watch->expression->root, judge->vms[i].still_since, &next);
    }
    for (uint32_t i = 0; i < watch->expression->reference_count; i++) {
        next_of_features(judge, watch->expression, &watch->expression->references[i], &next);
    }
    return next;
}

static void arm_probe(struct judge *judge)
{
    sim_time before = judge->probe_due;
    judge->probe_due = reads_time(judge->probe->expression) ? next_look(judge->probe) : SIM_NEVER;
    if (judge->probe_due < before) {
        judge->probe->changed(judge->probe->context, judge->probe->was);
    }
}

static void arm(struct judge_watch_entry *watch)
{
    if (watch == watch->judge->probe) {
        arm_probe(watch->judge);
    }
    if (watch->event == SIM_NONE) {
        return;
    }
    sim_time next = next_look(watch);
    if (next != SIM_NEVER) {
        sim_event_arm(watch->judge->sim, watch->event, next);
    } else {
        sim_event_cancel(watch->judge->sim, watch->event);
    }
}

static void on_time(void *context)
{
    struct judge_watch_entry *watch = context;
    watch->judge->now = sim_now(watch->judge->sim);
    watch->judge->cause = 0;
    evaluate(watch);
    arm(watch);
}

void judge_time_passes(struct judge *judge, struct scenario_part part)
{
    const struct judge_readers *readers = readers_of(judge, part);
    for (uint32_t i = 0; i < readers->count; i++) {
        if (i == 0 || readers->items[i].watch != readers->items[i - 1].watch) {
            arm(readers->items[i].watch);
        }
    }
}

struct judge_watch_entry *judge_watch_records(struct judge *judge,
                                              const struct expression *expression,
                                              void (*changed)(void *context, enum truth truth),
                                              void *context)
{
    struct judge_watch_entry *watch = calloc(1, sizeof *watch);
    SIM_ASSERT(watch != NULL);
    watch->judge = judge;
    watch->number = judge->watch_count;
    watch->expression = watch->meant = expression;
    watch->memory = expression_memory_new(expression);
    watch->changed = changed;
    watch->context = context;
    watch->was = TRUTH_UNKNOWN;
    watch->event = SIM_NONE;
    if (judge->watch_count == judge->watch_capacity) {
        judge->watch_capacity = judge->watch_capacity == 0 ? 16 : judge->watch_capacity * 2;
        judge->watches = realloc(judge->watches, judge->watch_capacity * sizeof *judge->watches);
        judge->due = realloc(judge->due, judge->watch_capacity * sizeof *judge->due);
        SIM_ASSERT(judge->watches != NULL);
        SIM_ASSERT(judge->due != NULL);
    }
    judge->watches[judge->watch_count++] = watch;
    add_readers(watch);
    evaluate(watch);
    return watch;
}

void judge_watch(struct judge *judge, const struct expression *expression,
                 void (*changed)(void *context, enum truth truth), void *context)
{
    struct judge_watch_entry *watch = judge_watch_records(judge, expression, changed, context);
    if (judge->sim != NULL && reads_time(expression)) {
        watch->event = sim_event_new(judge->sim, judge->origin, on_time, watch);
    }
}

void judge_watch_expected(struct judge *judge, const struct expression *expression,
                          void (*changed)(void *context, enum truth truth), void *context)
{
    judge_watch(judge, expression, changed, context);
    narrow(judge->watches[judge->watch_count - 1]);
}

void judge_probe_begin(struct judge *judge, const struct expression *expression,
                       void (*changed)(void *context, enum truth truth), void *context)
{
    SIM_ASSERT(judge->probe == NULL);
    judge->probe = judge_watch_records(judge, expression, changed, context);
    judge->probe_due = 0;
    arm_probe(judge);
}

sim_time judge_probe_due(const struct judge *judge)
{
    return judge->probe != NULL ? judge->probe_due : SIM_NEVER;
}

void judge_probe_look(struct judge *judge)
{
    if (judge->now >= judge_probe_due(judge)) {
        evaluate(judge->probe);
        arm_probe(judge);
    }
}

static void drop_probe_reader(struct judge *judge, struct scenario_part part)
{
    struct judge_readers *readers = readers_of(judge, part);
    while (readers->count > 0 && readers->items[readers->count - 1].watch == judge->probe) {
        readers->count--;
    }
}

void judge_probe_end(struct judge *judge)
{
    const struct expression *expression = judge->probe->expression;
    SIM_ASSERT(judge->probe == judge->watches[judge->watch_count - 1]);
    SIM_ASSERT(!judge->probe->due);
    for (uint32_t i = 0; i < expression->quantifier_count; i++) {
        for (uint32_t j = 0; j < expression->quantifiers[i].part_count; j++) {
            drop_probe_reader(judge, expression->quantifiers[i].parts[j]);
        }
    }
    for (uint32_t i = 0; i < expression->reference_count; i++) {
        drop_probe_reader(judge, expression->references[i].part);
    }
    judge->watch_count--;
    expression_memory_free(judge->probe->memory);
    free(judge->probe);
    judge->probe = NULL;
}

void judge_free_watches(struct judge *judge)
{
    for (uint32_t i = 0; i < judge->watch_count; i++) {
        struct judge_watch_entry *watch = judge->watches[i];
        if (watch->event != SIM_NONE) {
            sim_event_free(judge->sim, watch->event);
        }
        expression_memory_free(watch->memory);
        arena_close(&watch->arena);
        free(watch);
    }
    for (uint32_t i = 0; i < judge->part_count; i++) {
        if (judge->readers[i].items != NULL) { /* the room for more items stays untouched */
            free(judge->readers[i].items);
            judge->readers[i] = (struct judge_readers){.items = NULL};
        }
    }
    free(judge->watches);
    free(judge->due);
    judge->watches = judge->due = NULL;
    judge->watch_count = judge->watch_capacity = judge->due_count = 0;
}
