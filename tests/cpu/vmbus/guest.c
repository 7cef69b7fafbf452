/* tests/cpu/vmbus/guest.c - the mock host of the bus, and the guest's end of the rings. */
#include "guest.h"

#include "sim/chance.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

const uint8_t guest_mac[6] = {2, 0, 0, 0, 0, 7};

void guest_expect(const struct guest *guest, bool holds, const char *what)
{
    if (!holds && guest->seed == 0) {
        cr_assert_fail("%s, at step %u with a move at %u", what, guest->steps, guest->move_at);
    }
}

uint64_t guest_draw(struct guest *guest, uint64_t below)
{
    return chance_below(chance_key(guest->seed, "damage", "guest"), guest->draws++, below);
}

/* ---- the host ---- */

static bool on_post(void *context, uint32_t processor, const uint8_t *message, uint32_t bytes)
{
    struct guest *guest = context;
    SIM_ASSERT(processor < 2 && bytes >= 20 && message[0] < 18);
    guest->messages[message[0]]++;
    memcpy(guest->message[message[0]], message, 20);
    return true;
}

static void on_signal(void *context, uint32_t processor, uint32_t channel)
{
    SIM_ASSERT(processor < 2 && channel < CHANNELS);
    ((struct guest *)context)->signals[channel]++;
}

static uint64_t reference_time(void *context)
{
    return ((struct guest *)context)->steps;
}

static sim_time wall_clock(void *context)
{
    (void)context;
    return WALL_CLOCK;
}

static void on_news(void *context, const struct vmbus_news *news)
{
    struct guest *guest = context;
    guest->events[news->channel][news->event]++;
    guest->faults[news->fault]++;
}

static void on_frame(void *context, uint32_t nic, const uint8_t *frame, uint32_t bytes)
{
    struct guest *guest = context;
    SIM_ASSERT(nic == 0 && bytes <= 1518);
    guest->frame_count++;
    guest->frame_bytes = bytes;
    memcpy(guest->frame, frame, bytes);
}

static void on_disk(void *context, uint32_t disk, struct board_disk_request *asked)
{
    struct guest *guest = context;
    SIM_ASSERT(disk - BOARD_DISKS_MAX < 3 && asked->sector + asked->sectors <= DISK_SECTORS);
    guest->requests[guest->request_count].disk = disk - BOARD_DISKS_MAX;
    guest->requests[guest->request_count++].asked = asked;
}

static bool allows(void *context, uint64_t pages)
{
    (void)pages;
    return !((struct guest *)context)->forbids_balloon;
}

static void resized(void *context, uint64_t pages)
{
    SIM_ASSERT(pages < GUEST_PAGES);
    ((struct guest *)context)->ballooned = pages;
}

static void reported(void *context, uint64_t pages)
{
    ((struct guest *)context)->available = pages;
}

static void build_bus(struct guest *guest)
{
    static const struct board_ports ports = {.send = on_frame, .disk = on_disk};
    vmbus_free(guest->bus);
    guest->request_count = 0;
    guest->bus = vmbus_new(&(struct vmbus_options){
        .memory = guest->memory,
        .processors = 2,
        .host = {on_post, on_signal, reference_time, wall_clock, on_news, guest},
        .ports = &ports,
        .context = guest,
    });
    vmbus_add_balloon(guest->bus, &(struct board_balloon_host){allows, resized, reported, guest});
    vmbus_add_nic(guest->bus, 0, guest_mac, 1500);
    vmbus_add_ide_disk(guest->bus, (struct board_scsi_disk){0, DISK_SECTORS});
    vmbus_set_scsi_controllers(guest->bus, 1);
    for (uint32_t lun = 0; lun < 2; lun++) {
        if (guest->luns[lun].sectors > 0) {
            vmbus_plug(guest->bus, lun, guest->luns[lun]);
        }
    }
}

struct guest *guest_new(void)
{
    struct guest *guest = calloc(1, sizeof *guest);
    SIM_ASSERT(guest != NULL);
    guest->pages = page_pool_new();
    guest->host = host_memory_new(guest->pages, UINT64_C(16) << 20);
    guest->ram = vm_memory_new(&(struct vm_memory_options){
        .host = guest->host, .page_count = GUEST_PAGES, .resident = true});
    guest->memory = guest_mmu_new(&(struct guest_mmu_options){.memory = guest->ram});
    guest->luns[0] = (struct board_scsi_disk){1, DISK_SECTORS};
    guest->next_balloon_page = BALLOON_PAGE;
    build_bus(guest);
    return guest;
}

void guest_free(struct guest *guest)
{
    vmbus_free(guest->bus);
    guest_mmu_free(guest->memory);
    vm_memory_close(guest->ram);
    host_memory_free(guest->host);
    SIM_ASSERT(page_pool_live(guest->pages) == 0);
    page_pool_close(guest->pages);
    free(guest);
}

