/* cluster/replica/site_host.c - which node acts for a site, the power of its VM, and the veto. */
#include "cluster/replica/site.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"
#include "rt/wire_bytes.h"

#define KEY_BYTES 32u
/* Long enough for a connection to survive the loss of one frame. */
#define CATCH_UP_NS (5 * RT_S / 2)

/* The state is checked too: a VM whose last pause reason has just been lifted may still find
 * that its lease has expired. */
bool site_host_runs(const struct relation *relation)
{
    return vms_instance(relation->record) != NULL && vms_pauses(relation->record) == 0 &&
           vms_state(relation->record) != VMS_PAUSED;
}

bool site_host_has_vm(const struct relation *relation)
{
    return vms_instance(relation->record) != NULL;
}

/* ---- which node acts for the site (R9) ---- */

static const char *key_of(const struct relation *relation, char key[KEY_BYTES])
{
    return format_text(key, KEY_BYTES, "replica/%u", relation->vm->number);
}

/* Reads from the node's store whether this node was the last to hold the site. */
RT_CHECKED static enum rt_error read_held(const struct relation *relation, bool *out)
{
    char key[KEY_BYTES];
    uint8_t held = 0;
    uint32_t length = 0;
    enum rt_error err =
        rt_store_get(relation->service->rt, key_of(relation, key), &held, sizeof held, &length);
    *out = err == RT_OK ? held != 0 : relation->vm->starts_here;
    return err == RT_NOT_FOUND ? RT_OK : err;
}

/* Returns whether read_held gives `wanted`. Returns false if the store cannot be read. */
static bool held_last_is(const struct relation *relation, bool wanted)
{
    bool held = false;
    return read_held(relation, &held) == RT_OK && held == wanted;
}

/* A running VM implies ownership: it runs only under its owner's lease, even before its cluster
 * has formed. */
bool site_host_speaks(const struct relation *relation)
{
    return relation->vm->is_job || vms_owns(relation->record) || site_host_runs(relation) ||
           RT_PLANTED(replica_outlives_owner);
}

bool site_host_sends(const struct relation *relation)
{
    return relation->vm->is_job ? relation->is_announced && site_job_has_vm(relation)
                                : site_host_speaks(relation);
}

/* If the VM is gone during a migration, another node may own it already. */
bool site_host_may_open(const struct relation *relation)
{
    return relation->vm->is_job || site_host_has_vm(relation) ||
           (site_host_speaks(relation) && !vms_has(relation->record, VMS_MIGRATION));
}

bool site_host_holds(const struct relation *relation)
{
    if (relation->vm->is_job) {
        return true;
    }
    if (!vms_owns(relation->record)) {
        return false;
    }
    if (site_host_runs(relation)) {
        return true;
    }
    /* A VM that a migration has paused may have its disks settled. */
    return !vms_has(relation->record, VMS_MIGRATION) &&
           (!relation->vm->follows_vm || held_last_is(relation, true));
}

enum rt_error site_host_remember(const struct relation *relation, bool holds)
{
    struct rt *rt = relation->service->rt;
    char key[KEY_BYTES];
    const uint8_t held = holds;
    if (!relation->vm->follows_vm || held_last_is(relation, holds)) {
        return RT_OK;
    }
    return rt_store_put(rt, key_of(relation, key), &held, sizeof held, rt_now(rt) + SITE_DISK_NS);
}

/* ---- a start that the journal has missed ---- */

/* Formats the key under which version 0.4.0 stored a start request. Later versions keep the
 * request with the VM's power state (vms_start_for). */
static const char *start_key_of(const struct relation *relation, char key[KEY_BYTES])
{
    return format_text(key, KEY_BYTES, "replica/%u/started", relation->vm->number);
}

