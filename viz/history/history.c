#include "viz/history/history_book.h"

#include "records/run_records.h"
#include "sim/assert.h"
#include "viz/history/declared_kinds.h"
#include "viz/history/event_sentences.h"
#include "viz/history/event_words.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_mirrors.h"
#include "viz/history/history_replicas.h"
#include "viz/history/history_sites.h"
#include "viz/history/history_volumes.h"
#include "viz/history/step_words.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- kinds by name -------------------------------------------------------------------------------------------------------------------- */

static void take_run(struct history_book *book, const struct record *record)
{
    const struct part_run_fields *said = record_fields(record);
    book->history.scale = said->scale > 1 ? history_u32(said->scale) : 1;
    book->history.scenario_name = history_text(book, record->text);
}

static const struct history_reading run_readings[] = {{"part.run", take_run}, {0}};

uint8_t history_field(const struct record_kind *kind, const char *name)
{
    uint8_t field = 0;
    while (name != NULL && field < RECORD_VALUES_MAX && kind->fields[field].unit != RECORD_END &&
           strcmp(kind->fields[field].name, name) != 0) {
        field++;
    }
    bool found =
        name != NULL && field < RECORD_VALUES_MAX && kind->fields[field].unit != RECORD_END;
    return found ? field : RECORD_VALUES_MAX;
}

static void read_kind(const struct record_kind *kind, struct history_kind *out)
{
    out->is_gauge = strcmp(kind->name, "memory.vm") == 0 || strcmp(kind->name, "memory.host") == 0;
    out->is_page = strncmp(kind->name, "page.", 5) == 0;
    out->is_sum = strcmp(kind->name, "link.totals") == 0 || strcmp(kind->name, "node.totals") == 0;
    out->phrase = event_phrase(kind);
    out->is_routine = event_kind_is_routine(kind->name);
    out->rules = step_rule_of_kind(kind);
    out->listing = event_listing_find(kind->name);
    out->vm_field = history_field(kind, "vm");
    if (out->vm_field < RECORD_VALUES_MAX && kind->fields[out->vm_field].unit != RECORD_NUMBER) {
        out->vm_field = RECORD_VALUES_MAX;
    }
    const struct declared_kind *declared = declared_kind_find(kind->name);
    for (uint32_t i = 0; i < RECORD_VALUES_MAX; i++) {
        out->fields[i] = history_field(kind, declared != NULL ? declared->fields[i] : NULL);
    }
    static const struct history_reading *const tables[] = {run_readings,
                                                           history_part_readings,
                                                           history_site_readings,
                                                           history_cluster_readings,
                                                           history_vm_readings,
                                                           history_move_readings,
                                                           history_nested_readings,
                                                           history_action_readings,
                                                           history_fault_readings,
                                                           history_disk_readings,
                                                           history_path_readings,
                                                           history_volume_readings,
                                                           history_mirror_readings,
                                                           history_outage_readings,
                                                           history_walk_readings,
                                                           history_memory_readings,
                                                           history_patch_readings,
                                                           history_lack_readings,
                                                           history_real_host_readings,
                                                           history_replica_readings};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        for (const struct history_reading *reading = tables[i]; reading->kind != NULL; reading++) {
            if (strcmp(reading->kind, kind->name) == 0) {
                out->take = reading->take;
            }
        }
    }
}

