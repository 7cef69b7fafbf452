/* cluster/replica/site_job.c - replication between two nodes of one cluster (replica.h R12).
 *
 *  J1. Each node is a site, and always has its journal open. Only the node that has the VM sends.
 *  J2. A node that gets the VM merges what it has received and becomes the primary, however old its
 *      disks are. Without a complete copy it refuses the VM.
 *  J3. A primary that no longer has the VM becomes the replica when the other node calls. If it has
 *      sent all its writes, replication goes on from that cut. Otherwise the disks are compared.
 *  J4. A move sends all writes before the VM leaves, or fails. While a live migration copies the
 *      memory, cycles follow each other closely, so that few writes are left for the pause.
 *  J5. Runs begin at the multiples of the interval on the wall clock. After a failure that schedule
 *      is suspended until a retry succeeds.
 *
 * Sources: pvesr.adoc of pve-docs, and job_status in ReplicationState.pm of pve-guest-common. */
#include "cluster/replica/site.h"

#include "cluster/vms/vms_copies.h"
#include "rt/basics.h"

#define MIRROR_NS       (RT_S / 4)
#define SCHEDULER_NS    (60 * RT_S) /* how often a job looks for a target that is offline */
#define GROWING_RETRIES 3U

static uint32_t peer_of(const struct site *site)
{
    return 1 - site->vm->site;
}

bool site_job_has_vm(const struct relation *relation)
{
    const struct vms_vm *vm = relation->record;
    return site_host_runs(relation) ||
           (vms_is_clustered(vm) ? vms_owns(vm) : vms_home(vm) == VMS_HOME_HERE);
}

/* ---- becoming the primary (J2) ---- */

/* Makes a replica the primary. Returns INVALID if it has no complete copy. */
RT_BLOCKS static enum rt_error promote(struct site *site)
{
    site_lock(site->rt, &site->disks_lock);
    enum rt_error err = site_work(site);
    const uint64_t cut = site->state.in.merged;
    if (err == RT_OK && site->state.role == SITE_REPLICA && cut == 0) {
        err = RT_INVALID;
    } else if (err == RT_OK && site->state.role == SITE_REPLICA) {
        site_step(site, REPLICA_STEP_TAKE_OVER);
        site_become_primary(site);
        site_sender_aim(site, peer_of(site), cut);
        site_commit(site);
    }
    site_unlock(site->rt, &site->disks_lock);
    return site->closed ? RT_CANCELLED : err;
}

/* Opens the site and promotes it, again if it is closed meanwhile. */
RT_BLOCKS static enum rt_error take(void *context, rt_time deadline)
{
    struct relation *relation = context;
    for (;;) {
        enum rt_error err = relation_open(relation, deadline);
        if (err != RT_OK) {
            return err;
        }

        struct site *site = site_ref(relation->site);
        err = promote(site);
        site_unref(site);
        if (err != RT_CANCELLED || rt_now(relation->service->rt) >= deadline) {
            return err;
        }
    }
}

/* Records that this node's disks are now those of the VM, and lets the sender begin. */
static void announce(struct relation *relation, const char *step)
{
    relation_step(relation, step);
    relation->is_announced = true;
    if (relation->site != NULL) {
        relation->site->sender.said = 0;
        relation->site->sender.prompt = true;
        rt_signal_all(relation->service->rt, &relation->site->changed);
    }
}

static void on_arrival(void *context)
{
    announce(context, REPLICA_STEP_ARRIVE);
}

/* A new lease raises no event, so a node that may have the VM polls. */
rt_time site_job_lead(struct site *site)
{
    struct relation *relation = site->relation;
    if (relation->is_announced) {
        site_report(site);
        return RT_FOREVER;
    }
    if (site_job_has_vm(relation) && !vms_has(relation->record, VMS_ARRIVAL) &&
        promote(site) == RT_OK && site_job_has_vm(relation)) {
        announce(relation, REPLICA_STEP_OWN);
        return 0;
    }
    return relation->has_parted ? RT_FOREVER : RT_S;
}

/* Prepares the disks for a boot. An order to start the VM needs no answer from the job. */
RT_BLOCKS static const char *may_start(void *context)
{
    struct relation *relation = context;
    if (vms_state(relation->record) != VMS_STARTING) {
        return NULL;
    }

    struct rt *rt = relation->service->rt;
    const rt_time deadline = rt_now(rt) + SITE_DISK_NS;
    enum rt_error err = take(relation, deadline);
    while (err != RT_OK && err != RT_INVALID && rt_now(rt) < deadline &&
           rt_sleep_until(rt, rt_now(rt) + RT_S) == RT_OK &&
           vms_state(relation->record) == VMS_STARTING) {
        err = take(relation, deadline);
    }
    if (err != RT_OK) {
        return err == RT_INVALID
                   ? REASON(INCOMPLETE, "this node has no complete copy of its disks")
                   : REASON(STORAGE_OFFLINE, "this node cannot use its copy of the disks");
    }
    if (site_job_has_vm(relation)) {
        announce(relation, REPLICA_STEP_OWN);
    }
    return NULL;
}

/* ---- becoming the replica (J3) ---- */

static bool has_lost_vm(const struct site *site)
{
    const struct relation *relation = site->relation;
    return site->state.role == SITE_PRIMARY && !site_job_has_vm(relation) &&
           vms_is_off(relation->record) && relation->writes == NULL;
}

enum rt_error site_job_follow(struct site *site)
{
    const struct site_sending *out = &site->state.out;
    if (!has_lost_vm(site)) {
        return RT_OK;
    }
    site_log_close(site); /* No batch may be on its way to the log. */
    const enum rt_error err = site_settle_disks(site);
    if (err != RT_OK || !has_lost_vm(site)) {
        return err;
    }

