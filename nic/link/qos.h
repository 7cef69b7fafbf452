/* nic/link/qos.h - classes of traffic, and the policy that gives each its queue and its VLAN tag.
 *
 * All that a VM sends is of the class `vms`, and each VM is a virtual port. What a machine sends
 * itself is classified by the port number of the service, and each class is a virtual port.
 *
 * Spec: IEEE 802.1Q, the tag control information and strict priority selection. */
#ifndef ORRERY_NIC_QOS_H
#define ORRERY_NIC_QOS_H

#include "nic/frame.h"
#include "nic/link/fair_queue.h"

enum qos_class {
    QOS_MANAGEMENT, /* whatever is none of the others */
    QOS_MIGRATION,
    QOS_STORAGE,
    QOS_CLUSTER,
    QOS_REPLICA,
    QOS_VMS,
    QOS_CLASSES
};
extern const char *const qos_class_names[QOS_CLASSES];

/* All zero: nothing is set. The priority is strict only where there is no weight. */
struct qos_rule {
    struct fair_share share;
    uint16_t vlan;
};

struct qos_vm {
    struct mac mac;
    struct qos_rule rule;
};

/* Of one network. */
struct qos_policy {
    struct qos_rule classes[QOS_CLASSES];
    /* If it has a share: of all classes and VMs without one, together. */
    struct qos_rule other;
    /* Ports without a share have one queue together, in which connections take turns. */
    bool by_connection;
    const struct qos_vm *vms; /* all of the network, by rising MAC */
    uint32_t vm_count;
};

/* What a policy is applied at. */
enum qos_site {
    QOS_AT_HOST,
    QOS_AT_STATION,         /* a client or an array: tags alone */
    QOS_AT_PRIORITY_SWITCH, /* a queue for each priority of the tags */
    QOS_AT_WEIGHTED_SWITCH, /* as at a host, but without maximums */
};

struct qos_flow {
    enum qos_class traffic;
    uint32_t addresses; /* the exclusive or of both IP addresses */
    struct mac vm;      /* 0 unless the class is QOS_VMS */
    uint64_t hash;      /* frame_flow */
    uint32_t ports;     /* the sum of both, for a machine's own TCP */
};

enum qos_group { QOS_NO_GROUP, QOS_GROUP_VMS, QOS_GROUP_OTHER, QOS_GROUPS };

/* Where a flow waits. Flows with the same key have the same queue. */
struct qos_place {
    uint64_t key;
    enum qos_group group;
    struct fair_share share;
};

enum qos_class qos_class_of_ports(uint8_t protocol, uint16_t source, uint16_t destination);
/* Of a frame that leaves or enters the machine `host`; `local` is its address on that side. */
struct qos_flow qos_flow_at_host(const struct frame *frame, struct mac local, struct mac host);
/* Of a frame anywhere: it is of the VM that sent it, or else of the VM that it is for. */
struct qos_flow qos_flow_on_wire(const struct qos_policy *policy, const struct frame *frame);

struct qos_place qos_place(const struct qos_policy *policy, enum qos_site site,
                           const struct qos_flow *flow);
struct fair_share qos_group_share(const struct qos_policy *policy, enum qos_site site,
                                  enum qos_group group);
/* Tags a sealed frame, if the policy gives it a VLAN or a priority. */
void qos_tag(const struct qos_policy *policy, struct frame *frame);

#endif
