#include "san/disk/lun_witness.h"

#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

/* SPC-4, table 63: service actions of PERSISTENT RESERVE OUT. */
enum action {
    REGISTER = 0,
    RESERVE = 1,
    RELEASE = 2,
    CLEAR = 3,
    PREEMPT = 4,
    PREEMPT_AND_ABORT = 5,
    REGISTER_AND_IGNORE_KEY = 6,
};
#define FOR_OTHERS     0x0cu /* SPEC_I_PT, ALL_TG_PT */
#define SURVIVES_POWER 0x01u /* APTPL */
#define TYPE_BITS      0x0fu
#define FIRST_FOR_ALL                                                                              \
    7u /* types from here on: all registrants hold it; from 5 on, they may write */
#define FIRST_FOR_MANY 5u

struct registrant {
    char *port;
    uint32_t target_port;
    uint64_t key;
    bool holds;
};

/* A command, from its arrival until its controller forgets it. */
struct flight {
    uint32_t turn; /* which command in this place: a part of the ticket */
    uint32_t controller;
    sim_time at; /* when it came */
    bool there, answered;
    struct lun_task command;
    enum lun_lateness lateness; /* if it lands from now on */
};

/* A key under which something was written. */
struct used_key {
    uint64_t key;
    bool preempted;
};

struct lun_witness {
    struct registrant *registrants;
    uint32_t count, capacity;
    uint8_t type; /* 0: not reserved */
    bool survives, lost_track;
    bool in_doubt; /* U4, since the reservation was made */
    struct used_key *used_keys;
    uint32_t used_key_count;
    struct flight *flights;
    uint32_t flight_count;
    uint32_t flight_end; /* none from here on is there */
    sim_time latest[2];  /* by controller: when the latest command came that it has answered */
    struct lun_totals totals;
};

static void *grown(void *items, size_t count, size_t bytes)
{
    void *more = realloc(items, count * bytes);
    SIM_ASSERT(more != NULL);
    return more;
}

struct lun_witness *lun_witness_new(void)
{
    struct lun_witness *witness = calloc(1, sizeof *witness);
    SIM_ASSERT(witness != NULL);
    return witness;
}

/* ---- reservations ---------------------------------------------------------------------------------------------------------- */

static void clear(struct lun_witness *witness)
{
    for (uint32_t i = 0; i < witness->count; i++) {
        free(witness->registrants[i].port);
    }
    witness->count = 0;
    witness->type = 0;
    witness->lost_track = false;
}

void lun_witness_free(struct lun_witness *witness)
{
    if (witness != NULL) {
        clear(witness);
        free(witness->registrants);
        free(witness->flights);
        free(witness->used_keys);
        free(witness);
    }
}

static struct registrant *find(const struct lun_witness *witness, const struct lun_user *user)
{
    for (uint32_t i = 0; i < witness->count; i++) {
        struct registrant *one = &witness->registrants[i];
        if (one->target_port == user->target_port && strcmp(one->port, user->port) == 0) {
            return one;
        }
    }
    return NULL;
}

/* With its holder a reservation goes; one of all registrants goes with the last of them. */
static void take_out(struct lun_witness *witness, struct registrant *one)
{
    bool ends = witness->type >= FIRST_FOR_ALL ? witness->count == 1 : one->holds;
    free(one->port);
    *one = witness->registrants[--witness->count];
    witness->type = ends ? 0 : witness->type;
}

static void enter(struct lun_witness *witness, const struct lun_user *user, uint64_t key)
{
    struct registrant *one = find(witness, user);
    if (one == NULL) {
        if (witness->count == witness->capacity) {
            witness->capacity = 2 * witness->capacity + 4;
            witness->registrants =
                grown(witness->registrants, witness->capacity, sizeof *witness->registrants);
        }
        one = &witness->registrants[witness->count++];
        *one = (struct registrant){.port = strdup(user->port), .target_port = user->target_port};
        SIM_ASSERT(one->port != NULL);
    }
    one->key = key;
}

static void hold(struct lun_witness *witness, const struct lun_user *user, uint8_t type)
{
    for (uint32_t i = 0; i < witness->count; i++) {
        witness->registrants[i].holds = false;
    }
    struct registrant *one = find(witness, user);
    witness->type = type;
    witness->in_doubt = false;
    if (one != NULL) {
        one->holds = true;
    }
}

static void release(struct lun_witness *witness, const struct lun_user *user)
{
    const struct registrant *one = find(witness, user);
    if (one != NULL && (one->holds || witness->type >= FIRST_FOR_ALL)) {
        witness->type = 0;
    }
}

static struct used_key *find_used(const struct lun_witness *witness, uint64_t key)
{
    for (uint32_t i = witness->used_key_count; i > 0; i--) {
        if (witness->used_keys[i - 1].key == key) {
            return &witness->used_keys[i - 1];
        }
    }
    return NULL;
}

