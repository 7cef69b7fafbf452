/* cluster/groups/group_power.c - commits a request for a VM's power, from any member (G5).
 *
 * The request has a task of its own, because the worker may wait for the VM's disks for minutes.
 * The group's entry and its power entry change together. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "rt/reason.h"

static const char *power_key(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, POWER_PREFIX "%s", group->settings->name);
}

uint64_t group_power_version(const struct group *group)
{
    char key[DB_KEY_BYTES];
    const struct db_object *last = db_get(group->groups->db, power_key(group, key));
    return last != NULL ? last->version : 0;
}

/* Reads the group's last committed power request. Returns false, with `out` zeroed, if there is
 * none. */
static bool read_last(const struct group *group, struct power_entry *out)
{
    char key[DB_KEY_BYTES];
    const struct db_object *last = db_get(group->groups->db, power_key(group, key));
    *out = (struct power_entry){0};
    return last != NULL && power_entry_decode(last->bytes, last->length, out);
}

bool group_is_ordered_off(const struct group *group)
{
    struct power_entry last;
    if (group->request.state == REQUEST_OPEN) {
        return group->request.id != 0 && group->request.power == VMS_TURN_OFF;
    }
    return group->entry.state == GROUP_TURNED_OFF && read_last(group, &last) && last.is_order;
}

/* While the VM is online its start may not have finished, and a second request does no harm. */
bool group_was_started_for(void *context, uint32_t request)
{
    const struct group *group = context;
    struct power_entry last;
    return read_last(group, &last) && last.started_for == request &&
           (group->entry.state != GROUP_ONLINE || group_is_ordered_off(group));
}

void group_request_power(struct group *group, enum vms_power power, struct vms_order *order)
{
    struct rt *rt = group->groups->rt;
    struct power_request *request = &group->request;
    bool has_lease = groups_have_lease(group->groups);

    if (request->state == REQUEST_OPEN && order != NULL && order->id != 0 &&
        order->id < request->id) {
        /* This older order was first given to another member. It ends as if it had arrived here
         * in sequence. */
        order->next = request->orders;
        request->orders = order;
        return;
    }

    *request = (struct power_request){.state = REQUEST_OPEN,
                                      .power = power,
                                      .serial = request->serial + 1,
                                      .resets = power == VMS_START,
                                      .as_owner = order == NULL,
                                      .deadline = RT_FOREVER,
                                      .orders = request->orders,
                                      .incarnation = group->entry.incarnation,
                                      .follows = group_power_version(group),
                                      .had_lease = has_lease,
                                      .made_at = rt_wall_clock(rt)};

    if (order != NULL) {
        order->next = request->orders;
        request->orders = order;
        request->id = order->id;
    }
    if (order != NULL && order->patience_ns > 0) { /* the order may have been queued */
        request->deadline = (has_lease ? rt_uptime(rt) : order->given_at) + order->patience_ns;
    }

    group_wake(group);
}

void group_close_request(struct group *group, enum request_state state)
{
    static const struct {
        enum rt_error err;
        const char *why;
    } results[] = {
        [REQUEST_DONE] = {RT_OK, NULL},
        [REQUEST_VOID] = {RT_TIMED_OUT, REASON(NO_QUORUM, "the cluster did not confirm it")},
        [REQUEST_OVERTAKEN] = {RT_WRONG_STATE,
                               REASON(OVERTAKEN, "a later order for its power came first")},
    };
    struct power_request *request = &group->request;
    RT_ASSERT(group->groups->rt, request->state == REQUEST_OPEN && state != REQUEST_OPEN);
    request->state = state;
    while (request->orders != NULL) {
        struct vms_order *order = request->orders;
        request->orders = order->next;
        order->ends(order, results[state].err, results[state].why);
    }
}

/* Returns whether the committed request `last` supersedes this node's open request. Between two
 * orders, the ids decide. For other requests, a node without a lease may commit an old request
 * late, or not know of a request older than its own. So the order of the commits decides only if
 * both nodes had a lease, and otherwise the clocks do. */
static bool is_overtaken(const struct group *group, const struct power_entry *last)
{
    const struct power_request *request = &group->request;
    if (request->id != 0 && (last->is_order || request->id < last->order_id)) {
        return request->id < last->order_id;
    }
    return group_power_version(group) != request->follows &&
           last->member != group->groups->status.self &&
           ((last->had_lease && request->had_lease) || last->made_at > request->made_at);
}

