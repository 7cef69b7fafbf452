#include "cluster/migration/migration_target.h"

#include "cluster/migration/migration_filling.h"
#include "cluster/migration/postcopy.h"
#include "cluster/migration/quick_migration.h"
#include "cluster/storage/layout.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/vms/vms_copies.h"
#include "cluster/vms/vms_needs.h"
#include "rt/reason.h"

#include <string.h>

/* Each stream here has a patience, so the source's silence ends every wait on one, and every
 * attempt to connect. */

#define WORD_BITS 64u
#define TAKE_NS   INT64_C(60000000000) /* to become the owner of LUNs: mounting included */
#define TURN_NS   INT64_C(2000000000) /* for other operations on the VM: less than the source waits */
#define KNOWN_NS  INT64_C(1000000000) /* for so long an answer of the storage counts */

static const char no_disks[] = REASON(STORAGE_OFFLINE, "it does not reach the VM's disks");

struct migration_incoming *migration_incoming_find(struct migration_service *service, uint64_t id)
{
    struct migration_incoming *i = service->incoming;
    while (i != NULL && i->entry.id != id) {
        i = i->next;
    }
    return i;
}

static void set_state(struct migration_incoming *incoming, enum migration_incoming_state to)
{
    static const uint32_t legal_moves[] = {
        [MIGRATION_INCOMING_FILLING] = 1u << MIGRATION_INCOMING_PREPARED,
        [MIGRATION_INCOMING_PREPARED] = 1u << MIGRATION_INCOMING_TAKING,
        [MIGRATION_INCOMING_TAKING] =
            1u << MIGRATION_INCOMING_PREPARED | 1u << MIGRATION_INCOMING_OWNED,
        [MIGRATION_INCOMING_OWNED] = 0,
    };
    RT_ASSERT(incoming->service->rt, (legal_moves[incoming->state] >> to & 1) != 0);
    incoming->state = to;
}

/* Takes the entry from the service; the VM stays where it is. */
static void drop_entry(struct rt *rt, struct migration_incoming *incoming)
{
    RT_ASSERT(rt, incoming->state != MIGRATION_INCOMING_TAKING);
    struct migration_incoming **link = &incoming->service->incoming;
    while (*link != incoming) {
        RT_ASSERT(rt, *link != NULL);
        link = &(*link)->next;
    }
    *link = incoming->next;
    vms_end(&incoming->operation);
    if (incoming->group != NULL) {
        incoming->service->arbiter->end(incoming->group, incoming->entry.id);
    }
    rt_signal_all(rt, &incoming->changed);
    rt_signal_all(rt, &incoming->service->changed);
    postcopy_target_close(incoming);
    rt_free(rt, incoming->present);
    rt_free(rt, incoming);
}

/* The VM will never run here: memory first, then the entry, so that PREPARED never outlives what it promises. */
RT_BLOCKS static void discard(struct rt *rt, struct migration_incoming *incoming)
{
    RT_REACHED("the target discards an incoming VM");
    uint64_t id = incoming->entry.id, request = incoming->entry.request;
    bool prepared = incoming->state == MIGRATION_INCOMING_PREPARED && incoming->group == NULL;
    RT_ASSERT(rt, incoming->state != MIGRATION_INCOMING_OWNED);
    RT_ASSERT(rt, incoming->state != MIGRATION_INCOMING_TAKING);
    RT_ASSERT(rt, incoming->entry.stage != MIGRATION_STAGE_OWNED); /* H4 */
    if (!RT_PLANTED(leak_at_discard)) {
        vms_destroy(incoming->record, incoming->vm);
    }
    drop_entry(rt, incoming);
    if (prepared) {
        while (migration_journal_remove(rt, id) == RT_TIMED_OUT) {
        }
    }
    migration_record_handover(rt, request, id, HANDOVER_DISCARDED);
}

/* Returns when the target stops waiting for storage, which is before the source gives up. */
static rt_time answer_deadline(struct rt *rt, const struct migration_incoming *incoming)
{
    return rt_now(rt) + (incoming->timeouts.silence_ns / 5 * 4);
}

/* The disks are opened only after the commit point, where a VM would have to wait for them. So the
 * target asks them before it accepts the VM, and before READY. */