/* All that have the key go (0: all). Where one of them held the reservation, the user has it now and stays. */
static void preempt(struct lun_witness *witness, const struct lun_user *user, uint64_t key,
                    uint8_t type)
{
    struct used_key *used = find_used(witness, key);
    if (used != NULL && key != lun_witness_key_of(witness, user)) {
        used->preempted = true;
    }
    bool takes = witness->type >= FIRST_FOR_ALL && key == 0;
    for (uint32_t i = 0; i < witness->count && witness->type < FIRST_FOR_ALL; i++) {
        takes |= witness->type != 0 && witness->registrants[i].holds &&
                 witness->registrants[i].key == key;
    }
    for (uint32_t i = witness->count; i > 0; i--) {
        struct registrant *one = &witness->registrants[i - 1];
        if ((key == 0 || one->key == key) && !(takes && one == find(witness, user))) {
            take_out(witness, one);
        }
    }
    if (takes) {
        hold(witness, user, type);
    }
}

static uint64_t key_at(const uint8_t *bytes)
{
    uint64_t key = 0;
    for (uint32_t i = 0; i < sizeof key; i++) {
        key = key << 8 | bytes[i];
    }
    return key;
}

void lun_witness_reserves(struct lun_witness *witness, const struct lun_user *user, uint8_t action,
                          uint8_t type, const uint8_t list[LUN_LIST_BYTES])
{
    uint64_t key = key_at(list + 8); /* SERVICE ACTION RESERVATION KEY */
    switch (action) {
    case REGISTER:
    case REGISTER_AND_IGNORE_KEY:
        witness->lost_track |= (list[20] & FOR_OTHERS) != 0;
        witness->survives = (list[20] & SURVIVES_POWER) != 0;
        if (key != 0) {
            enter(witness, user, key);
        } else if (find(witness, user) != NULL) {
            take_out(witness, find(witness, user));
        }
        break;
    case RESERVE:
        hold(witness, user, type & TYPE_BITS);
        break;
    case RELEASE:
        release(witness, user);
        break;
    case CLEAR:
        clear(witness);
        break;
    case PREEMPT:
    case PREEMPT_AND_ABORT:
        preempt(witness, user, key, type & TYPE_BITS);
        break;
    default:
        witness->lost_track = true;
        break;
    }
}

bool lun_witness_is_reserved(const struct lun_witness *witness)
{
    return witness->type != 0;
}

void lun_witness_doubt(struct lun_witness *witness)
{
    witness->in_doubt = true;
}

bool lun_witness_is_in_doubt(const struct lun_witness *witness)
{
    return witness->in_doubt;
}

static bool may_change_reservations(const struct flight *flight)
{
    return flight->there && flight->command.reserves && !flight->answered;
}

bool lun_witness_is_changing(const struct lun_witness *witness)
{
    for (uint32_t i = 0; i < witness->flight_end; i++) {
        if (may_change_reservations(&witness->flights[i])) {
            return true;
        }
    }
    return false;
}

bool lun_witness_must_be_reserved(const struct lun_witness *witness)
{
    return witness->type != 0 && !witness->lost_track && !witness->in_doubt &&
           !lun_witness_is_changing(witness);
}

uint64_t lun_witness_key_of(const struct lun_witness *witness, const struct lun_user *user)
{
    const struct registrant *one = find(witness, user);
    return one != NULL ? one->key : 0;
}

uint64_t lun_witness_key_at(const struct lun_witness *witness, uint32_t index)
{
    return index < witness->count ? witness->registrants[index].key : 0;
}

bool lun_witness_has_key(const struct lun_witness *witness, uint64_t key)
{
    for (uint32_t i = 0; i < witness->count; i++) {
        if (witness->registrants[i].key == key) {
            return true;
        }
    }
    return false;
}

enum lun_verdict lun_witness_written(struct lun_witness *witness, const struct lun_user *user)
{
    if (witness->type == 0 || witness->lost_track) {
        return LUN_UNKNOWN;
    }
    const struct registrant *one = find(witness, user);
    witness->totals.writes++;
    return one != NULL && (one->holds || witness->type >= FIRST_FOR_MANY) ? LUN_RIGHT : LUN_WRONG;
}

void lun_witness_lose_power(struct lun_witness *witness, bool keeps)
{
    if (!keeps || !witness->survives) {
        clear(witness);
    }
}

/* ---- commands -------------------------------------------------------------------------------------------------------------- */

