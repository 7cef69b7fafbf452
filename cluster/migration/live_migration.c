#include "cluster/migration/live_migration.h"

#include "cluster/base/format.h"
#include "cluster/migration/migration_disks.h"
#include "cluster/migration/migration_rounds.h"
#include "cluster/migration/migration_sender.h"
#include "cluster/migration/migration_streams.h"
#include "cluster/migration/postcopy.h"
#include "cluster/migration/quick_migration.h"
#include "cluster/vms/vms_backup_jobs.h"
#include "cluster/vms/vms_copies.h"
#include "rt/reason.h"

#include <string.h>

#define WORD_BITS 64u

const char *live_migration_step_name(enum live_migration_step step)
{
    switch (step) {
    case LIVE_MIGRATION_CONNECT:
        return MIGRATION_STEP_CONNECT;
    case LIVE_MIGRATION_CONFIGURE:
        return MIGRATION_STEP_CONFIGURE;
    case LIVE_MIGRATION_RESERVE:
        return MIGRATION_STEP_RESERVE;
    case LIVE_MIGRATION_PRE_COPY:
        return MIGRATION_STEP_PRE_COPY;
    case LIVE_MIGRATION_STOP_COPY:
        return MIGRATION_STEP_STOP_COPY;
    case LIVE_MIGRATION_DISKS:
        return MIGRATION_STEP_DISKS;
    case LIVE_MIGRATION_RESUME:
        return MIGRATION_STEP_RESUME;
    case LIVE_MIGRATION_SAVE:
        return MIGRATION_STEP_SAVE;
    case LIVE_MIGRATION_RESTORE:
        return MIGRATION_STEP_RESTORE;
    case LIVE_MIGRATION_STORAGE:
        return MIGRATION_STEP_STORAGE;
    case LIVE_MIGRATION_POST_COPY:
        return MIGRATION_STEP_POST_COPY;
    }
    return "?";
}

/* ---- small helpers ------------------------------------------------------------------------------------------------------ */

void migration_source_result(struct migration_source *m, enum order_outcome outcome,
                             const char *what, const char *detail)
{
    m->outcome = outcome;
    format_text(m->why, sizeof m->why, "%s%s", what, detail);
}

void migration_source_why(struct migration_source *m, const char *what, const char *detail)
{
    migration_source_result(m, OUTCOME_FAILED, what, detail);
}

enum rt_error migration_source_lacks_memory(struct migration_source *m)
{
    migration_source_why(m, REASON(NO_MEMORY, "no memory at the source"), "");
    return RT_NO_MEMORY;
}

void migration_source_discarded(struct migration_source *m, uint64_t objection)
{
    if (objection == MIGRATION_BAD_STATE) {
        migration_source_why(
            m, REASON(INCOMPATIBLE, "the target could not load the VM's CPU and device state"), "");
    } else if (objection == MIGRATION_STRANGER) {
        migration_source_why(
            m,
            REASON(INTERRUPTED,
                   "an earlier migration of a VM on the same LUN is not settled at the target"),
            "");
    } else if (objection == MIGRATION_NO_DISKS) {
        migration_source_why(m, REASON(STORAGE_OFFLINE, "the target does not reach the VM's disks"),
                             "");
    } else if (objection == MIGRATION_NO_TABLES) {
        migration_source_why(
            m, REASON(NO_MEMORY, "the target has no memory for the page tables of post-copy"), "");
    } else { /* it does not say why */
        migration_source_why(m, REASON(STALLED, "unexpected answer from the target: "),
                             migration_message_name(MIGRATION_DISCARDED));
    }
}

const char *migration_source_reason(const struct migration_source *m, enum rt_error err)
{
    if (err == RT_TIMED_OUT && rt_now(m->service->rt) >= m->give_up_at) {
        RT_REACHED("a migration runs into its time limit");
        return REASON(TIME_LIMIT, "the time limit passed");
    }
    return err == RT_TIMED_OUT && m->stream != NULL ? m->silence : format_error_reason(err);
}