RT_BLOCKS static bool reaches_disks(struct rt *rt, struct migration_incoming *incoming)
{
    struct storage_service *storage = incoming->service->settings.storage;
    if (storage == NULL || rt_now(rt) < incoming->disks_known_until) {
        return true;
    }
    rt_time deadline = answer_deadline(rt, incoming);
    rt_serves(incoming->service->rt, rt_disks_of(incoming->entry.vm));
    const enum rt_error reached = storage_reach(storage, incoming->entry.vm, deadline);
    rt_serves(incoming->service->rt, rt_nothing());
    if (reached != RT_OK) {
        RT_REACHED("a target does not reach the disks of a VM");
        return false;
    }
    incoming->disks_known_until = rt_now(rt) + KNOWN_NS;
    return true;
}

/* Returns why this node lacks a disk, a CD or a device of the VM, or NULL (vms_needs.h N4). */
RT_BLOCKS static const char *find_lack(struct rt *rt, struct migration_incoming *incoming)
{
    const rt_time deadline = answer_deadline(rt, incoming);
    /* A lone host learns only later where disks are that can move (migration_disks.h). */
    const bool knows_disks =
        incoming->group != NULL ||
        layout_find(incoming->service->settings.storage, incoming->entry.vm) == NULL;
    if (knows_disks && !reaches_disks(rt, incoming)) {
        return no_disks;
    }
    return incoming->record != NULL ? vms_check_arrival(incoming->record, deadline) : NULL;
}

/* Everything is here and right, or on the VM's LUN: PREPARED becomes durable, then READY may be said. */
RT_BLOCKS static enum rt_error become_prepared(struct rt *rt, struct migration_incoming *incoming,
                                               struct migration_filled *filled)
{
    if (!reaches_disks(rt, incoming)) {
        filled->objection = MIGRATION_NO_DISKS;
        return RT_UNREACHABLE;
    }
    if (filled->stays_paused) {
        vms_arrive_paused(incoming->record, incoming->vm);
    }
    incoming->company = filled->company;
    if (incoming->company != 0 && quick_migration_meets_strangers(incoming)) {
        RT_REACHED("a target still has a neighbour from an earlier migration");
        filled->objection = MIGRATION_STRANGER;
        return RT_WRONG_STATE;
    }
    incoming->entry.stage = MIGRATION_STAGE_PREPARED;
    enum rt_error err = RT_OK;
    if (incoming->group == NULL) {
        err = vms_store_entry(incoming->record); /* E4 */
        err = err != RT_OK ? err : migration_journal_put(rt, &incoming->entry);
    } else if (!incoming->service->arbiter->pin(incoming->group, incoming->entry.id)) {
        err = RT_WRONG_STATE;
    }
    if (err != RT_OK) {
        return err;
    }
    set_state(incoming, MIGRATION_INCOMING_PREPARED);
    migration_record_handover(rt, incoming->entry.request, incoming->entry.id, HANDOVER_PREPARED);
    return RT_OK;
}

/* ---- the beginning ------------------------------------------------------------------------------------------------------ */

/* Whether an earlier migration stands in the way of this one, and will not for ever. */
static bool busy(const struct migration_service *service,
                 const struct migration_configure *configure, bool by_disk, const char **why)
{
    const char *lack = by_disk ? NULL : migration_lack_of_place(service, configure->source.name);
    if (lack != NULL) {
        *why = lack;
        return true;
    }
    for (const struct migration_incoming *i = service->incoming; i != NULL; i = i->next) {
        if (i->state != MIGRATION_INCOMING_OWNED && strcmp(i->entry.vm, configure->vm) == 0 &&
            strcmp(i->entry.peer.name, configure->source.name) == 0) {
            *why =
                REASON(INTERRUPTED, "an earlier migration of the VM to this node is not settled");
            return true;
        }
    }
    return false;
}

RT_BLOCKS static void refuse(struct rt *rt, struct rt_stream *stream, uint64_t id, bool try_again,
                             const char *why)
{
    struct migration_message message = {
        .type = MIGRATION_REFUSED,
        .id = id,
        .argument = try_again         ? MIGRATION_TRY_AGAIN
                    : why == no_disks ? MIGRATION_NO_DISKS
                                      : 0,
        .length = (uint32_t)strlen(why),
    };
    (void)!migration_send(rt, stream, &message, why, rt_now(rt) + MIGRATION_ASK_NS);
}

