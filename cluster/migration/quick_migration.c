#include "cluster/migration/quick_migration.h"

#include "cluster/migration/migration_sender.h"
#include "cluster/storage/place.h"
#include "cluster/storage/storage_moves.h"
#include "rt/reason.h"

#include <string.h>

#define GATHER_NS    INT64_C(100000000) /* orders that are given together arrive within this */
#define READS_MAX    5u                 /* of a saved VM with a bad sector */
#define RESTORES_MAX 60u                /* the same at the source, whose attempt is the last */

/* ---- neighbours (Q3) ------------------------------------------------------------------------------------------------------------ */

/* The order that takes a VM the same way; NULL: there is none. A live migration waits for nobody. */
static struct migration_source *companion(const struct migration_source *m, const char *vm)
{
    struct migration_source *s = m->order.quick ? m->service->outgoing : NULL;
    while (s != NULL && !(strcmp(s->order.vm, vm) == 0 && s->order.quick &&
                          strcmp(s->order.target.name, m->order.target.name) == 0)) {
        s = s->next;
    }
    return s;
}

static const char *neighbour(const struct migration_source *m, uint32_t *cursor)
{
    struct storage_service *storage = m->service->settings.storage;
    return storage == NULL ? NULL : storage_neighbour(storage, m->order.vm, cursor);
}

/* The first one that stays. */
static const char *who_stays(const struct migration_source *m)
{
    const char *vm = NULL;
    for (uint32_t cursor = 0; (vm = neighbour(m, &cursor)) != NULL && companion(m, vm) != NULL;) {
    }
    return vm;
}

RT_BLOCKS static enum rt_error hold_luns(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    struct storage_service *storage = m->service->settings.storage;
    if (storage == NULL) {
        return RT_OK;
    }
    enum rt_error err =
        storage_hold(storage, m->order.vm, rt_now(rt) + m->order.policy.disk_wait_ns);
    if (err != RT_OK) {
        migration_source_why(m, REASON(STORAGE_OFFLINE, "this node does not have its LUN: "),
                             migration_source_reason(m, err));
    }
    return err;
}

enum rt_error quick_migration_gather(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    struct scsi_medium area;
    rt_time until = rt_now(rt) + GATHER_NS;
    storage_plan_departure(m->service->settings.storage, m->order.vm, m->order.locations);
    const char *stays = who_stays(m);
    while (stays != NULL && m->order.quick && rt_now(rt) < until) {
        if (rt_wait(rt, &m->service->changed, until) == RT_CANCELLED) {
            return RT_CANCELLED;
        }
        stays = who_stays(m);
    }
    if (stays != NULL) {
        migration_source_result(
            m, OUTCOME_REFUSED,
            REASON(DEPENDENCY, "refused: on its LUN, which has one owner, lies a VM that stays: "),
            stays);
        return RT_DENIED;
    }
    if (m->order.quick && (m->service->settings.storage == NULL ||
                           !storage_saved_area(m->service->settings.storage, m->order.vm, &area))) {
        migration_source_result(
            m, OUTCOME_REFUSED,
            REASON(INCOMPATIBLE, "refused: it has no disk on a LUN, where it could be saved"), "");
        return RT_DENIED;
    }
    return hold_luns(m);
}

enum rt_error quick_migration_check_alone(struct migration_source *m)
{
    const char *stays = who_stays(m);
    if (stays != NULL) {
        migration_source_why(
            m, REASON(DEPENDENCY, "a VM on the same LUN has started or arrived meanwhile: "),
            stays);
    }
    return stays != NULL ? RT_DENIED : RT_OK;
}

/* Its own task may not have woken to that yet. */
static bool is_called_off(const struct migration_source *m)
{
    return !m->given && (m->cancel_asked || m->operation.ended != NULL);
}

/* Whether all have come as far; a neighbour that goes no longer ends it for all. */
static enum rt_error look_around(struct migration_source *m, enum quick_migration_stage stage,
                                 bool *all)
{
    const char *vm = NULL;
    if (m->laggard != NULL && m->laggard->stage < stage) {
        *all = false;
        return RT_OK;
    }
    *all = true;
    for (uint32_t cursor = 0; (vm = neighbour(m, &cursor)) != NULL;) {
        const struct migration_source *other = companion(m, vm);
        if (other == NULL || is_called_off(other)) {
            migration_source_why(m, REASON(DEPENDENCY, "a VM on the same LUN could not go: "), vm);
            return RT_DENIED;
        }
        if (other->stage < stage) {
            *all = false;
            m->laggard = m->laggard == NULL || m->laggard->stage >= stage ||
                                 other->order.request > m->laggard->order.request
                             ? other
                             : m->laggard;
        }
    }
    return RT_OK;
}

