/* tests/cpu/vmbus/test_faults.c - tests how the bus handles invalid packets, messages and ring
 * indices from a guest. */
#include "guest.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define READ_SRB 3, 1, 0, 52, 0, 10, 4096, 0x28, 0, 8, 0, 0, 0, 0, 0, 0

/* Checks that only `channel` has failed, with `fault`, and that another channel still works.
 * Frees the guest. */
static void expect_failure(struct guest *guest, const char *name, uint32_t channel,
                           enum vmbus_fault fault)
{
    cr_assert_eq(guest->faults[fault], 1, "%s: not that fault", name);
    for (uint32_t other = 0; other < CHANNELS; other++) {
        cr_assert_eq(guest->events[other][VMBUS_FAILED], other == channel, "%s: channel %u", name,
                     other);
    }
    cr_assert_eq(guest->messages[2], channel != 0, "%s: rescinded", name);
    cr_assert_eq(get_le32(guest->message[2] + 8), channel, "%s", name);
    guest_command(guest, IDE, 0, (uint8_t[10]){0x35}, 0, 0);
    cr_assert_eq(guest->request_count, 1, "%s: another channel", name);
    guest_free(guest);
}

static struct guest *booted(void)
{
    struct guest *guest = guest_new();
    guest_boot(guest);
    return guest;
}

Test(faults, a_wrong_packet_fails_its_channel)
{
    const struct {
        const char *name;
        uint32_t channel;
        enum vmbus_fault fault;
        uint16_t type;
        uint32_t header_words;
        const uint32_t *words;
        size_t count;
    } rows[] = {
        {"short request", SCSI, VMBUS_BAD_LENGTH, IN_BAND, 0, WORDS(3, 1)},
        {"header beyond the end", SCSI, VMBUS_BAD_LENGTH, IN_BAND, 4, WORDS(3, 1)},
        {"no buffer", SCSI, VMBUS_BAD_LENGTH, IN_BAND, 0, WORDS(READ_SRB)},
        {"short buffer", SCSI, VMBUS_BAD_LENGTH, GPA_DIRECT, 6,
         WORDS(0, 1, 512, 0, 9, 0, READ_SRB)},
        {"too few pages", SCSI, VMBUS_BAD_LENGTH, GPA_DIRECT, 6,
         WORDS(0, 1, 4096, 8, 9, 0, READ_SRB)},
        {"too few ranges", SCSI, VMBUS_BAD_LENGTH, GPA_DIRECT, 6,
         WORDS(0, 2, 4096, 0, 9, 0, READ_SRB)},
        {"page beyond RAM", SCSI, VMBUS_BAD_PAGE, GPA_DIRECT, 6,
         WORDS(0, 1, 4096, 0, GUEST_PAGES, 0, READ_SRB)},
        {"page that wraps", SCSI, VMBUS_BAD_PAGE, GPA_DIRECT, 6,
         WORDS(0, 1, 4096, 0, 9, 1 << 20, READ_SRB)},
        {"section not lent", NETWORK, VMBUS_BAD_INDEX, COMPLETION, 0, WORDS(108, 1)},
        {"section beyond the buffer", NETWORK, VMBUS_BAD_INDEX, IN_BAND, 0, WORDS(107, 0, 2, 64)},
        {"long section", NETWORK, VMBUS_BAD_LENGTH, IN_BAND, 0, WORDS(107, 0, 0, 6145)},
        {"empty RNDIS message", NETWORK, VMBUS_BAD_LENGTH, IN_BAND, 0, WORDS(107, 0, 0, 64)},
        {"another channel's GPADL", NETWORK, VMBUS_BAD_GPADL, IN_BAND, 0, WORDS(101, SCSI, 0, 0)},
        {"pages not asked for", BALLOON, VMBUS_BAD_REQUEST, IN_BAND, 0, WORDS(7, 0, 0, 2, 9, 256)},
        {"answer without a request", BACKUP, VMBUS_BAD_REQUEST, IN_BAND, 0,
         WORDS(1, 0, 3, 5, 0, 0, 0, 5, 0, 0)},
    };

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct guest *guest = booted();
        guest_send(guest, rows[i].channel, rows[i].type, 77, rows[i].header_words, rows[i].words,
                   (uint32_t)rows[i].count);
        expect_failure(guest, rows[i].name, rows[i].channel, rows[i].fault);
    }
}

