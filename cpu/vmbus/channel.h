/* cpu/vmbus/channel.h - channels, and the interface that a VMBus device implements.
 *
 *     OFFERED ── open ──► OPEN ── close ──► OFFERED
 *        └──────┬──────────┘
 *         a fault (V1) ──► RESCINDED ── the guest unloads the bus, or makes contact anew ──► OFFERED
 *
 * A device is a struct that begins with its channel, a struct vmbus_kind in a file of its own, and
 * a row in vmbus.c. */
#ifndef ORRERY_CPU_VMBUS_CHANNEL_H
#define ORRERY_CPU_VMBUS_CHANNEL_H

#include "cpu/vmbus/gpadl.h"
#include "cpu/vmbus/vmbus.h"

#define VMBUS_CHANNELS_MAX (5u + BOARD_NICS_MAX + BOARD_DISKS_MAX + BOARD_SCSI_MAX)
#define VMBUS_GPADLS_MAX   8u /* The limit for one channel. */
#define VMBUS_PACKET_MAX   8192u
/* A channel's signals arrive on the connection whose ID is this value plus the channel's ID. */
#define VMBUS_FIRST_CONNECTION 0x10000u

struct vmbus_channel;
struct vmbus_packet;
struct service_kind;

/* The description and callbacks of a kind of device. `speak`, `catch_up` and `release` may be
 * NULL. So may `has_driver`, if vmbus_has_driver is never called for the device. */
struct vmbus_kind {
    const char *name;
    struct vmbus_guid {
        uint32_t first;
        uint16_t second, third;
        uint8_t rest[8];
    } type;
    size_t bytes; /* The size of the device's struct. */
    /* Returns the bytes of the guest's ring that one `speak` or `take` may need (V3). */
    uint32_t (*room)(const struct vmbus_channel *channel);
    /* Sends the device's unsolicited packets. It is called once before each packet is taken. */
    void (*speak)(struct vmbus_channel *channel);
    /* Handles a packet from the guest. If it returns false, the packet stays in the ring, and
     * the device serves the channel again later. */
    bool (*take)(struct vmbus_channel *channel, const struct vmbus_packet *packet);
    /* Called when the channel stops being open. `in_order` is true if the driver closed it. */
    void (*closed)(struct vmbus_channel *channel, bool in_order);
    /* Called after an order of the parent, or after a load. The channel need not be open. */
    void (*catch_up)(struct vmbus_channel *channel, bool was_loaded);
    bool (*has_driver)(const struct vmbus_channel *channel);
    void (*save)(const struct vmbus_channel *channel, struct state_writer *writer);
    void (*load)(struct vmbus_channel *channel, struct state_reader *reader);
    void (*release)(struct vmbus_channel *channel);
    const struct service_kind *service; /* NULL unless the device is an integration service. */
};

extern const struct vmbus_kind vmbus_heartbeat_kind, vmbus_shutdown_kind, vmbus_time_sync_kind,
    vmbus_backup_kind, vmbus_balloon_kind, vmbus_network_kind, vmbus_ide_kind, vmbus_scsi_kind;

enum channel_state { CHANNEL_OFFERED, CHANNEL_OPEN, CHANNEL_RESCINDED };

struct vmbus_channel {
    struct vmbus *bus;
    const struct vmbus_kind *kind;
    enum vmbus_device device;
    uint32_t id;     /* Channel IDs start at 1. */
    uint32_t number; /* The index among the devices of its kind. */
    bool is_due;     /* vmbus_catch_up has to serve the channel. */

    enum channel_state state;
    uint32_t processor; /* The processor that receives the channel's signals. */
    uint32_t rings;     /* The handle of the GPADL that holds both rings. */
    uint32_t split;     /* The page of that GPADL where the ring to the guest begins. */
    struct gpadl gpadls[VMBUS_GPADLS_MAX];
};

struct vmbus {
    struct vmbus_options with;
    uint32_t channel_count;
    struct vmbus_channel *channels[VMBUS_CHANNELS_MAX];
    bool is_due, was_loaded, has_output;
    /* A copy of the current packet, which the guest cannot alter. */
    uint8_t packet[VMBUS_PACKET_MAX];

    bool is_connected;
    uint32_t processor; /* The processor that receives the bus's messages. */
};

/* Adds a device to the bus and returns its struct, which is zero except for the channel. */
void *vmbus_add(struct vmbus *bus, enum vmbus_device device, uint32_t number);
/* Returns a device, or NULL if the bus has no such device. */
void *vmbus_find(const struct vmbus *bus, enum vmbus_device device, uint32_t number);
/* Returns a device that must exist, and marks it for the next vmbus_catch_up. */
void *vmbus_order(struct vmbus *bus, enum vmbus_device device, uint32_t number);
/* Reports an event of the channel to the parent. */
void vmbus_tell(const struct vmbus_channel *channel, enum vmbus_event event,
                enum vmbus_fault fault);
/* Reports a fault and rescinds the channel, unless it is already rescinded (V1). Always returns
 * false, so that a caller can return the result. */
bool vmbus_fail(struct vmbus_channel *channel, enum vmbus_fault fault);
/* The channel's complete GPADL with that handle, or NULL. */
const struct gpadl *vmbus_gpadl(const struct vmbus_channel *channel, uint32_t handle);
/* Returns whether the channel's GPADL holds two rings and its processor exists. */
bool vmbus_can_open(const struct vmbus_channel *channel);

#endif
