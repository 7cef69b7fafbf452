#include "servers/plans/server_repeats.h"

#include "sim/basics.h"
#include "sim/chance.h"
#include "sim/recording/recorder.h"

#include <string.h>
#include <sys/param.h>

#define WHOLE         1024U /* The share of a kind that keeps all its plans. */
#define SHARE_MIN     (WHOLE / 16)
#define REPEAT_WEIGHT 2U /* K1 */

struct fault_kind_key {
    bool is_settled;
    uint32_t row;   /* The catalog row that stands for what the fault does. */
    uint64_t point; /* A hash of the kind of point or of the command; 0 for the wider kind. */
};

struct repeat_tally {
    struct repeat_tally *next;
    struct fault_kind_key key;
    uint64_t passes, repeats;
};

struct repeat_signature {
    struct repeat_signature *next;
    const char *text;
};

/* Returns the first of the rows that do the same to a server as `row`. */
static uint32_t first_alike(uint32_t row)
{
    static const char *const groups[][11] = {
        {"node-crash", "vm-crash", "power-cut", "site-crash", "servers-power-cut",
         "power-cut-at-call", "servers-power-cut-at-call", "power-cut-at-segment"},
        {"service-kill", "servers-kill", "kill-at-call"},
        {"service-pause", "pause-at-call", "vm-hang", "vm-pause", "node-freeze"},
        {"partition", "server-isolated", "server-cut-off", "server-deaf", "servers-minority",
         "link-down", "link-one-way", "switch-crash", "line-down", "site-cut-off"},
        {"guest-disk-errors", "write-error-at-call", "flush-error-at-call", "guest-sync-fails",
         "sync-fails-at-call"},
        {"guest-write-fails", "io-error-at-call", "no-space-at-call"},
        {"write-back-power-cut", "write-back-at-call", "write-back-at-sync"},
        {"guest-disk-full", "disk-full-at-call"},
        {"preempt", "preempt-briefly"},
        {"stutter", "all-stutter"},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(groups); i++) {
        for (const char *const *name = groups[i]; *name != NULL; name++) {
            if (strcmp(*name, catalog[row].name) == 0) {
                return catalog_named(groups[i][0]);
            }
        }
    }
    return row;
}

/* Returns the narrowest kind of the plan's fault with this index. */
static struct fault_kind_key key_of(const struct draft *draft, const struct plan *plan,
                                    uint32_t index)
{
    const struct injection *injection = &plan->injections[index];
    struct fault_kind_key key = {plan->starts_settled, first_alike(injection->row), 0};
    if (plan->has_targeted_fault && index + 1 == plan->count) {
        key.point = recorder_name_hash(draft->targeted.point.kind) +
                    (uint64_t)draft->targeted.point.guest_call;
    } else if (catalog_uses(&catalog[injection->row], 'Y')) {
        key.point = 1 + (uint64_t)injection_choice(injection, CHOICE_COMMAND);
    } else if (catalog_uses(&catalog[injection->row], 'Q')) {
        key.point = 1;
    }
    return key;
}

static struct fault_kind_key wider(struct fault_kind_key key)
{
    return (struct fault_kind_key){key.is_settled, key.row, 0};
}

static struct repeat_tally *find_tally(const struct server_repeats *repeats,
                                       struct fault_kind_key key)
{
    struct repeat_tally *tally = repeats->tallies;
    while (tally != NULL && (tally->key.is_settled != key.is_settled || tally->key.row != key.row ||
                             tally->key.point != key.point)) {
        tally = tally->next;
    }
    return tally;
}

/* Returns the share of the kind's plans that are run (K2), without its lower bound. */
static uint64_t share_of(const struct server_repeats *repeats, struct fault_kind_key key)
{
    const struct repeat_tally *tally = find_tally(repeats, key);
    const uint64_t prior = key.point != 0 ? share_of(repeats, wider(key)) : WHOLE;
    if (tally == NULL) {
        return prior;
    }
    const uint64_t share = ((tally->passes * WHOLE) + prior) / (tally->passes + tally->repeats + 1);
    return key.point != 0 ? share : share * share / WHOLE;
}

static uint64_t lowest_share(const struct server_repeats *repeats, const struct draft *draft,
                             const struct plan *plan)
{
    uint64_t lowest = WHOLE;
    for (uint32_t i = 0; i < plan->count; i++) {
        const uint64_t share = share_of(repeats, key_of(draft, plan, i));
        lowest = MIN(lowest, share);
    }
    return lowest;
}

/* Adds passes and failures to the tally of a kind, and for a narrow kind also to that of its wide kind. */
static void add_to_tally(struct server_repeats *repeats, struct fault_kind_key key, uint32_t passes,
                         uint32_t failures)
{
    struct repeat_tally *tally = find_tally(repeats, key);
    if (tally == NULL) {
        tally = arena_alloc(&repeats->arena, sizeof *tally);
        *tally = (struct repeat_tally){.next = repeats->tallies, .key = key};
        repeats->tallies = tally;
    }
    tally->repeats += failures;
    tally->passes += passes;
    if (key.point != 0) {
        add_to_tally(repeats, wider(key), passes, failures);
    }
}

/* Remembers the signature, and returns whether it is new. */
static bool add_signature(struct server_repeats *repeats, const char *text, size_t length)
{
    struct repeat_signature **link = &repeats->signatures;
    while (*link != NULL &&
           (strlen((*link)->text) != length || strncmp((*link)->text, text, length) != 0)) {
        link = &(*link)->next;
    }
    if (*link != NULL) {
        return false;
    }
    *link = arena_alloc(&repeats->arena, sizeof **link);
    (*link)->text = arena_copy(&repeats->arena, text, length);
    return true;
}

void server_repeats_note(struct server_repeats *repeats, const struct draft *draft,
                         const struct plan *plan, const char *signatures)
{
    const bool has_failed = signatures[0] != '\0';
    bool has_new = false;
    for (const char *line = signatures; *line != '\0'; line += strspn(line, "\n")) {
        const size_t length = strcspn(line, "\n");
        has_new |= add_signature(repeats, line, length);
        line += length;
    }
    if (has_new && (plan->count > 1 || plan->has_targeted_fault)) {
        return;
    }

    const uint32_t failures = has_new ? 1 : REPEAT_WEIGHT;
    const uint64_t lowest = lowest_share(repeats, draft, plan);
    /* Counting changes the shares, so the suspects are chosen first. */
    bool is_suspect[PLAN_FAULTS_MAX];
    for (uint32_t i = 0; i < plan->count; i++) {
        is_suspect[i] = share_of(repeats, key_of(draft, plan, i)) == lowest;
    }

    for (uint32_t i = 0; i < plan->count; i++) {
        if (!has_failed) {
            add_to_tally(repeats, key_of(draft, plan, i), 1, 0);
        } else if (is_suspect[i]) {
            add_to_tally(repeats, key_of(draft, plan, i), 0, failures);
        }
    }
    repeats->has_repeats |= has_failed;
}

bool server_repeats_leave_out(const struct server_repeats *repeats, uint64_t seed,
                              const struct draft *draft, const struct plan *plan)
{
    const uint64_t share = lowest_share(repeats, draft, plan);
    return chance_below(chance_key(seed, "fuzz.repeats", ""), draft_key(draft), WHOLE) >=
           MAX(share, SHARE_MIN);
}

void server_repeats_close(struct server_repeats *repeats)
{
    arena_close(&repeats->arena);
}
