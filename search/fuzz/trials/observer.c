/* search/fuzz/trials/observer.c - turns records and coverage marks into features.
 *
 * States are found by the names of a record's fields, so a new protocol needs no entry here. Each
 * record costs a few look-ups by hash; a feature gets its name only when it is first seen. */
#include "search/fuzz/trials/observer.h"

#include "language/expression/expectation_reads.h"
#include "language/record_names.h"
#include "language/timeline/scenario_timeline.h"
#include "report/report.h"
#include "rt/probes.h"
#include "search/campaign/failure.h"
#include "servers/services/judge_services.h"
#include "servers/templates/judge_templates.h"
#include "servers/workloads/judge_workloads.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define BUCKETS 1024U
/* Repetitions of a recovery count as a feature at each power of two up to this. */
#define DEPTH_MAX 16U
/* The largest value that counts as a state. A larger value is a counter or an identifier,
 * whatever its field is called. */
#define STATE_VALUE_MAX 32
/* A feature's moment is sampled from this many first occurrences, because later occurrences are
 * mostly routine. */
#define MOMENTS_MAX 16U
/* This many first occurrences of a feature are discoveries, which keep a run from settling. */
#define DISCOVERY_COUNT_MAX 2U

/* The names of the fields that hold a state. */
static const char *const state_fields[] = {"state", "step", "phase", "role",    "health", "reason",
                                           "how",   "why",  "rule",  "outcome", "error",  NULL};
/* Each of these records is one recovery. */
static const char *const recovery_records[] = {"cluster.elected",
                                               "cluster.adopted",
                                               "group.boots",
                                               "group.lease-expired",
                                               "lun.taken",
                                               "volume.mounted",
                                               "volume.vm-paused",
                                               "replica.opened",
                                               "replica.log-lost",
                                               "replica.life",
                                               NULL};

/* An entry of the hash table: a feature, or the latest state of one part. */
struct entry {
    struct entry *next;
    uint64_t key, count;
    struct sighting sighting;  /* Unnamed in an entry that only tracks `state`. */
    const struct entry *state; /* The latest state of the part that this entry tracks. */
};

/* Which features a kind of record yields. */
struct record_traits {
    uint32_t fields;      /* A bit for each field of the record that is part of the state. */
    bool has_state_text;  /* The record's text is part of the state too. */
    bool has_transitions; /* Successive states of one part form a transition. */
    bool is_recovery;
};

struct observer {
    struct arena arena;
    const struct scenario *scenario;
    struct recorder *recorder;
    struct record_traits *traits; /* Indexed by the kind of record. */
    sim_time discovered_at;
    struct rt_probe_listener mark_listener;
    struct entry *buckets[BUCKETS];
};

static bool is_among(const char *word, const char *const *words)
{
    while (*words != NULL && strcmp(*words, word) != 0) {
        words++;
    }
    return *words != NULL;
}

/* Mixes `value` into the hash `key`. */
static uint64_t hash_combine(uint64_t key, uint64_t value)
{
    return chance_identifier((struct chance){chance_identifier((struct chance){key}, 0)}, value);
}

static struct entry *find_or_add_entry(struct observer *observer, uint64_t key)
{
    struct entry **link = &observer->buckets[key % BUCKETS];
    while (*link != NULL && (*link)->key != key) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(&observer->arena, sizeof **link);
        (*link)->key = key;
    }
    return *link;
}

/* Returns whether occurrence number `count` of a feature becomes its moment (reservoir
 * sampling). */
static bool is_sampled(const struct observer *observer, uint64_t count, sim_time now)
{
    return count <= MOMENTS_MAX &&
           hash_combine((uint64_t)observer->scenario->seed, (uint64_t)now) % count == 0;
}

/* Counts an occurrence of a feature, may sample it as the feature's moment, and returns the
 * entry. At the first occurrence, the caller must name the entry. */
