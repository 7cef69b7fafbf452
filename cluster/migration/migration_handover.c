/* cluster/migration/migration_handover.c - the source's side of a hand-over, from PREPARE on (cluster/migration/migration_service.h H1 to H5). */
#include "cluster/migration/postcopy.h"
#include "cluster/migration/quick_migration.h"
#include "cluster/storage/place.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/storage/storage_vms.h"
#include "cluster/vms/vms_copies.h"
#include "rt/reason.h"

#include <string.h>

#define LEAVE_NS INT64_C(30000000000) /* for flushing what guests had written */
#define LOOK_NS  INT64_C(1000000)
#define DOUBT_NS INT64_C(60000000000) /* then a start no longer waits for the target */

/* Disks have no progress to look at: an answer has to come. */
static rt_time disk_deadline(const struct migration_source *m)
{
    return rt_now(m->service->rt) + m->order.policy.disk_wait_ns;
}

void migration_source_bind(struct migration_source *m)
{
    m->given = true;
    storage_tell(m->service->settings.storage, m->order.vm, STORAGE_COMMITS);
    if (m->order.quick && m->group == NULL) {
        vms_refuse(&m->operation, VMS_POWER_OFF, QUICK_MIGRATION_HANDS_OVER);
    }
}

/* The commit point. A write that failed for want of space or medium did not happen, and nothing was given; one that was not confirmed
 * may have (rt.h R4), and from then on the only way is forward. */
RT_BLOCKS static enum rt_error commit(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->group == NULL);     /* A3 */
    RT_ASSERT(rt, !m->sure && !m->left); /* H1 */
    struct migration_entry entry = {.id = m->id,
                                    .request = m->order.request,
                                    .stage = MIGRATION_STAGE_GIVEN,
                                    .peer = m->order.target};
    enum rt_error err = RT_OK;
    bool perhaps = false;
    memcpy(entry.vm, m->order.vm, sizeof entry.vm);
    RT_REACHED("the source stores its commit point");
    migration_source_bind(m);
    if (!RT_PLANTED(no_given)) {
        err = migration_journal_put(rt, &entry);
    }
    while (err != RT_OK) {
        perhaps = perhaps || err == RT_TIMED_OUT || err == RT_CANCELLED;
        if (!perhaps && !m->joined) {
            m->given = false;
            vms_refuse(&m->operation, VMS_POWER_OFF, NULL);
            migration_source_why(m, REASON(IO_ERROR, "the node's store failed: "),
                                 migration_source_reason(m, err));
            return err;
        }
        if (rt_sleep_until(rt, rt_now(rt) + m->service->settings.retry_ns) != RT_OK) {
            return RT_CANCELLED;
        }
        err = migration_journal_put(rt, &entry);
    }
    migration_record_handover(rt, m->order.request, m->id, HANDOVER_GIVEN);
    vms_note_hand_over(m->record, VMS_GIVEN, m->id);
    quick_migration_say_given(m);
    return RT_OK;
}

enum rt_error migration_source_give(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->paused && m->released); /* H1 */
    uint64_t ignored = 0;
    struct migration_message prepare = {.type =
                                            m->order.quick ? MIGRATION_SAVED : MIGRATION_PREPARE,
                                        .id = m->id,
                                        .argument = m->entries_sent};
    if (m->order.quick && m->group == NULL) {
        prepare.argument = quick_migration_company(m);
        prepare.version = MIGRATION_VERSION_PERMIT;
    }
    if (migration_keeps_pause(m) && !RT_PLANTED(pause_left_behind)) {
        RT_REACHED("a paused VM is handed over");
        prepare.argument |= MIGRATION_STAYS_PAUSED;
        prepare.version = MIGRATION_VERSION_PAUSED;
    }
    if (m->group != NULL && !cluster_handover_pin(m)) {
        migration_source_why(m, REASON(VM_LOST, "the VM was stopped during the migration"), "");
        return RT_WRONG_STATE;
    }
    enum rt_error err = postcopy_source_announce(m);
    err = err != RT_OK ? err : migration_send(rt, m->stream, &prepare, NULL, m->give_up_at);
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "PREPARE could not be sent: "),
                             migration_source_reason(m, err));
        return err;
    }
    err = migration_source_await(m, MIGRATION_READY, &ignored);
    if (err == RT_OK) {
        err = m->order.quick ? quick_migration_join(m, QUICK_MIGRATION_READY)
                             : migration_source_wanted(m);
    }
    if (err == RT_OK && m->group == NULL && !m->order.quick) {
        err = quick_migration_check_alone(m);
    }
    return err == RT_OK && m->group == NULL ? commit(m) : err;
}

