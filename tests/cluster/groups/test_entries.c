/* Tests the encoding of database entries: every entry that the decoder accepts is valid, and
 * encodes to the same bytes again. */
#include <criterion/criterion.h>

#include "cluster/groups/group_entry.h"

#include <string.h>

#define MEMBERS 5u

static const struct group_entry sample = {.state = GROUP_PARKED,
                                          .owner = 4,
                                          .incarnation = 7,
                                          .epoch = 9,
                                          .reason = REASON_DRAIN,
                                          .peer = 1,
                                          .ticket = UINT64_MAX,
                                          .moving = true,
                                          .failovers = 2,
                                          .balanced_at = -1};

Test(entries, only_the_exact_length_is_accepted)
{
    uint8_t group[GROUP_ENTRY_BYTES + 1] = {0}, host[GROUP_ENTRY_BYTES + 1] = {0};
    struct group_entry group_read;
    struct host_entry host_read;
    group_entry_encode(&sample, group);
    host_entry_encode(&(struct host_entry){true, 3, 4, false}, host);
    for (uint32_t length = 0; length <= sizeof group; length++) {
        cr_assert_eq(group_entry_decode(group, length, MEMBERS, &group_read),
                     length == GROUP_ENTRY_BYTES);
        cr_assert_eq(host_entry_decode(host, length, &host_read), length == HOST_ENTRY_BYTES);
    }
    cr_assert(host_read.paused && host_read.stopping == 3 && host_read.foreign_pages == 4);
}

/* `old` is an entry that release 0.3.0 wrote after a migration. Its ticket must not be mistaken
 * for a saved state. */
Test(entries, only_a_saved_group_has_the_second_format)
{
    static const uint8_t old[GROUP_ENTRY_BYTES] = {1, 0, 4,        1,        0,       0,
                                                   0, 0, [19] = 1, [27] = 2, [35] = 9};
    uint8_t bytes[GROUP_ENTRY_BYTES];
    struct group_entry entry;
    cr_assert(group_entry_decode(old, sizeof old, MEMBERS, &entry));
    cr_assert(!entry.saved && entry.owner == 1 && entry.epoch == 2 && entry.ticket == 9);
    group_entry_encode(&entry, bytes);
    cr_assert_arr_eq(bytes, old, sizeof old);

    entry.saved = true;
    group_entry_encode(&entry, bytes);
    cr_assert(bytes[0] == 2 && group_entry_decode(bytes, sizeof bytes, MEMBERS, &entry));
    cr_assert(entry.saved && entry.ticket == 9);
    group_entry_restart(&entry, REASON_ADMINISTRATOR);
    cr_assert_not(entry.saved);
}

Test(entries, every_value_of_every_byte)
{
    for (uint32_t i = 0; i < GROUP_ENTRY_BYTES * 256; i++) {
        uint8_t bytes[GROUP_ENTRY_BYTES], again[GROUP_ENTRY_BYTES];
        struct group_entry entry;
        group_entry_encode(&sample, bytes);
        bytes[i / 256] = (uint8_t)i;
        if (!group_entry_decode(bytes, sizeof bytes, MEMBERS, &entry)) {
            continue;
        }
        group_entry_encode(&entry, again);
        if (memcmp(bytes, again, sizeof bytes) != 0 || entry.state >= GROUP_STATES ||
            entry.reason >= GROUP_REASONS || entry.peer >= MEMBERS || entry.booted_on >= MEMBERS ||
            (entry.owner >= MEMBERS && entry.owner != MEMBER_NONE)) {
            cr_assert_fail("byte %u as %u", i / 256, i % 256);
        }
    }
}

/* `old` is an entry that release 0.3.0 wrote on member 1, with a lease, 5 s after the Unix
 * epoch. */
Test(entries, a_power_entry_of_the_first_format_names_no_order)
{
    static const uint8_t old[] = {1, 1, 1, 0, 0, 0, 0x01, 0x2a, 0x05, 0xf2, 0x00};
    uint8_t bytes[POWER_ENTRY_BYTES];
    struct power_entry entry;
    cr_assert(power_entry_decode(old, sizeof old, &entry));
    cr_assert(entry.member == 1 && entry.had_lease && entry.made_at == 5000000000);
    cr_assert(!entry.is_order && entry.order_id == 0);

    entry.is_order = true;
    entry.order_id = 7;
    uint32_t length = power_entry_encode(&entry, bytes);
    cr_assert_not(power_entry_decode(bytes, sizeof old, &entry));
    cr_assert(bytes[0] == 2 && power_entry_decode(bytes, length, &entry));
    cr_assert(entry.is_order && entry.order_id == 7 && entry.made_at == 5000000000);
}

Test(entries, a_power_entry_keeps_the_request_of_a_failover)
{
    struct power_entry entry = {.order_id = 5, .started_for = 7};
    struct power_entry read;
    uint8_t bytes[POWER_ENTRY_BYTES];
    uint32_t length = power_entry_encode(&entry, bytes);
    cr_assert_not(power_entry_decode(bytes, length - 4, &read));
    cr_assert(power_entry_decode(bytes, length, &read));
    cr_expect(read.order_id == 5 && read.started_for == 7);
}

/* A new reason needs no new format if it comes last: old entries keep their meaning, and an older
 * release refuses the new value. `old` has the last reason of the release that wrote it. */
Test(entries, reasons_keep_their_numbers_and_unknown_ones_are_refused)
{
    static const uint8_t old[GROUP_ENTRY_BYTES] = {1, 0, 18};
    static const uint8_t failed_start[GROUP_ENTRY_BYTES] = {1, 0, 19};
    static const uint8_t unknown[GROUP_ENTRY_BYTES] = {1, 0, GROUP_REASONS};
    struct group_entry entry;
    cr_assert(group_entry_decode(old, sizeof old, MEMBERS, &entry));
    cr_assert_eq(entry.reason, REASON_NODE_RETURNED);
    cr_assert(group_entry_decode(failed_start, sizeof failed_start, MEMBERS, &entry));
    cr_assert_eq(entry.reason, REASON_START_FAILED);
    cr_assert_not(group_entry_decode(unknown, sizeof unknown, MEMBERS, &entry));
}