static struct entry *count_feature(struct observer *observer, enum feature_kind kind, uint64_t key,
                                   uint32_t origin)
{
    const struct sim *sim = recorder_sim(observer->recorder);
    struct entry *entry = find_or_add_entry(observer, hash_combine(key, kind));
    entry->count++;
    if (entry->count <= DISCOVERY_COUNT_MAX) {
        observer->discovered_at = sim_now(sim);
    }
    if (is_sampled(observer, entry->count, sim_now(sim))) {
        const char *path = origin != SIM_NONE ? sim_origin_path(sim, origin) : "";
        entry->sighting.kind = kind;
        entry->sighting.at = sim_now(sim);
        snprintf(entry->sighting.machine, sizeof entry->sighting.machine, "%.*s",
                 (int)strcspn(path, "/"), path);
    }
    return entry;
}

static void set_name(struct entry *entry, const char *name)
{
    snprintf(entry->sighting.name, FEATURE_NAME_BYTES, "%.*s", (int)FEATURE_NAME_BYTES - 1, name);
}

static const char *mark_name(struct arena *arena, const struct rt_probe *mark)
{
    const char *name = arena_print(arena, "%s: %s", mark->file, mark->text);
    return arena_copy(arena, name, strnlen(name, FEATURE_NAME_BYTES - 1));
}

/* Counts a hit of coverage mark `index` as a feature, unless no node is running. */
static void on_mark(void *context, size_t index)
{
    struct observer *observer = context;
    uint32_t origin = sim_running_origin(recorder_sim(observer->recorder));
    if (origin == SIM_NONE) {
        return; /* No node is running: the checks at the end of a run use the same code. */
    }
    struct entry *entry = count_feature(observer, FEATURE_MARK, index, origin);
    if (entry->count == 1) {
        size_t count = 0;
        set_name(entry, mark_name(&observer->arena, &rt_probes_list(&count)[index]));
    }
}

static bool is_state_field(const struct record_traits *traits, const struct record *record,
                           uint32_t field)
{
    return (traits->fields >> field & 1U) != 0 &&
           (uint64_t)record->values[field] <= STATE_VALUE_MAX;
}

/* Returns the feature name for the record's state, such as "volume.access: state=2 reason=1" or
 * "migration.step: stop-copy". */
static const char *state_name(struct observer *observer, const struct record *record)
{
    const struct record_kind *kind = recorder_kind(observer->recorder, record->kind);
    const char *name = arena_print(&observer->arena, "%s:", kind->name);
    char words[FAILURE_TEXT_BYTES] = "";
    for (uint32_t i = 0; i < RECORD_VALUES_MAX; i++) {
        if (is_state_field(&observer->traits[record->kind], record, i)) {
            name = arena_print(&observer->arena, "%s %s=%" PRId64, name, kind->fields[i].name,
                               record->values[i]);
        }
    }
    failure_generalize(observer->scenario,
                       observer->traits[record->kind].has_state_text ? record->text : "", words);
    return arena_print(&observer->arena, "%s%s", name, words);
}

/* Counts the record's state as a feature, and also the transition from the previous state of the
 * same part. */
static void count_state(struct observer *observer, const struct record_traits *traits,
                        const struct record *record)
{
    uint64_t key =
        hash_combine(record->kind, traits->has_state_text ? recorder_name_hash(record->text) : 0);
    for (uint32_t i = 0; i < RECORD_VALUES_MAX; i++) {
        if (is_state_field(traits, record, i)) {
            key = hash_combine(key, (uint64_t)record->values[i]);
        }
    }

    struct entry *state = count_feature(observer, FEATURE_STATE, key, record->origin);
    if (state->count == 1) {
        set_name(state, state_name(observer, record));
    }
    if (!traits->has_transitions) {
        return;
    }

    /* No feature has the kind FEATURE_KINDS, so it sets the keys of parts apart. */
    uint64_t part_key = hash_combine(hash_combine(record->kind, record->origin), FEATURE_KINDS);
    struct entry *part = find_or_add_entry(observer, part_key);
    if (part->state != NULL && part->state != state) {
        struct entry *transition = count_feature(
            observer, FEATURE_TRANSITION, hash_combine(part->state->key, key), record->origin);
        const char *to = strchrnul(state->sighting.name, ' ');
        if (transition->count == 1) {
            set_name(transition,
                     arena_print(&observer->arena, "%s ->%s", part->state->sighting.name, to));
        }
    }
    part->state = state;
}

