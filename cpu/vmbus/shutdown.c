/* cpu/vmbus/shutdown.c - the shutdown service: the host asks the guest to power off cleanly. */
#include "cpu/little_endian.h"
#include "cpu/vmbus/service.h"

#define PLANNED UINT32_C(0x80000000)

struct shutdown {
    struct service service;
    bool is_wanted;
};

void vmbus_shut_down(struct vmbus *bus)
{
    struct shutdown *shutdown = vmbus_order(bus, VMBUS_SHUTDOWN, 0);
    shutdown->is_wanted = shutdown->service.state == SERVICE_READY;
}

/* Builds a shutdown request if one was ordered. The body is a reason, a delay, flags for a
 * restart or hibernation, and 2,048 bytes of text. */
static bool ask(struct service *service, uint8_t *body)
{
    struct shutdown *shutdown = (struct shutdown *)service;
    bool asks = shutdown->is_wanted;
    shutdown->is_wanted = false;
    put_le32(body, PLANNED);
    return asks;
}

static void hear(struct service *service, bool succeeded, const uint8_t *body)
{
    (void)body;
    vmbus_tell(&service->channel, succeeded ? VMBUS_SHUTS_DOWN : VMBUS_REFUSED, VMBUS_NO_FAULT);
}

static const struct service_kind service = {
    .message_type = 3, .major_version = 3, .body_bytes = 12 + 2048, .ask = ask, .hear = hear};

const struct vmbus_kind vmbus_shutdown_kind = {
    .name = "shutdown",
    .type = {0x0e0b6031, 0x5213, 0x4934, {0x81, 0x8b, 0x38, 0xd9, 0x0c, 0xed, 0x39, 0xdb}},
    .bytes = sizeof(struct shutdown),
    .service = &service,
    SERVICE_FUNCTIONS,
    .closed = service_closed,
    .save = service_save,
    .load = service_load,
};
