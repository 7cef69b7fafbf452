/* cluster/migration/cluster_handover.c - both ends of a hand-over that the cluster database decides
 * (cluster/migration/migration_arbiter.h). */
#include "cluster/migration/migration_internal.h"

#include "cluster/migration/postcopy.h"
#include "cluster/storage/storage_moves.h"
#include "rt/reason.h"

/* how often the verdict is polled while waiting for a message */
#define LOOK_NS      INT64_C(100000000)
#define TAKE_BACK_NS INT64_C(60000000000)

void migration_service_set_arbiter(struct migration_service *service,
                                   const struct migration_arbiter *arbiter)
{
    service->arbiter = arbiter;
}

struct group *cluster_handover_group(const struct migration_service *service, const char *vm)
{
    return service->arbiter != NULL ? service->arbiter->find(service->arbiter->context, vm) : NULL;
}

RT_BLOCKS static void await_news(const struct migration_service *service)
{
    (void)!rt_wait(service->rt, service->arbiter->changed, rt_now(service->rt) + MIGRATION_ASK_NS);
}

/* ---- the source ---- */

enum rt_error cluster_handover_depart(struct migration_source *m)
{
    char why[ARBITER_WHY_BYTES];
    struct group *group = cluster_handover_group(m->service, m->order.vm);
    if (group != NULL && !m->service->arbiter->depart(group, m->id, m->order.target.name, why)) {
        migration_source_result(m, OUTCOME_REFUSED, "refused: ", why);
        return RT_DENIED;
    }
    m->group = group;
    return RT_OK;
}

bool cluster_handover_pin(struct migration_source *m)
{
    struct rt_vm_info info;
    rt_vm_info(m->service->rt, m->vm, &info);
    return info.state == RT_VM_PAUSED && m->service->arbiter->pin(m->group, m->id);
}

/* Gives up the LUNs and sends GO, once the database names the target as the owner. */
RT_BLOCKS static void let_go(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->paused && !m->left); /* A1 */
    m->given = true;
    migration_record_handover(rt, m->order.request, m->id, HANDOVER_GIVEN);
    migration_source_leave_luns(m);
    if (!m->order.quick) {
        migration_source_step(m, LIVE_MIGRATION_RESUME);
    }
    if (m->stream != NULL) {
        (void)!migration_say(rt, m->stream, MIGRATION_GO, m->id, 0, rt_now(rt) + MIGRATION_ASK_NS);
    }
}

/* Takes back the disks, claims the VM and resumes it at the source (A1). Returns false if that
 * is not possible now. */
RT_BLOCKS static bool keep(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->paused && m->released); /* A1 */
    struct storage_service *storage = m->service->settings.storage;
    if (!m->left && storage != NULL && m->service->arbiter->was_away(m->group)) {
        /* The open disks belong to the old epoch, and the node may have been fenced since. */
        RT_REACHED("a source gets back a VM that it never saw leave");
        (void)!storage_leave(storage, m->order.vm, rt_now(rt) + TAKE_BACK_NS);
        m->left = true;
    }
    if (m->left && storage_arrive(storage, m->order.vm, rt_now(rt) + TAKE_BACK_NS) != RT_OK) {
        return false;
    }
    if (!RT_PLANTED(resumes_without_claim) && !m->service->arbiter->claim(m->group, m->id, m->vm)) {
        RT_REACHED("the source loses its claim to a VM that it wanted to keep");
        return false;
    }
    if (m->sure) {
        migration_record_handover(rt, m->order.request, m->id, HANDOVER_TAKEN_BACK);
        migration_source_why(
            m, REASON(STALLED, "the target could not take over; the VM runs on at the source"), "");
    }
    m->left = false;
    migration_source_run_on(m);
    return true;
}

/* Destroys the source's instance after the target has claimed the VM, and reports the outcome.
 * First waits briefly for the target's last message, and for the end of a post-copy. */
RT_BLOCKS static void free_taken(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->given && m->sure);
    struct migration_message done;
    rt_time wait_ns = MIGRATION_ASK_NS;
    if (m->stream != NULL && migration_restarts(m)) { /* The target is silent during the boot. */
        rt_set_patience(rt, m->stream, 0);
        wait_ns += vms_settings_of(m->record)->boot_ns;
    }
    if (m->stream != NULL) {
        (void)!migration_receive(rt, m->stream, &done, rt_now(rt) + wait_ns);
    }
    const bool is_complete = postcopy_source_await(m);
    vms_destroy(m->record, m->vm);
    migration_record_handover(rt, m->order.request, m->id, HANDOVER_FREED);
    if (m->service->settings.clean_up_ns > 0) {
        (void)!rt_sleep_until(rt, rt_now(rt) + m->service->settings.clean_up_ns);
    }
    if (is_complete) {
        migration_source_result(m, OUTCOME_SUCCEEDED, "completed", "");
    }
}

