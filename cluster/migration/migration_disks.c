/* cluster/migration/migration_disks.c - the source's side of migration_disks.h.
 *
 * The stream has a timeout, so the target's silence ends each wait on it. */
#include "cluster/migration/migration_disks.h"

#include "cluster/base/format.h"
#include "cluster/disks/mirror.h"
#include "cluster/migration/migration_rounds.h"
#include "cluster/migration/migration_sender.h"
#include "rt/reason.h"

#include <string.h>

struct migration_disks {
    struct move move; /* must be first: the move is cast to this struct */
    struct migration_source *source;
    struct layout *from, *to;
    struct rt_stream *stream;
    struct mirror *mirror;
    struct rt_task *copier;
    bool copied, stopped; /* the copier has ended; the mirror was stopped */
    /* Several tasks ask at once. They send, and then read their answers, in the same order. */
    uint64_t asked, sent, answered;
    struct rt_condition turn;
    enum rt_error error; /* the first error */
    char why[DISKS_WHY_BYTES];
};

/* Stores the first error and its reason, and wakes the tasks that wait for the stream. Does nothing
 * for RT_OK. */
static void fail(struct migration_disks *disks, enum rt_error err, const char *why)
{
    if (disks->error == RT_OK && err != RT_OK) {
        disks->error = err;
        format_text(disks->why, sizeof disks->why, "%s", why);
        rt_signal_all(disks->move.vm->rt, &disks->turn);
    }
}

static void check_stream(struct migration_disks *disks, enum rt_error err)
{
    fail(disks, err,
         err == RT_TIMED_OUT ? REASON(TIMEOUT, "the target did not answer in time")
                             : format_error_reason(err));
}

/* ---- the connection ---- */

/* Receives the target's next answer, and replies to any CONFIRM that comes before mirroring. As
 * long as there is no error, the migration has the VM. */
RT_BLOCKS static void receive(struct migration_disks *disks, struct migration_message *answer)
{
    struct rt *rt = disks->move.vm->rt;
    while (disks->error == RT_OK) {
        check_stream(disks, migration_receive(rt, disks->stream, answer, RT_FOREVER));
        if (disks->error != RT_OK || answer->type != MIGRATION_CONFIRM || disks->mirror != NULL) {
            return;
        }
        check_stream(disks, migration_say(rt, disks->stream, MIGRATION_CONFIRM, disks->source->id,
                                          0, RT_FOREVER));
    }
}

/* Receives the next answer, and fails the copy unless it has the expected type. */
RT_BLOCKS static void hear(struct migration_disks *disks, enum migration_message_type expected)
{
    struct rt *rt = disks->move.vm->rt;
    struct migration_message answer = {0};
    char why[DISKS_WHY_BYTES] = "";
    uint8_t *words = NULL;
    receive(disks, &answer);
    if (disks->error == RT_OK && answer.type == MIGRATION_REFUSED && answer.length > 0 &&
        migration_receive_content(rt, disks->stream, &answer, &words, RT_FOREVER) == RT_OK) {
        memcpy(why, words, answer.length < sizeof why ? answer.length : sizeof why - 1);
        rt_free(rt, words);
        fail(disks, RT_DENIED, why);
    }
    check_stream(disks, answer.type == expected ? RT_OK : RT_INVALID);
}

RT_BLOCKS static bool await_turn(struct migration_disks *disks, const uint64_t *done,
                                 uint64_t ticket)
{
    while (disks->error == RT_OK && *done != ticket) {
        /* Until the earlier tickets are served, or the stream has failed. */
        check_stream(disks, rt_wait(disks->move.vm->rt, &disks->turn, RT_FOREVER));
    }
    return disks->error == RT_OK;
}

RT_BLOCKS static void send_extent(struct migration_disks *disks, const struct move_extent *extent)
{
    struct rt *rt = disks->move.vm->rt;
    struct migration_batch batch = {.count = extent->count};
    uint64_t first = (uint64_t)extent->part << MIGRATION_PART_SHIFT | extent->first_page;
    _Static_assert(MOVE_EXTENT_PAGES == MIGRATION_BATCH_PAGES, "an extent is one message");
    for (uint32_t i = 0; i < extent->count; i++) {
        bool is_zero = rt_page_is_zero(rt, extent->pages[i]);
        batch.entries[i] = (first + i) << 1 | is_zero;
        if (!is_zero) {
            batch.pages[batch.page_count++] = rt_page_ref(rt, extent->pages[i]);
        }
    }
    check_stream(disks,
                 migration_send_pages(rt, disks->stream, disks->source->id, &batch, RT_FOREVER));
}

