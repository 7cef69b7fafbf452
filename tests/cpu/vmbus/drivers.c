/* tests/cpu/vmbus/drivers.c - the protocols of the mock guest's drivers, and a tour that
 * exercises all devices. */
#include "guest.h"

#include <string.h>

#define RECEIVE_PAGE  100u
#define RECEIVE_PAGES 90u /* The GPADL for this many pages takes four messages. */
#define SEND_PAGE     200u

void guest_share(struct guest *guest, uint32_t channel, uint32_t handle, uint32_t first_page,
                 uint32_t pages)
{
    uint32_t created = guest->messages[10];
    uint32_t words[60] = {8, 0, channel, handle, (8 + 8 * pages) | 1u << 16, pages * PAGE_BYTES, 0};
    for (uint32_t sent = 0, count = 7; sent < pages; count = 4, words[0] = 9) {
        EXPECT(guest, guest->messages[10] == created);
        for (; sent < pages && count + 2 <= 60; count += 2) {
            words[count] = first_page + sent++;
            words[count + 1] = 0;
        }
        guest_post(guest, words, count);
    }
    EXPECT(guest, guest->messages[10] == created + 1);
}

void guest_connect(struct guest *guest)
{
    uint32_t offers = guest->messages[1];
    guest_post(guest, WORDS(14, 0, 0x50003, 0));
    EXPECT(guest, guest->messages[15] > 0 && guest->message[15][8] == 0);
    guest_post(guest, WORDS(14, 0, 0x30000, 0));
    EXPECT(guest, guest->message[15][8] == 1);
    guest_post(guest, WORDS(3, 0));
    EXPECT(guest, guest->messages[1] == offers + CHANNELS - 1 && guest->messages[4] > 0);
}

void guest_open(struct guest *guest, uint32_t channel)
{
    static const uint8_t zeroes[16];
    uint32_t pages = 1 + RING_BYTES / PAGE_BYTES;
    for (uint32_t direction = TO_HOST; direction <= TO_GUEST; direction++) {
        guest_write(guest, (uint64_t)guest_ring_page(channel, direction) * PAGE_BYTES, zeroes, 16);
    }
    guest_share(guest, channel, channel, guest_ring_page(channel, TO_HOST), 2 * pages);
    guest_post(guest, WORDS(5, 0, channel, channel, channel, channel % 2, pages));
    EXPECT(guest, get_le32(guest->message[6] + 8) == channel);
    EXPECT(guest, get_le32(guest->message[6] + 16) == 0);
}

/* ---- answers ---- */

/* Answers a request of the heartbeat, shutdown, time sync or backup service. */
static void answer_service(struct guest *guest, uint32_t channel, struct packet *packet)
{
    uint32_t words[sizeof packet->body / 4];
    uint8_t *body = packet->body + 28;
    if (get_le16(packet->body + 12) != 0 && guest->refuses) {
        put_le32(packet->body + 20, 0x80004005);
    } else if (get_le16(packet->body + 12) == 1) {
        put_le64(body, get_le64(body) + 1);
    } else if (get_le16(packet->body + 12) == 3) {
        guest->shutdowns++;
    } else if (get_le16(packet->body + 12) == 4) {
        guest->host_time = get_le64(body);
        guest->clock_sets += body[16] == 1;
    } else if (get_le16(packet->body + 12) == 5) {
        EXPECT(guest, guest->is_frozen == (body[0] == 6));
        guest->is_frozen = body[0] == 5;
    }
    for (size_t i = 0; i < packet->bytes / 4; i++) {
        words[i] = get_le32(packet->body + 4 * i);
    }
    guest_send(guest, channel, IN_BAND, 0, 0, words, packet->bytes / 4);
}

/* Answers a request to inflate or deflate the balloon. An inflation gives up one page in a first
 * message, and the remaining pages, after a gap, in a second. */