    const bool has_sent_all =
        out->phase == SITE_TRACKING && out->cut.id == 0 && site_log_bytes(site) == 0;
    site->relation->is_announced = false;
    if (has_sent_all || RT_PLANTED(job_keeps_lost_writes)) {
        site_become_replica(site, peer_of(site), out->base);
        site_say(site, REPLICA_RECEIVED, "",
                 RECORD_VALUES(replica_received, .cut = (int64_t)out->base));
    } else {
        site->state.role = SITE_SUPERSEDED;
        site_keep_own_disks(site, peer_of(site));
    }
    site_extend(site);
    return site_commit(site) ? RT_OK : RT_CANCELLED;
}

/* ---- moves (J4) ---- */

/* Waits until the replica has a cut that is later than the first call, even if that takes a copy
 * of the disks. */
RT_BLOCKS static enum rt_error await_cut(struct site *site, rt_time deadline)
{
    struct site_sender *sender = &site->sender;
    struct site_job *job = &site->job;
    if (job->awaited == 0) {
        job->awaited = sender->cuts + 1;
        job->failures_before = sender->failures;
        sender->due = sender->prompt = true;
        rt_signal_all(site->rt, &site->changed);
        rt_signal(site->rt, &site->relation->wake);
    }

    const uint32_t awaited = job->awaited;
    while (sender->delivered < awaited && sender->failures == job->failures_before &&
           !site->closed && site_job_has_vm(site->relation)) {
        const rt_time poll_at = rt_now(site->rt) + RT_S;
        if (rt_now(site->rt) >= deadline) {
            return RT_TIMED_OUT;
        }
        site_wait(site->rt, &site->changed, poll_at < deadline ? poll_at : deadline);
    }
    job->awaited = 0;
    return sender->delivered >= awaited ? RT_OK : RT_UNREACHABLE;
}

RT_BLOCKS static enum rt_error send(void *context, enum vms_copy_stage stage, rt_time deadline)
{
    struct relation *relation = context;
    enum rt_error err = relation_open(relation, deadline);
    if (err != RT_OK || relation->site->state.role == SITE_REPLICA ||
        RT_PLANTED(job_moves_without_changes)) {
        return err; /* A replica has no writes of its own. */
    }

    const struct site_sending *out = &relation->site->state.out;
    if (out->paused || (!out->has_copied && relation->site->vm->first.at > 0)) {
        return RT_UNREACHABLE; /* The job has stood still from the start, so no cut will come. */
    }

    struct site *site = site_ref(relation->site);
    if (stage == VMS_COPY_LAST) {
        site->job.awaited = 0;
    }
    err = await_cut(site, deadline);
    site->job.is_mirroring = err == RT_OK && stage == VMS_COPY_EARLY;
    rt_signal(site->rt, &relation->wake);
    if (err == RT_OK && stage == VMS_COPY_LAST) {
        site_step(site, REPLICA_STEP_LOCK);
    }
    site_unref(site);
    return err;
}

/* Keeps cycles going during a live migration, and forgets a migration that has ended. Returns
 * whether a move is under way. */
static bool tend_move(struct site *site)
{
    struct site_job *job = &site->job;
    if (!vms_has(site->relation->record, VMS_MIGRATION) && site_host_has_vm(site->relation)) {
        job->is_mirroring = false;
        job->awaited = 0;
    }
    if (job->is_mirroring && job->awaited == 0 && site_log_bytes(site) > 0) {
        site->sender.due = true;
        rt_signal_all(site->rt, &site->changed);
    }
    return job->is_mirroring || job->awaited != 0;
}

/* ---- the schedule (J5) ---- */

/* `next_cycle` of a job is on the wall clock, and 0 until the first call. */
bool site_job_tick(struct site *site, rt_time *next)
{
    struct site_sending *out = &site->state.out;
    const rt_time every = site->vm->sites[out->to].every_ns;
    const rt_time wall = rt_wall_clock(site->rt);
    const rt_time left = every - ((((wall - site->vm->resync.opens) % every) + every) % every);
    const bool is_due = out->next_cycle != 0 && wall >= out->next_cycle;

    out->next_cycle = wall + left;
    *next = rt_now(site->rt) + (tend_move(site) && left > MIRROR_NS ? MIRROR_NS : left);
    return is_due;
}

/* Proxmox VE does not retry while the target is offline, so such attempts do not count. */
rt_time site_job_retry_ns(struct site *site, bool was_answered)
{
    if (site->job.failures > 0 && !was_answered) {
        return SCHEDULER_NS;
    }
    site->job.failures++;
    return site->job.failures <= GROWING_RETRIES ? site->job.failures * REPLICA_JOB_RETRY_NS
                                                 : REPLICA_JOB_RETRY_NS_MAX;
}

/* ---- cluster/vms ---- */

static bool answers_at_once(void *context)
{
    (void)context;
    return true;
}

static const char *refuse_revert(void *context, const char *cause)
{
    (void)context, (void)cause;
    return REASON(WRONG_STATE, "a job replicates its disks");
}

/* Does nothing, because the other node cannot have taken the VM unnoticed. */
static void catch_up(void *context)
{
    (void)context;
}

void site_job_attach(struct relation *relation)
{
    static const struct vms_veto veto = {answers_at_once, may_start, refuse_revert, catch_up};
    static const struct vms_copier copier = {send, take, on_arrival};
    vms_set_veto(relation->record, &veto, relation);
    vms_set_copier(relation->record, &copier);
}