/* Sends an extent and waits for the target's confirmation; concurrent calls do both in the order of
 * their arrival. Returns the first error of the whole move. */
RT_BLOCKS static enum rt_error write_to_target(const struct move *move,
                                               const struct move_extent *extent,
                                               char why[DISKS_WHY_BYTES])
{
    struct migration_disks *disks = ((const struct migration_disks *)move)->source->disks;
    uint64_t ticket = disks->asked++;
    if (await_turn(disks, &disks->sent, ticket)) {
        send_extent(disks, extent);
        disks->sent++;
        rt_signal_all(move->vm->rt, &disks->turn);
    }
    if (await_turn(disks, &disks->answered, ticket)) {
        hear(disks, MIGRATION_ROUND_OK);
        disks->answered++;
        rt_signal_all(move->vm->rt, &disks->turn);
    }
    memcpy(why, disks->why, DISKS_WHY_BYTES);
    return disks->error;
}

/* Sends the VM's old and new layouts, and waits for the target to accept them. A failure is left in
 * `disks->error`. */
RT_BLOCKS static void send_layouts(struct migration_disks *disks)
{
    const struct migration_source *m = disks->source;
    struct rt *rt = m->service->rt;
    uint8_t content[2 * LAYOUT_BYTES_MAX];
    struct migration_message message = {.type = MIGRATION_DISKS, .id = m->id};
    message.length = layout_encode(disks->from, content);
    message.length += layout_encode(disks->to, content + message.length);
    check_stream(disks, migration_send(rt, disks->stream, &message, content, RT_FOREVER));
    hear(disks, MIGRATION_RESERVED);
}

/* ---- the steps ---- */

/* Sends the layouts and copies the disks until they are mirrored. It runs on a task of its own,
 * so that the migration keeps its main connection alive. */
RT_BLOCKS static void copy(struct rt *rt, void *context)
{
    struct migration_disks *disks = context;
    struct migration_source *m = disks->source;
    const struct move_options options = {.request = m->order.request,
                                         .rate_bps = migration_policy_top_bps(&m->order.policy),
                                         .cancelled = &m->cancel_asked};
    rt_set_patience(rt, disks->stream, DISKS_STEP_NS + m->order.policy.silence_timeout_ns);
    rt_delay_keep_alive(rt, disks->stream, m->order.policy.silence_timeout_ns);
    rt_carry_requests(rt, disks->stream);
    send_layouts(disks);
    if (disks->error == RT_OK && move_copies_any(&disks->move)) {
        disks->mirror = mirror_new(&disks->move, &options, write_to_target);
        check_stream(disks, disks->mirror != NULL ? RT_OK : RT_NO_MEMORY);
    }
    if (disks->mirror != NULL) {
        fail(disks, mirror_converge(disks->mirror), mirror_why(disks->mirror));
    }
    disks->copied = true;
    rt_signal_all(rt, &m->service->changed);
}

/* Runs an ordinary storage move, which replaces `copy` in a cluster. The migration holds the
 * VM's lock. */
RT_BLOCKS static void move_at_source(struct rt *rt, void *context)
{
    struct migration_disks *disks = context;
    struct vm_layout *vm = disks->move.vm;
    struct disk_order order = {.vm = vm,
                               .record = disks->source->record,
                               .next = disks->to,
                               .incarnation = layout_incarnation(vm)};
    const struct move_options options = {.request = disks->source->order.request,
                                         .cancelled = &disks->stopped};
    layout_pin(vm, true);
    fail(disks,
         order.incarnation != 0
             ? disk_order_move(&order, &options)
             : disk_order_refuse(&order, REASON(NO_QUORUM, "the source has no quorum")),
         order.why);
    layout_pin(vm, false);
    disks->copied = true;
    rt_signal_all(rt, &disks->source->service->changed);
}