/* Kinds and origins that were not there before: all of them at the first time, and whatever a growing recording adds. */
static void read_names(struct history_book *book)
{
    struct recording *recording = book->history.recording;
    uint32_t kinds = recording_kind_count(recording), first = book->place_count;
    while (book->kind_count < kinds) {
        struct history_kind kind = {0};
        read_kind(recording_kind(recording, book->kind_count), &kind);
        book->has_ways |=
            strcmp(recording_kind(recording, book->kind_count)->name, "net.way_cut") == 0;
        HISTORY_ADD(book, book->kinds, book->kind_count) = kind;
    }
    while (book->place_count < recording_origin_count(recording)) {
        HISTORY_ADD(book, book->history.labels, book->history.label_count) = NULL;
        HISTORY_ADD(book, book->places, book->place_count) =
            (struct history_place){.link = SIM_NONE,
                                   .site = SIM_NONE,
                                   .array = SIM_NONE,
                                   .move = SIM_NONE,
                                   .stay = SIM_NONE,
                                   .target = SIM_NONE,
                                   .drain = SIM_NONE,
                                   .probe = SIM_NONE,
                                   .video = SIM_NONE,
                                   .from = SIM_NONE,
                                   .vm = SIM_NONE};
    }
    history_find_links(book, first);
}

/* ---- growing ------------------------------------------------------------------------------------------------------------------------------ */

/* What a node says about one of its VMs gets the VM's name, unless it has it. */
static const char *words_of(struct history_book *book, const struct record *record)
{
    const struct history *history = &book->history;
    const struct history_kind *kind = &book->kinds[record->kind];
    char words[EVENT_WORDS_BYTES];
    if (kind->phrase == NULL) {
        return history_text(book, record->text);
    }
    size_t length = strlen(event_words(history->recording, record, kind->phrase, words));
    if (kind->vm_field < RECORD_VALUES_MAX &&
        (uint64_t)record->values[kind->vm_field] < history->vm_count) {
        const struct history_vm *vm = &history->vms[record->values[kind->vm_field]];
        if (vm->origin != record->origin &&
            strstr(words, recording_origin(history->recording, vm->origin)) == NULL) {
            length -= length > 0 && words[length - 1] == ' ';
            (void)snprintf(words + length, sizeof words - length, " (%s)", vm->name);
        }
    }
    return history_text(book, words);
}

void history_event_says(struct history_book *book, const struct record *record, const char *words)
{
    struct history *history = &book->history;
    if (history->event_count > 0 && history->events[history->event_count - 1].id == record->id) {
        history->events[history->event_count - 1].words = history_text(book, words);
    }
}

struct record history_as_declared(const struct history_book *book, const struct record *record)
{
    struct record declared = *record;
    for (uint32_t i = 0; i < RECORD_VALUES_MAX; i++) {
        uint8_t field = book->kinds[record->kind].fields[i];
        declared.values[i] = field < RECORD_VALUES_MAX ? record->values[field] : 0;
    }
    return declared;
}

static void note_reached(struct history_book *book, struct history_fault *fault, uint32_t origin)
{
    for (uint32_t i = 0; i < fault->reached_count; i++) {
        if (fault->reached[i] == origin) {
            return;
        }
    }
    HISTORY_ADD(book, fault->reached, fault->reached_count) = origin;
}

/* Gives the last event its root: the fault or the action that it begins, or the root of its cause. */
static void find_root(struct history_book *book, uint32_t faults_before, uint32_t actions_before)
{
    struct history *history = &book->history;
    struct history_event *event = &history->events[history->event_count - 1];
    const uint32_t cause = event->cause != 0 ? history_event_find(history, event->cause) : SIM_NONE;
    event->fault = event->action = SIM_NONE;
    if (history->fault_count > faults_before) {
        event->fault = faults_before;
        event->action = history->faults[faults_before].action;
    } else if (history->action_count > actions_before) {
        event->action = actions_before;
    } else if (cause < history->event_count) {
        event->fault = history->events[cause].fault;
        event->action = history->events[cause].action;
    }
    if (event->fault != SIM_NONE) {
        note_reached(book, &history->faults[event->fault], event->origin);
    }
}

