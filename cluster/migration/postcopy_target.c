/* cluster/migration/postcopy_target.c - the target's side of postcopy.h.
 *
 * One task receives the background copy, and one requests the pages that the guest waits for. A third
 * supervises, and cancels them at the end. Each stream has a patience, which ends every wait on it. */
#include "cluster/migration/postcopy.h"

#include "cluster/base/tasks.h"
#include "rt/paging.h"

#include <string.h>

/* How often the supervisor looks at the VM and the cluster. */
#define LOOK_NS INT64_C(250000000)

/* A task with its connection to the source. */
struct channel {
    struct postcopy_target *target;
    struct rt_task *task;
    struct rt_stream *stream; /* NULL while it is not connected. */
    rt_time connect_ns;
    struct migration_batch batch;
    struct rt_slices slices;
};

struct postcopy_target {
    struct migration_service *service;
    struct postcopy_target *next;
    struct migration_entry entry;
    struct rt_vm *vm;
    struct vms_operation operation;
    bool is_clustered;
    rt_time recovery_limit_ns;
    rt_time silence_ns; /* the source's time-out */

    struct channel background, faults;
    struct migration_sent received; /* since the last record */
    rt_time heard_at;
    bool is_interrupted; /* The background copy has lost its connection. */
    bool is_denied;      /* The source has answered DISCARD. */
    struct rt_condition changed;

    uint64_t pages, missing_pages;
    uint64_t missing[]; /* a bitmap */
};

/* ---- before the VM runs ---- */

enum rt_error postcopy_target_open(struct migration_incoming *incoming,
                                   const struct migration_message *message)
{
    struct rt *rt = incoming->service->rt;
    if (incoming->postcopy != NULL || message->argument > INT64_MAX ||
        rt_vm_paging_obstacle(rt, incoming->vm) != NULL) {
        return RT_INVALID;
    }
    struct postcopy_target *target = rt_alloc(
        rt, sizeof *target + ((size_t)postcopy_words(incoming->pages) * sizeof *target->missing));
    if (target == NULL) {
        return RT_NO_MEMORY;
    }

    target->service = incoming->service;
    target->entry = incoming->entry;
    target->vm = incoming->vm;
    target->operation = (struct vms_operation){
        .kind = VMS_ARRIVAL, .doing = REASON(BUSY, "the VM is in post-copy, and lacks pages")};
    target->is_clustered = incoming->group != NULL;
    target->recovery_limit_ns = (rt_time)message->argument;
    target->silence_ns = incoming->timeouts.silence_ns;
    target->pages = incoming->pages;
    incoming->postcopy = target;
    return RT_OK;
}

enum rt_error postcopy_target_drop(struct migration_incoming *incoming, uint64_t word,
                                   uint64_t bits)
{
    struct postcopy_target *target = incoming->postcopy;
    if (RT_PLANTED(post_copy_keeps_old_page)) {
        bits &= bits - 1;
    }
    for (uint64_t added = bits & ~target->missing[word]; added != 0; added &= added - 1) {
        target->missing_pages++;
    }
    target->missing[word] |= bits;
    return rt_vm_pages_drop(incoming->service->rt, incoming->vm, word, bits);
}

void postcopy_target_close(struct migration_incoming *incoming)
{
    rt_free(incoming->service->rt, incoming->postcopy);
    incoming->postcopy = NULL;
}

/* ---- the two channels ---- */

static void set_interrupted(struct postcopy_target *target, bool is_interrupted)
{
    if (target->is_interrupted != is_interrupted) {
        const struct migration_interrupted_fields fields = {
            .request = (int64_t)target->entry.request,
            .interrupted = is_interrupted,
        };
        RT_SOMETIMES(!is_interrupted, "an interrupted post-copy is resumed");
        target->is_interrupted = is_interrupted;
        rt_record(target->service->rt, &migration_record_kinds[MIGRATION_INTERRUPTED],
                  record_values(&fields), "");
    }
}

