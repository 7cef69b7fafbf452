#include "san/scsi/scsi_device.h"

#include <string.h>

/* Reservations with APTPL, in the node's store (S4): type 1, holder 2, holder's target port 2, count 2, then of each registration key 8, target
 * port 2, all ports 1, length of name 1, name. */
#define HEADER_BYTES       7u
#define REGISTRATION_BYTES 12u /* without the name */
#define BYTES_MAX          (HEADER_BYTES + SCSI_REGISTRATIONS_MAX * (REGISTRATION_BYTES + SCSI_NAME_BYTES))

static char digit(uint64_t value, uint32_t place)
{
    return "0123456789abcdef"[value >> (4 * place) & 15];
}

void scsi_store_key(const struct scsi_unit *unit, const char *identity, const char *what,
                    char key[SCSI_KEY_BYTES])
{
    uint64_t device = scsi_digest(SCSI_DIGEST_START, unit->device->name);
    uint64_t owner = identity[0] != 0 ? scsi_digest(SCSI_DIGEST_START, identity) : unit->lun;
    uint32_t at = 5;
    memcpy(key, "scsi/", 5);
    for (uint32_t i = 16; i > 0; i--) {
        key[at++] = digit(device, i - 1);
    }
    key[at++] = '/';
    for (uint32_t i = identity[0] != 0 ? 16 : 4; i > 0; i--) {
        key[at++] = digit(owner, i - 1);
    }
    key[at++] = '/';
    memcpy(key + at, what, strlen(what) + 1);
}

bool scsi_is_elsewhere(struct rt *rt, const struct scsi_unit *unit)
{
    return unit->medium.is_elsewhere != NULL && unit->medium.is_elsewhere(rt, unit->medium.context);
}

/* ---- as bytes ------------------------------------------------------------------------------------------------------------------------ */

static uint32_t length_of(const struct scsi_reservations *reservations)
{
    uint32_t length = HEADER_BYTES;
    for (uint32_t i = 0; i < reservations->count; i++) {
        length += REGISTRATION_BYTES + (uint32_t)strlen(reservations->items[i].port);
    }
    return length;
}

static void encode(const struct scsi_reservations *reservations, uint8_t *out)
{
    out[0] = reservations->type;
    put_be16(out + 1, (uint16_t)reservations->holder);
    put_be16(out + 3, reservations->holder_port);
    put_be16(out + 5, (uint16_t)reservations->count);
    uint32_t at = HEADER_BYTES;
    for (uint32_t i = 0; i < reservations->count; i++) {
        const struct scsi_registration *item = &reservations->items[i];
        uint8_t length = (uint8_t)strlen(item->port);
        put_be64(out + at, item->key);
        put_be16(out + at + 8, item->target_port);
        out[at + 10] = item->all_ports;
        out[at + 11] = length;
        memcpy(out + at + REGISTRATION_BYTES, item->port, length);
        at += REGISTRATION_BYTES + length;
    }
}

static enum rt_error decode(struct rt *rt, const uint8_t *bytes, uint32_t length,
                            struct scsi_reservations **out)
{
    uint32_t count = length >= HEADER_BYTES ? get_be16(bytes + 5) : 0;
    if (count == 0 || count > SCSI_REGISTRATIONS_MAX) {
        return RT_INVALID;
    }
    struct scsi_reservations *reservations =
        rt_alloc(rt, sizeof *reservations + count * sizeof reservations->items[0]);
    if (reservations == NULL) {
        return RT_NO_MEMORY;
    }
    reservations->survives = true;
    reservations->type = bytes[0];
    reservations->holder = get_be16(bytes + 1);
    reservations->holder_port = get_be16(bytes + 3);
    reservations->count = count;
    uint32_t at = HEADER_BYTES, i = 0;
    while (i < count && length - at >= REGISTRATION_BYTES &&
           length - at - REGISTRATION_BYTES >= bytes[at + 11]) {
        struct scsi_registration *item = &reservations->items[i++];
        item->key = get_be64(bytes + at);
        item->target_port = get_be16(bytes + at + 8);
        item->all_ports = bytes[at + 10] != 0;
        memcpy(item->port, bytes + at + REGISTRATION_BYTES, bytes[at + 11]);
        item->port_digest = scsi_digest(SCSI_DIGEST_START, item->port);
        at += REGISTRATION_BYTES + bytes[at + 11];
    }
    if (i < count || at != length || reservations->holder >= count) {
        rt_free(rt, reservations);
        return RT_INVALID;
    }
    *out = reservations;
    return RT_OK;
}