/* Builds the entry's VM. */
RT_BLOCKS static enum rt_error build_vm(struct rt *rt, struct migration_incoming *incoming,
                                        struct rt_stream *stream,
                                        const struct migration_configure *configure,
                                        const char **why)
{
    struct rt_vm_info info;
    *why = incoming->record != NULL
               ? vms_begin(incoming->record, &incoming->operation)
               : REASON(INCOMPATIBLE, "the configuration names no VM that could be built here");
    if (*why != NULL) {
        return RT_DENIED;
    }
    if (incoming->by_disk && incoming->group == NULL) { /* its source would restore it (Q2) */
        vms_refuse(&incoming->operation, VMS_POWER_OFF, QUICK_MIGRATION_HANDS_OVER);
    }

    incoming->keep_alive.stream = stream;
    enum rt_error err = vms_receive(incoming->record, configure->config, configure->config_length,
                                    &incoming->vm, why);
    if (err != RT_OK) {
        return err;
    }
    vms_note_hand_over(incoming->record, VMS_EXPECTED, incoming->entry.id);
    rt_vm_info(rt, incoming->vm, &info);
    incoming->pages = info.pages;
    if (incoming->service->settings.storage != NULL) {
        storage_expect(incoming->service->settings.storage, incoming->entry.vm);
    }
    incoming->present = rt_alloc(rt, (size_t)((info.pages + WORD_BITS - 1) / WORD_BITS) *
                                         sizeof *incoming->present);
    if (incoming->present == NULL) {
        vms_destroy(incoming->record, incoming->vm);
        *why = REASON(NO_MEMORY, "not enough memory");
        return RT_NO_MEMORY;
    }
    return RT_OK;
}

/* An entry with an empty VM whose memory is reserved, or NULL and the reason. It stands in the list before the VM is built, for that takes
 * time, in which others ask for the same place. */
RT_BLOCKS static struct migration_incoming *reserve(struct rt *rt,
                                                    struct migration_service *service,
                                                    struct rt_stream *stream,
                                                    const struct migration_configure *configure,
                                                    const struct migration_message *message,
                                                    const char **why, char *words)
{
    struct migration_incoming *incoming = rt_alloc(rt, sizeof *incoming);
    *why = REASON(NO_MEMORY, "not enough memory");
    if (incoming == NULL) {
        return NULL;
    }
    *incoming = (struct migration_incoming){
        .service = service,
        .next = service->incoming,
        .entry = {.id = message->id, .request = configure->request, .peer = configure->source},
        .announcement = configure->announcement,
        .record = vms_find(service->settings.vms, configure->vm),
        .operation = {.kind = VMS_ARRIVAL, .doing = MIGRATION_DOING, .patience_ns = TURN_NS},
        .by_disk = (message->argument & MIGRATION_BY_DISK) != 0,
        .timeouts = migration_get_timeouts(message, service->settings.stall_limit_ns),
        .keep_alive = {.silent_since = rt_now(rt)},
        .group = cluster_handover_group(service, configure->vm),
    };
    memcpy(incoming->entry.vm, configure->vm, sizeof configure->vm);
    service->incoming = incoming;
    const char *lack = find_lack(rt, incoming);
    *why = lack != NULL ? lack : words;
    const bool is_built = lack == NULL &&
                          (incoming->group == NULL ||
                           service->arbiter->expect(incoming->group, message->id, words)) &&
                          build_vm(rt, incoming, stream, configure, why) == RT_OK;
    migration_keep_alive_stop(rt, &incoming->keep_alive);
    if (!is_built) {
        drop_entry(rt, incoming);
        return NULL;
    }
    return incoming;
}

/* Waits for GO on the connection that brought READY; without it, asks (H3). */
RT_BLOCKS static void await_go(struct rt *rt, struct migration_service *service,
                               struct rt_stream *stream, uint64_t id)
{
    struct migration_message message;
    enum rt_error err = migration_say(rt, stream, MIGRATION_READY, id, 0, RT_FOREVER);
    if (RT_PLANTED(resume_without_go)) {
        migration_target_go(rt, service, stream, id);
        return;
    }
    if (err == RT_OK) {
        err = migration_receive(rt, stream, &message, RT_FOREVER);
    }
    struct migration_incoming *incoming = migration_incoming_find(service, id);
    if (err == RT_OK && message.id == id && message.type == MIGRATION_GO) {
        migration_target_go(rt, service, stream, id);
    } else if (err == RT_OK && message.id == id && message.type == MIGRATION_CANCEL &&
               incoming != NULL && incoming->state == MIGRATION_INCOMING_PREPARED) {
        discard(rt, incoming);
        (void)!migration_say(rt, stream, MIGRATION_DISCARDED, id, 0, RT_FOREVER);
    }
    (void)!rt_finish(
        rt, stream); /* nobody answers here any more: a source that waits has to come anew */
    if (!RT_PLANTED(never_asks)) {
        migration_target_ask(rt, service, id);
    }
}