enum rt_error migration_source_connect(struct migration_source *m, rt_time patience_ns)
{
    struct rt *rt = m->service->rt;
    enum rt_error err = RT_UNREACHABLE;
    for (uint32_t i = 0; i < m->order.target.address_count && err != RT_OK && err != RT_CANCELLED;
         i++) {
        const struct migration_peer one = {.address_count = 1,
                                           .addresses = {m->order.target.addresses[i]}};
        m->address = i;
        err = migration_connect(rt, &one, patience_ns, m->give_up_at, &m->stream);
    }
    if (err == RT_OK) {
        rt_set_patience(rt, m->stream, m->order.policy.silence_timeout_ns);
        rt_delay_keep_alive(rt, m->stream, m->order.policy.silence_timeout_ns);
    }
    return err;
}

void migration_source_step(struct migration_source *m, enum live_migration_step step)
{
    const int64_t values[] = {(int64_t)m->order.request, (int64_t)step};
    rt_record(m->service->rt, &migration_record_kinds[MIGRATION_STEP], values,
              live_migration_step_name(step));
}

enum rt_error migration_source_wanted(struct migration_source *m)
{
    if (m->cancel_asked) {
        migration_source_result(m, OUTCOME_CANCELLED, REASON(CANCELLED, "cancelled"), "");
        return RT_CANCELLED;
    }
    if (m->operation.ended != NULL) {
        migration_source_why(m, m->operation.ended, "");
        return RT_CANCELLED;
    }
    if (rt_now(m->service->rt) >= m->give_up_at) {
        migration_source_why(m, REASON(TIME_LIMIT, "the time limit passed"), "");
        return RT_CANCELLED;
    }
    return RT_OK;
}

enum rt_error migration_source_take_time(struct migration_source *m, rt_time until)
{
    struct rt *rt = m->service->rt;
    enum rt_error err = migration_source_wanted(m);
    while (err == RT_OK && rt_now(rt) < until) {
        rt_time wake = until < m->give_up_at ? until : m->give_up_at;
        err = rt_wait(rt, &m->service->changed, wake) == RT_CANCELLED ? RT_CANCELLED
                                                                      : migration_source_wanted(m);
    }
    return err;
}

/* Waits for this migration's turn to begin, then for what the product does before the nodes connect.
 * IN_USE if it has yielded its place meanwhile. That ends the tie of nodes that send to each other,
 * which would otherwise each be setting up whenever the other asks. */
RT_BLOCKS static enum rt_error set_up(struct migration_source *m)
{
    struct migration_service *service = m->service;
    rt_time now = rt_now(service->rt);
    rt_time begin = service->begin_at > now ? service->begin_at : now;
    service->begin_at = begin + service->settings.spacing_ns;
    enum rt_error err = migration_source_take_time(m, begin + service->settings.setup_ns);
    if (err == RT_OK && m->yields && !m->order.quick &&
        migration_lack_of_place(service, m->order.target.name) != NULL) {
        return RT_IN_USE;
    }
    m->yields = false;
    return err;
}

/* Updates the target's copy of the disks, if a job replicates them. */
RT_BLOCKS static enum rt_error update_copy(struct migration_source *m)
{
    enum rt_error err = RT_TIMED_OUT;
    while (err == RT_TIMED_OUT) {
        err = vms_copy_send(m->record, VMS_COPY_EARLY, rt_now(m->service->rt) + MIGRATION_ASK_NS);
        if (err != RT_OK && migration_source_wanted(m) != RT_OK) {
            return RT_CANCELLED;
        }
    }
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "its disks could not be replicated"), "");
    }
    return err;
}