uint64_t quick_migration_company(const struct migration_source *m)
{
    uint64_t least = m->id;
    const char *vm = NULL;
    for (uint32_t cursor = 0; (vm = neighbour(m, &cursor)) != NULL;) {
        const struct migration_source *other = companion(m, vm);
        least = other != NULL && other->id < least ? other->id : least;
    }
    return least;
}

static void bind_all(struct migration_source *m)
{
    const char *vm = NULL;
    migration_source_bind(m);
    for (uint32_t cursor = 0; (vm = neighbour(m, &cursor)) != NULL;) {
        struct migration_source *other = companion(m, vm);
        RT_ASSERT(m->service->rt, other != NULL && other->stage == QUICK_MIGRATION_READY); /* Q3 */
        migration_source_bind(other);
        other->joined = m->joined = true;
    }
}

enum rt_error quick_migration_join(struct migration_source *m, enum quick_migration_stage stage)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->order.quick && m->paused && m->released); /* Q3 */
    bool all = false;
    m->stage = stage;
    rt_signal_all(rt, &m->service->changed);
    for (;;) {
        enum rt_error err = m->given ? RT_OK : migration_source_wanted(m);
        if (err == RT_OK && !m->given) {
            err = look_around(m, stage, &all);
        }
        if (err != RT_OK || m->given || all) {
            if (err == RT_OK && !m->given && stage == QUICK_MIGRATION_READY) {
                bind_all(m);
            }
            return err;
        }
        rt_time until = rt_now(rt) + m->order.policy.silence_timeout_ns;
        err = rt_wait(rt, &m->service->changed, until);
        if (err == RT_TIMED_OUT && stage == QUICK_MIGRATION_SAVED) {
            err = migration_sender_confirm(m);
        }
        if (err != RT_OK && err != RT_TIMED_OUT) {
            return err;
        }
    }
}

/* ---- saving --------------------------------------------------------------------------------------------------------------------- */

/* The VM is written on a task of its own, so that this one keeps in touch with the target. It outlives whoever does not wait for it. */
struct saving {
    struct vms_vm *record;
    struct rt_vm *vm;
    struct saved_vm_options options;
    struct saved_vm saved;
    bool given_up, done;
    uint32_t users;
    enum rt_error err;
    struct rt_condition *changed;
};

static void leave(struct rt *rt, struct saving *saving)
{
    if (--saving->users == 0) {
        rt_free(rt, saving);
    }
}

static void write_vm(struct rt *rt, void *context)
{
    struct saving *saving = context;
    saving->err = vms_save(saving->record, saving->vm, &saving->options, &saving->saved);
    saving->done = true;
    rt_signal_all(rt, saving->changed);
    leave(rt, saving);
}

static struct saving *begin_saving(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    struct rt_task *task = NULL;
    struct saving *saving = rt_alloc(rt, sizeof *saving);
    if (saving == NULL) {
        return NULL;
    }
    *saving = (struct saving){
        .record = m->record, .vm = m->vm, .users = 2, .changed = &m->service->changed};
    saving->options = (struct saved_vm_options){
        .id = m->id, .skips_zeroes = m->order.skips_zeroes, .given_up = &saving->given_up};
    if (rt_spawn(rt, "quick-save", write_vm, saving, &task) != RT_OK) {
        rt_free(rt, saving);
        return NULL;
    }
    rt_detach(rt, task);
    return saving;
}

/* Until it is written. Whoever gives it up waits for the end, too: nothing of an old save is written over a new one. */
RT_BLOCKS static enum rt_error await_saving(struct migration_source *m, struct saving *saving)
{
    struct rt *rt = m->service->rt;
    enum rt_error err = RT_OK;
    while (!saving->done) {
        rt_time until = rt_now(rt) + m->order.policy.silence_timeout_ns;
        enum rt_error waited = rt_wait(rt, &m->service->changed, until);
        if (waited == RT_CANCELLED) {
            return RT_CANCELLED;
        }
        if (err == RT_OK) {
            err = migration_source_wanted(m);
        }
        if (err == RT_OK && waited == RT_TIMED_OUT) {
            err = migration_sender_confirm(m);
        }
        saving->given_up = err != RT_OK;
    }
    return err;
}

