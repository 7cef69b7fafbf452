/* tests/cpu/vmbus/guest.h - mocks of a guest's drivers and of its host, connected by one bus.
 *
 * Each action of either side counts as a step. A test can move the bus to a new host at any
 * step, and can damage the data that the guest writes. */
#ifndef ORRERY_TESTS_VMBUS_GUEST_H
#define ORRERY_TESTS_VMBUS_GUEST_H

#include "cpu/little_endian.h"
#include "cpu/vmbus/vmbus.h"

#define GUEST_PAGES  1024u
#define RING_BYTES   8192u /* The size of a ring's data area, in each direction. */
#define DISK_SECTORS 64u
#define DATA_PAGE    300u /* The first page of the tests' own buffers. */
#define BALLOON_PAGE 600u
#define WALL_CLOCK   INT64_C(1262304000000000700)

/* The channels, in the order of their offers. */
enum { HEARTBEAT = 1, SHUTDOWN, TIME_SYNC, BACKUP, BALLOON, NETWORK, IDE, SCSI, CHANNELS };
enum { IN_BAND = 6, GPA_DIRECT = 9, COMPLETION = 11 };
enum { TO_HOST, TO_GUEST };
enum { WRITE_INDEX = 0, READ_INDEX = 4, MASK = 8, AWAITED = 12 };

struct packet {
    uint16_t type;
    uint64_t id;
    /* The length of the header's remainder in `body`, and the length including the payload. */
    uint32_t header_bytes, bytes;
    uint8_t body[2200];
};

struct guest {
    struct page_pool *pages;
    struct host_memory *host;
    struct vm_memory *ram;
    struct guest_mmu *memory;
    struct vmbus *bus;

    uint32_t steps, move_at, moves;
    uint64_t seed; /* If not 0, the guest's writes are randomly damaged and EXPECT is disabled. */
    uint64_t draws;

    /* The state of the host. */
    struct board_scsi_disk luns[2];
    uint8_t disks[3][DISK_SECTORS * 512];
    uint32_t request_count;
    struct {
        uint32_t disk;
        struct board_disk_request *asked;
    } requests[256];
    uint32_t frame_count, frame_bytes;
    uint8_t frame[1600];
    bool holds_freeze, forbids_balloon;
    uint64_t ballooned, available;
    uint32_t events[CHANNELS][VMBUS_EVENTS], faults[VMBUS_FAULTS];

    /* What the guest has received. */
    uint32_t messages[18];   /* The number of messages of each type. */
    uint8_t message[18][20]; /* The first bytes of the last message of each type. */
    uint32_t signals[CHANNELS];
    bool is_frozen, refuses;
    uint32_t shutdowns, clock_sets, link_notices, scan_notices;
    uint64_t host_time;
    uint32_t next_balloon_page, returned_pages;
    uint32_t completions[CHANNELS], received;
    struct packet completed[CHANNELS]; /* The last completion on each channel. */
    uint8_t rndis[1700];               /* The last RNDIS answer or frame. */
};

extern const uint8_t guest_mac[6];

/* Creates a guest with two processors and one of each device. Disk 0 is the IDE disk, and disk 1
 * is on LUN 0. */
struct guest *guest_new(void);
void guest_free(struct guest *guest);
/* Fails the test if `holds` is false, unless the guest's writes are being damaged. */
void guest_expect(const struct guest *guest, bool holds, const char *what);
#define EXPECT(guest, condition) guest_expect(guest, condition, #condition)
uint64_t guest_draw(struct guest *guest, uint64_t below);

/* ---- the host ---- */
/* Replaces the bus with a new bus and loads the saved state into it. Returns false if the state
 * is refused. */
bool guest_load(struct guest *guest, const struct state_writer *state);
/* Simulates a migration: saves the bus's state and continues with a new bus that has loaded it. */
void guest_move(struct guest *guest);
/* Lets the bus carry out its pending orders. */
void guest_run(struct guest *guest);
void guest_plug(struct guest *guest, uint32_t lun, struct board_scsi_disk disk);
/* Performs and completes all pending disk requests, in order. */
void guest_finish_requests(struct guest *guest);

/* ---- memory and rings ---- */
void guest_write(struct guest *guest, uint64_t gpa, const void *from, uint32_t bytes);
void guest_read(struct guest *guest, uint64_t gpa, void *to, uint32_t bytes);
/* Returns the number of a ring's control page, which its data pages follow. */
uint32_t guest_ring_page(uint32_t channel, uint32_t direction);
/* Reads a field of a ring's control page. */
uint32_t guest_control(struct guest *guest, uint32_t channel, uint32_t direction, uint32_t offset);
void guest_set_control(struct guest *guest, uint32_t channel, uint32_t direction, uint32_t offset,
                       uint32_t value);
void guest_signal(struct guest *guest, uint32_t channel);
/* Sends a packet of 32-bit words, of which the first `header_words` belong to the header. Like
 * Linux, it signals the host only if the ring was empty. */
void guest_send(struct guest *guest, uint32_t channel, uint16_t type, uint64_t id,
                uint32_t header_words, const uint32_t *words, uint32_t count);
/* Takes the next packet from the host. Returns false if the ring has no valid packet. */
bool guest_take(struct guest *guest, uint32_t channel, struct packet *out);

/* ---- drivers ---- */
#define WORDS(...) (const uint32_t[]){__VA_ARGS__}, sizeof((const uint32_t[]){__VA_ARGS__}) / 4
void guest_post(struct guest *guest, const uint32_t *words, uint32_t count);
/* Shares a range of pages with the host as a GPADL. */
void guest_share(struct guest *guest, uint32_t channel, uint32_t handle, uint32_t first_page,
                 uint32_t pages);
/* Negotiates the bus's protocol version and requests the channel offers. */
void guest_connect(struct guest *guest);
void guest_open(struct guest *guest, uint32_t channel);
/* Connects, opens all channels, and negotiates the protocol of each device. */
void guest_boot(struct guest *guest);
/* Handles and answers the pending packets on all channels. */
void guest_answer(struct guest *guest);
/* Sends a SCSI command with a 10-byte CDB and a data buffer at `gpa`. */
void guest_command(struct guest *guest, uint32_t channel, uint32_t lun, const uint8_t cdb[10],
                   uint32_t gpa, uint32_t bytes);
/* Sends an RNDIS message in a GPA_DIRECT packet, which lists the message's pages. */
void guest_rndis(struct guest *guest, const uint32_t *words, uint32_t count);
/* Uses every device, from boot to unloading, and expects the right results. */
void guest_tour(struct guest *guest);

#endif
