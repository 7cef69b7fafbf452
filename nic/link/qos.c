/* nic/link/qos.c - classifies frames, and looks up their queues and tags. */
#include "nic/link/qos.h"

#include "sim/basics.h"

#include <stdlib.h>

#define TAG_PRIORITY_SHIFT 13u
/* The key of a VM's queue is its MAC, which has 48 bits. */
#define KEY_OF_CLASS    (UINT64_C(1) << 48)
#define KEY_OF_GROUP    (UINT64_C(2) << 48)
#define KEY_OF_PRIORITY (UINT64_C(3) << 48)

const char *const qos_class_names[QOS_CLASSES] = {
    [QOS_MANAGEMENT] = "management", [QOS_MIGRATION] = "migration", [QOS_STORAGE] = "storage",
    [QOS_CLUSTER] = "cluster",       [QOS_REPLICA] = "replica",     [QOS_VMS] = "vms",
};

enum qos_class qos_class_of_ports(uint8_t protocol, uint16_t source, uint16_t destination)
{
    static const struct {
        uint8_t protocol;
        uint16_t port;
        enum qos_class traffic;
    } services[] = {
        {IP_TCP, PORT_MIGRATION, QOS_MIGRATION}, {IP_TCP, PORT_ISCSI, QOS_STORAGE},
        {IP_TCP, PORT_VOLUMES, QOS_STORAGE},     {IP_UDP, PORT_CLUSTER, QOS_CLUSTER},
        {IP_TCP, PORT_REPLICA, QOS_REPLICA},     {IP_TCP, PORT_SMB, QOS_STORAGE},
        {IP_TCP, PORT_NFS, QOS_STORAGE},         {IP_TCP, PORT_POOL, QOS_STORAGE},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(services); i++) {
        if (services[i].protocol == protocol &&
            (services[i].port == source || services[i].port == destination)) {
            return services[i].traffic;
        }
    }
    return QOS_MANAGEMENT;
}

static struct qos_flow flow_of(const struct frame *frame, enum qos_class traffic, struct mac vm)
{
    uint32_t addresses =
        frame->ether_type == ETHER_IPV4 ? frame->ip_source.v ^ frame->ip_destination.v : 0;
    return (struct qos_flow){traffic, addresses, vm, frame_flow(frame), 0};
}

/* Classifies a machine's own frame by its port numbers. */
static struct qos_flow flow_of_machine(const struct frame *frame)
{
    struct qos_flow flow = flow_of(frame, QOS_MANAGEMENT, (struct mac){0});
    if (frame->fragment_offset == 0 && frame->protocol == IP_TCP) {
        flow.traffic =
            qos_class_of_ports(IP_TCP, frame->tcp.source_port, frame->tcp.destination_port);
        flow.ports = (uint32_t)frame->tcp.source_port + frame->tcp.destination_port;
    } else if (frame->fragment_offset == 0 && frame->protocol == IP_UDP) {
        flow.traffic =
            qos_class_of_ports(IP_UDP, frame->udp.source_port, frame->udp.destination_port);
    }
    return flow;
}

struct qos_flow qos_flow_at_host(const struct frame *frame, struct mac local, struct mac host)
{
    if (mac_same(local, host) || mac_is_group(local)) {
        return flow_of_machine(frame);
    }
    return flow_of(frame, QOS_VMS, local);
}

static int compare_with_vm(const void *mac, const void *vm)
{
    uint64_t a = ((const struct mac *)mac)->v, b = ((const struct qos_vm *)vm)->mac.v;
    return (a > b) - (a < b);
}

static const struct qos_vm *find_vm(const struct qos_policy *policy, struct mac mac)
{
    /* Hosts have lower addresses than all VMs. */
    return policy->vm_count == 0 || mac.v < policy->vms[0].mac.v
               ? NULL
               : bsearch(&mac, policy->vms, policy->vm_count, sizeof *policy->vms, compare_with_vm);
}