static void answer_balloon(struct guest *guest, const struct packet *packet)
{
    uint32_t pages = get_le32(packet->body + 8), first = guest->next_balloon_page;
    if (packet->body[0] == 6) {
        guest->next_balloon_page += pages + 1;
        guest_send(guest, BALLOON, IN_BAND, 0, 0, WORDS(7, 0, 0, 1 << 1 | 1, first, 1 << 8));
        guest_send(guest, BALLOON, IN_BAND, 0, 0,
                   WORDS(7, 0, 0, 1 << 1, first + 2, (pages - 1) << 8));
    } else if (packet->body[0] == 8) {
        for (size_t i = 0; i < get_le32(packet->body + 12) && i < 256; i++) {
            guest->returned_pages += get_le32(packet->body + 20 + 8 * i) >> 8;
        }
        guest_send(guest, BALLOON, IN_BAND, 0, 0, WORDS(9, 0));
    }
}

static void answer_network(struct guest *guest, const struct packet *packet)
{
    uint8_t message[sizeof guest->rndis] = {0};
    uint32_t bytes = get_le32(packet->body + 8);
    EXPECT(guest, get_le16(packet->body) == 0xcafe && bytes <= sizeof message);
    guest_read(guest, (uint64_t)RECEIVE_PAGE * PAGE_BYTES + get_le32(packet->body + 12), message,
               bytes % sizeof message);
    if (get_le32(message) == 7) {
        guest->link_notices++;
    } else {
        guest->received += get_le32(message) == 1;
        memcpy(guest->rndis, message, sizeof message);
    }
    guest_send(guest, NETWORK, COMPLETION, packet->id, 0, WORDS(108, 1));
}

/* Damaged indices can make a ring appear endless, so the number of packets per channel is
 * limited. */
void guest_answer(struct guest *guest)
{
    struct packet packet;
    for (uint32_t channel = HEARTBEAT; channel < CHANNELS; channel++) {
        uint32_t rounds = 400;
        while (rounds-- > 0 && guest_take(guest, channel, &packet)) {
            if (packet.type == COMPLETION) {
                guest->completions[channel]++;
                guest->completed[channel] = packet;
            } else if (channel <= BACKUP) {
                answer_service(guest, channel, &packet);
            } else if (channel == BALLOON) {
                answer_balloon(guest, &packet);
            } else if (channel == NETWORK) {
                answer_network(guest, &packet);
            } else {
                guest->scan_notices++;
            }
        }
    }
}

/* ---- requests ---- */

static void start_storage(struct guest *guest, uint32_t channel)
{
    static const uint32_t requests[][16] = {{7, 1}, {9, 1, 0, 0x602}, {9, 1, 0, 0x501}, {10}, {8}};
    for (uint32_t i = 0; i < 5; i++) {
        guest_send(guest, channel, IN_BAND, 1, 0, requests[i], 16);
        guest_answer(guest);
        EXPECT(guest, (get_le32(guest->completed[channel].body + 8) != 0) == (i == 1));
    }
}

static void start_network(struct guest *guest)
{
    guest_send(guest, NETWORK, IN_BAND, 1, 0, WORDS(1, 0x30002, 0x30002, 0));
    guest_send(guest, NETWORK, IN_BAND, 0, 0, WORDS(125, 1514, 0, 0));
    guest_share(guest, NETWORK, 100, RECEIVE_PAGE, RECEIVE_PAGES);
    guest_send(guest, NETWORK, IN_BAND, 1, 0, WORDS(101, 100, 0xcafe, 0));
    guest_share(guest, NETWORK, 101, SEND_PAGE, 3);
    guest_send(guest, NETWORK, IN_BAND, 1, 0, WORDS(104, 101, 0, 0));
    guest_rndis(guest, WORDS(2, 24, 1, 1, 0, 0x4000));
    guest_rndis(guest, WORDS(4, 28, 2, 0x01010101, 0, 20, 0));
    guest_answer(guest);
    EXPECT(guest, guest->completions[NETWORK] == 5);
    EXPECT(guest, memcmp(guest->rndis + 24, guest_mac, 6) == 0);
    guest_rndis(guest, WORDS(5, 32, 3, 0x0001010e, 4, 20, 0, 1 | 8));
}

void guest_boot(struct guest *guest)
{
    guest_connect(guest);
    for (uint32_t channel = HEARTBEAT; channel < CHANNELS; channel++) {
        guest_open(guest, channel);
    }
    guest_send(guest, BALLOON, IN_BAND, 0, 0, WORDS(1, 0, 0x20000, 0));
    guest_send(guest, BALLOON, IN_BAND, 0, 0, WORDS(3, 0, 1, 0));
    start_storage(guest, IDE);
    start_storage(guest, SCSI);
    start_network(guest);
    guest_answer(guest);
}