enum rt_error migration_source_await(struct migration_source *m, enum migration_message_type type,
                                     uint64_t *argument)
{
    struct rt *rt = m->service->rt;
    struct migration_message message;
    enum rt_error err = migration_receive(rt, m->stream, &message, m->give_up_at);
    while (err == RT_OK && type == MIGRATION_RESERVED && message.type == MIGRATION_ROUND_OK) {
        err = migration_receive(rt, m->stream, &message, m->give_up_at); /* It is freeing memory. */
    }
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "no answer from the target: "),
                             migration_source_reason(m, err));
        return err;
    }
    if (message.type == MIGRATION_REFUSED) {
        uint8_t *words = NULL;
        char text[128 + REASON_MARK_BYTES] = "";
        err = migration_receive_content(rt, m->stream, &message, &words, m->give_up_at);
        if (err != RT_OK) { /* W1 */
            migration_source_why(m, REASON(UNREACHABLE, "no answer from the target: "),
                                 migration_source_reason(m, err));
            return err;
        }
        if (words != NULL) {
            uint32_t length =
                message.length < sizeof text - 1 ? message.length : (uint32_t)sizeof text - 1;
            memcpy(text, words, length);
            rt_free(rt, words);
        }
        if (message.argument == MIGRATION_NO_DISKS) {
            migration_source_discarded(m, message.argument);
            *argument = message.argument;
            return RT_INVALID;
        }
        migration_source_result(m, OUTCOME_REFUSED, REASON(WRONG_STATE, "refused by the target: "),
                                text);
        return message.argument == MIGRATION_TRY_AGAIN ? RT_IN_USE : RT_DENIED;
    }
    if (message.type == MIGRATION_DISCARDED && type != MIGRATION_DISCARDED) {
        migration_source_discarded(m, message.argument);
        return RT_INVALID;
    }
    if (message.type != type || message.id != m->id) {
        migration_source_why(m, REASON(BAD_DATA, "unexpected answer from the target: "),
                             migration_message_name(message.type));
        return RT_INVALID;
    }
    RT_ASSERT(rt, message.length == 0); /* W1 */
    *argument = message.argument;
    return RT_OK;
}

/* ---- steps 2 and 3 ------------------------------------------------------------------------------------------------------- */

static uint64_t configure_flags(const struct migration_source *m)
{
    if (m->order.quick) {
        return MIGRATION_BY_DISK;
    }
    if (migration_restarts(m)) {
        return 0;
    }
    return (m->transport.is_smb || m->transport.streams > 1 ? MIGRATION_WITH_STREAMS : 0) |
           (m->transport.has_costs ? m->order.compress_workers << MIGRATION_WORKERS_SHIFT : 0);
}

RT_BLOCKS static enum rt_error send_configuration(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    void *config = NULL;
    uint32_t config_length = 0;
    enum rt_error err = rt_vm_config(rt, m->vm, &config, &config_length);
    if (err == RT_NOT_FOUND) {
        RT_REACHED("a VM is gone when its migration has connected");
        migration_source_why(m, REASON(VM_LOST, "the VM was stopped during the migration"), "");
    }
    if (err != RT_OK) {
        return err;
    }
    struct migration_configure configure = {
        .request = m->order.request,
        .source = m->order.self,
        .announcement = m->order.announcement,
        .config = config,
        .config_length = config_length,
    };
    memcpy(configure.vm, m->order.vm, sizeof configure.vm);
    uint8_t *content = rt_alloc(rt, MIGRATION_CONFIGURE_BYTES_MAX + (size_t)config_length);
    if (content == NULL) {
        rt_free(rt, config);
        return RT_NO_MEMORY;
    }
    struct migration_message message = {.type = MIGRATION_CONFIGURE, .id = m->id};
    message.version = m->order.quick                  ? MIGRATION_VERSION_SAVED
                      : m->order.compress_workers > 0 ? MIGRATION_VERSION_PACKED
                                                      : MIGRATION_VERSION;
    message.argument = configure_flags(m);
    struct migration_timeouts timeouts = {m->order.policy.silence_timeout_ns,
                                          m->order.policy.disk_wait_ns};
    migration_put_timeouts(&message, timeouts, m->service->settings.stall_limit_ns);
    message.length = migration_encode_configure(&configure, content);
    err = migration_send(rt, m->stream, &message, content, m->give_up_at);
    rt_free(rt, content);
    rt_free(rt, config);
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "the configuration could not be sent: "),
                             migration_source_reason(m, err));
    }
    return err;
}

/* Over SMB, silence is IN_USE: another attempt may find another network. So is a target without its
 * disks, for at least as long as the policy waits for disks. */