static void take_record(struct history_book *book, struct record *record)
{
    struct history *history = &book->history;
    const struct history_kind *kind = &book->kinds[record->kind];
    book->has_pages |= kind->is_page;
    const uint32_t events_before = history->event_count;
    const uint32_t faults_before = history->fault_count, actions_before = history->action_count;
    /* No run writes a recording that goes back in time, or beyond its end. */
    record->time = record->time < history->end       ? history->end
                   : record->time < HISTORY_TIME_MAX ? record->time
                                                     : HISTORY_TIME_MAX;
    history->end = record->time;
    /* What follows the sums is the world being taken down: nothing that happened in it. */
    book->is_over |= kind->is_sum;
    if (record->id != 0 && !book->is_over && !kind->is_gauge &&
        (history->event_count == 0 || history->events[history->event_count - 1].id < record->id)) {
        HISTORY_ADD(book, history->events, history->event_count) =
            (struct history_event){.at = record->time,
                                   .id = record->id,
                                   .cause = record->cause,
                                   .words = words_of(book, record),
                                   .kind = record->kind,
                                   .origin = record->origin,
                                   .is_routine = kind->is_routine};
    }
    if (kind->take != NULL) {
        const struct record declared = history_as_declared(book, record);
        kind->take(book, &declared);
    }
    if (history->event_count > events_before) {
        find_root(book, faults_before, actions_before);
    }
    if (history->event_count > events_before && !kind->is_routine) {
        event_describe(book, record);
    }
}

bool history_read(struct history_book *book, struct history_reader *reader, struct record *record)
{
    struct recording *recording = book->history.recording;
    if (reader->turn != book->turn) {
        reader->turn = ++book->turn;
        recording_seek(recording, reader->last_time);
        for (uint64_t i = 0; i < reader->last_count; i++) {
            if (!recording_next(recording, record)) {
                return false;
            }
        }
    }
    if (!recording_next(recording, record)) {
        return false;
    }
    reader->last_count = record->time == reader->last_time ? reader->last_count + 1 : 1;
    reader->last_time = record->time;
    return true;
}

bool history_grow(struct history *history)
{
    struct history_book *book = (struct history_book *)(void *)history;
    struct record record;
    /* Asked before reading, so that a run that ends in between does not seem to have been killed. */
    bool has_writer = recording_has_writer(history->recording);
    bool grown = history->running && !has_writer;
    (void)recording_follow(history->recording);
    read_names(book);
    while (!history->cut && history_read(book, &book->reader, &record)) {
        grown = true;
        take_record(book, &record);
        history->cut = book->bytes > HISTORY_BYTES_MAX;
    }
    history_count_lost(book);
    grown |= recording_complete(history->recording) != history->complete;
    history->complete = recording_complete(history->recording);
    history->running = has_writer && !history->complete;
    history->verdict = recording_verdict(history->recording);
    return grown;
}

/* Returns the `name` of the recorded scenario, for a recording that has no record of it yet. */
static const char *name_in_scenario(struct history_book *book)
{
    run_inputs_read(&book->inputs, book->history.recording);
    const char *name = run_inputs_find(&book->inputs, "name");
    return name != NULL ? name : "";
}

/* ---- a life  ---------------------------------------------------------------------------------------------------------------------------------- */

struct history *history_open(struct recording *recording)
{
    struct history_book *book = calloc(1, sizeof *book);
    SIM_ASSERT(book != NULL);
    book->history.recording = recording;
    book->start_until = EVENT_START_GAP_NS;
    book->history.scale = 1;
    book->turn = 1; /* wherever the reader stands, it begins at the start */
    (void)history_grow(&book->history);
    if (book->history.scenario_name == NULL) {
        book->history.scenario_name = name_in_scenario(book);
    }
    SIM_CHECK(history_check(&book->history));
    return &book->history;
}