bool guest_load(struct guest *guest, const struct state_writer *state)
{
    struct state_reader reader;
    build_bus(guest);
    state_reader_init(&reader, state->bytes, state->length);
    vmbus_load(guest->bus, &reader);
    return state_reader_done(&reader);
}

void guest_move(struct guest *guest)
{
    struct state_writer before, after;
    uint64_t stores = vm_memory_stores(guest->ram);
    state_writer_init(&before);
    state_writer_init(&after);
    vmbus_save(guest->bus, &before);
    SIM_ASSERT(guest_load(guest, &before));
    vmbus_save(guest->bus, &after);
    SIM_ASSERT(before.length == after.length);
    SIM_ASSERT(memcmp(before.bytes, after.bytes, after.length) == 0);
    SIM_ASSERT(vm_memory_stores(guest->ram) == stores);
    state_writer_close(&before);
    state_writer_close(&after);
    if (guest->holds_freeze) {
        vmbus_freeze(guest->bus, true);
    }
    guest->moves++;
    vmbus_catch_up(guest->bus);
}

/* Counts a step, and moves the bus to a new host at step `move_at`. */
static void step(struct guest *guest)
{
    if (++guest->steps == guest->move_at) {
        guest_move(guest);
    }
}

void guest_run(struct guest *guest)
{
    vmbus_catch_up(guest->bus);
    step(guest);
}

void guest_plug(struct guest *guest, uint32_t lun, struct board_scsi_disk disk)
{
    guest->luns[lun] = disk;
    vmbus_plug(guest->bus, lun, disk);
    step(guest);
    guest_run(guest);
}

void guest_finish_requests(struct guest *guest)
{
    while (guest->request_count > 0) {
        struct board_disk_request *asked = guest->requests[0].asked;
        uint8_t *place = guest->disks[guest->requests[0].disk] + asked->sector * 512;
        memmove(guest->requests, guest->requests + 1,
                --guest->request_count * sizeof *guest->requests);
        if (asked->op == BOARD_WRITE) {
            rope_copy_out(&asked->data, guest->pages, 0, asked->sectors * UINT64_C(512), place);
        } else if (asked->op == BOARD_READ) {
            rope_push_bytes(&asked->data, guest->pages, place, asked->sectors * UINT64_C(512));
        }
        vmbus_disk_done(guest->bus, asked);
        step(guest);
    }
}

/* ---- memory and rings ---- */

void guest_write(struct guest *guest, uint64_t gpa, const void *from, uint32_t bytes)
{
    EXPECT(guest, guest_mmu_dma_write(guest->memory, (struct gpa){gpa}, from, bytes));
}

void guest_read(struct guest *guest, uint64_t gpa, void *to, uint32_t bytes)
{
    EXPECT(guest, guest_mmu_dma_read(guest->memory, (struct gpa){gpa}, to, bytes));
}

/* If damage is enabled, occasionally replaces one field with a nearby value, a boundary value or
 * a random value. */
static void damage(struct guest *guest, uint8_t *bytes, uint32_t length)
{
    if (guest->seed == 0 || guest_draw(guest, 24) != 0) {
        return;
    }
    uint8_t *field = bytes + 2 * guest_draw(guest, (length < 96 ? length : 96) / 2 - 1);
    uint32_t old = get_le32(field), any = (uint32_t)guest_draw(guest, UINT32_MAX);
    const uint32_t values[] = {0,           old + 1,
                               old - 1,     old + 8,
                               old - 8,     4095,
                               any,         any % 64,
                               GUEST_PAGES, GUEST_PAGES - 1,
                               0xffff,      1u << 31,
                               old * 2,     UINT32_MAX,
                               RING_BYTES,  old ^ 1u << any % 32};
    put_le32(field, values[guest_draw(guest, sizeof values / sizeof *values)]);
}

uint32_t guest_ring_page(uint32_t channel, uint32_t direction)
{
    return (2 * channel + direction) * (1 + RING_BYTES / PAGE_BYTES);
}

uint32_t guest_control(struct guest *guest, uint32_t channel, uint32_t direction, uint32_t offset)
{
    uint8_t word[4];
    guest_read(guest, (uint64_t)guest_ring_page(channel, direction) * PAGE_BYTES + offset, word, 4);
    return get_le32(word);
}

void guest_set_control(struct guest *guest, uint32_t channel, uint32_t direction, uint32_t offset,
                       uint32_t value)
{
    uint8_t word[4];
    put_le32(word, value);
    if (guest->seed != 0 && guest_draw(guest, 8) == 0) {
        damage(guest, word, sizeof word);
    }
    guest_write(guest, (uint64_t)guest_ring_page(channel, direction) * PAGE_BYTES + offset, word,
                4);
}