/* A node that reboots now finds the VM again (Q2). */
RT_BLOCKS static enum rt_error note_saved(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->saved.id == m->id && m->saved.stage == SAVED_VM_WHOLE); /* Q2 */
    struct migration_entry entry = {.id = m->id,
                                    .request = m->order.request,
                                    .stage = MIGRATION_STAGE_SAVED,
                                    .peer = m->order.target};
    memcpy(entry.vm, m->order.vm, sizeof entry.vm);
    return migration_journal_put(m->service->rt, &entry);
}

enum rt_error quick_migration_save(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    migration_source_step(m, LIVE_MIGRATION_SAVE);
    enum rt_error err = migration_source_pause(m);
    if (err != RT_OK) {
        return err;
    }
    struct saving *saving = begin_saving(m);
    if (saving == NULL) {
        migration_source_why(m, REASON(NO_MEMORY, "no memory to save it"), "");
        return RT_NO_MEMORY;
    }
    err = await_saving(m, saving);
    if (err == RT_OK && saving->err != RT_OK) {
        err = saving->err;
        migration_source_why(m, REASON(STORAGE_OFFLINE, "it could not be saved: "),
                             migration_source_reason(m, err));
    }
    m->saved = saving->saved;
    leave(rt, saving);
    if (err == RT_OK) { /* Q2: the restored guest relies on its writes, as one that moved does */
        err = migration_source_release_disks(m);
    }
    err = err == RT_OK && m->group == NULL ? migration_source_wanted(m) : err;
    if (err == RT_OK && m->group == NULL) {
        m->noted = true;
        vms_set_restorable(m->record, true);
        err = note_saved(m);
    }
    return err == RT_OK ? quick_migration_join(m, QUICK_MIGRATION_SAVED) : err;
}

void quick_migration_say_given(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->given);                                            /* Q1 */
    RT_ASSERT(m->service->rt, !m->order.quick || m->saved.stage == SAVED_VM_WHOLE); /* Q1 */
    RT_ASSERT(m->service->rt, !m->order.quick || m->saved.id == m->id);             /* H6 */
    RT_ASSERT(m->service->rt, m->paused && m->released);                            /* V3 */
    if (m->order.quick) {
        (void)!vms_stamp_saved(m->record, &m->saved, SAVED_VM_GIVEN);
    }
}

void quick_migration_forget(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    while (m->noted &&
           (vms_store_entry(m->record) != RT_OK || migration_journal_remove(rt, m->id) != RT_OK)) {
        /* Where neither store nor LUN can be told, the VM must not run on: what was saved would count after a reboot. */
        if (vms_stamp_saved(m->record, &m->saved, SAVED_VM_NOTHING) == RT_OK) {
            break;
        }
        if (rt_sleep_until(rt, rt_now(rt) + m->service->settings.retry_ns) != RT_OK) {
            return;
        }
    }
    m->noted = false;
    vms_set_restorable(m->record, false);
    m->stage = QUICK_MIGRATION_BEGUN;
}

/* ---- restoring -------------------------------------------------------------------------------------------------------------------- */

/* One attempt. INVALID, NOT_FOUND: there is nothing to be restored. The LUN is taken only where it is. */
RT_BLOCKS static enum rt_error restore(struct migration_source *m, const char **why)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->vm == NULL && !m->sure); /* Q2 */
    struct storage_service *storage = m->service->settings.storage;
    struct scsi_medium area;
    const char *refused = NULL;
    *why = "";
    if (storage == NULL || !storage_saved_area(storage, m->order.vm, &area)) {
        return RT_NOT_FOUND;
    }
    *why = REASON(INCOMPLETE, ", and it had not been saved");
    enum rt_error err = vms_find_saved(m->record, m->id, &m->saved);
    if (vms_is_being_disowned(m->record)) {
        *why = REASON(OVERTAKEN, ", and another node has taken it since");
        return RT_INVALID;
    }
    if (err == RT_OK) { /* it waits until the array is back */
        err = storage_arrive(storage, m->order.vm, RT_FOREVER);
    }
    if (err != RT_OK) {
        return err;
    }
    err = vms_load(m->record, &m->saved, &m->vm, &refused);
    *why = err == RT_CANCELLED
               ? REASON(SWITCHED_OFF, ", and it was turned off before it was restored")
               : REASON(DAMAGED, ", and what had been saved of it is damaged");
    return err == RT_CANCELLED ? RT_INVALID : err;
}