/* The connection that ends the filling goes on to the hand-over. On failure nothing of the VM stays. */
RT_BLOCKS static void receive_vm(struct migration_incoming *incoming, struct rt_stream *stream,
                                 const struct migration_message *first)
{
    struct migration_service *service = incoming->service;
    struct rt *rt = service->rt;
    struct migration_filled filled;
    uint64_t id = incoming->entry.id;
    if (!migration_fill(incoming, stream, first, &filled)) {
        return;
    }
    rt_set_patience(rt, stream, service->settings.stall_limit_ns);
    bool is_prepared = filled.is_whole && become_prepared(rt, incoming, &filled) == RT_OK;
    if (filled.packed.pages > 0) {
        migration_record_packed(rt, incoming->entry.request, filled.packed.pages,
                                filled.packed.before_bytes, filled.packed.after_bytes,
                                filled.packed.busy_ns, PACKED_AT_TARGET);
    }
    if (!is_prepared) {
        /* An unsure PREPARED counts as PREPARED for the removal (rt.h R4). */
        if (incoming->entry.stage == MIGRATION_STAGE_PREPARED) {
            set_state(incoming, MIGRATION_INCOMING_PREPARED);
        }
        discard(rt, incoming);
        (void)!migration_say(rt, stream, MIGRATION_DISCARDED, id, filled.objection,
                             rt_now(rt) + MIGRATION_ASK_NS);
    } else if (incoming->group == NULL) {
        await_go(rt, service, stream, id);
    } else if (cluster_handover_receive(incoming, stream)) {
        drop_entry(rt, incoming);
        (void)!migration_say(rt, stream, MIGRATION_DONE, id, 0, rt_now(rt) + MIGRATION_ASK_NS);
    } else {
        discard(rt, incoming);
    }
}

void migration_target_serve(struct rt *rt, struct migration_service *service,
                            struct rt_stream *stream, const struct migration_message *message)
{
    uint8_t *content = NULL;
    struct migration_configure configure;
    const char *why = REASON(BAD_DATA, "the configuration could not be read");
    uint64_t id = message->id;
    if (migration_receive_content(rt, stream, message, &content, RT_FOREVER) != RT_OK) {
        return;
    }
    struct migration_incoming *incoming = NULL;
    bool try_again = false;
    char words[ARBITER_WHY_BYTES] = "";
    if (migration_decode_configure(content, message->length, &configure) == RT_OK &&
        migration_incoming_find(service, id) == NULL) {
        bool by_disk = (message->argument & MIGRATION_BY_DISK) != 0;
        try_again = busy(service, &configure, by_disk, &why);
        incoming =
            try_again ? NULL : reserve(rt, service, stream, &configure, message, &why, words);
    }
    rt_free(rt, content);
    if (incoming == NULL) {
        refuse(rt, stream, id, try_again, why);
        return;
    }
    receive_vm(incoming, stream, message);
}

void migration_target_join(struct migration_service *service, struct rt_stream *stream,
                           const struct migration_message *first)
{
    struct migration_incoming *incoming = migration_incoming_find(service, first->id);
    if (incoming == NULL && first->type == MIGRATION_JOIN) {
        (void)!migration_say(service->rt, stream, MIGRATION_DISCARDED, first->id, 0,
                             rt_now(service->rt) + MIGRATION_ASK_NS);
    } else if (incoming != NULL && incoming->filling != NULL) {
        receive_vm(incoming, stream, first);
    }
}

/* ---- GO, and what follows ------------------------------------------------------------------------------------------------ */