uint64_t lun_witness_take(struct lun_witness *witness, uint32_t controller, sim_time now)
{
    uint32_t place = 0;
    while (place < witness->flight_count && witness->flights[place].there) {
        place++;
    }
    if (place == witness->flight_count) {
        uint32_t count = 2 * witness->flight_count + 16;
        witness->flights = grown(witness->flights, count, sizeof *witness->flights);
        memset(witness->flights + place, 0, (count - place) * sizeof *witness->flights);
        witness->flight_count = count;
    }
    witness->flight_end += place == witness->flight_end;
    struct flight *flight = &witness->flights[place];
    *flight = (struct flight){
        .turn = flight->turn + 1, .controller = controller, .at = now, .there = true};
    return (uint64_t)flight->turn << 32 | place;
}

/* NULL: it is forgotten, and its place may be another one's. */
static struct flight *flight_of(const struct lun_witness *witness, uint64_t ticket)
{
    uint32_t place = (uint32_t)ticket;
    SIM_ASSERT(place < witness->flight_count);
    struct flight *flight = &witness->flights[place];
    return flight->there && flight->turn == (uint32_t)(ticket >> 32) ? flight : NULL;
}

void lun_witness_describe(struct lun_witness *witness, uint64_t ticket, struct lun_task command)
{
    struct flight *flight = flight_of(witness, ticket);
    SIM_ASSERT(flight != NULL);
    flight->command = command;
}

void lun_witness_aborted(struct lun_witness *witness, struct lun_abort scope)
{
    for (uint32_t i = 0; i < witness->flight_end; i++) {
        struct flight *flight = &witness->flights[i];
        if (flight->controller == scope.controller && flight->at < scope.began &&
            (scope.nexus == NULL || scope.nexus == flight->command.nexus) &&
            (scope.tag == NULL || *scope.tag == flight->command.tag)) {
            flight->lateness = LUN_AFTER_ABORT;
        }
    }
}

static bool compete(const struct lun_task *a, const struct lun_task *b)
{
    return a->initiator != b->initiator && a->sector < b->sector + b->sectors &&
           b->sector < a->sector + a->sectors;
}

enum lun_lateness lun_witness_landed(struct lun_witness *witness, uint64_t ticket, uint64_t key)
{
    const struct flight *flight = flight_of(witness, ticket);
    if (flight == NULL) {
        return LUN_IN_TIME;
    }
    for (uint32_t i = 0; i < witness->flight_end; i++) {
        struct flight *other = &witness->flights[i];
        if (other->there && other->lateness == LUN_IN_TIME &&
            compete(&other->command, &flight->command)) {
            other->lateness = LUN_OVERTAKEN;
        }
    }
    const struct used_key *used = find_used(witness, key);
    if (used == NULL && key != 0) {
        witness->used_keys =
            grown(witness->used_keys, witness->used_key_count + 1, sizeof *witness->used_keys);
        witness->used_keys[witness->used_key_count++] = (struct used_key){.key = key};
    }
    bool preempted = used != NULL && used->preempted;
    return flight->lateness == LUN_IN_TIME && preempted ? LUN_AFTER_PREEMPTION : flight->lateness;
}

enum lun_verdict lun_witness_answered(struct lun_witness *witness, uint64_t ticket)
{
    struct flight *flight = flight_of(witness, ticket);
    if (flight == NULL || flight->answered) {
        return LUN_WRONG;
    }
    flight->answered = true;
    sim_time *latest = &witness->latest[flight->controller % 2];
    *latest = flight->at > *latest ? flight->at : *latest;
    witness->totals.commands++;
    return LUN_RIGHT;
}

void lun_witness_unheard(struct lun_witness *witness, uint64_t ticket)
{
    struct flight *flight = flight_of(witness, ticket);
    if (flight != NULL && flight->answered) {
        flight->answered = false;
        witness->totals.commands--;
    }
}

void lun_witness_forgotten(struct lun_witness *witness, uint64_t ticket)
{
    struct flight *flight = flight_of(witness, ticket);
    if (flight != NULL) {
        witness->totals.aborted += !flight->answered;
        flight->there = false;
    }
    while (witness->flight_end > 0 && !witness->flights[witness->flight_end - 1].there) {
        witness->flight_end--;
    }
}

void lun_witness_lose_controller(struct lun_witness *witness, uint32_t controller)
{
    for (uint32_t i = 0; i < witness->flight_end; i++) {
        struct flight *flight = &witness->flights[i];
        witness->in_doubt |= flight->controller == controller && may_change_reservations(flight);
        flight->there = flight->there && flight->controller != controller;
    }
}

uint32_t lun_witness_left_behind(const struct lun_witness *witness)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < witness->flight_end; i++) {
        const struct flight *flight = &witness->flights[i];
        count += flight->there && !flight->answered &&
                 witness->latest[flight->controller % 2] - flight->at >= LUN_PATIENCE_NS;
    }
    return count;
}

struct lun_totals lun_witness_totals(const struct lun_witness *witness)
{
    return witness->totals;
}