/* Counts the features of a record: its kind, the repetition of a recovery, and its state. */
static void on_record(void *context, const struct record *record)
{
    struct observer *observer = context;
    const struct record_traits *traits = &observer->traits[record->kind];
    const char *name = recorder_kind(observer->recorder, record->kind)->name;
    struct entry *entry = count_feature(observer, FEATURE_RECORD, record->kind, record->origin);
    uint64_t count = entry->count;
    bool is_power_of_two = (count & (count - 1)) == 0;
    if (count == 1) {
        set_name(entry, name);
    } else if (traits->is_recovery && count <= DEPTH_MAX && is_power_of_two) {
        struct entry *depth = count_feature(observer, FEATURE_DEPTH,
                                            hash_combine(record->kind, count), record->origin);
        set_name(depth, arena_print(&observer->arena, "%s: %" PRIu64 " times", name, count));
    }
    if (traits->fields != 0 || traits->has_state_text) {
        count_state(observer, traits, record);
    }
}

/* Decides, from the names and units of its fields, which features a kind of record yields. */
static struct record_traits classify(const struct record_kind *kind)
{
    static const char *const transition_fields[] = {"state", "step", "phase", NULL};
    const char *text = kind->text != NULL ? kind->text : "";
    struct record_traits traits = {.has_state_text = is_among(text, state_fields),
                                   .has_transitions = is_among(text, transition_fields),
                                   .is_recovery = is_among(kind->name, recovery_records)};
    for (uint32_t i = 0; i < RECORD_VALUES_MAX && kind->fields[i].unit != RECORD_END; i++) {
        if (kind->fields[i].unit == RECORD_FLAG || is_among(kind->fields[i].name, state_fields)) {
            traits.fields |= 1U << i;
            traits.has_transitions |= is_among(kind->fields[i].name, transition_fields);
        }
    }
    return traits;
}

struct observer *observer_new(const struct scenario *scenario, struct recorder *recorder)
{
    struct observer *observer = checked_calloc(1, sizeof *observer);
    arena_init(&observer->arena);
    observer->scenario = scenario;
    observer->recorder = recorder;
    observer->traits =
        arena_alloc(&observer->arena, recorder_kind_count(recorder) * sizeof *observer->traits);
    for (uint32_t i = 0; i < recorder_kind_count(recorder); i++) {
        if (!recorder_kind(recorder, i)->detail) {
            observer->traits[i] = classify(recorder_kind(recorder, i));
            recorder_listen(recorder, i, on_record, observer);
        }
    }
    observer->mark_listener = (struct rt_probe_listener){.reached = on_mark, .context = observer};
    rt_probes_listen(&observer->mark_listener);
    return observer;
}

sim_time observer_last_discovery(const struct observer *observer)
{
    return observer->discovered_at;
}

/* Adds a feature for each expectation that the run left undecided. */
static void add_unreached(struct observer *observer, const struct run_result *result)
{
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        if (expectation.held == TRUTH_UNKNOWN) {
            set_name(count_feature(observer, FEATURE_UNREACHED, i, SIM_NONE),
                     result->scenario->expect[i].text);
        }
    }
}

/* Returns when the assertion was met, or SIM_NEVER. One of the kind GUEST_ALWAYS that was only
 * evaluated counts as reached at time 0. */
static sim_time assertion_reached_at(const struct judge_assertion *assertion)
{
    if (assertion->is_met) {
        return assertion->met_at;
    }
    return assertion->kind == GUEST_ALWAYS && assertion->is_hit ? 0 : SIM_NEVER;
}