static void free_parts(struct history *history)
{
    for (uint32_t i = 0; i < history->machine_count; i++) {
        free(history->machines[i].power);
        free(history->machines[i].patch_steps);
        free(history->machines[i].load);
        free(history->machines[i].memory.changes);
    }
    for (uint32_t i = 0; i < history->link_count; i++) {
        free(history->links[i].use);
        free(history->links[i].states);
    }
    for (uint32_t i = 0; i < history->vm_count; i++) {
        free(history->vms[i].stays);
        free(history->vms[i].outages);
        free((void *)history->vms[i].places);
        reachability_close(&history->vms[i].reachability);
        free(history->vms[i].work);
        free(history->vms[i].memory.changes);
        free(history->vms[i].announced);
        free(history->vms[i].writers);
        free(history->vms[i].snapshots);
        free(history->vms[i].io);
        free(history->vms[i].stalls);
        free(history->vms[i].copies);
    }
    for (uint32_t i = 0; i < history->move_count; i++) {
        free(history->moves[i].steps);
        free(history->moves[i].stages);
        free(history->moves[i].rounds);
        free(history->moves[i].streams);
        for (uint32_t j = 0; j < history->moves[i].flow_count; j++) {
            free(history->moves[i].flows[j].samples);
        }
        free(history->moves[i].flows);
        free(history->moves[i].progress);
        free(history->moves[i].missing);
    }
    for (uint32_t i = 0; i < history->disk_count; i++) {
        free(history->disks[i].use);
    }
    for (uint32_t i = 0; i < history->mount_count; i++) {
        free(history->mounts[i].changes);
    }
    for (uint32_t i = 0; i < history->mirror_count; i++) {
        free(history->mirrors[i].changes);
    }
    for (uint32_t i = 0; i < history->drive_count; i++) {
        free(history->drives[i].changes);
    }
    history_free_replicas(history);
    history_free_sites(history);
    for (uint32_t i = 0; i < history->probe_count; i++) {
        free(history->probes[i].tries);
    }
    for (uint32_t i = 0; i < history->video_count; i++) {
        free(history->videos[i].buffer);
    }
}

void history_close(struct history *history)
{
    struct history_book *book = (struct history_book *)(void *)history;
    history_clusters_free(history);
    run_inputs_close(&book->inputs);
    free((void *)history->labels);
    free(history->lacks);
    free(history->harms);
    free_parts(history);
    for (uint32_t i = 0; i < history->fault_count; i++) {
        free(history->faults[i].reached);
    }
    void *const lists[] = {
        history->networks,    history->machines,  history->links,   history->vms,
        history->drain_waits, history->actions,   history->faults,  history->moves,
        history->probes,      history->videos,    history->marks,   history->events,
        book->kinds,          book->places,       book->next_links, book->next_moves,
        book->holds,          book->settled,      history->disks,   history->mounts,
        history->walks,       (void *)book->text, history->mirrors, history->drives,
        history->paths};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        free(lists[i]);
    }
    for (uint32_t i = 0; i < book->room_count; i++) {
        free(book->rooms[i]);
    }
    free(book->rooms);
    struct history_map *const maps[] = {
        &book->operations, &book->names,  &book->texts,  &book->actions, &book->moves,
        &book->faults,     &book->stays,  &book->memory, &book->mounts,  &book->replicas,
        &book->mirrors,    &book->drives, &book->starts};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        history_map_free(maps[i]);
    }
    free(book);
}

/* ---- records again ------------------------------------------------------------------------------------------------------------------------------ */

bool history_record(struct history *history, uint32_t event, struct record *record)
{
    struct history_book *book = (struct history_book *)(void *)history;
    SIM_ASSERT(event < history->event_count);
    const struct history_event *wanted = &history->events[event];
    book->turn++;
    recording_seek(history->recording, wanted->at);
    while (recording_next(history->recording, record) && record->time <= wanted->at) {
        if (record->id == wanted->id) {
            return true;
        }
    }
    return false;
}

bool history_frame(struct history *history, uint64_t id, sim_time at, struct recording_frame *frame)
{
    recording_seek_frames(history->recording, at);
    while (recording_next_frame(history->recording, frame) && frame->time <= at) {
        if (frame->id == id) {
            return true;
        }
    }
    return false;
}