enum rt_error migration_target_take_disks(struct rt *rt, struct migration_incoming *incoming)
{
    RT_ASSERT(rt, incoming->entry.stage == MIGRATION_STAGE_PREPARED); /* H1 */
    const struct migration_settings *settings = &incoming->service->settings;
    enum rt_error err = RT_OK;
    if (settings->storage != NULL) {
        err = storage_arrive(settings->storage, incoming->entry.vm, rt_now(rt) + TAKE_NS);
    }
    if (err == RT_OK) {
        err = vms_copy_take(incoming->record, rt_now(rt) + TAKE_NS);
    }
    if (err == RT_OK && incoming->by_disk) {
        err = quick_migration_fill(rt, incoming);
    }
    return err == RT_OK
               ? rt_vm_disks_acquire(rt, incoming->vm, rt_now(rt) + incoming->timeouts.disks_ns)
               : err;
}

/* Disks, then OWNED, then it runs. False where it stays PREPARED, or cannot ever run and is gone. */
RT_BLOCKS static bool take_over(struct rt *rt, struct migration_incoming *incoming)
{
    RT_ASSERT(rt, incoming->group == NULL);                                            /* A3 */
    RT_ASSERT(rt, incoming->vm != NULL && incoming->operation.vm == incoming->record); /* H3 */
    set_state(incoming, MIGRATION_INCOMING_TAKING); /* nobody else drops it now */
    enum rt_error err = migration_target_take_disks(rt, incoming);
    if (incoming->by_disk && (err == RT_OK || err == RT_INVALID)) {
        err = quick_migration_await_neighbours(incoming, err == RT_OK);
    }
    if (err != RT_OK) {
        set_state(incoming, MIGRATION_INCOMING_PREPARED);
        rt_signal_all(rt, &incoming->changed);
        if (err == RT_INVALID) {
            discard(rt, incoming);
        }
        return false;
    }
    incoming->entry.stage = MIGRATION_STAGE_OWNED;
    while (!RT_PLANTED(owned_not_stored) && migration_journal_put(rt, &incoming->entry) != RT_OK) {
        if (rt_sleep_until(rt, rt_now(rt) + incoming->service->settings.retry_ns) != RT_OK) {
            return false;
        }
    }
    migration_record_handover(rt, incoming->entry.request, incoming->entry.id, HANDOVER_OWNED);
    layout_record(layout_find(incoming->service->settings.storage, incoming->entry.vm));
    vms_note_hand_over(incoming->record, VMS_OWNED, incoming->entry.id);
    vms_acquire(incoming->record);
    bool runs = !RT_PLANTED(owned_not_resumed) && vms_run(incoming->record, incoming->vm) == RT_OK;
    postcopy_target_start(incoming);
    if (runs) {
        rt_vm_announce(rt, incoming->vm, &incoming->announcement);
    }
    set_state(incoming, MIGRATION_INCOMING_OWNED);
    rt_signal_all(rt, &incoming->changed);
    rt_signal_all(rt, &incoming->service->changed);
    return true;
}

RT_BLOCKS static void forget(struct rt *rt, struct migration_service *service, uint64_t id)
{
    struct migration_incoming *incoming = migration_incoming_find(service, id);
    while (incoming != NULL && incoming->state == MIGRATION_INCOMING_OWNED &&
           quick_migration_is_ahead(incoming)) {
        /* Until the other VMs of its bundle are owned or discarded. */
        if (rt_wait(rt, &service->changed, RT_FOREVER) != RT_OK) {
            return;
        }
        incoming = migration_incoming_find(service, id);
    }
    if (incoming == NULL || incoming->state != MIGRATION_INCOMING_OWNED) {
        return;
    }
    RT_ASSERT(rt, incoming->entry.stage == MIGRATION_STAGE_OWNED &&
                      incoming->group == NULL); /* H4, A3 */
    uint64_t request = incoming->entry.request;
    struct vms_vm *record = vms_find(service->settings.vms, incoming->entry.vm);
    drop_entry(rt, incoming);
    service->forgetting++;
    (void)!migration_forget(service, record, id);
    service->forgetting--;
    migration_record_handover(rt, request, id, HANDOVER_FORGOTTEN);
}

/* DONE, and FORGET if the source answers it here. */
RT_BLOCKS static void report_done(struct rt *rt, struct migration_service *service,
                                  struct rt_stream *stream, uint64_t id)
{
    struct migration_message message = {.type = MIGRATION_GO};
    const uint64_t flags =
        migration_incoming_find(service, id)->lacked_pages ? MIGRATION_LACKS_PAGES : 0;
    enum rt_error err = migration_say(rt, stream, MIGRATION_DONE, id, flags, RT_FOREVER);
    while (err == RT_OK &&
           message.type == MIGRATION_GO) { /* it may have been told more than once */
        err = migration_receive(rt, stream, &message, RT_FOREVER);
    }
    if (err == RT_OK && message.type == MIGRATION_FORGET && message.id == id) {
        forget(rt, service, id);
    }
}