/* Gives the VM those pages of a checked batch that it lacks (C3). */
static enum rt_error supply(struct postcopy_target *target, const struct migration_batch *batch)
{
    const struct rt_page *next = batch->pages;
    struct rt_page pages[POSTCOPY_WORD_BITS];
    uint32_t count = 0;
    uint64_t bits = 0;
    for (uint32_t i = 0; i < batch->count; i++) {
        const uint64_t index = batch->entries[i] >> 1;
        const uint64_t word = index / POSTCOPY_WORD_BITS;
        const uint64_t bit = UINT64_C(1) << index % POSTCOPY_WORD_BITS;
        const struct rt_page page = (batch->entries[i] & 1) != 0 ? (struct rt_page){0} : *next++;
        if (index >= target->pages) {
            return RT_INVALID;
        }
        if ((target->missing[word] & bit) != 0) {
            pages[count++] = page;
            bits |= bit;
        } else {
            next -= RT_PLANTED(post_copy_shifts_pages) && next > batch->pages;
        }

        /* Rising pages of one word are supplied together. */
        const uint64_t following = i + 1 < batch->count ? batch->entries[i + 1] >> 1 : 0;
        if (count == 0 || (following > index && following / POSTCOPY_WORD_BITS == word)) {
            continue;
        }
        const enum rt_error err =
            rt_vm_pages_supply(target->service->rt, target->vm, word, bits, pages);
        if (err != RT_OK) {
            return err;
        }
        target->missing[word] &= ~bits;
        target->missing_pages -= count;
        bits = count = 0;
    }
    return RT_OK;
}

RT_BLOCKS static enum rt_error receive_pages(struct rt *rt, struct channel *channel,
                                             const struct migration_message *message)
{
    struct postcopy_target *target = channel->target;
    const uint64_t bytes = MIGRATION_HEADER_BYTES + message->length;
    migration_charge_bytes(rt, target->service->settings.transport.tcp.receive_ns, bytes);
    enum rt_error err = migration_receive_pages(rt, channel->stream, message, &channel->batch,
                                                &channel->slices, RT_FOREVER);
    if (err != RT_OK) {
        return err;
    }

    target->received.pages += channel->batch.count;
    target->received.zero_pages += channel->batch.count - channel->batch.page_count;
    target->received.bytes += bytes;
    err = supply(target, &channel->batch);
    migration_release_batch(rt, &channel->batch);
    return err;
}

/* Receives and handles one message. NOT_FOUND means that the VM, or the source's copy, is gone. */
RT_BLOCKS static enum rt_error receive(struct rt *rt, struct channel *channel,
                                       struct migration_message *message)
{
    struct postcopy_target *target = channel->target;
    enum rt_error err = migration_receive(rt, channel->stream, message, RT_FOREVER);
    if (err != RT_OK || message->id != target->entry.id) {
        return err != RT_OK ? err : RT_INVALID;
    }

    target->heard_at = rt_now(rt);
    if (message->type == MIGRATION_PAGES) {
        err = receive_pages(rt, channel, message);
    } else if (message->type == MIGRATION_DISCARD) {
        target->is_denied = true;
        err = RT_NOT_FOUND;
    } else if (message->type != MIGRATION_ROUND_END && message->type != MIGRATION_ROUND_OK) {
        err = RT_INVALID;
    }
    if (err == RT_NOT_FOUND || target->missing_pages == 0) {
        rt_signal_all(rt, &target->changed);
    }
    return err;
}

static bool may_recover(const struct postcopy_target *target)
{
    return target->recovery_limit_ns != MIGRATION_NO_RECOVERY_NS;
}

/* Sends a message to the source, and connects first if necessary. */
RT_BLOCKS static enum rt_error ask(struct rt *rt, struct channel *channel,
                                   enum migration_message_type type, uint64_t argument)
{
    const struct postcopy_target *target = channel->target;
    if (channel->stream == NULL) {
        const enum rt_error err = migration_connect(rt, &target->entry.peer, channel->connect_ns,
                                                    RT_FOREVER, &channel->stream);
        if (err != RT_OK) {
            channel->connect_ns = migration_ask_longer(channel->connect_ns);
            return err;
        }
        if (may_recover(target)) {
            rt_set_patience(rt, channel->stream, target->service->settings.stall_limit_ns);
        } else {
            rt_set_patience(rt, channel->stream, target->silence_ns);
            rt_delay_keep_alive(rt, channel->stream, target->silence_ns);
        }
    }
    return migration_say(rt, channel->stream, type, target->entry.id, argument, RT_FOREVER);
}

static void disconnect(struct rt *rt, struct channel *channel)
{
    if (channel->stream != NULL) {
        rt_close(rt, channel->stream);
        channel->stream = NULL;
    }
}