RT_BLOCKS static enum rt_error await_reservation(struct migration_source *m)
{
    uint64_t flags = 0;
    enum rt_error err = migration_source_await(m, MIGRATION_RESERVED, &flags);
    if (err == RT_INVALID && flags == MIGRATION_NO_DISKS && !m->cancel_asked) {
        const struct migration_policy *policy = &m->order.policy;
        m->disks_awaited_ns += policy->silence_timeout_ns / 5 * 4;
        return m->disks_awaited_ns < policy->disk_wait_ns ? RT_IN_USE : err;
    }
    m->target_takes_streams =
        err == RT_OK && (flags & configure_flags(m) & MIGRATION_WITH_STREAMS) != 0;
    bool tries_again = err == RT_TIMED_OUT && m->transport.is_smb && !m->order.quick &&
                       !m->cancel_asked && ++m->lost_networks < m->order.target.address_count;
    return tries_again ? RT_IN_USE : err;
}

/* ---- step 5 ------------------------------------------------------------------------------------------------------------------- */

RT_BLOCKS static enum rt_error send_state(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->paused);
    void *state = NULL;
    uint32_t length = 0;
    enum rt_error err = rt_vm_state_save(rt, m->vm, &state, &length);
    if (err != RT_OK) {
        migration_source_why(m, REASON(STORAGE_OFFLINE, "the state could not be saved: "),
                             migration_source_reason(m, err));
        return err;
    }
    if (m->streams != NULL) {
        return migration_streams_put_state(m->streams, state, length);
    }
    struct migration_message message = {.type = MIGRATION_STATE, .id = m->id, .length = length};
    err = migration_send(rt, m->stream, &message, state, m->give_up_at);
    rt_free(rt, state);
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "the state could not be sent: "),
                             migration_source_reason(m, err));
    }
    return err;
}

enum rt_error migration_source_pause(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->logging || m->order.quick || migration_restarts(m)); /* M1 */
    /* The target would run a VM that has to stand still for another reason. */
    const uint32_t lasting =
        (migration_keeps_pause(m) ? 0 : VMS_FOR_ADMINISTRATOR) | VMS_FOR_VOLUME;
    enum rt_error err = (vms_pauses(m->record) & lasting) != 0
                            ? RT_WRONG_STATE
                            : vms_pause(m->record, m->vm, VMS_FOR_MIGRATION);
    if (err != RT_OK) {
        migration_source_why(m, REASON(WRONG_STATE, "the VM could not be paused: "),
                             migration_source_reason(m, err));
        return err;
    }
    m->paused = true;
    m->give_up_at = RT_FOREVER; /* to wake it here again would take as long as to go on */
    return RT_OK;
}

/* What a product does while the VM is paused, and the model does not. */
RT_BLOCKS static enum rt_error switch_over(struct migration_source *m)
{
    return migration_sender_wait(m, rt_now(m->service->rt) + m->service->settings.switch_over_ns);
}

RT_BLOCKS static enum rt_error stop_and_copy(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    uint64_t left = 0;
    m->paused_at = rt_now(rt);
    enum rt_error err = migration_source_pause(m);
    if (err != RT_OK) {
        return err;
    }
    err = migration_rounds_send_rest(m, &left);
    if (err == RT_OK) {
        err = send_state(m);
    }
    if (err == RT_OK) {
        err = migration_rounds_confirm_rest(m);
    }
    return err == RT_OK ? switch_over(m) : err;
}

RT_BLOCKS static enum rt_error save_memory(struct migration_source *m)
{
    enum rt_error err = quick_migration_save(m);
    return err == RT_OK && m->service->settings.switch_over_ns > 0 ? switch_over(m) : err;
}

/* Steps 4 and 5; the workers go with them. */
RT_BLOCKS static enum rt_error copy_memory(struct migration_source *m)
{
    migration_source_step(m, LIVE_MIGRATION_PRE_COPY);
    enum rt_error err = migration_rounds_copy(m);
    if (err == RT_OK) {
        migration_source_step(m, LIVE_MIGRATION_STOP_COPY);
        err = stop_and_copy(m);
    }
    migration_rounds_end(m);
    return err;
}