static const char *disk_reason(struct migration_source *m, enum rt_error err)
{
    return err == RT_TIMED_OUT ? REASON(STORAGE_TIMEOUT, "the storage did not answer in time")
                               : migration_source_reason(m, err);
}

enum rt_error migration_source_release_disks(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->paused);
    m->released = true;
    enum rt_error err = rt_vm_disks_release(m->service->rt, m->vm, disk_deadline(m));
    if (err != RT_OK) {
        migration_source_why(m, REASON(STALLED, "its disk requests did not finish: "),
                             disk_reason(m, err));
        return err;
    }
    err = vms_copy_send(m->record, VMS_COPY_LAST, disk_deadline(m));
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "its last writes could not be replicated"), "");
        return err;
    }
    /* After the commit point the target goes on without this node. */
    struct storage_service *storage = m->service->settings.storage;
    if (storage != NULL && !RT_PLANTED(disks_not_settled)) {
        rt_serves(m->service->rt, rt_disks_of(m->order.vm));
        err = storage_settle(storage, m->order.vm, disk_deadline(m));
        rt_serves(m->service->rt, rt_nothing());
    }
    if (err != RT_OK) {
        migration_source_why(m, REASON(STORAGE_OFFLINE, "its disks could not be flushed: "),
                             disk_reason(m, err));
    } else if (storage != NULL && m->group == NULL && storage_is_in_doubt(storage, m->order.vm)) {
        /* Their file is closed, as after a move that has failed. A cluster asks this itself. */
        migration_source_why(
            m, REASON(STORAGE_OFFLINE, "its earlier writes may still reach the storage"), "");
        err = RT_WRONG_STATE;
    }
    return err;
}

void migration_source_leave_luns(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->given && m->released); /* H1 */
    struct storage_service *storage = m->service->settings.storage;
    if (storage != NULL) { /* where it fails the target takes them by force */
        (void)!storage_leave(storage, m->order.vm, rt_now(rt) + LEAVE_NS);
        m->left = true;
    }
    m->sure = true;
}

enum rt_error migration_source_disown_arrivals(struct migration_source *m)
{
    while (m->service->found_entries &&
           !m->service->is_recovered) { /* the journal may have arrivals that are not listed yet */
        RT_REACHED("a VM is to move on before the journal has been read");
        enum rt_error err =
            migration_source_take_time(m, rt_now(m->service->rt) + m->service->settings.retry_ns);
        if (err != RT_OK) {
            return err;
        }
    }
    struct migration_incoming *i = m->service->incoming;
    while (i != NULL) {
        if (i->state != MIGRATION_INCOMING_OWNED || strcmp(i->entry.vm, m->order.vm) != 0) {
            i = i->next;
            continue;
        }
        RT_REACHED("a VM moves on before its arrival is forgotten");
        struct migration_entry entry = i->entry;
        memset(entry.vm, 0, sizeof entry.vm);
        enum rt_error err = vms_store_entry(m->record); /* E4 */
        err = err != RT_OK ? err : migration_journal_put(m->service->rt, &entry);
        if (err != RT_OK) {
            migration_source_why(m, REASON(IO_ERROR, "the node's store failed: "),
                                 migration_source_reason(m, err));
            return err;
        }
        i = migration_incoming_find(m->service, entry.id);
        if (i != NULL) {
            i->entry = entry;
        }
        i = m->service->incoming;
    }
    enum rt_error err = RT_OK;
    while (m->service->forgetting > 0 && err == RT_OK) { /* one of them may name this VM */
        err = migration_source_take_time(m, rt_now(m->service->rt) + LOOK_NS);
    }
    return err;
}