bool site_host_has_started(const struct relation *relation, uint32_t request)
{
    char key[KEY_BYTES];
    uint8_t bytes[4];
    uint32_t length = 0;
    if (relation->has_started && relation->started_for == request) {
        return true;
    }
    return rt_store_get(relation->service->rt, start_key_of(relation, key), bytes, sizeof bytes,
                        &length) == RT_OK &&
           length == sizeof bytes && get_be32(bytes) == request;
}

/* ---- power ---- */

RT_BLOCKS static const char *set_power(const struct relation *relation, enum vms_power power)
{
    rt_time deadline = rt_now(relation->service->rt) + SITE_POWER_NS;
    const char *why = vms_set_power(relation->record, power, deadline);
    return why != NULL ? why : vms_await_power(relation->record, power, deadline);
}

/* A VM that is already present needs the start request too, because a stop request may still be
 * passing through its cluster. The result is not awaited then, since it may take until quorum is
 * back. */
const char *site_host_start(const struct relation *relation)
{
    return site_host_has_vm(relation) ? vms_set_power(relation->record, VMS_START,
                                                      rt_now(relation->service->rt) + SITE_POWER_NS)
                                      : set_power(relation, VMS_START);
}

bool site_host_stop(struct relation *relation, enum vms_power how)
{
    bool is_off = set_power(relation, how) == NULL;
    if (how == VMS_TURN_OFF) {
        vms_turn_off(relation->record); /* This works even if the cluster does not answer. */
    }
    while (relation->writes != NULL && is_off) {
        /* The disks complete or fail every write. */
        site_wait(relation->service->rt, &relation->landed, RT_FOREVER);
    }
    return is_off;
}

/* ---- the veto ---- */

RT_BLOCKS static bool open_site(struct relation *relation)
{
    return relation_open(relation, rt_now(relation->service->rt) + SITE_DISK_NS) == RT_OK;
}

static bool knows_role(void *context)
{
    const struct relation *relation = context;
    return relation->site != NULL && !relation->leaving;
}

/* Returns why the VM may not start here, or NULL. Without its journal, a site is assumed to have
 * its initial role. The filter refuses the guest's writes if that turns out to be wrong. */
RT_BLOCKS static const char *may_start(void *context)
{
    struct relation *relation = context;
    bool is_active = open_site(relation) ? site_is_active(relation->site)
                                         : relation->vm->site == 0 || !vms_owns(relation->record);
    return is_active ? NULL
                     : REASON(WRONG_STATE,
                              "this site holds a replica of the VM, which only a failover starts");
}

/* Queries the other sites to learn of any failover that this site has missed (R5). */
RT_BLOCKS static void catch_up(void *context)
{
    struct relation *relation = context;
    struct site_survey survey;
    if (open_site(relation) && site_is_active(relation->site)) {
        (void)!site_survey_until(relation->site, UINT32_MAX,
                                 rt_now(relation->service->rt) + CATCH_UP_NS, &survey);
    }
}

/* Drops the log durably before the disks are reverted (R8). Returns why the revert must not
 * proceed, or NULL. */
RT_BLOCKS static const char *prepare_revert(void *context, const char *cause)
{
    struct relation *relation = context;
    if (RT_PLANTED(replica_ignores_revert)) {
        return NULL;
    }
    if (!open_site(relation)) {
        return REASON(STORAGE_OFFLINE, "its replication journal cannot be read");
    }
    if (relation->site->state.role == SITE_FAILED_OVER) {
        return REASON(WRONG_STATE, "its failover has to be completed or cancelled first");
    }
    if (relation->site->state.role != SITE_PRIMARY) {
        return SITE_FAILING_OVER;
    }
    struct site *site = site_ref(relation->site);
    site_log_drop(site, cause);
    RT_ASSERT(site->rt,
              site->state.out.phase == SITE_UNTRACKED && site_log_bytes(site) == 0); /* R8 */
    bool is_durable = site_commit(site);
    site_unref(site);
    return is_durable ? NULL : REASON(STORAGE_OFFLINE, "its replication journal cannot be written");
}

const struct vms_veto site_host_veto = {knows_role, may_start, prepare_revert, catch_up};