/* Steps 4 and 5 of a container, which only stops. Its target will boot it. */
RT_BLOCKS static enum rt_error stop_container(struct migration_source *m)
{
    const enum rt_error err = migration_source_wanted(m);
    if (err != RT_OK) {
        return err;
    }
    if (m->paused) { /* It has stopped for the copy of its disks. */
        m->give_up_at = RT_FOREVER;
        return RT_OK;
    }
    migration_source_step(m, LIVE_MIGRATION_STOP_COPY);
    m->paused_at = rt_now(m->service->rt);
    return migration_source_pause(m);
}

/* ---- the whole ------------------------------------------------------------------------------------------------------------------- */

/* The seven steps; of a quick migration the fourth and fifth are one. RT_OK once the hand-over is settled, either way; an error where it ended before the commit point. */
RT_BLOCKS static enum rt_error live_migrate(struct migration_source *m)
{
    struct rt *rt = m->service->rt;

    migration_source_step(m, LIVE_MIGRATION_CONNECT);
    enum rt_error err = set_up(m);
    err = err != RT_OK ? err : update_copy(m);
    if (err != RT_OK) {
        return err;
    }
    err = migration_source_connect(m, migration_connect_ns(m));
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "no connection to the target: "),
                             migration_source_reason(m, err));
        return err;
    }
    migration_source_step(m, LIVE_MIGRATION_CONFIGURE);
    err = RT_PLANTED(no_migration) ? RT_UNREACHABLE : send_configuration(m);
    if (err != RT_OK) {
        return err;
    }
    migration_source_step(m, LIVE_MIGRATION_RESERVE);
    err = await_reservation(m);
    if (err == RT_OK) {
        err = migration_disks_begin(m);
    }
    if (err != RT_OK) {
        return err;
    }
    err = m->order.quick          ? save_memory(m)
          : migration_restarts(m) ? stop_container(m)
                                  : copy_memory(m);
    if (err != RT_OK) {
        return err;
    }
    migration_source_step(m, LIVE_MIGRATION_DISKS);
    err = m->released ? RT_OK : migration_source_release_disks(m);
    if (err == RT_OK) {
        err = migration_disks_complete(m);
    }
    if (err == RT_OK && m->streams != NULL) {
        err = migration_streams_choose(m->streams);
    }
    if (err == RT_OK) {
        migration_streams_stop(m);
        err = migration_source_give(m);
    }
    if (err != RT_OK) {
        return err;
    }
    if (m->group != NULL) {
        cluster_handover_give(m);
        return RT_OK;
    }
    migration_source_leave_luns(m);
    if (!m->order.quick) { /* there the target says when it has the disks */
        migration_source_step(m, LIVE_MIGRATION_RESUME);
    }
    return migration_source_settle(rt, m) ? RT_OK : RT_CANCELLED;
}

/* Failure before the commit point: the VM runs on here (M3), then the target is told, as well as may be. */
RT_BLOCKS static void undo(struct migration_source *m)
{
    RT_REACHED("a migration is undone before its commit point");
    struct rt *rt = m->service->rt;
    struct migration_message message;
    RT_ASSERT(rt, !m->given);
    RT_ASSERT(rt, !m->sure && !m->left); /* H1, A1 */
    if (m->group != NULL && m->released && cluster_handover_pin(m)) {
        RT_REACHED("a clustered migration fails after the disks were released");
        cluster_handover_conclude(m); /* the target may be prepared */
    } else {
        migration_source_run_on(m);
    }
    migration_streams_stop(m);
    if (m->stream != NULL) {
        rt_time deadline = rt_now(rt) + MIGRATION_ASK_NS;
        rt_set_patience(rt, m->stream, 0);
        if (migration_say(rt, m->stream, MIGRATION_CANCEL, m->id, 0, deadline) == RT_OK) {
            (void)!migration_receive(rt, m->stream, &message, deadline);
        }
    }
}

/* Q2: a reboot would restore the VM, so this does not wait for the target's answer. */
static void on_ended(void *context)
{
    struct migration_source *m = context;
    if (m->noted && !m->given && m->stream != NULL) {
        rt_set_patience(m->service->rt, m->stream, 1);
        rt_signal_all(m->service->rt, &m->service->changed);
    }
}

