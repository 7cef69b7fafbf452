/* cluster/storage/lun_permit.c - registers, uses and revokes permits. */
#include "cluster/storage/lun_permit.h"

#include "cluster/base/tasks.h"
#include "cluster/storage/lun_parts.h"
#include "rt/wire_bytes.h"

#define RETURN_NS INT64_C(5000000000)

/*      57       39 38    24 23        0
 *     │  VM + 1   │  node  │  attempt  │      Other keys have 0 in the first field, or a higher bit. */
#define VM_SHIFT   39u
#define NODE_SHIFT 24u
#define ATTEMPTS   (UINT32_C(1) << NODE_SHIFT)
#define NODE_MASK  ((UINT64_C(1) << (VM_SHIFT - NODE_SHIFT)) - 1)

struct lun_permit {
    struct lun_settings settings; /* The LUN's settings, with the permit's own key and ISID. */
    struct lun *sessions;
    struct lun *lun;
    struct lun_permit *next; /* The next permit on the same LUN. */
};

uint64_t lun_permit_key(const struct lun_permit *permit)
{
    return permit->settings.key;
}

bool lun_has_permit(const struct lun *lun, uint64_t key)
{
    const struct lun_permit *permit = lun->permits;
    while (permit != NULL && permit->settings.key != key) {
        permit = permit->next;
    }
    return permit != NULL;
}

/* Adds a permit to the LUN's list, with its own iSCSI sessions and a key, not yet registered, made
 * from the VM, node and migration. Returns NULL if memory runs out. */
static struct lun_permit *new_permit(struct rt *rt, struct lun *lun, uint32_t vm,
                                     uint64_t migration)
{
    struct lun_permit *permit = rt_alloc(rt, sizeof *permit);
    uint32_t attempt = (uint32_t)(migration ^ migration >> 32);
    RT_ASSERT(rt, !lun->protocol->is_for_members);
    RT_ASSERT(rt, lun->settings->key <= NODE_MASK);
    if (permit == NULL) {
        return NULL;
    }
    *permit = (struct lun_permit){.settings = *lun->settings, .lun = lun, .next = lun->permits};
    permit->settings.key =
        (uint64_t)(vm + 1) << VM_SHIFT | lun->settings->key << NODE_SHIFT | attempt % ATTEMPTS;
    permit->settings.target.needs_key = true;
    put_be32(permit->settings.target.session.isid + 1, attempt); /* the last byte is the path's */
    permit->sessions = lun_new(rt, &permit->settings, lun->host);
    if (permit->sessions == NULL) {
        rt_free(rt, permit);
        return NULL;
    }
    lun->permits = permit;
    return permit;
}

enum rt_error lun_permit_get(struct rt *rt, struct lun *lun, uint32_t vm,
                             const struct lun_permit_giver *giver, rt_time deadline,
                             struct lun_permit **out)
{
    struct lun_permit *permit = new_permit(rt, lun, vm, giver->migration);
    if (permit == NULL) {
        return RT_NO_MEMORY;
    }
    enum rt_error err = lun_await_login(rt, permit->sessions, deadline);
    if (err == RT_OK) {
        err = lun_register_own_key(rt, permit->sessions, deadline);
    }
    if (err == RT_OK && !RT_PLANTED(permit_not_confirmed)) {
        err = giver->confirm(giver->context, deadline); /* K2 */
    }
    if (err != RT_OK) {
        lun_permit_return(rt, permit);
        return err;
    }
    *out = permit;
    return RT_OK;
}

/* Unregisters and frees a permit. If a write may still take effect, the key stays for the next
 * move to find (K3). */
RT_BLOCKS static void unregister(struct rt *rt, struct lun_permit *permit, rt_time deadline)
{
    if (lun_await_reachable(rt, permit->sessions, true, deadline) == RT_OK &&
        iscsi_disk_settle(rt, permit->sessions->disk, deadline) == RT_OK) {
        (void)!iscsi_disk_reserve(rt, permit->sessions->disk, ISCSI_REGISTER, 0, 0, 0, deadline);
    }
    lun_close(rt, permit->sessions);
    struct lun_permit **link = &permit->lun->permits;
    while (*link != permit) {
        link = &(*link)->next;
    }
    *link = permit->next;
    rt_free(rt, permit);
}

RT_BLOCKS static void unregister_some_time(struct rt *rt, void *permit)
{
    /* This may last until the array is back, but nobody waits for this task. */
    unregister(rt, permit, RT_FOREVER);
}

void lun_permit_return(struct rt *rt, struct lun_permit *permit)
{
    if (!spawn_detached(rt, "lun-permit", unregister_some_time, permit)) {
        unregister(rt, permit, rt_now(rt) + RETURN_NS);
    }
}

enum rt_error lun_permit_run(struct rt *rt, struct lun_permit *permit,
                             struct rt_disk_request *request, rt_time deadline)
{
    return lun_run_unreserved(rt, permit->sessions, request, deadline);
}

uint32_t lun_permit_logins(const struct lun_permit *permit)
{
    return lun_logins(permit->sessions);
}

/* ---- revoking ---- */

/* Returns the key of another permit of the VM, or of a permit that this node had before a crash,
 * or 0. */
static uint64_t find_other(const struct lun *lun, const struct iscsi_reservation *now, uint32_t vm,
                           uint64_t own_key)
{
    for (uint32_t i = 0; i < now->key_count; i++) {
        uint64_t key = now->keys[i];
        bool is_left_over = !lun_is_record_key(key) &&
                            (key >> NODE_SHIFT & NODE_MASK) == lun->settings->key &&
                            !lun_has_permit(lun, key);
        if (is_left_over || (key >> VM_SHIFT == vm + 1 && key != own_key)) {
            return key;
        }
    }
    return 0;
}

/* The reservation is read again after each step, because a refused preemption gives no reason. */
enum rt_error lun_revoke_permits(struct rt *rt, struct lun *lun, uint32_t vm,
                                 const struct lun_permit *own, rt_time deadline)
{
    const uint64_t own_key = own != NULL ? own->settings.key : 0;
    uint64_t last = 0;
    for (uint32_t setbacks = 0; setbacks < LUN_CONTESTS_MAX;) {
        struct iscsi_reservation now;
        enum rt_error err = iscsi_disk_reservation(rt, lun->disk, &now, deadline);
        if (err != RT_OK) {
            return err;
        }

        const uint64_t key = lun->key;
        bool is_registered = iscsi_reservation_has(&now, key);
        bool is_holder = lun_record_of(now.holder).node == lun->settings->key; /* under any key */
        if (!is_registered && !is_holder && now.type != 0 && lun_has_one_owner(lun)) {
            lun_lose(rt, lun);
            return RT_DENIED;
        }
        if (own != NULL && !iscsi_reservation_has(&now, own_key)) {
            return RT_DENIED;
        }

        uint64_t other = find_other(lun, &now, vm, own_key);
        if (other == 0 || RT_PLANTED(permit_not_revoked)) {
            return RT_OK;
        }

        RT_REACHED("the permit of an earlier migration is revoked");
        err = is_registered && now.type != 0
                  ? iscsi_disk_reserve(rt, lun->disk, ISCSI_PREEMPT_AND_ABORT, key, other,
                                       LUN_RESERVATION_TYPE, deadline)
                  : lun_reserve_again(rt, lun, deadline);
        if (err != RT_OK && err != RT_DENIED) {
            return err;
        }

        setbacks += other == last;
        last = other;
    }
    return RT_DENIED;
}
