/* cpu/vmbus/vmbus.c - the devices of a bus: their table, creation, removal and saved state. */
#include "cpu/vmbus/vmbus.h"

#include "cpu/vmbus/ring.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

#define STATE_TAG     UINT32_C(0x564d4255) /* "VMBU" */
#define STATE_VERSION 1u

static const struct vmbus_kind *const kinds[VMBUS_DEVICES] = {
    [VMBUS_HEARTBEAT] = &vmbus_heartbeat_kind,
    [VMBUS_SHUTDOWN] = &vmbus_shutdown_kind,
    [VMBUS_TIME_SYNC] = &vmbus_time_sync_kind,
    [VMBUS_BACKUP] = &vmbus_backup_kind,
    [VMBUS_BALLOON] = &vmbus_balloon_kind,
    [VMBUS_NETWORK] = &vmbus_network_kind,
    [VMBUS_IDE] = &vmbus_ide_kind,
    [VMBUS_SCSI] = &vmbus_scsi_kind,
};

const char *vmbus_device_name(enum vmbus_device device)
{
    return device != VMBUS_ITSELF ? kinds[device]->name : "control";
}

void *vmbus_add(struct vmbus *bus, enum vmbus_device device, uint32_t number)
{
    SIM_ASSERT(bus->channel_count < VMBUS_CHANNELS_MAX);
    SIM_ASSERT(!bus->is_connected);
    struct vmbus_channel *channel = checked_calloc(1, kinds[device]->bytes);
    bus->channels[bus->channel_count++] = channel;
    *channel = (struct vmbus_channel){.bus = bus,
                                      .kind = kinds[device],
                                      .device = device,
                                      .id = bus->channel_count,
                                      .number = number};
    return channel;
}

static void remove_last(struct vmbus *bus)
{
    struct vmbus_channel *channel = bus->channels[--bus->channel_count];
    if (channel->kind->release != NULL) {
        channel->kind->release(channel);
    }
    for (uint32_t i = 0; i < VMBUS_GPADLS_MAX; i++) {
        gpadl_close(&channel->gpadls[i]);
    }
    free(channel);
}

struct vmbus *vmbus_new(const struct vmbus_options *options)
{
    struct vmbus *bus = checked_calloc(1, sizeof *bus);
    bus->with = *options;
    for (enum vmbus_device device = VMBUS_HEARTBEAT; device < VMBUS_DEVICES; device++) {
        if (kinds[device]->service != NULL) {
            (void)vmbus_add(bus, device, 0);
        }
    }
    return bus;
}

void vmbus_set_scsi_controllers(struct vmbus *bus, uint32_t count)
{
    while (bus->channels[bus->channel_count - 1]->device == VMBUS_SCSI) {
        remove_last(bus);
    }
    bus->is_connected = false; /* A failed load may have left it set. */
    for (uint32_t i = 0; i < count; i++) {
        (void)vmbus_add(bus, VMBUS_SCSI, i);
    }
}

void vmbus_free(struct vmbus *bus)
{
    while (bus != NULL && bus->channel_count > 0) {
        remove_last(bus);
    }
    free(bus);
}

/* ---- for devices ---- */

void *vmbus_find(const struct vmbus *bus, enum vmbus_device device, uint32_t number)
{
    for (uint32_t i = 0; i < bus->channel_count; i++) {
        if (bus->channels[i]->device == device && bus->channels[i]->number == number) {
            return bus->channels[i];
        }
    }
    return NULL;
}

void *vmbus_order(struct vmbus *bus, enum vmbus_device device, uint32_t number)
{
    struct vmbus_channel *channel = vmbus_find(bus, device, number);
    SIM_ASSERT(channel != NULL);
    bus->is_due = channel->is_due = true;
    return channel;
}

void vmbus_tell(const struct vmbus_channel *channel, enum vmbus_event event, enum vmbus_fault fault)
{
    const struct vmbus_options *with = &channel->bus->with;
    with->host.tell(with->host.context,
                    &(struct vmbus_news){channel->id, channel->device, event, fault});
}

