/* cluster/replica/wire/replica_claim.c - compares generations, and packs and unpacks claims. */
#include "cluster/replica/wire/replica_claim.h"

enum { SITE_AT = 1, NUMBER_AT = 3, UNPLANNED_AT = 24, SERIAL_AT = 40, END_AT = 64 };

bool replica_life_is_later(struct replica_life a, struct replica_life b)
{
    if (a.unplanned != b.unplanned) {
        return a.unplanned > b.unplanned;
    }
    return a.number != b.number ? a.number > b.number : a.site > b.site;
}

static uint64_t put_bits(uint64_t value, uint32_t at, uint32_t end)
{
    return (value & ((UINT64_C(1) << (end - at)) - 1)) << at;
}

static uint32_t get_bits(uint64_t packed, uint32_t at, uint32_t end)
{
    return (uint32_t)put_bits(packed >> at, 0, end - at);
}

uint64_t replica_claim_pack(struct replica_claim claim)
{
    return put_bits(claim.serial, SERIAL_AT, END_AT) |
           put_bits(claim.life.unplanned, UNPLANNED_AT, SERIAL_AT) |
           put_bits(claim.life.number, NUMBER_AT, UNPLANNED_AT) |
           put_bits(claim.life.site, SITE_AT, NUMBER_AT) | claim.is_pending;
}

struct replica_claim replica_claim_unpack(uint64_t packed)
{
    return (struct replica_claim){.serial = get_bits(packed, SERIAL_AT, END_AT),
                                  .life = {.unplanned = get_bits(packed, UNPLANNED_AT, SERIAL_AT),
                                           .number = get_bits(packed, NUMBER_AT, UNPLANNED_AT),
                                           .site = get_bits(packed, SITE_AT, NUMBER_AT)},
                                  .is_pending = (packed & 1) != 0};
}