/* Counts the disks that move towards the policy's time limit, if the policy does so. Returns when
 * that limit aborts their copy, or RT_FOREVER. */
static rt_time begin_time_limit(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    const struct migration_policy *policy = &m->order.policy;
    const struct move *move = &m->disks->move;
    m->disk_pages = 0;
    for (uint32_t part = 0;
         policy->limit_counts_disks && !m->order.quick && part < move->to->part_count; part++) {
        m->disk_pages +=
            move_copies(move, part) ? mirror_part_bytes(move, part) / RT_PAGE_BYTES : 0;
    }
    if (m->disk_pages == 0 ||
        (policy->remedy != MIGRATION_ABORT && policy->remedy != MIGRATION_THROTTLE)) {
        return RT_FOREVER;
    }

    const uint64_t ram_pages = migration_mark_pages(rt, m->vm, m->pages, m->dirty);
    memset(m->dirty, 0, (size_t)((m->pages + 63) / 64) * sizeof *m->dirty);
    const rt_time limit_ns = migration_policy_time_limit_ns(policy, ram_pages + m->disk_pages);
    return limit_ns < RT_FOREVER - rt_now(rt) ? rt_now(rt) + limit_ns : RT_FOREVER;
}

/* Waits until the copy of the disks has ended, periodically asking the target for a confirmation.
 * Fails if that fails, the VM stops or the migration has to end. */
RT_BLOCKS static enum rt_error await_copier(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    rt_time every_ns = m->order.policy.silence_timeout_ns / 4;
    rt_time ask_at = rt_now(rt) + every_ns;
    const rt_time began = rt_now(rt), abort_at = begin_time_limit(m);
    const rt_time end_at = abort_at < m->give_up_at ? abort_at : m->give_up_at;
    enum rt_error err = RT_OK;
    while (err == RT_OK && !m->disks->copied) {
        struct rt_vm_info info;
        err = rt_wait(rt, &m->service->changed, ask_at < end_at ? ask_at : end_at);
        err = err == RT_CANCELLED ? err : migration_source_wanted(m);
        rt_vm_info(rt, m->vm, &info);
        if (err == RT_OK && info.state == RT_VM_FAILED) {
            migration_source_why(m, REASON(VM_LOST, "the VM was stopped during the migration"), "");
            err = RT_WRONG_STATE;
        }
        if (err == RT_OK && rt_now(rt) >= abort_at) {
            migration_source_why(
                m, REASON(NO_CONVERGENCE, "the time for its memory and disks was over"), "");
            err = RT_CANCELLED;
        }
        if (err == RT_OK && rt_now(rt) >= ask_at) {
            err = migration_sender_confirm(m);
            ask_at = rt_now(rt) + every_ns;
        }
    }
    m->disks_ns = m->disk_pages > 0 ? rt_now(rt) - began : 0;
    return err;
}

/* Returns RT_OK if the move of the disks has had no error. Otherwise sets the migration's outcome
 * and reason, and returns RT_DENIED. */
static enum rt_error result(struct migration_source *m)
{
    const struct migration_disks *disks = m->disks;
    if (disks->error == RT_OK) {
        return RT_OK;
    }
    bool refused = disks->error == RT_DENIED && disks->mirror == NULL && m->group == NULL;
    migration_source_result(m, refused ? OUTCOME_REFUSED : OUTCOME_FAILED,
                            refused ? REASON(WRONG_STATE, "refused by the target: ")
                                    : REASON(STORAGE_OFFLINE, "its disks could not be moved: "),
                            disks->why);
    return RT_DENIED;
}

/* Creates `m->disks` with the VM's present layout and its layout at the target. Returns false if
 * out of memory; `m->disks` may be set even then. */
static bool plan(struct migration_source *m, struct vm_layout *vm)
{
    struct migration_disks *disks = rt_alloc(vm->rt, sizeof *disks);
    if (disks == NULL) {
        return false;
    }
    m->disks = disks;
    disks->source = m;
    disks->from = layout_copy(vm->rt, vm->current);
    disks->to = layout_copy(vm->rt, vm->current);
    disks->move = (struct move){vm, disks->from, disks->to, .between_nodes = true};
    if (disks->to != NULL && m->order.locations != NULL) {
        layout_relocate(disks->to, m->order.locations);
    }
    return disks->from != NULL && disks->to != NULL;
}