void guest_command(struct guest *guest, uint32_t channel, uint32_t lun, const uint8_t cdb[10],
                   uint32_t gpa, uint32_t bytes)
{
    uint32_t words[64] = {0, 1, bytes, gpa % PAGE_BYTES}, header = bytes > 0 ? 4 : 0;
    for (uint32_t page = gpa / PAGE_BYTES; bytes > 0 && page * PAGE_BYTES < gpa + bytes; page++) {
        words[header] = page;
        header += 2;
    }
    const uint32_t message[16] = {
        3, 1, 0, 52, lun << 24, 10, bytes, get_le32(cdb), get_le32(cdb + 4), get_le16(cdb + 8)};
    memcpy(words + header, message, sizeof message);
    guest_send(guest, channel, bytes > 0 ? GPA_DIRECT : IN_BAND, gpa + 1, header, words,
               header + 16);
}

/* ---- the tour ---- */

static void tour_services(struct guest *guest)
{
    EXPECT(guest, guest->clock_sets > 0 && guest->host_time == UINT64_C(129067776000000007));
    for (uint32_t i = 0; i < 3; i++) {
        EXPECT(guest, vmbus_heartbeat(guest->bus) == 0);
        guest_run(guest);
        guest_answer(guest);
    }
    for (uint32_t i = 0; i < 2; i++) {
        guest->holds_freeze = i == 0;
        vmbus_freeze(guest->bus, guest->holds_freeze);
        guest_run(guest);
        EXPECT(guest, vmbus_frozen(guest->bus) == VMBUS_NOT_YET_FROZEN);
        guest_answer(guest);
        EXPECT(guest, guest->is_frozen == guest->holds_freeze);
        EXPECT(guest, (vmbus_frozen(guest->bus) == VMBUS_FROZEN) == guest->holds_freeze);
    }
    vmbus_shut_down(guest->bus);
    guest_run(guest);
    guest_answer(guest);
    EXPECT(guest, guest->shutdowns == 1 && guest->events[SHUTDOWN][VMBUS_SHUTS_DOWN] == 1);
}

/* Writes, flushes and reads back a disk. The two writes overlap, so the result shows their
 * order. The buffers are not page-aligned. */
static void tour_disk(struct guest *guest, uint32_t channel)
{
    uint8_t old[8192], new[1024], back[8192];
    uint32_t at = DATA_PAGE * PAGE_BYTES + 512, completions = guest->completions[channel];
    for (size_t i = 0; i < sizeof old; i++) {
        old[i] = (uint8_t)(i / 7 + channel);
    }
    memset(new, 0x5a, sizeof new);
    guest_write(guest, at, old, sizeof old);
    guest_write(guest, at + 0x4000, new, sizeof new);
    guest_command(guest, channel, 0, (uint8_t[10]){0x2a, [5] = 8, [8] = 16}, at, sizeof old);
    guest_command(guest, channel, 0, (uint8_t[10]){0x2a, [5] = 9, [8] = 2}, at + 0x4000,
                  sizeof new);
    guest_command(guest, channel, 0, (uint8_t[10]){0x35}, 0, 0);
    guest_command(guest, channel, 0, (uint8_t[10]){0x28, [5] = 8, [8] = 16}, at + 0x8000, 8192);
    guest_finish_requests(guest);
    guest_answer(guest);
    guest_read(guest, at + 0x8000, back, sizeof back);
    memcpy(old + 512, new, sizeof new);
    EXPECT(guest, guest->completions[channel] == completions + 4);
    EXPECT(guest, guest->completed[channel].body[14] == 1);
    EXPECT(guest, memcmp(back, old, sizeof old) == 0);
    EXPECT(guest, memcmp(guest->disks[channel - IDE] + 4096, old, sizeof old) == 0);
}

/* Sends TEST UNIT READY to LUN 0, and returns the SRB status. */
static uint8_t test_unit(struct guest *guest)
{
    guest_command(guest, SCSI, 0, (uint8_t[10]){0}, 0, 0);
    guest_answer(guest);
    return guest->completed[SCSI].body[14];
}

/* Replaces a disk before the guest has noticed its removal, and checks that the new disk is
 * usable only after the rescans. */