/* The VM is already on its way by another order. */
static bool is_leaving(const struct migration_source *m)
{
    const struct migration_source *s = m->service->outgoing;
    while (s != NULL && !(s != m && s->counted && strcmp(s->order.vm, m->order.vm) == 0)) {
        s = s->next;
    }
    return s != NULL;
}

/* One that is more urgent waits for the same pair, or for the node's own limit. */
static bool gives_way(const struct migration_source *m)
{
    const struct migration_source *s = m->service->outgoing;
    while (s != NULL &&
           !(s->waited && !s->counted && s->order.priority > m->order.priority &&
             (m->service->settings.max_at_once > 0 || m->service->settings.max_outgoing > 0 ||
              strcmp(s->order.target.name, m->order.target.name) == 0))) {
        s = s->next;
    }
    return s != NULL;
}

/* Says, once, that it waits. */
static void record_waits(struct migration_source *m)
{
    const struct migration_service *service = m->service;
    const int64_t values[] = {(int64_t)m->order.request,
                              (int64_t)migration_pair_active(service, m->order.target.name)};
    if (!m->waited) {
        m->waited = true;
        rt_record(service->rt, &migration_record_kinds[MIGRATION_WAITS], values,
                  m->order.target.name);
    }
}

/* Waits for the turn of the pair and of the VM; the more urgent, else the earlier order goes first. */
RT_BLOCKS static enum rt_error take_place(struct migration_source *m)
{
    struct migration_service *service = m->service;
    for (;;) {
        bool leaving = is_leaving(m);
        bool pair_is_full =
            migration_pair_active(service, m->order.target.name) >= service->settings.max_per_pair;
        if (!leaving && (m->order.quick || (!(m->order.queue_when_busy && gives_way(m)) &&
                                            !pair_is_full && !migration_node_is_full(service)))) {
            break;
        }
        if (!m->order.queue_when_busy) {
            migration_source_result(
                m, OUTCOME_REFUSED,
                leaving ? REASON(BUSY, "refused: the VM is already on its way")
                : pair_is_full
                    ? REASON(BUSY, "refused: another migration runs between these nodes")
                    : REASON(LIMIT, "refused: the node takes part in as many migrations as it may"),
                "");
            return RT_DENIED;
        }
        record_waits(m);
        enum rt_error err = rt_wait(service->rt, &service->changed, m->give_up_at);
        if (err == RT_CANCELLED) {
            return err;
        }
        err = migration_source_wanted(m);
        if (err != RT_OK) {
            return err;
        }
    }
    m->counted = true;
    return RT_OK;
}

/* The target has no place for it yet: gives its own place up, so that two nodes that want to send to each other do not wait for ever,
 * and waits a while that differs from node to node and time to time. False where it need not try again. */
RT_BLOCKS static bool wait_for_target(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    rt_time pause = m->service->settings.retry_ns;
    if (!m->order.queue_when_busy && m->disks_awaited_ns == 0) {
        return false;
    }
    record_waits(m);
    m->counted = false;
    m->yields = true;
    rt_signal_all(rt, &m->service->changed);
    rt_time until =
        rt_now(rt) + pause / 2 + (rt_time)(rt_draw(rt, "migration-retry", m->id) % (uint64_t)pause);
    until = until < m->give_up_at ? until : m->give_up_at;
    while (rt_now(rt) < until && migration_source_wanted(m) == RT_OK) {
        if (rt_wait(rt, &m->service->changed, until) == RT_CANCELLED) {
            return false;
        }
    }
    return migration_source_wanted(m) == RT_OK;
}

/* One at a time: between reading the counter and storing it another task would read the same, and two migrations bear one id. */
RT_BLOCKS static enum rt_error take_id(struct migration_source *m)
{
    struct migration_service *service = m->service;
    struct rt *rt = service->rt;
    enum rt_error err = RT_OK;
    while (service->numbering && err == RT_OK) {
        service->numbering_awaited = true;
        err = rt_wait(rt, &service->changed, m->give_up_at);
    }
    if (err == RT_OK) {
        service->numbering = true;
        err = migration_journal_new_id(rt, &m->id);
        RT_ASSERT(rt, service->numbering); /* H4 */
        service->numbering = false;
    }
    if (service->numbering_awaited && !service->numbering) {
        service->numbering_awaited = false;
        rt_signal_all(rt, &service->changed);
    }
    if (err != RT_OK) {
        migration_source_why(m, REASON(STORAGE_OFFLINE, "no id from the journal: "),
                             migration_source_reason(m, err));
    }
    return err;
}