/* The VM is the target's: nothing of it stays here. False if the task is cancelled. */
RT_BLOCKS static bool part_with_vm(struct rt *rt, struct migration_source *m)
{
    RT_ASSERT(rt, m->sure); /* H2 */
    if (m->vm != NULL) {
        vms_destroy(m->record, m->vm);
        m->vm = NULL;
    }
    vms_set_restorable(m->record, false);
    vms_part(m->record);
    struct storage_service *storage = m->service->settings.storage;
    while (storage != NULL && storage_part(storage, m->order.vm) != RT_OK) {
        if (rt_sleep_until(rt, rt_now(rt) + m->service->settings.retry_ns) != RT_OK) {
            return false;
        }
    }
    return migration_forget(m->service, m->record, m->id);
}

RT_BLOCKS static void free_given(struct rt *rt, struct migration_source *m)
{
    const bool is_complete = postcopy_source_await(m);
    if (!part_with_vm(rt, m)) {
        return; /* a target that has forgotten would answer GO with DISCARDED (H4) */
    }
    migration_record_handover(rt, m->order.request, m->id, HANDOVER_FREED);
    (void)!migration_say(rt, m->stream, MIGRATION_FORGET, m->id, 0, m->give_up_at);
    if (m->service->settings.clean_up_ns > 0) {
        (void)!rt_sleep_until(rt, rt_now(rt) + m->service->settings.clean_up_ns);
    }
    if (is_complete) {
        migration_source_result(m, OUTCOME_SUCCEEDED, "completed", "");
    }
}

/* The VM's LUNs, where they were given, and its disks. */
RT_BLOCKS static enum rt_error take_disks_back(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    /* It waits until the array is back. */
    enum rt_error err =
        m->left ? storage_arrive(m->service->settings.storage, m->order.vm, RT_FOREVER) : RT_OK;
    return err == RT_OK ? rt_vm_disks_acquire(rt, m->vm, disk_deadline(m)) : err;
}

void migration_source_run_on(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, !m->sure || m->group != NULL); /* H2 */
    quick_migration_forget(m);
    while (m->released && take_disks_back(m) != RT_OK) {
        if (rt_sleep_until(rt, rt_now(rt) + m->service->settings.retry_ns) != RT_OK) {
            return;
        }
    }
    if (m->released) {
        vms_acquire(m->record);
    }
    m->released = m->left = false;
    (void)vms_resume(m->record, m->vm, VMS_FOR_MIGRATION);
    m->paused = false;
    if (m->logging) {
        rt_vm_log_stop(rt, m->vm);
        m->logging = false;
    }
}

/* The target said that it will never run the VM. */
RT_BLOCKS static void take_back(struct rt *rt, struct migration_source *m)
{
    RT_ASSERT(rt, m->given && m->sure); /* H2 */
    m->sure = false;                    /* whoever asks now gets no GO any more */
    vms_note_hand_over(m->record, VMS_TAKEN_BACK, m->id);
    const char *lost = m->vm == NULL ? quick_migration_restore(m) : NULL;
    if (m->vm != NULL) {
        migration_record_handover(rt, m->order.request, m->id, HANDOVER_TAKEN_BACK);
        migration_source_why(
            m, REASON(STALLED, "the target discarded it; it runs on at the source"), "");
        migration_source_run_on(m);
    }
    /* GIVEN would have a later boot take the VM back once more, wherever it is by then. */
    m->is_taken_back = migration_forget(m->service, m->record, m->id) && m->vm != NULL;
    if (lost != NULL) {
        migration_record_handover(rt, m->order.request, m->id, HANDOVER_LOST_WITH_ITS_HOST);
        migration_source_why(
            m, REASON(NODE_LOST, "lost: the source rebooted and the target had discarded it"),
            lost);
        vms_end(&m->operation);
        vms_acquire(m->record); /* its disks are still here */
    }
}