void migration_target_go(struct rt *rt, struct migration_service *service, struct rt_stream *stream,
                         uint64_t id)
{
    struct migration_incoming *incoming = migration_incoming_find(service, id);
    while (incoming != NULL && incoming->state == MIGRATION_INCOMING_TAKING) {
        /* Until the task that takes the VM has succeeded or failed. */
        if (rt_wait(rt, &incoming->changed, RT_FOREVER) == RT_CANCELLED) {
            return;
        }
        incoming = migration_incoming_find(service, id);
    }
    if (incoming ==
        NULL) { /* H4: never here, or discarded; or owned and forgotten, and then the source has freed */
        if (stream != NULL) {
            (void)!migration_say(rt, stream, MIGRATION_DISCARDED, id, 0,
                                 rt_now(rt) + MIGRATION_ASK_NS);
        }
        return;
    }
    if (incoming->state == MIGRATION_INCOMING_FILLING || incoming->group != NULL) {
        return; /* GO before READY is no message of ours */
    }
    if (incoming->state == MIGRATION_INCOMING_PREPARED && !take_over(rt, incoming)) {
        return;
    }
    RT_ASSERT(rt, incoming->state == MIGRATION_INCOMING_OWNED); /* H2 */
    if (stream != NULL) {
        report_done(rt, service, stream, id);
    }
}

void migration_target_ask(struct rt *rt, struct migration_service *service, uint64_t id)
{
    RT_REACHED("the target asks the source for the outcome");
    struct migration_incoming *incoming = migration_incoming_find(service, id);
    rt_time patience = MIGRATION_ASK_NS;
    while (incoming != NULL) {
        struct migration_peer source = incoming->entry.peer;
        struct migration_message answer;
        struct rt_stream *stream = NULL;
        rt_time pause = service->settings.retry_ns * 2;
        if (incoming->state == MIGRATION_INCOMING_OWNED) {
            pause *= 5; /* only the entry waits, nobody's VM */
        }
        if (rt_sleep_until(rt, rt_now(rt) + pause) != RT_OK) {
            return;
        }
        enum rt_error err = migration_connect(rt, &source, patience, RT_FOREVER, &stream);
        patience = err != RT_OK ? migration_ask_longer(patience) : MIGRATION_ASK_NS;
        incoming = migration_incoming_find(service, id);
        if (err == RT_OK && incoming != NULL) {
            rt_set_patience(rt, stream, service->settings.stall_limit_ns);
            bool owned = incoming->state == MIGRATION_INCOMING_OWNED;
            err =
                migration_say(rt, stream, MIGRATION_QUERY, id,
                              owned ? MIGRATION_STAGE_OWNED : MIGRATION_STAGE_PREPARED, RT_FOREVER);
            if (err == RT_OK) {
                err = migration_receive(rt, stream, &answer, RT_FOREVER);
            }
            incoming = migration_incoming_find(service, id);
            if (err == RT_OK && answer.id == id && answer.type == MIGRATION_GO) {
                migration_target_go(rt, service, stream, id);
            } else if (err == RT_OK && answer.id == id && answer.type == MIGRATION_DISCARD &&
                       incoming != NULL && incoming->state == MIGRATION_INCOMING_PREPARED) {
                discard(rt, incoming);
            } else if (err == RT_OK && answer.id == id && answer.type == MIGRATION_FORGET) {
                forget(rt, service, id);
            }
        }
        if (stream != NULL) {
            rt_close(rt, stream);
        }
        if (err == RT_CANCELLED) {
            return;
        }
        if (err != RT_OK && incoming != NULL && quick_migration_is_given(incoming)) { /* H6 */
            migration_target_go(rt, service, NULL, id);
        }
        incoming = migration_incoming_find(service, id);
    }
}

void migration_target_ask_run(struct rt *rt, void *context)
{
    const struct migration_incoming *incoming = context;
    migration_target_ask(rt, incoming->service, incoming->entry.id);
}