/* Stops a container before its disks are copied, as Proxmox VE does (PVE/LXC/Migrate.pm in
 * pve-container). The migration's time limit still holds for the copy. */
RT_BLOCKS static enum rt_error stop_for_copy(struct migration_source *m)
{
    const rt_time give_up_at = m->give_up_at;
    RT_REACHED("a container stops before its disks are copied");
    migration_source_step(m, LIVE_MIGRATION_STOP_COPY);
    m->paused_at = rt_now(m->service->rt);
    const enum rt_error err = migration_source_pause(m);
    m->give_up_at = give_up_at;
    return err;
}

enum rt_error migration_disks_begin(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    struct vm_layout *vm = layout_find(m->service->settings.storage, m->order.vm);
    if (vm == NULL || (m->group != NULL && m->order.locations == NULL)) {
        return RT_OK;
    }
    if (!plan(m, vm)) {
        migration_source_why(m, REASON(NO_MEMORY, "no memory at the source"), "");
        return RT_NO_MEMORY;
    }
    struct migration_disks *disks = m->disks;
    if (move_copies_any(&disks->move)) {
        migration_source_step(m, LIVE_MIGRATION_STORAGE);
        const enum rt_error err = migration_restarts(m) ? stop_for_copy(m) : RT_OK;
        if (err != RT_OK) {
            return err;
        }
    } else if (m->group != NULL) {
        return RT_OK;
    }
    if (m->group == NULL) {
        check_stream(disks, migration_connect(rt, &m->order.target, migration_connect_ns(m),
                                              m->give_up_at, &disks->stream));
    }
    if (disks->error == RT_OK) {
        check_stream(disks,
                     rt_spawn(rt, "migration-disks", m->group != NULL ? move_at_source : copy,
                              disks, &disks->copier));
    }
    enum rt_error err = disks->error == RT_OK ? await_copier(m) : RT_OK;
    return err != RT_OK ? err : result(m);
}

enum rt_error migration_disks_complete(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->paused && m->released); /* S1 */
    struct migration_disks *disks = m->disks;
    if (disks == NULL || disks->mirror == NULL) {
        return RT_OK;
    }
    rt_set_patience(rt, disks->stream, m->order.policy.silence_timeout_ns); /* the VM is paused */
    fail(disks, mirror_complete(disks->mirror), mirror_why(disks->mirror));
    if (disks->error == RT_OK) {
        check_stream(disks,
                     migration_say(rt, disks->stream, MIGRATION_ROUND_END, m->id, 0, RT_FOREVER));
        hear(disks, MIGRATION_ROUND_OK);
    }
    if (disks->error == RT_OK) {
        move_record_equal(&disks->move);
    }
    mirror_stop(disks->mirror);
    disks->stopped = true;
    return result(m);
}

void migration_disks_end(struct migration_source *m, bool has_left)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, !has_left || m->sure); /* S2 */
    struct migration_disks *disks = m->disks;
    if (disks == NULL) {
        return;
    }

    check_stream(disks, RT_CANCELLED); /* from now on no task touches the stream */
    if (disks->stream != NULL) {
        rt_close(rt, disks->stream);
    }
    if (disks->mirror != NULL && !disks->stopped) {
        RT_REACHED("a migration is given up while it moves disks");
        mirror_stop(disks->mirror);
    }
    disks->stopped = true;

    /* The copier ends, for its stream is closed and its mirror is stopped. */
    if (disks->copier != NULL && rt_join(rt, disks->copier, RT_FOREVER) != RT_OK) {
        return; /* the copier still refers to `disks`, so it is freed with the node */
    }

    if (disks->mirror != NULL) {
        uint64_t incarnation = layout_incarnation(disks->move.vm);
        mirror_free(disks->mirror);
        if (has_left) { /* S2 */
            (void)!layout_commit(disks->move.vm, incarnation, disks->to);
            move_clean_up(&disks->move, disks->from, incarnation);
        }
    }

    rt_free(rt, disks->from);
    rt_free(rt, disks->to);
    rt_free(rt, disks);
    m->disks = NULL;
}