void cluster_handover_conclude(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->group != NULL && m->paused && m->released); /* A2 */
    for (;;) {
        enum arbiter_verdict verdict = m->service->arbiter->verdict(m->group, m->id);
        if (verdict == ARBITER_OFF) {
            migration_source_why(m, REASON(SWITCHED_OFF, "the VM was switched off"), "");
            return;
        }
        if (verdict == ARBITER_VOID) {
            migration_source_why(
                m,
                REASON(NODE_LOST,
                       "the cluster lost a node during the hand-over, and restarts the VM"),
                "");
            return;
        }
        if ((verdict == ARBITER_THERE || verdict == ARBITER_TAKEN) && !m->sure) {
            let_go(m);
        } else if (verdict == ARBITER_TAKEN) {
            free_taken(m);
            return;
        } else if (verdict == ARBITER_HERE && keep(m)) {
            return;
        } else {
            await_news(m->service);
        }
    }
}

void cluster_handover_give(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->paused && m->released); /* A1 */
    m->given = true;
    migration_source_why(
        m,
        REASON(NO_QUORUM,
               "the cluster database did not confirm the new owner; the VM runs on at the source"),
        "");
    m->service->arbiter->give(m->group);
    cluster_handover_conclude(m);
}

/* ---- the target ---- */

/* Waits until this node is the owner, and the source has given up the LUNs or has had the time. */
RT_BLOCKS static bool await_ownership(struct migration_incoming *incoming, struct rt_stream *stream)
{
    const struct migration_arbiter *arbiter = incoming->service->arbiter;
    struct rt *rt = incoming->service->rt;
    rt_time go_by = RT_FOREVER;
    rt_set_patience(rt, stream, 0);
    for (bool listens = true;;) {
        struct migration_message message;
        enum arbiter_verdict verdict = arbiter->verdict(incoming->group, incoming->entry.id);
        if (verdict == ARBITER_VOID || verdict == ARBITER_OFF || verdict == ARBITER_TAKEN) {
            return false;
        }
        if (verdict == ARBITER_HERE && go_by == RT_FOREVER) {
            go_by = rt_now(rt) + arbiter->unmount_ns(incoming->group) + 2 * LOOK_NS;
        }
        if (verdict == ARBITER_HERE && (!listens || rt_now(rt) >= go_by)) {
            return true;
        }
        if (incoming->forced) {
            incoming->forced = false;
            arbiter->give(incoming->group);
        } else if (listens) {
            rt_time until = rt_now(rt) + LOOK_NS;
            listens = migration_receive(rt, stream, &message, until) == RT_TIMED_OUT &&
                      rt_now(rt) >= until;
        } else {
            await_news(incoming->service);
        }
    }
}

/* Retries until this node has claimed the incoming VM and may resume it. Returns false if the VM
 * belongs elsewhere or the migration is void. */
RT_BLOCKS static bool claim(struct migration_incoming *incoming)
{
    const struct migration_arbiter *arbiter = incoming->service->arbiter;
    while (!arbiter->claim(incoming->group, incoming->entry.id, incoming->vm)) {
        enum arbiter_verdict verdict = arbiter->verdict(incoming->group, incoming->entry.id);
        if (verdict != ARBITER_HERE && verdict != ARBITER_UNKNOWN) {
            return false;
        }
        await_news(incoming->service);
    }
    return true;
}

/* Claims the VM and runs it at the target. If the lease ends between the claim and the first
 * instruction, waits for a new lease. */
RT_BLOCKS static bool resume(struct migration_incoming *incoming)
{
    struct rt *rt = incoming->service->rt;
    if (!claim(incoming)) {
        return false;
    }
    migration_record_handover(rt, incoming->entry.request, incoming->entry.id, HANDOVER_OWNED);
    enum rt_error err = vms_run(incoming->record, incoming->vm);
    while (err == RT_WRONG_STATE && claim(incoming)) {
        err = vms_run(incoming->record, incoming->vm);
    }
    return err == RT_OK;
}

bool cluster_handover_receive(struct migration_incoming *incoming, struct rt_stream *stream)
{
    struct rt *rt = incoming->service->rt;
    RT_ASSERT(rt, incoming->group != NULL && incoming->state == MIGRATION_INCOMING_PREPARED);
    uint64_t id = incoming->entry.id;
    (void)!migration_say(rt, stream, MIGRATION_READY, id, 0, rt_now(rt) + MIGRATION_ASK_NS);
    if (!await_ownership(incoming, stream) || migration_target_take_disks(rt, incoming) != RT_OK ||
        !resume(incoming)) {
        return false;
    }
    postcopy_target_start(incoming);
    rt_vm_announce(rt, incoming->vm, &incoming->announcement);
    return true;
}