/* ---- the store ------------------------------------------------------------------------------------------------------------------------- */

/* Those with APTPL, and those that are only mirrored, have keys of their own. */
static void make_key(const struct scsi_unit *unit, bool survives, char key[SCSI_KEY_BYTES])
{
    size_t length = survives ? 0 : strlen(SCSI_MIRROR);
    memcpy(key, SCSI_MIRROR, length);
    scsi_store_key(unit, unit->medium_identity[0] != 0 ? unit->serial : "", "reservations",
                   key + length);
}

enum rt_error scsi_reservations_upgrade(struct rt *rt, const struct scsi_unit *unit)
{
    char old_key[SCSI_KEY_BYTES], key[SCSI_KEY_BYTES];
    uint32_t length = 0;
    uint8_t *bytes = rt_alloc(rt, BYTES_MAX);
    if (bytes == NULL) {
        return RT_NO_MEMORY;
    }
    rt_time deadline = rt_now(rt) + SCSI_STORE_TIMEOUT_NS;
    scsi_store_key(unit, "", "reservations", old_key);
    make_key(unit, true, key);
    enum rt_error err = rt_store_get(rt, old_key, bytes, BYTES_MAX, &length);
    /* Reservations that the disk has under its own key are newer, and stay. */
    if (err == RT_OK) {
        err = rt_store_get(rt, key, bytes, BYTES_MAX, &(uint32_t){0});
        err = err == RT_NOT_FOUND ? rt_store_put(rt, key, bytes, length, deadline) : err;
    }
    if (err == RT_OK) {
        err = rt_store_remove(rt, old_key, deadline);
    }
    rt_free(rt, bytes);
    return err == RT_NOT_FOUND ? RT_OK : err;
}

static enum rt_error load(struct rt *rt, const struct scsi_unit *unit, bool survives,
                          uint8_t *bytes, struct scsi_reservations **out)
{
    char key[SCSI_KEY_BYTES];
    uint32_t length = 0;
    make_key(unit, survives, key);
    enum rt_error err = rt_store_get(rt, key, bytes, BYTES_MAX, &length);
    if (err == RT_OK) {
        err = decode(rt, bytes, length, out);
    }
    if (err == RT_OK) {
        (*out)->survives = survives;
    }
    return err;
}

enum rt_error scsi_reservations_load(struct rt *rt, const struct scsi_unit *unit,
                                     struct scsi_reservations **out)
{
    uint8_t *bytes = rt_alloc(rt, BYTES_MAX);
    *out = NULL;
    if (bytes == NULL) {
        return RT_NO_MEMORY;
    }
    enum rt_error err = load(rt, unit, true, bytes, out);
    if (err == RT_NOT_FOUND && unit->device->mirrors) {
        err = load(rt, unit, false, bytes, out);
    }
    rt_free(rt, bytes);
    return err == RT_NOT_FOUND ? RT_OK : err;
}

static enum rt_error put(struct rt *rt, const struct scsi_unit *unit,
                         const struct scsi_reservations *reservations, rt_time deadline)
{
    char key[SCSI_KEY_BYTES];
    uint32_t length = length_of(reservations);
    uint8_t *bytes = rt_alloc(rt, length);
    if (bytes == NULL) {
        return RT_NO_MEMORY;
    }
    make_key(unit, reservations->survives, key);
    encode(reservations, bytes);
    enum rt_error err = scsi_is_elsewhere(rt, unit)
                            ? RT_UNREACHABLE
                            : rt_store_put(rt, key, bytes, length, deadline);
    rt_free(rt, bytes);
    return err;
}

enum rt_error scsi_reservations_store(struct rt *rt, const struct scsi_unit *unit,
                                      const struct scsi_reservations *reservations)
{
    rt_time deadline = rt_now(rt) + SCSI_STORE_TIMEOUT_NS;
    bool mirrors = unit->device->mirrors, survives = reservations != NULL && reservations->survives;
    enum rt_error err = RT_OK;
    if (survives || (reservations != NULL && mirrors)) {
        err = put(rt, unit, reservations, deadline);
    }
    /* What stands under the other key is old now. */
    for (uint32_t i = 0; i < 2 && err == RT_OK; i++) {
        char key[SCSI_KEY_BYTES];
        bool is_durable = i == 0;
        bool is_new = reservations != NULL && survives == is_durable;
        if (!is_new && (is_durable || mirrors)) {
            make_key(unit, is_durable, key);
            err = scsi_is_elsewhere(rt, unit) ? RT_UNREACHABLE : rt_store_remove(rt, key, deadline);
        }
    }
    return err;
}