/* Writes the guests' assertions as coverage marks. They are taken from the judge, which also
 * knows the assertions reached during the boot. An optional one is written only if it was reached. */
static void write_assertions(const struct run_result *result, FILE *out)
{
    for (const struct judge_assertion *each = judge_assertions(result->judge); each != NULL;
         each = each->next) {
        struct sighting sighting = {.kind = FEATURE_MARK, .at = assertion_reached_at(each)};
        if (!each->is_optional || sighting.at != SIM_NEVER) {
            snprintf(sighting.name, sizeof sighting.name, FEATURE_GUEST_PREFIX "%.200s",
                     each->message);
            snprintf(sighting.machine, sizeof sighting.machine, "%s", each->met_in);
            fwrite(&sighting, sizeof sighting, 1, out);
        }
    }
}

static void add_remark(struct observer *observer, const char *text)
{
    set_name(count_feature(observer, FEATURE_REMARK, recorder_name_hash(text), SIM_NONE), text);
}

/* Adds remarks for a workload's anomalies that neither fail the plan nor are expected, and for an
 * incomplete checkup. */
static void add_workload_remarks(struct observer *observer, const struct run_result *result,
                                 uint32_t item)
{
    static const char *const metrics[] = {"lost", "invented", "duplicated", "vanished"};
    const struct judge_workload *workload = judge_workload(result->judge, item);
    const struct set_check *set = &workload->set;
    const uint32_t counts[] = {set->lost.count, set->invented.count, set->duplicated.count,
                               set->vanished.count};
    const char *name = result->scenario->timeline[item].name;
    for (size_t i = 0; i < ARRAY_LENGTH(counts); i++) {
        const bool is_covered = any_expectation_reads(
            result->scenario, (struct scenario_part){SCENARIO_ACTION, item}, metrics[i]);
        if (counts[i] > 0 && !is_covered && result->verdict != RUN_FAIL) {
            add_remark(observer, arena_print(&observer->arena, "%s: values %s", name, metrics[i]));
        }
    }
    if (workload->checkup.outcome == GUEST_CHECKUP_PARTIAL) {
        add_remark(observer, arena_print(&observer->arena, "%s: not judged: %s", name,
                                         workload->checkup.remark));
    }
}

static void add_ignored_remarks(struct observer *observer, struct judge_ignored ignored)
{
    for (uint32_t i = 0; i < ignored.count; i++) {
        add_remark(observer,
                   arena_print(&observer->arena,
                               "ignored the executable %s, which has no prefix of a command",
                               ignored.paths[i]));
    }
}

void observer_finish(struct observer *observer, const struct run_result *result, FILE *out)
{
    rt_probes_leave(&observer->mark_listener);
    add_unreached(observer, result);
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        add_ignored_remarks(observer, judge_ignored(result->judge, i));
        if (judge_workload(result->judge, i) != NULL) {
            add_workload_remarks(observer, result, i);
        }
    }
    write_assertions(result, out);
    for (uint32_t i = 0; i < BUCKETS; i++) {
        for (const struct entry *entry = observer->buckets[i]; entry != NULL; entry = entry->next) {
            if (entry->count > 0) {
                fwrite(&entry->sighting, sizeof entry->sighting, 1, out);
            }
        }
    }
    arena_close(&observer->arena);
    free(observer);
}

void observer_add_known_features(struct coverage *coverage)
{
    struct arena arena;
    struct record_name record;
    size_t count = 0;
    const struct rt_probe *marks = rt_probes_list(&count);
    arena_init(&arena);
    for (size_t i = 0; i < count; i++) {
        coverage_feature(coverage, FEATURE_MARK, mark_name(&arena, &marks[i]));
    }
    for (uint32_t i = 0; record_names_get(i, &record); i++) {
        coverage_feature(coverage, FEATURE_RECORD, record.name);
    }
    arena_close(&arena);
}