Test(faults, a_wrong_message_fails_the_channel_that_it_names)
{
    const struct {
        const char *name;
        uint32_t channel;
        enum vmbus_fault fault;
        const uint32_t *words;
        size_t count;
    } rows[] = {
        {"unknown type", 0, VMBUS_BAD_MESSAGE, WORDS(99, 0)},
        {"short", 0, VMBUS_BAD_MESSAGE, WORDS(5, 0, SCSI)},
        {"no such channel", 0, VMBUS_BAD_MESSAGE, WORDS(7, 0, CHANNELS)},
        {"no such processor", 0, VMBUS_BAD_MESSAGE, WORDS(14, 0, 0x30000, 2)},
        {"body without a header", 0, VMBUS_BAD_GPADL, WORDS(9, 0, 0, 555, 9, 0)},
        {"opened twice", SCSI, VMBUS_BAD_MESSAGE, WORDS(5, 0, SCSI, 1, SCSI, 0, 3)},
        {"handle in use", SCSI, VMBUS_BAD_GPADL, WORDS(8, 0, SCSI, IDE, 0x10010, 4096, 0, 9, 0)},
        {"two lengths", SCSI, VMBUS_BAD_GPADL, WORDS(8, 0, SCSI, 555, 0x10010, 8192, 0, 9, 0)},
        {"page beyond RAM", SCSI, VMBUS_BAD_PAGE, WORDS(8, 0, SCSI, 555, 0x10010, 4096, 0, 9, 1)},
        {"body after the last", SCSI, VMBUS_BAD_GPADL, WORDS(9, 0, 0, SCSI, 9, 0)},
        {"rings torn down", SCSI, VMBUS_BAD_GPADL, WORDS(11, 0, SCSI, SCSI)},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct guest *guest = booted();
        guest_post(guest, rows[i].words, (uint32_t)rows[i].count);
        expect_failure(guest, rows[i].name, rows[i].channel, rows[i].fault);
    }
}

Test(faults, a_wrong_index_fails_its_channel)
{
    static const uint32_t values[] = {RING_BYTES, 4, UINT32_MAX - 7};
    for (uint32_t i = 0; i < 4 * 3; i++) {
        struct guest *guest = booted();
        guest_set_control(guest, SCSI, i % 2, i / 2 % 2 * READ_INDEX, values[i / 4]);
        guest_signal(guest, SCSI);
        expect_failure(guest, "index", SCSI, VMBUS_BAD_INDEX);
    }
}

/* With both rings on the same pages, the host reads its own answer as a request. */
Test(faults, rings_that_are_the_same_pages_do_not_hold_the_host)
{
    struct guest *guest = booted();
    uint32_t page = guest_ring_page(SCSI, TO_HOST);
    guest_post(guest, WORDS(7, 0, SCSI));
    guest_post(guest, WORDS(8, 0, SCSI, 555, 0x10038, 6 * PAGE_BYTES, 0, page, 0, page + 1, 0,
                            page + 2, 0, page, 0, page + 1, 0, page + 2, 0));
    guest_post(guest, WORDS(5, 0, SCSI, 1, 555, 0, 3));
    guest_send(guest, SCSI, IN_BAND, 1, 0, (uint32_t[16]){7}, 16);
    expect_failure(guest, "overlap", SCSI, VMBUS_BAD_REQUEST);
}

Test(faults, a_balloon_takes_only_ram_and_never_all_of_it)
{
    static const uint32_t ranges[][2] = {
        {GUEST_PAGES - 1, 2 << 8}, {0, GUEST_PAGES << 8}, {9, 257}};
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        struct guest *guest = booted();
        vmbus_balloon_ask(guest->bus, 10);
        guest_run(guest);
        guest_send(guest, BALLOON, IN_BAND, 0, 0, WORDS(7, 0, 0, 2, ranges[i][0], ranges[i][1]));
        cr_assert_eq(guest->ballooned, 0);
        expect_failure(guest, "range", BALLOON, VMBUS_BAD_PAGE);
    }
}

/* The bus also moves to a new host once in each damaged tour. Afterwards it must serve a guest
 * that boots again. */
Test(faults, damaged_tours_harm_only_the_guest)
{
    uint32_t seen[VMBUS_FAULTS] = {0};
    uint64_t seeds = getenv("ORRERY_TEST_LONG") != NULL ? 50000 : 500;

    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct guest *guest = guest_new();
        uint32_t failures = 0;
        guest->seed = seed;
        guest->move_at = 1 + (uint32_t)guest_draw(guest, 300);
        guest_tour(guest);

        for (uint32_t channel = HEARTBEAT; channel < CHANNELS; channel++) {
            failures += guest->events[channel][VMBUS_FAILED];
        }
        if (failures != guest->messages[2]) {
            cr_assert_fail("seed %lu: a failure and its rescind do not match", seed);
        }
        for (uint32_t fault = 0; fault < VMBUS_FAULTS; fault++) {
            seen[fault] += guest->faults[fault];
        }

        guest_finish_requests(guest);
        guest->seed = guest->move_at = 0;
        guest_connect(guest);
        guest_open(guest, IDE);
        guest_command(guest, IDE, 0, (uint8_t[10]){0x35}, 0, 0);
        EXPECT(guest, guest->request_count == 1);
        guest_free(guest);
    }

    for (uint32_t fault = VMBUS_BAD_MESSAGE; fault <= VMBUS_BAD_REQUEST; fault++) {
        cr_assert_gt(seen[fault], 10, "fault %u", fault);
    }
}
