/* search/validate/check_reservations.c - checks what fencing depends on: persistent
 * reservations, arbitration, and the failover of a disk. */
#include "language/storage/scenario_storage.h"
#include "search/validate/lun_probe.h"

#define FENCING_REMEDY                                                                             \
    "Fencing depends on this. Repair the array or the path to it, or use another LUN."
/* The time that an array gets to start after a power cut. */
#define ARRAY_RESTART_NS (10 * SIM_S)

/* The two roles in a script of disk commands. A script ends with a step whose `description` is
 * NULL. */
enum actor { OWNER, CHALLENGER };
struct step {
    enum actor sender;
    enum lun_command command;
    enum actor subject;
    enum rt_error expected;
    const char *description;
};

static const struct step take_disk[] = {
    {OWNER, PROBE_REGISTER, OWNER, RT_OK, "register"},
    {OWNER, PROBE_RESERVE, OWNER, RT_OK, "reserve"},
    {OWNER, PROBE_WRITE, OWNER, RT_OK, "write as the owner"},
    {0},
};

static const struct step take_over[] = {
    {CHALLENGER, PROBE_VERIFY_HOLDER, OWNER, RT_OK, "read the reservation"},
    {CHALLENGER, PROBE_WRITE, CHALLENGER, RT_DENIED, "write without a key"},
    {CHALLENGER, PROBE_REGISTER, CHALLENGER, RT_OK, "register"},
    {CHALLENGER, PROBE_RESERVE, CHALLENGER, RT_DENIED, "reserve a reserved disk"},
    {CHALLENGER, PROBE_PREEMPT, OWNER, RT_OK, "preempt the owner"},
    {CHALLENGER, PROBE_VERIFY_HOLDER, CHALLENGER, RT_OK, "read its own reservation"},
    {0},
};

static const struct step verify_fencing[] = {
    {OWNER, PROBE_WRITE, OWNER, RT_DENIED, "write after it was preempted"},
    {CHALLENGER, PROBE_WRITE, CHALLENGER, RT_OK, "write as the new owner"},
    {0},
};

static const struct step verify_data[] = {
    {CHALLENGER, PROBE_READ, OWNER, RT_OK, "read what the crashed owner had written"},
    {CHALLENGER, PROBE_WRITE, CHALLENGER, RT_OK, "write as the new owner"},
    {0},
};

/* Runs a script with these members in the two roles. At the first unexpected result, reports a
 * failure and returns false. */
static bool run_script(struct lun_probe *probe, const struct step *script, uint32_t owner,
                       uint32_t challenger)
{
    struct validator *v = probe->trial->v;
    const uint32_t actors[] = {[OWNER] = owner, [CHALLENGER] = challenger};
    for (const struct step *step = script; step->description != NULL; step++) {
        enum rt_error err =
            lun_probe_one(probe, actors[step->sender], step->command, actors[step->subject]);
        if (err != step->expected) {
            add_finding(v, CHECK_FAIL, probe->name,
                        WORDS(v, "failed when %s tried to %s: %s",
                              member_name(v, actors[step->sender]), step->description,
                              lun_probe_words(err)),
                        FENCING_REMEDY);
            return false;
        }
    }
    return true;
}

static uint32_t first_member(member_set set)
{
    return member_set_first(set);
}

/* ---- reservations ---- */

/* Lets each member in turn preempt the LUN's owner, and checks that the old owner is fenced. */
static void preempt_in_turn(struct lun_probe *probe, void *context)
{
    uint32_t owner = first_member(probe->members);
    bool has_passed = run_script(probe, take_disk, owner, owner);
    (void)context;
    for (uint32_t challenger = owner + 1; has_passed && challenger < MEMBERS_MAX; challenger++) {
        if (member_set_has(probe->members, challenger)) {
            has_passed = run_script(probe, take_over, owner, challenger) &&
                         run_script(probe, verify_fencing, owner, challenger);
            owner = challenger;
        }
    }
}

