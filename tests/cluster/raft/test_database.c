/* tests/cluster/raft/test_database.c - tests the database's transactions and snapshots against a
 * simple model. */
#include "cluster/members/database_state.h"
#include "tests/lib/dice.h"
#include "tests/lib/fake_rt.h"

#include <criterion/criterion.h>
#include <string.h>

static const char *const keys[] = {"a", "b/", "b/1", "b/10", "b/2", "c"};
#define KEYS    6u
#define UNDER_B 0x1eu

struct model {
    uint64_t versions[KEYS];
    uint32_t values[KEYS];
    uint32_t touched;
};

/* Adds the changed key to the bit set that `context` points to. */
static void note(void *context, const char *key)
{
    uint32_t *heard = context;
    for (uint32_t i = 0; i < KEYS; i++) {
        *heard |= strcmp(key, keys[i]) == 0 ? 1U << i : 0;
    }
}

/* Returns whether the database has the model's versions and values, and lists the keys under
 * "b/" in order. */
static bool agrees(const struct database *db, const struct model *model)
{
    const struct db_object *listed = db_next(db, "b/", "");
    for (uint32_t i = 0; i < KEYS; i++) {
        const struct db_object *object = db_get(db, keys[i]);
        if (object == NULL ? model->versions[i] != 0
                           : object->version != model->versions[i] ||
                                 memcmp(object->bytes, &model->values[i], 4) != 0) {
            return false;
        }
        if (object != NULL && set_has(UNDER_B, i)) {
            if (listed != object) {
                return false;
            }
            listed = db_next(db, "b/", object->key);
        }
    }
    return listed == NULL;
}

/* Encodes a random transaction and applies it to the model. Returns whether the transaction
 * succeeds in the model. */
static bool add_transaction(uint64_t *dice, struct encoder *out, struct model *model,
                            uint64_t index)
{
    struct db_change changes[3];
    struct model after = *model;
    uint32_t value = dice_roll(dice, UINT32_MAX);
    uint32_t count = dice_roll(dice, 4);
    bool succeeds = true;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t key = dice_roll(dice, KEYS);
        uint32_t guess = dice_roll(dice, 6);
        enum db_operation operation = (enum db_operation)dice_roll(dice, 3);
        changes[i] = (struct db_change){
            operation, keys[key], guess == 0 ? DB_ANY_VERSION : model->versions[key] + (guess == 1),
            &value, 4};
        succeeds &= guess != 1;
        if (operation != DB_CHECK) {
            after.versions[key] = operation == DB_PUT ? index : 0;
            after.values[key] = value;
            after.touched |= 1U << key;
        }
    }
    db_encode_transaction(out, changes, count);
    *model = succeeds ? after : *model;
    return succeeds;
}

/* Repeats `change` with each of its allocations failing in turn, until it succeeds. Checks that
 * a failed call changes nothing. */
static void despite_failures(struct fake_rt *fake, struct database *db, uint64_t index,
                             struct decoder in,
                             bool (*change)(struct database *, uint64_t, struct decoder))
{
    uint32_t digest = db->digest;
    for (uint32_t nth = fake->failing_alloc = 1; !change(db, index, in);
         fake->failing_alloc = ++nth) {
        cr_assert(db->digest == digest && db->applied < index && nth < 20);
    }
    fake->failing_alloc = 0;
}

Test(database, batches_apply_once_and_snapshots_carry_their_outcome)
{
    struct fake_rt fake;
    fake_rt_init(&fake, "node");
    struct database db = {.rt = &fake.rt};
    struct database follower = {.rt = &fake.rt};
    struct model model = {0};
    uint32_t heard[2];
    struct db_watch watches[] = {{"b/", note, &heard[0], NULL}, {"", note, &heard[1], NULL}};
    db_watch(&db, &watches[0]);
    db_watch(&follower, &watches[1]);
    for (uint64_t index = 1, dice = 1; index < 2000; index += 2) {
        uint8_t bytes[512];
        struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
        struct model before = model;
        uint64_t succeeded = 0;
        model.touched = heard[0] = heard[1] = 0;
        db_encode_batch(&out, (struct db_batch){3, index});
        for (uint32_t i = 0; i < 3; i++) {
            succeeded |= (uint64_t)add_transaction(&dice, &out, &model, index) << i;
        }
        struct decoder batch = {.bytes = bytes, .length = out.length};
        despite_failures(&fake, &db, index, batch, db_apply);
        cr_assert(db_apply(&db, index + 1, batch));
        cr_assert(agrees(&db, &model) && heard[0] == (model.touched & UNDER_B));

        struct raft_buffer state;
        cr_assert(db_snapshot(&db, &state));
        cr_assert_not(db_restore(
            &follower, index, (struct decoder){.bytes = state.bytes, .length = state.length - 1}));
        despite_failures(&fake, &follower, index,
                         (struct decoder){.bytes = state.bytes, .length = state.length},
                         db_restore);
        rt_free(&fake.rt, state.bytes);
        cr_assert(agrees(&follower, &model) && follower.digest == db.digest &&
                  follower.sessions[3].succeeded == succeeded);
        for (uint32_t i = 0; i < KEYS; i++) {
            cr_assert_eq(set_has(heard[1], i), before.versions[i] != model.versions[i]);
        }
    }
    db_close(&db);
    db_close(&follower);
    cr_assert_eq(fake.live_memory, 0);
}