/* Has the source send all pages that it has not sent yet, and then tells it which are still missing.
 * Those were under way on a connection that broke. */
RT_BLOCKS static enum rt_error fetch_once(struct rt *rt, struct channel *channel)
{
    struct postcopy_target *target = channel->target;
    struct migration_message message = {.type = MIGRATION_FETCH};
    enum rt_error err = ask(rt, channel, MIGRATION_FETCH, 0);
    while (err == RT_OK && message.type != MIGRATION_ROUND_END) {
        err = receive(rt, channel, &message);
        if (err == RT_OK) {
            set_interrupted(target, false);
        }
    }
    return err != RT_OK ? err
                        : postcopy_send_bitmap(rt, channel->stream, target->entry.id,
                                               target->missing, target->pages);
}

RT_BLOCKS static void fetch_in_background(struct rt *rt, void *context)
{
    struct channel *channel = context;
    struct postcopy_target *target = channel->target;
    enum rt_error err = RT_OK;
    while (err == RT_OK && target->missing_pages > 0) {
        err = fetch_once(rt, channel);
        if (err != RT_OK && err != RT_CANCELLED && err != RT_NOT_FOUND) {
            set_interrupted(target, true);
            disconnect(rt, channel);
            if (may_recover(target) && !RT_PLANTED(post_copy_never_recovers)) {
                err = rt_sleep_until(rt, rt_now(rt) + target->service->settings.retry_ns);
            }
        }
    }
}

RT_BLOCKS static void serve_faults(struct rt *rt, void *context)
{
    struct channel *channel = context;
    const struct postcopy_target *target = channel->target;
    uint64_t index = 0;
    /* The supervisor ends this wait. */
    while (rt_vm_fault_next(rt, target->vm, RT_FOREVER, &index) == RT_OK) {
        struct migration_message message;
        const bool was_connected = channel->stream != NULL;
        if (ask(rt, channel, MIGRATION_REQUEST, index) == RT_OK &&
            receive(rt, channel, &message) == RT_OK) {
            continue;
        }

        /* The source closes an idle connection, so the first new attempt is made at once. */
        disconnect(rt, channel);
        if (rt_sleep_until(rt,
                           rt_now(rt) + (was_connected ? 0 : target->service->settings.retry_ns)) !=
            RT_OK) {
            return;
        }
    }
}

/* Starts the channel's task unless it has one. Without memory for it, the next call tries again. */
static void start_channel(struct postcopy_target *target, struct channel *channel, const char *name,
                          void (*body)(struct rt *, void *))
{
    if (channel->task == NULL) {
        channel->target = target;
        channel->connect_ns = may_recover(target) ? MIGRATION_ASK_NS : target->silence_ns;
        (void)!rt_spawn(target->service->rt, name, body, channel, &channel->task);
    }
}

RT_BLOCKS static void stop_channel(struct rt *rt, struct channel *channel)
{
    if (channel->task != NULL) {
        rt_cancel(rt, channel->task);
        (void)!rt_join(rt, channel->task, RT_FOREVER); /* A cancelled task ends at its next wait. */
    }
    disconnect(rt, channel);
    rt_release_all(rt, &channel->slices);
}

/* ---- the supervisor ---- */

static void record_received(struct rt *rt, struct postcopy_target *target)
{
    const struct migration_sent received = target->received;
    const struct migration_fetched_fields fields = {
        .request = (int64_t)target->entry.request,
        .pages = (int64_t)received.pages,
        .zero_pages = (int64_t)received.zero_pages,
        .bytes = (int64_t)received.bytes,
    };
    target->received = (struct migration_sent){0};
    if (received.pages > 0) {
        rt_record(rt, &migration_record_kinds[MIGRATION_FETCHED], record_values(&fields), "");
    }
}

/* Returns why the missing pages will not come (C2, C4), or NULL. */
static const char *reason_to_abandon(struct rt *rt, const struct postcopy_target *target)
{
    const struct migration_arbiter *arbiter = target->service->arbiter;
    if (target->is_denied) {
        return "the source no longer has its pages";
    }
    if (!target->is_interrupted) {
        return NULL;
    }
    if (target->is_clustered && arbiter->is_down(arbiter->context, target->entry.peer.name)) {
        return "the cluster has lost the source";
    }
    if (!may_recover(target)) {
        return "the connection broke, and the policy never resumes a post-copy";
    }
    return target->recovery_limit_ns > 0 &&
                   rt_now(rt) - target->heard_at >= target->recovery_limit_ns
               ? "the source was silent for longer than `recovery-limit`"
               : NULL;
}