/* The answer to GO. A target that mounts LUNs, and reads a VM from them, has nothing to say for long: it is told again, and that its system takes
 * this in shows that it is there. The waits in between are too short for the stream's patience, and TCP's retransmissions come ever more rarely.
 * So once a GO is left in the send buffer, that patience decides. */
RT_BLOCKS static enum rt_error hear_of_go(struct migration_source *m,
                                          struct migration_message *answer)
{
    struct rt *rt = m->service->rt;
    for (uint64_t room = 0; m->left;) {
        rt_time until = rt_now(rt) + m->order.policy.silence_timeout_ns / 2;
        enum rt_error err = migration_receive(rt, m->stream, answer, until);
        if (err != RT_TIMED_OUT || rt_now(rt) < until) {
            return err;
        }
        if (rt_writable(rt, m->stream) < room) {
            break;
        }
        room = rt_writable(rt, m->stream);
        err = migration_say(rt, m->stream, MIGRATION_GO, m->id, 0, m->give_up_at);
        if (err != RT_OK) {
            return err;
        }
    }
    return migration_receive(rt, m->stream, answer, m->give_up_at);
}

/* Lets the task that waits for the migration go on, if its order allows that. */
static void leave_waiter(struct migration_source *m)
{
    if (m->order.leaves_doubt && m->waiter != NULL) {
        RT_REACHED("an order goes on without the outcome of a hand-over");
        m->waiter->has_ended = true;
        m->waiter = NULL;
        rt_signal_all(m->service->rt, &m->service->changed);
    }
}

bool migration_source_settle(struct rt *rt, struct migration_source *m)
{
    RT_ASSERT(rt, m->given && m->sure && m->group == NULL); /* H2, A3 */
    rt_time patience = MIGRATION_ASK_NS;
    /* From here on a time-out only leads to a new connection, and a long one adds to the downtime. */
    m->order.policy.silence_timeout_ns = m->service->settings.stall_limit_ns;
    if (m->stream != NULL && !m->cancel_asked) {
        rt_set_patience(rt, m->stream, m->order.policy.silence_timeout_ns);
    }
    m->give_up_at = RT_FOREVER; /* also where the order came before a reboot */
    for (rt_time since = rt_now(rt);;) {
        struct migration_message answer;
        enum rt_error err = m->stream != NULL ? RT_OK : migration_source_connect(m, patience);
        if (err == RT_OK) {
            err = migration_say(rt, m->stream, MIGRATION_GO, m->id, 0, m->give_up_at);
        }
        if (err == RT_OK) {
            (void)!vms_store_entry(m->record); /* E4, while the target is at work */
            err = hear_of_go(m, &answer);
        }
        if (err == RT_OK && answer.id == m->id && answer.type == MIGRATION_DONE) {
            m->postcopy.is_used |= answer.argument == MIGRATION_LACKS_PAGES; /* after a reboot */
            free_given(rt, m);
            return true;
        }
        if (err == RT_OK && answer.id == m->id && answer.type == MIGRATION_DISCARDED) {
            take_back(rt, m);
            return true;
        }
        if (m->is_written_off) {
            migration_record_handover(rt, m->order.request, m->id, HANDOVER_WRITTEN_OFF);
            migration_source_why(m, REASON(VM_LOST, "an administrator declared the target dead"),
                                 "");
            return part_with_vm(rt, m);
        }
        if (rt_now(rt) - since >= DOUBT_NS) {
            vms_refuse(
                &m->operation, VMS_POWER_ON,
                REASON(UNREACHABLE,
                       "the VM was handed over to a node that does not answer, and may run there"));
            leave_waiter(m);
        }
        patience = m->stream == NULL ? migration_ask_longer(patience) : MIGRATION_ASK_NS;
        if (m->stream != NULL) {
            rt_close(rt, m->stream);
            m->stream = NULL;
        }
        if (RT_PLANTED(resume_after_given) && m->vm != NULL) {
            return vms_resume(m->record, m->vm, VMS_FOR_MIGRATION);
        }
        if (err == RT_CANCELLED ||
            rt_sleep_until(rt, rt_now(rt) + m->service->settings.retry_ns) != RT_OK) {
            return false;
        }
    }
}