/* Checks that a reservation of the LUN survives a power cut of its array. */
static void test_power_cut(struct validator *v, uint32_t lun)
{
    const struct scenario_part array = {SCENARIO_SAN, v->scenario->luns[lun]->san};
    uint32_t owner = first_member(v->lun_members[lun]);
    struct trial trial;
    struct lun_probe probe;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        return;
    }
    lun_probe_open(&probe, &trial, lun, member_set_of(owner));
    if (run_script(&probe, take_disk, owner, owner)) {
        lun_probe_close(&probe);
        world_set_power(trial.world, array, false, 0);
        trial_wait(&trial, SIM_S);
        world_set_power(trial.world, array, true, 0);
        trial_wait(&trial, ARRAY_RESTART_NS);
        lun_probe_open(&probe, &trial, lun, member_set_of(owner));
        if (lun_probe_one(&probe, owner, PROBE_VERIFY_HOLDER, owner) != RT_OK) {
            add_finding(v, CHECK_FAIL, scenario_part_name(v->scenario, array),
                        "lost a reservation in a power cut, after which a fenced node could write",
                        v->scenario->sans[array.index].keeps_reservations
                            ? "The array should have kept it. Check the array's disk and its paths."
                            : ADVICE(v, "Give the array `keeps-reservations: true` (APTPL).",
                                     .steps = "Let the array keep persistent reservations through "
                                              "a power cut (APTPL)."));
        }
    }
    trial_end(&trial);
}

void check_reservations(struct validator *v)
{
    lun_probe_each(v, 1, preempt_in_turn, NULL);
    for (uint32_t i = 0; i < v->scenario->san_count; i++) {
        if (representative_lun(v, i) != SIM_NONE) {
            test_power_cut(v, representative_lun(v, i));
        }
    }
}

/* ---- arbitration ---- */

/* Lets `members` issue the command at the same time, and returns the winner. Unless exactly one
 * member wins and all members agree on the winner, reports a failure and returns MEMBER_NONE. */
static uint32_t race(struct lun_probe *probe, member_set members, enum lun_command command,
                     uint32_t holder)
{
    struct validator *v = probe->trial->v;
    member_set winners = lun_probe_all(probe, members, command, holder);
    /* A preemption succeeds when the old key is gone, whoever removed it. */
    for (uint32_t i = 0; command == PROBE_PREEMPT && i < MEMBERS_MAX; i++) {
        if (member_set_has(winners, i) &&
            lun_probe_one(probe, i, PROBE_VERIFY_HOLDER, i) != RT_OK) {
            winners &= ~member_set_of(i);
        }
    }
    if (member_set_size(winners) == 1 && lun_probe_all(probe, probe->members, PROBE_VERIFY_HOLDER,
                                                       first_member(winners)) == probe->members) {
        return first_member(winners);
    }
    add_finding(
        v, CHECK_FAIL, probe->name,
        WORDS(v, "had no single owner known to all after the nodes tried to %s at once (%s won)",
              command == PROBE_RESERVE ? "reserve" : "preempt", member_names(v, winners)),
        FENCING_REMEDY);
    return MEMBER_NONE;
}

/* Lets all members race to reserve the LUN, and then lets the losers race to preempt the winner. */
static void arbitrate(struct lun_probe *probe, void *context)
{
    (void)context;
    member_set registered = lun_probe_all(probe, probe->members, PROBE_REGISTER, 0);
    uint32_t owner = race(probe, registered, PROBE_RESERVE, 0);
    if (owner == MEMBER_NONE) {
        return;
    }
    uint32_t challenger = race(probe, registered & ~member_set_of(owner), PROBE_PREEMPT, owner);
    if (challenger != MEMBER_NONE) {
        (void)run_script(probe, verify_fencing, owner, challenger);
    }
}

void check_arbitration(struct validator *v)
{
    lun_probe_each(v, 2, arbitrate, NULL);
}

/* ---- failover ---- */

/* Crashes each owner of the LUN in turn, and checks that the next member can take over and read
 * the data. */
static void crash_in_turn(struct lun_probe *probe, void *context)
{
    struct trial *trial = probe->trial;
    uint32_t owner = first_member(probe->members);
    bool has_passed = run_script(probe, take_disk, owner, owner);
    (void)context;
    while (has_passed && probe->members != member_set_of(owner)) {
        world_set_power(trial->world, trial->v->nodes.items[owner], false, 0);
        probe->members &= ~member_set_of(owner);
        uint32_t challenger = first_member(probe->members);
        has_passed = run_script(probe, take_over, owner, challenger) &&
                     run_script(probe, verify_data, owner, challenger);
        world_set_power(trial->world, trial->v->nodes.items[owner], true, 0);
        owner = challenger;
    }
}

void check_disk_failover(struct validator *v)
{
    lun_probe_each(v, 2, crash_in_turn, NULL);
}
