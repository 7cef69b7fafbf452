/* cpu/vmbus/service.h - what the integration services have in common.
 *
 *     SILENT ── the host names its versions ──► OFFERED ── agreed ──► READY ◄──► ASKED
 *                                                  └── not agreed ──► UNUSABLE
 *
 * The host asks, and the guest sends the same message back with a status. One request is out at a
 * time, so a guest that hangs never fills its ring. */
#ifndef ORRERY_CPU_VMBUS_SERVICE_H
#define ORRERY_CPU_VMBUS_SERVICE_H

#include "cpu/vmbus/ring.h"

#define SERVICE_BODY_MAX 2064u

enum service_state {
    SERVICE_SILENT,
    SERVICE_OFFERED,
    SERVICE_UNUSABLE,
    SERVICE_READY,
    SERVICE_ASKED
};

/* The first member of every service's struct. */
struct service {
    struct vmbus_channel channel;
    enum service_state state;
};

struct service_kind {
    uint16_t message_type;
    uint16_t major_version;
    uint32_t body_bytes; /* The body size of both requests and answers. */
    /* Builds the next request in a zeroed body. Returns false if there is nothing to ask. */
    bool (*ask)(struct service *service, uint8_t *body);
    void (*hear)(struct service *service, bool succeeded, const uint8_t *body);
};

/* The callbacks for struct vmbus_kind. A service with additional state wraps the last three. */
uint32_t service_room(const struct vmbus_channel *channel);
void service_speak(struct vmbus_channel *channel);
bool service_take(struct vmbus_channel *channel, const struct vmbus_packet *packet);
bool service_has_driver(const struct vmbus_channel *channel);
void service_closed(struct vmbus_channel *channel, bool in_order);
void service_save(const struct vmbus_channel *channel, struct state_writer *writer);
void service_load(struct vmbus_channel *channel, struct state_reader *reader);

#define SERVICE_FUNCTIONS                                                                          \
    .room = service_room, .speak = service_speak, .take = service_take,                            \
    .has_driver = service_has_driver

#endif