const struct gpadl *vmbus_gpadl(const struct vmbus_channel *channel, uint32_t handle)
{
    for (uint32_t i = 0; handle != 0 && i < VMBUS_GPADLS_MAX; i++) {
        if (channel->gpadls[i].handle == handle && gpadl_missing(&channel->gpadls[i]) == 0) {
            return &channel->gpadls[i];
        }
    }
    return NULL;
}

bool vmbus_can_open(const struct vmbus_channel *channel)
{
    const struct gpadl *gpadl = vmbus_gpadl(channel, channel->rings);
    return gpadl != NULL && gpadl->bytes % PAGE_BYTES == 0 && channel->split >= 2 &&
           (uint64_t)channel->split + 2 <= gpadl->bytes / PAGE_BYTES &&
           channel->processor < channel->bus->with.processors;
}

/* ---- running ---- */

bool vmbus_signal(struct vmbus *bus, uint32_t connection)
{
    uint32_t index = connection - VMBUS_FIRST_CONNECTION - 1;
    if (index >= bus->channel_count) {
        return false;
    }
    ring_serve(bus->channels[index]);
    return true;
}

void vmbus_catch_up(struct vmbus *bus)
{
    if (SIM_LIKELY(!bus->is_due)) {
        return;
    }
    bool was_loaded = bus->was_loaded;
    bus->is_due = bus->was_loaded = false;
    for (uint32_t i = 0; i < bus->channel_count; i++) {
        struct vmbus_channel *channel = bus->channels[i];
        if (!channel->is_due && !was_loaded) {
            continue;
        }
        channel->is_due = false;
        if (channel->kind->catch_up != NULL) {
            channel->kind->catch_up(channel, was_loaded);
        }
        ring_serve(channel);
    }
}

bool vmbus_take_output(struct vmbus *bus)
{
    bool has_output = bus->has_output;
    bus->has_output = false;
    return has_output;
}

bool vmbus_has_driver(const struct vmbus *bus, enum vmbus_device device)
{
    const struct vmbus_channel *channel = vmbus_find(bus, device, 0);
    return channel != NULL && channel->kind->has_driver(channel);
}

/* ---- state ---- */

void vmbus_save(const struct vmbus *bus, struct state_writer *writer)
{
    size_t section = state_begin_section(writer, STATE_TAG, STATE_VERSION);
    state_put_u8(writer, bus->is_connected);
    state_put_u32(writer, bus->processor);
    for (uint32_t i = 0; i < bus->channel_count; i++) {
        const struct vmbus_channel *channel = bus->channels[i];
        state_put_u8(writer, (uint8_t)channel->device);
        state_put_u8(writer, (uint8_t)channel->state);
        state_put_u32(writer, channel->processor);
        state_put_u32(writer, channel->rings);
        state_put_u32(writer, channel->split);
        for (uint32_t slot = 0; slot < VMBUS_GPADLS_MAX; slot++) {
            gpadl_save(&channel->gpadls[slot], writer);
        }
        channel->kind->save(channel, writer);
    }
    state_end_section(writer, section);
}

static void load_channel(struct vmbus_channel *channel, struct state_reader *reader)
{
    uint8_t device = state_get_u8(reader);
    uint8_t state = state_get_u8(reader);
    channel->processor = state_get_u32(reader);
    channel->rings = state_get_u32(reader);
    channel->split = state_get_u32(reader);
    for (uint32_t slot = 0; slot < VMBUS_GPADLS_MAX; slot++) {
        gpadl_load(&channel->gpadls[slot], reader);
    }
    if (device != channel->device || state > CHANNEL_RESCINDED ||
        (state == CHANNEL_OPEN && !vmbus_can_open(channel))) {
        reader->failed = true;
        return;
    }
    channel->state = (enum channel_state)state;
    channel->kind->load(channel, reader);
}

void vmbus_load(struct vmbus *bus, struct state_reader *reader)
{
    struct state_reader section = state_get_section(reader, STATE_TAG, STATE_VERSION);
    bus->is_connected = state_get_u8(&section) != 0;
    bus->processor = state_get_u32(&section);
    for (uint32_t i = 0; i < bus->channel_count; i++) {
        load_channel(bus->channels[i], &section);
    }
    reader->failed |= !state_reader_done(&section) || bus->processor >= bus->with.processors;
    bus->is_due = bus->was_loaded = true;
}