static void tour_hot_plug(struct guest *guest)
{
    guest_plug(guest, 0, (struct board_scsi_disk){0});
    guest_plug(guest, 0, (struct board_scsi_disk){2, DISK_SECTORS});
    guest_answer(guest);
    for (uint32_t round = 0; round < 2; round++) {
        EXPECT(guest, test_unit(guest) == 0x20);
        for (uint32_t scans = 0; scans <= round; scans++) {
            uint32_t notices = guest->scan_notices;
            guest_command(guest, SCSI, 0, (uint8_t[10]){0xa0, [9] = 64}, DATA_PAGE * PAGE_BYTES,
                          64);
            guest_answer(guest);
            EXPECT(guest, guest->scan_notices == notices + 1);
        }
    }
    EXPECT(guest, test_unit(guest) == 1);
}

/* Sends and receives frames. The first two frames share one section of the send buffer. */
static void tour_network(struct guest *guest)
{
    uint8_t frames[2][104] = {{1, [4] = 104, [8] = 36, [12] = 60, [44] = 0xaa},
                              {1, [4] = 104, [8] = 36, [12] = 59, [44] = 0xbb}};
    uint8_t frame[1514] = {[1513] = 9};
    guest_write(guest, SEND_PAGE * PAGE_BYTES + 6144, frames, sizeof frames);
    guest_send(guest, NETWORK, IN_BAND, 1, 0, WORDS(107, 0, 1, sizeof frames));
    EXPECT(guest, guest->frame_count == 2 && guest->frame_bytes == 59 && guest->frame[0] == 0xbb);
    guest_rndis(guest,
                WORDS(1, 76, 52, 16, 0, 0, 0, 36, 16, 0, 0, 16, 6, 12, 5 << 4 | 3, 1, 2, 3, 4));
    EXPECT(guest, guest->frame_bytes == 20 && get_le32(guest->frame + 12) == 0x05600081);
    guest_answer(guest);
    EXPECT(guest, !vmbus_receive(guest->bus, 0, frame, sizeof frame));
    memcpy(frame, guest_mac, sizeof guest_mac);
    for (uint32_t i = 0; i < 2; i++) {
        frame[100]++;
        EXPECT(guest, vmbus_receive(guest->bus, 0, frame, sizeof frame));
        guest_run(guest);
    }
    guest_answer(guest);
    EXPECT(guest, guest->received == 2 && memcmp(guest->rndis + 60, frame, sizeof frame) == 0);
}

static void tour_balloon(struct guest *guest)
{
    uint8_t byte = 1;
    guest_write(guest, (uint64_t)BALLOON_PAGE * PAGE_BYTES, &byte, 1);
    guest_send(guest, BALLOON, IN_BAND, 0, 0, WORDS(5, 0, 700, 0, GUEST_PAGES - 500, 0));
    EXPECT(guest, guest->available == 500);
    for (uint32_t pages = 40; pages >= 10; pages /= 4) {
        vmbus_balloon_ask(guest->bus, pages);
        guest_run(guest);
        guest_answer(guest);
        EXPECT(guest, guest->ballooned == pages && guest->returned_pages == 40 - pages);
    }
    guest_read(guest, (uint64_t)BALLOON_PAGE * PAGE_BYTES, &byte, 1);
    EXPECT(guest, byte == 0 && !vmbus_balloon_holds(guest->bus, BALLOON_PAGE + 30));
    EXPECT(guest, vmbus_balloon_holds(guest->bus, BALLOON_PAGE + 31));
}

void guest_tour(struct guest *guest)
{
    guest_boot(guest);
    tour_services(guest);
    tour_disk(guest, IDE);
    tour_disk(guest, SCSI);
    tour_hot_plug(guest);
    tour_network(guest);
    tour_balloon(guest);
    guest_post(guest, WORDS(7, 0, NETWORK));
    guest_post(guest, WORDS(11, 0, NETWORK, NETWORK));
    guest_post(guest, WORDS(16, 0));
    EXPECT(guest, guest->messages[12] == 1 && guest->messages[17] == 1 && guest->ballooned == 0);
    for (uint32_t fault = VMBUS_BAD_MESSAGE; fault < VMBUS_FAULTS; fault++) {
        EXPECT(guest, guest->faults[fault] == 0);
    }
}