void guest_signal(struct guest *guest, uint32_t channel)
{
    EXPECT(guest, vmbus_signal(guest->bus, 0x10000 + channel));
    step(guest);
}

/* Writes to a TO_HOST ring or reads from a TO_GUEST ring, wrapping around at the ring's end. */
static void copy_ring(struct guest *guest, uint32_t channel, uint32_t direction, uint32_t at,
                      uint8_t *bytes, uint32_t length)
{
    uint64_t data = (guest_ring_page(channel, direction) + UINT64_C(1)) * PAGE_BYTES;
    at %= RING_BYTES;
    uint32_t first = length < RING_BYTES - at ? length : RING_BYTES - at;
    if (direction == TO_HOST) {
        guest_write(guest, data + at, bytes, first);
        guest_write(guest, data, bytes + first, length - first);
    } else {
        guest_read(guest, data + at, bytes, first);
        guest_read(guest, data, bytes + first, length - first);
    }
}

void guest_send(struct guest *guest, uint32_t channel, uint16_t type, uint64_t id,
                uint32_t header_words, const uint32_t *words, uint32_t count)
{
    uint8_t packet[2300] = {0};
    uint32_t bytes = 16 + (count + 1) / 2 * 8;
    uint32_t write = guest_control(guest, channel, TO_HOST, WRITE_INDEX);
    put_le16(packet, type);
    put_le16(packet + 2, (uint16_t)(2 + header_words / 2));
    put_le16(packet + 4, (uint16_t)(bytes / 8));
    put_le16(packet + 6, id != 0 && type != COMPLETION);
    put_le64(packet + 8, id);
    for (size_t i = 0; i < count; i++) {
        put_le32(packet + 16 + 4 * i, words[i]);
    }
    damage(guest, packet, bytes);
    copy_ring(guest, channel, TO_HOST, write, packet, bytes + 8);
    guest_set_control(guest, channel, TO_HOST, WRITE_INDEX, (write + bytes + 8) % RING_BYTES);
    step(guest);
    if (guest_control(guest, channel, TO_HOST, READ_INDEX) == write) {
        guest_signal(guest, channel);
    }
}

bool guest_take(struct guest *guest, uint32_t channel, struct packet *out)
{
    uint8_t header[16];
    uint32_t read = guest_control(guest, channel, TO_GUEST, READ_INDEX);
    uint32_t used = (guest_control(guest, channel, TO_GUEST, WRITE_INDEX) - read) % RING_BYTES;
    if (used == 0) {
        return false;
    }
    copy_ring(guest, channel, TO_GUEST, read, header, sizeof header);
    *out = (struct packet){.type = get_le16(header),
                           .id = get_le64(header + 8),
                           .header_bytes = 8u * get_le16(header + 2) - 16,
                           .bytes = 8u * get_le16(header + 4) - 16};
    bool fits = out->bytes <= sizeof out->body && out->bytes + 24 <= used;
    EXPECT(guest, fits);
    if (!fits) {
        return false;
    }
    copy_ring(guest, channel, TO_GUEST, read + 16, out->body, out->bytes);
    guest_set_control(guest, channel, TO_GUEST, READ_INDEX, (read + out->bytes + 24) % RING_BYTES);
    uint32_t awaited = guest_control(guest, channel, TO_GUEST, AWAITED), room = RING_BYTES - used;
    if (room <= awaited && awaited < room + out->bytes + 24) {
        guest_signal(guest, channel);
    }
    return true;
}

void guest_post(struct guest *guest, const uint32_t *words, uint32_t count)
{
    /* The exact size lets a sanitizer detect overruns. */
    uint8_t *message = malloc(4 * (size_t)count);
    SIM_ASSERT(message != NULL);
    for (size_t i = 0; i < count; i++) {
        put_le32(message + 4 * i, words[i]);
    }
    if (guest->seed != 0 && guest_draw(guest, 4) == 0) {
        damage(guest, message, 4 * count);
    }
    EXPECT(guest, vmbus_message(guest->bus, 1, message, 4 * count));
    free(message);
    step(guest);
}

void guest_rndis(struct guest *guest, const uint32_t *words, uint32_t count)
{
    uint8_t message[256];
    for (size_t i = 0; i < count; i++) {
        put_le32(message + 4 * i, words[i]);
    }
    damage(guest, message, 4 * count);
    guest_write(guest, (DATA_PAGE - 1) * PAGE_BYTES - 8, message, 4 * count);
    guest_send(guest, NETWORK, GPA_DIRECT, 1, 8,
               WORDS(0, 1, 4 * count, PAGE_BYTES - 8, DATA_PAGE - 2, 0, DATA_PAGE - 1, 0, 107, 1,
                     UINT32_MAX, 0));
}