static bool needs_pages(struct rt *rt, const struct postcopy_target *target)
{
    struct rt_vm_info info;
    rt_vm_info(rt, target->vm, &info);
    return target->missing_pages > 0 && info.state != RT_VM_FAILED;
}

/* Notes the outcome for the source, and frees the post-copy. */
static void finish(struct rt *rt, struct postcopy_target *target)
{
    struct migration_service *service = target->service;
    if (target->missing_pages == 0) {
        service->fetched[service->fetched_count++ % MIGRATION_FETCHED_IDS] = target->entry.id;
    }

    struct postcopy_target **link = &service->fetching;
    while (*link != target) {
        link = &(*link)->next;
    }
    *link = target->next;
    vms_end(&target->operation);
    rt_signal_all(rt, &service->changed);
    rt_free(rt, target);
}

RT_BLOCKS static void supervise(struct rt *rt, void *context)
{
    struct postcopy_target *target = context;
    const struct migration_step_fields fields = {
        .request = (int64_t)target->entry.request,
        .number = LIVE_MIGRATION_POST_COPY,
    };
    rt_record(rt, &migration_record_kinds[MIGRATION_STEP], record_values(&fields),
              MIGRATION_STEP_POST_COPY);

    while (needs_pages(rt, target)) {
        const char *why = reason_to_abandon(rt, target);
        if (why != NULL) {
            RT_REACHED("a VM is lost in post-copy");
            rt_record(rt, &migration_record_kinds[MIGRATION_ABANDONED], record_values(&fields),
                      why);
            rt_vm_pages_abandon(rt, target->vm);
            break;
        }
        start_channel(target, &target->faults, "post-copy-faults", serve_faults);
        start_channel(target, &target->background, "post-copy-background", fetch_in_background);
        (void)!rt_wait(rt, &target->changed, rt_now(rt) + LOOK_NS);
        record_received(rt, target);
    }

    stop_channel(rt, &target->faults);
    stop_channel(rt, &target->background);
    record_received(rt, target);
    finish(rt, target);
}

void postcopy_target_start(struct migration_incoming *incoming)
{
    struct migration_service *service = incoming->service;
    struct postcopy_target *target = incoming->postcopy;
    vms_end(&incoming->operation);
    if (target == NULL) {
        return;
    }

    incoming->postcopy = NULL;
    incoming->lacked_pages = true;
    vms_continue(incoming->record, &target->operation);
    target->heard_at = rt_now(service->rt);
    target->next = service->fetching;
    service->fetching = target;
    (void)spawn_eventually(service->rt, "post-copy", supervise, target);
}

/* ---- questions ---- */

static enum postcopy_status status_of(struct migration_service *service, uint64_t id)
{
    for (uint32_t i = 0; i < MIGRATION_FETCHED_IDS; i++) {
        if (service->fetched[i] == id) {
            return POSTCOPY_COMPLETE;
        }
    }

    const struct migration_incoming *incoming = migration_incoming_find(service, id);
    const struct postcopy_target *target = service->fetching;
    while (target != NULL && target->entry.id != id) {
        target = target->next;
    }
    return target != NULL || (incoming != NULL && incoming->postcopy != NULL) ? POSTCOPY_FETCHING
                                                                              : POSTCOPY_LOST;
}

void postcopy_target_answer(struct migration_service *service, struct rt_stream *stream,
                            uint64_t id)
{
    struct rt *rt = service->rt;
    enum postcopy_status status;
    do {
        const rt_time next_at = rt_now(rt) + MIGRATION_ASK_NS;
        while (status_of(service, id) == POSTCOPY_FETCHING &&
               rt_wait(rt, &service->changed, next_at) == RT_OK) {
        }
        status = status_of(service, id);
    } while (migration_say(rt, stream, MIGRATION_STATUS, id, status, RT_FOREVER) == RT_OK &&
             status == POSTCOPY_FETCHING);
}

uint32_t postcopy_target_count(const struct migration_service *service, const char *peer)
{
    uint32_t count = 0;
    for (const struct postcopy_target *each = service->fetching; each != NULL; each = each->next) {
        count += peer == NULL || strcmp(each->entry.peer.name, peer) == 0;
    }
    return count;
}