struct qos_flow qos_flow_on_wire(const struct qos_policy *policy, const struct frame *frame)
{
    const struct qos_vm *vm = find_vm(policy, frame->source);
    if (vm == NULL) {
        vm = find_vm(policy, frame->destination);
    }
    return vm != NULL ? flow_of(frame, QOS_VMS, vm->mac) : flow_of_machine(frame);
}

static const struct qos_rule *rule_of_port(const struct qos_policy *policy,
                                           const struct qos_flow *flow)
{
    static const struct qos_rule none;
    if (flow->traffic != QOS_VMS) {
        return &policy->classes[flow->traffic];
    }
    const struct qos_vm *vm = find_vm(policy, flow->vm);
    return vm != NULL ? &vm->rule : &none;
}

static bool has_share(const struct qos_rule *rule)
{
    const struct fair_share *share = &rule->share;
    return share->weight > 0 || share->priority > 0 || share->minimum_bps > 0 ||
           share->maximum_bps > 0;
}

static enum qos_group group_of(const struct qos_policy *policy, const struct qos_flow *flow,
                               const struct qos_rule *rule)
{
    if (flow->traffic == QOS_VMS && has_share(&policy->classes[QOS_VMS])) {
        return QOS_GROUP_VMS;
    }
    return !has_share(rule) && has_share(&policy->other) ? QOS_GROUP_OTHER : QOS_NO_GROUP;
}

/* Returns the flow's VLAN tag. The VLAN and the priority each come from the most specific rule
 * that sets them. */
static uint16_t tag_of(const struct qos_policy *policy, const struct qos_flow *flow)
{
    const struct qos_rule *port = rule_of_port(policy, flow);
    const struct qos_rule *rules[] = {port, &policy->classes[flow->traffic], &policy->other};
    size_t count = has_share(rules[0]) || has_share(rules[1]) ? 2 : 3;
    uint32_t vlan = 0, priority = 0;
    for (size_t i = 0; i < count; i++) {
        vlan = vlan != 0 ? vlan : rules[i]->vlan;
        priority = priority != 0 ? priority : rules[i]->share.priority;
    }
    return (uint16_t)(priority << TAG_PRIORITY_SHIFT | vlan);
}

static struct fair_share share_at(const struct qos_rule *rule, enum qos_site site)
{
    struct fair_share share = rule->share;
    share.priority = share.weight == 0 ? share.priority : 0;
    share.maximum_bps = site == QOS_AT_HOST ? share.maximum_bps : 0;
    return share;
}

struct qos_place qos_place(const struct qos_policy *policy, enum qos_site site,
                           const struct qos_flow *flow)
{
    if (site == QOS_AT_PRIORITY_SWITCH) {
        uint32_t priority = (uint32_t)tag_of(policy, flow) >> TAG_PRIORITY_SHIFT;
        return (struct qos_place){.key = KEY_OF_PRIORITY | priority, .share.priority = priority};
    }
    struct qos_place place = {.key = flow->traffic == QOS_VMS ? flow->vm.v
                                                              : KEY_OF_CLASS | flow->traffic};
    if (site != QOS_AT_STATION) {
        const struct qos_rule *rule = rule_of_port(policy, flow);
        place.group = group_of(policy, flow, rule);
        place.share = share_at(rule, site);
        if (policy->by_connection && !has_share(rule)) {
            place.key = KEY_OF_GROUP | place.group;
        }
    }
    return place;
}

struct fair_share qos_group_share(const struct qos_policy *policy, enum qos_site site,
                                  enum qos_group group)
{
    SIM_ASSERT(group != QOS_NO_GROUP);
    return share_at(group == QOS_GROUP_VMS ? &policy->classes[QOS_VMS] : &policy->other, site);
}

void qos_tag(const struct qos_policy *policy, struct frame *frame)
{
    struct qos_flow flow = qos_flow_on_wire(policy, frame);
    frame_set_tag(frame, tag_of(policy, &flow));
}