const char *quick_migration_restore(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    const struct rt_announcement announcement = {.count = 3, .spacing_ns = 500000000};
    const char *why = NULL;
    vms_follow_mark(m->record, m->operation.ended == NULL);
    enum rt_error err = restore(m, &why);
    uint32_t bad_reads = 0;
    while (err != RT_OK && err != RT_INVALID && err != RT_NOT_FOUND) {
        if (err == RT_MEDIUM && ++bad_reads == RESTORES_MAX) {
            why = REASON(STORAGE_OFFLINE, ", and what had been saved of it cannot be read");
            break;
        }
        if (rt_sleep_until(rt, rt_now(rt) + m->service->settings.retry_ns) != RT_OK) {
            break;
        }
        err = restore(m, &why);
    }
    if (err != RT_OK) {
        vms_follow_mark(m->record, false);
        return why;
    }
    m->noted = true; /* GIVEN, too, would have this memory restored once more */
    quick_migration_forget(m);
    migration_record_handover(rt, m->order.request, m->id, HANDOVER_RESTORED);
    migration_source_why(m, REASON(NODE_LOST, "the source rebooted and restored it"), "");
    vms_acquire(m->record);
    vms_regain_disks(m->record, m->vm);
    if (vms_run(m->record, m->vm) == RT_OK) {
        rt_vm_announce(rt, m->vm, &announcement);
    }
    m->vm = NULL; /* no longer this migration's */
    return NULL;
}

/* ---- after a reboot (Q5) ---------------------------------------------------------------------------------------------------------- */

/* The first entry above `entry->id` that is not damaged. */
RT_BLOCKS static bool next_entry(const struct migration_service *service,
                                 struct migration_entry *entry)
{
    struct rt *rt = service->rt;
    for (uint64_t after = entry->id;; after = entry->id) {
        enum rt_error err = migration_journal_next(rt, after, entry);
        while (err == RT_MEDIUM &&
               rt_sleep_until(rt, rt_now(rt) + service->settings.retry_ns) == RT_OK) {
            err = migration_journal_next(rt, after, entry);
        }
        if (err == RT_OK || entry->id == after) {
            return err == RT_OK;
        }
    }
}

RT_BLOCKS static bool has_neighbour_at(const struct migration_service *service,
                                       const struct migration_entry *entry,
                                       enum migration_stage stage)
{
    struct migration_entry other = {0};
    while (next_entry(service, &other)) {
        if (other.stage == stage && strcmp(other.vm, entry->vm) != 0 &&
            strcmp(other.peer.name, entry->peer.name) == 0 &&
            storage_share_lun(service->settings.storage, entry->vm, other.vm)) {
            return true;
        }
    }
    return false;
}

/* PREPARED is also the entry of a live migration, which may bring its disks to the LUN of another VM. Only the LUN tells them apart. */
RT_BLOCKS static bool came_by_disk(const struct migration_service *service,
                                   const struct migration_entry *entry)
{
    struct vms_vm *record = vms_find(service->settings.vms, entry->vm);
    struct rt *rt = service->rt;
    struct saved_vm saved;
    enum rt_error err = record != NULL ? vms_find_saved(record, entry->id, &saved) : RT_NOT_FOUND;
    for (uint32_t bad = 0; err != RT_OK && err != RT_NOT_FOUND && bad < READS_MAX &&
                           rt_sleep_until(rt, rt_now(rt) + service->settings.retry_ns) == RT_OK;) {
        bad += err == RT_MEDIUM || err == RT_INVALID;
        err = vms_find_saved(record, entry->id, &saved);
    }
    return err == RT_OK;
}

/* True if the entry has moved on. */
RT_BLOCKS static bool catch_up(const struct migration_service *service,
                               struct migration_entry *entry)
{
    struct rt *rt = service->rt;
    if (entry->stage == MIGRATION_STAGE_SAVED &&
        has_neighbour_at(service, entry, MIGRATION_STAGE_GIVEN)) {
        entry->stage = MIGRATION_STAGE_GIVEN;
    } else if (entry->stage == MIGRATION_STAGE_PREPARED &&
               has_neighbour_at(service, entry, MIGRATION_STAGE_OWNED) &&
               came_by_disk(service, entry)) {
        entry->stage = MIGRATION_STAGE_OWNED;
    } else {
        return false;
    }
    while (migration_journal_put(rt, entry) != RT_OK) {
        if (rt_sleep_until(rt, rt_now(rt) + service->settings.retry_ns) != RT_OK) {
            return false;
        }
    }
    return true;
}

void quick_migration_align(struct migration_service *service)
{
    for (bool more = service->settings.storage != NULL; more;) { /* O2: neighbours of neighbours */
        struct migration_entry entry = {0};
        more = false;
        while (next_entry(service, &entry)) {
            more = catch_up(service, &entry) || more;
        }
    }
}