/* What the seven steps need from this node before they begin. */
RT_BLOCKS static enum rt_error prepare(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    struct rt_vm_info info;
    if (rt_vm_find(rt, m->order.vm, &m->vm) != RT_OK) {
        migration_source_why(m, REASON(NOT_FOUND, "no such VM on this node"), "");
        return RT_NOT_FOUND;
    }
    rt_vm_info(rt, m->vm, &info);
    if (info.state != RT_VM_RUNNING &&
        !(migration_keeps_pause(m) && vms_pauses(m->record) == VMS_FOR_ADMINISTRATOR)) {
        migration_source_why(m, REASON(WRONG_STATE, "the VM does not run"), "");
        return RT_WRONG_STATE;
    }
    enum rt_error err = postcopy_source_check(m);
    err = err != RT_OK ? err : quick_migration_gather(m);
    if (err != RT_OK) {
        return err;
    }
    m->pages = info.pages;
    rt_free(rt, m->dirty);
    m->dirty = rt_alloc(rt, (size_t)((info.pages + WORD_BITS - 1) / WORD_BITS) * sizeof *m->dirty);
    if (m->dirty == NULL) {
        return migration_source_lacks_memory(m);
    }
    err = migration_source_disown_arrivals(m);
    err = err != RT_OK ? err : take_id(m);
    return err == RT_OK ? cluster_handover_depart(m) : err;
}

void migration_source_free(struct rt *rt, struct migration_source *m)
{
    RT_ASSERT(rt, m->group == NULL); /* the arbiter has heard the end */
    struct migration_source **link = &m->service->outgoing;
    while (*link != m) {
        RT_ASSERT(rt, *link != NULL);
        link = &(*link)->next;
    }
    *link = m->next;
    if (m->waiter != NULL) {
        *m->waiter = (struct migration_waiter){.has_ended = true,
                                               .was_cancelled = m->outcome == OUTCOME_CANCELLED};
    }
    vms_end(&m->operation);
    for (struct migration_source *s = m->service->outgoing; s != NULL; s = s->next) {
        s->laggard = NULL;
    }
    rt_signal_all(rt, &m->service->changed);
    rt_release_all(rt, &m->slices);
    rt_free(rt, m->dirty);
    rt_free(rt, m);
}

void migration_source_end(struct rt *rt, struct migration_source *m)
{
    const int64_t values[] = {(int64_t)m->order.request, m->outcome == OUTCOME_SUCCEEDED,
                              (int64_t)m->id, m->outcome, reason_cause(m->why)};
    if (reason_cause(m->why) == CAUSE_STORAGE_TIMEOUT) {
        rt_misses(rt, rt_disks_of(m->order.vm), m->order.policy.disk_wait_ns);
    }
    rt_record(rt, &migration_record_kinds[MIGRATION_ENDED], values, m->why);
    if (m->order.cause != NULL) {
        *m->order.cause = reason_cause(m->why);
    }
    migration_source_free(rt, m);
}