/* Returns whether the request was made as the VM's owner and that ownership has ended. */
static bool has_lost_vm(const struct group *group)
{
    uint64_t incarnation = group->request.incarnation;
    if (!group->request.as_owner) {
        return false;
    }
    return incarnation == 0 ? group->entry.owner != group->groups->status.self
                            : !group_is_mine(group) || group->entry.incarnation != incarnation;
}

/* Commits the request to the group's entry and its power entry, and returns whether that
 * succeeded. The version of the group's entry guards both keys. */
RT_BLOCKS static bool commit_request(const struct group *group, const struct power_entry *last)
{
    const struct power_request *request = &group->request;
    uint32_t starts_for =
        request->as_owner && request->power == VMS_START ? vms_starts_for(group->record) : 0;
    const struct power_entry next = {.member = group->groups->status.self,
                                     .had_lease = request->had_lease,
                                     .made_at = request->made_at,
                                     .is_order = request->id != 0,
                                     .order_id = request->id != 0 ? request->id : last->order_id,
                                     .started_for =
                                         starts_for != 0 ? starts_for : last->started_for};
    struct transaction transaction = {.groups = group->groups};
    struct group_entry entry = group->entry;
    char key[DB_KEY_BYTES];
    uint8_t bytes[POWER_ENTRY_BYTES];
    if (request->power == VMS_START) {
        entry.failovers = entry.state == GROUP_FAILED ? 0 : entry.failovers;
        entry.state = GROUP_ONLINE;
    } else {
        entry.state = request->power == VMS_SHUT_DOWN ? GROUP_OFFLINE : GROUP_TURNED_OFF;
        entry.ready = entry.saved = false;
    }
    uint32_t length = power_entry_encode(&next, bytes);
    transaction_put(&transaction, group, &entry);
    transaction_add(&transaction, (struct db_change){DB_PUT, power_key(group, key), DB_ANY_VERSION,
                                                     bytes, length});
    return transaction_commit(&transaction);
}

/* Requests the start of the groups that this group needs and that are off. Each such request
 * does the same once it is committed. A needed group that is online may itself be waiting, so
 * its needs are followed too. */
static void start_needed(const struct group *group)
{
    struct groups *groups = group->groups;
    for (uint32_t i = 0; groups->settings->starts_needed && i < group->settings->need_count; i++) {
        struct group *needed = &groups->all[group->settings->needs[i]];
        enum group_state state = needed->entry.state;
        if (state != GROUP_OFFLINE && state != GROUP_TURNED_OFF && state != GROUP_FAILED) {
            if (!needed->entry.ready) {
                start_needed(needed);
            }
        } else if (needed->request.state != REQUEST_OPEN) {
            group_request_power(needed, VMS_START, NULL);
            needed->request.as_owner = false;
        }
    }
}

bool group_request_is_due(const struct group *group)
{
    return group->request.state == REQUEST_OPEN &&
           (groups_have_lease(group->groups) || has_lost_vm(group));
}

void group_request_task(struct rt *rt, void *context)
{
    struct group *group = context;
    struct power_request *request = &group->request;
    while (group_request_is_due(group)) {
        uint32_t serial = request->serial;
        struct power_entry last;
        bool has_last = read_last(group, &last);
        RT_ASSERT(rt, group->requesting);

        if (request->id != 0 && request->id == last.order_id) {
            RT_REACHED("the cluster has an order for power already");
            group_close_request(group, REQUEST_DONE);
        } else if (has_lost_vm(group) || rt_uptime(rt) >= request->deadline) {
            RT_REACHED("a request for power outlives its ownership or its deadline");
            group_close_request(group, REQUEST_VOID);
        } else if (has_last && is_overtaken(group, &last)) {
            RT_REACHED("a request for power is overtaken by that of another member");
            group_close_request(group, REQUEST_OVERTAKEN);
        } else if (commit_request(group, &last) &&
                   (request->serial == serial || RT_PLANTED(later_power_order_lost)) &&
                   request->state == REQUEST_OPEN) {
            if (request->power == VMS_START && !request->as_owner) {
                start_needed(group);
            }
            group_close_request(group, REQUEST_DONE);
        }
    }

    request->had_lease = false; /* a request that is still open has outlived its lease */
    group->requesting = false;
    group_wake(group);
    groups_notify(group->groups);
}