/* ---- at the target ------------------------------------------------------------------------------------------------------------------ */

enum rt_error quick_migration_fill(struct rt *rt, struct migration_incoming *incoming)
{
    struct saved_vm saved;
    const int64_t values[] = {(int64_t)incoming->entry.request, LIVE_MIGRATION_RESTORE};
    rt_record(rt, &migration_record_kinds[MIGRATION_STEP], values,
              live_migration_step_name(LIVE_MIGRATION_RESTORE));
    enum rt_error err = vms_find_saved(incoming->record, incoming->entry.id, &saved);
    if (err == RT_NOT_FOUND) {
        return RT_INVALID;
    }
    if (err == RT_OK && !incoming->is_filled) {
        err = vms_fill_arrival(incoming->record, &saved, incoming->vm);
        incoming->is_filled = err == RT_OK;
    }
    return err == RT_MEDIUM && ++incoming->bad_reads >= READS_MAX ? RT_INVALID : err;
}

bool quick_migration_meets_strangers(const struct migration_incoming *incoming)
{
    const struct migration_service *service = incoming->service;
    for (const struct migration_incoming *i = service->incoming; i != NULL; i = i->next) {
        if ((i->company != 0 || i->state == MIGRATION_INCOMING_OWNED) &&
            i->company != incoming->company && strcmp(i->entry.vm, incoming->entry.vm) != 0 &&
            strcmp(i->entry.peer.name, incoming->entry.peer.name) == 0 &&
            storage_share_lun(service->settings.storage, i->entry.vm, incoming->entry.vm)) {
            return true;
        }
    }
    return false;
}

static bool adjoins(const struct migration_incoming *incoming, uint64_t bundle)
{
    const struct migration_service *service = incoming->service;
    const struct migration_incoming *i = service->incoming;
    while (i != NULL &&
           !(i->bundle == bundle && strcmp(i->entry.peer.name, incoming->entry.peer.name) == 0 &&
             storage_share_lun(service->settings.storage, i->entry.vm, incoming->entry.vm))) {
        i = i->next;
    }
    return i != NULL;
}

/* All that come with it are prepared by now, or none would have been given (Q3). */
static void tie_bundle(struct migration_incoming *first)
{
    first->bundle = first->entry.id;
    for (bool more = true; more;) {
        more = false;
        for (struct migration_incoming *i = first->service->incoming; i != NULL; i = i->next) {
            if (i->bundle == 0 && i->by_disk && i->group == NULL &&
                i->state != MIGRATION_INCOMING_FILLING && adjoins(i, first->bundle)) {
                i->bundle = first->bundle;
                i->is_given = !first->forced;
                more = true;
            }
        }
    }
}

static bool all_were_read(const struct migration_incoming *incoming)
{
    const struct migration_incoming *i = incoming->service->incoming;
    while (i != NULL && (i->bundle != incoming->bundle || i->was_read)) {
        i = i->next;
    }
    return i == NULL;
}

enum rt_error quick_migration_await_neighbours(struct migration_incoming *incoming, bool is_whole)
{
    struct migration_service *service = incoming->service;
    bool is_first = incoming->bundle == 0;
    if (is_first) {
        tie_bundle(incoming);
    }
    incoming->was_read = true;
    for (struct migration_incoming *i = service->incoming; i != NULL; i = i->next) {
        i->stays = i->stays || (i->bundle == incoming->bundle && !is_whole);
    }
    if (!is_first && all_were_read(incoming)) {
        rt_signal_all(service->rt, &service->changed);
    }
    while (!all_were_read(incoming)) { /* each read ends, or gives up after READS_MAX */
        if (rt_wait(service->rt, &service->changed, RT_FOREVER) != RT_OK) {
            return RT_CANCELLED;
        }
    }
    return incoming->stays ? RT_INVALID : RT_OK;
}

bool quick_migration_is_ahead(const struct migration_incoming *incoming)
{
    const struct migration_incoming *i = incoming->bundle != 0 ? incoming->service->incoming : NULL;
    while (i != NULL && (i->bundle != incoming->bundle || i->state == MIGRATION_INCOMING_OWNED)) {
        i = i->next;
    }
    return i != NULL;
}

bool quick_migration_is_given(const struct migration_incoming *incoming)
{
    struct saved_vm saved;
    if (!incoming->by_disk || incoming->state != MIGRATION_INCOMING_PREPARED) {
        return false;
    }
    return incoming->is_given ||
           (vms_find_saved(incoming->record, incoming->entry.id, &saved) == RT_OK &&
            saved.stage == SAVED_VM_GIVEN);
}