/* One attempt, up to its settlement. IN_USE where the target has no place for it. */
RT_BLOCKS static enum rt_error attempt(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->counted && vms_has(m->record, VMS_MIGRATION));
    RT_ASSERT(rt, m->group == NULL && m->stream == NULL); /* M3 */
    RT_ASSERT(rt, !m->paused && !m->released && !m->given && !m->sure);
    enum rt_error err = prepare(m);
    if (err != RT_OK) {
        return err;
    }
    m->entries_sent = 0;
    struct rt_vm *vm = m->vm;
    rt_vm_memory_hold(rt, vm, true); /* the target reserves what the VM has now */
    err = live_migrate(m);
    rt_vm_memory_hold(rt, vm, false);
    bool is_interrupted = m->cancel_asked || (m->noted && m->operation.ended != NULL);
    if (err == RT_TIMED_OUT && is_interrupted && !m->given) { /* that ended the patience */
        RT_REACHED("a cancellation ends a wait for the target");
        (void)!migration_source_wanted(m); /* for its reason */
    }
    if (err != RT_OK && m->why[0] == '\0') {
        migration_source_why(m, migration_source_reason(m, err), "");
    }
    if (err != RT_OK && !m->given) {
        undo(m);
    }
    RT_ASSERT(rt, m->packer == NULL && m->again == NULL); /* N3 */
    RT_ASSERT(rt, m->streams == NULL);
    RT_ASSERT(rt, m->share_percent == 0); /* O3 */
    migration_disks_end(m, m->outcome == OUTCOME_SUCCEEDED || m->postcopy.has_left);
    postcopy_source_end(m);
    if (m->group != NULL) {
        m->service->arbiter->end(m->group, m->id);
        m->group = NULL;
    }
    if (m->stream != NULL) {
        rt_close(rt, m->stream);
        m->stream = NULL;
    }
    /* Only a VM that runs on here can try again. */
    return err == RT_IN_USE && (m->paused || m->given) ? RT_DENIED : err;
}

/* Refuses a VM that a backup job has locked, or waits for the first retry after the lock. */
RT_BLOCKS static enum rt_error await_backup(struct migration_source *m)
{
    const rt_time left_ns = vms_meet_lock(vms_find(m->service->settings.vms, m->order.vm));
    const rt_time retry_ns = m->order.lock_retry_ns;
    if (left_ns == 0) {
        return RT_OK;
    }
    if (retry_ns == 0) {
        migration_source_result(m, OUTCOME_REFUSED, "refused: ", VMS_LOCKED);
        return RT_DENIED;
    }
    const rt_time wait_ns = (left_ns + retry_ns - 1) / retry_ns * retry_ns;
    return migration_source_take_time(m, rt_now(m->service->rt) + wait_ns);
}

RT_BLOCKS static enum rt_error attempt_in_turn(struct migration_source *m)
{
    /* A locked VM keeps no other from its place, but it may be locked while it waits for one. */
    enum rt_error err = await_backup(m);
    err = err != RT_OK ? err : take_place(m);
    err = err != RT_OK ? err : await_backup(m);
    if (err != RT_OK) {
        return err;
    }
    m->record = vms_find(m->service->settings.vms, m->order.vm);
    if (m->record == NULL) {
        migration_source_why(m, REASON(NOT_FOUND, "no such VM on this node"), "");
        return RT_NOT_FOUND;
    }
    m->operation = (struct vms_operation){
        .kind = VMS_MIGRATION, .doing = MIGRATION_DOING, .interrupt = on_ended, .context = m};
    const char *why = vms_migration_obstacle(m->record, m->order.quick);
    why = why != NULL ? why : vms_begin(m->record, &m->operation);
    if (why != NULL) {
        migration_source_result(m, OUTCOME_REFUSED, "refused: ", why);
        return RT_DENIED;
    }
    err = attempt(m);
    vms_end(&m->operation);
    return err;
}

RT_BLOCKS static void settle_after_reboot(struct rt *rt, struct migration_source *m)
{
    if (m->noted) {
        const char *lost = quick_migration_restore(m);
        if (lost != NULL) {
            migration_source_why(m, REASON(NODE_LOST, "lost with its host"), lost);
            (void)!migration_journal_purge(rt, m->id, m->service->settings.retry_ns);
            vms_end(&m->operation);
            vms_acquire(m->record); /* its disks are still here */
        }
    } else {
        (void)migration_source_settle(rt, m);
    }
    if (m->stream != NULL) {
        rt_close(rt, m->stream);
    }
}

void migration_source_run(struct rt *rt, void *context)
{
    struct migration_source *m = context;
    if (m->given) {
        settle_after_reboot(rt, m);
    } else {
        while ((attempt_in_turn(m) == RT_IN_USE && wait_for_target(m)) ||
               migration_source_fall_back(m)) {
        }
    }
    migration_source_end(rt, m);
}
