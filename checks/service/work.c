/* checks/service/work.c - when VMs ran and were denied their work.
 *
 * A guest reports the sum of the time that it was denied. The waits of post-copy are known exactly,
 * and so are the shortages of CPU time that starve a model guest. The rest goes to the guest's paging
 * or else to its throttle, if their intervals can hold it, and otherwise to the whole time. The sum begins
 * anew with each boot, so each boot is accounted for separately. */
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_guests.h"
#include "checks/service/service_private.h"
#include "language/timeline/scenario_timeline.h"
#include "sim/basics.h"
#include "vm/guest/cpu_waits.h"

struct lack_state work_state(const struct judge *judge, uint32_t vm)
{
    const struct judge_memory *memory =
        judge_memory(judge, (struct scenario_part){SCENARIO_VM, vm});
    const bool is_paging = memory->lacking.holds || memory->paged.holds;
    return (struct lack_state){.reason = is_paging ? BY_PAGING : BY_NOTHING,
                               .item = judge_present_root(judge)};
}

static void add_if_starved(struct lack_record *record, const struct judge *judge, uint32_t vm,
                           const struct cpu_shortage *shortage, bool has_ended)
{
    struct lack_interval lack =
        lack_interval_of(judge, lack_subject_vm(vm), BY_BUSY_HOST, shortage->from, shortage->until);
    lack.lack = LACK_WORK;
    lack.amount = shortage->waited_ns;
    lack.has_ended = has_ended;
    if (lack_is_starvation(&lack)) {
        lack_record_add(record, lack);
    }
}

void work_take_wait(struct cpu_shortages *shortages, struct judge *judge,
                    const struct record *record)
{
    const struct cpu_waited_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(judge, record->origin);
    if (vm.kind != SCENARIO_VM) {
        return;
    }

    /* A whole period of work without a long wait separates two shortages. */
    struct cpu_shortage *latest = &shortages->latest[vm.index];
    const sim_time length_ns = said->worked + said->waited;
    if (record->time - length_ns >= latest->until + said->worked) {
        add_if_starved(&shortages->earlier, judge, vm.index, latest, true);
        *latest = (struct cpu_shortage){.from = record->time - length_ns};
    }
    latest->until = record->time;
    latest->waited_ns += said->waited;
    latest->next_wait_by = record->time + 2 * length_ns;
}

void work_take_stolen(struct cpu_shortages *shortages, struct judge *judge,
                      const struct record *record)
{
    const struct cpu_stolen_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(judge, record->origin);
    if (vm.kind == SCENARIO_VM) {
        struct lack_interval run = lack_interval_of(judge, lack_subject_vm(vm.index), BY_BUSY_HOST,
                                                    record->time - said->ran, record->time);
        run.amount = said->stolen;
        lack_record_add(&shortages->stolen, run);
    }
}

static void add_shortages(struct lack_record *record, const struct judge *judge,
                          const struct cpu_shortages *shortages)
{
    for (uint32_t i = 0; i < shortages->earlier.count; i++) {
        lack_record_add(record, shortages->earlier.items[i]);
    }
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        const struct cpu_shortage *latest = &shortages->latest[vm];
        add_if_starved(record, judge, vm, latest, latest->next_wait_by < judge_now(judge));
    }
}

static void add_post_copies(struct lack_record *record, const struct judge *judge)
{
    for (const struct judge_postcopy *p = judge_postcopies(judge); p != NULL; p = p->next) {
        struct lack_interval waits =
            lack_interval_of(judge, lack_subject_vm(p->vm), BY_POST_COPY, p->began, p->ended);
        waits.amount = judge_postcopy_times(judge, p).waited_ns;
        waits.cause.item = p->item;
        lack_record_add(record, waits);
    }
}

/* Adds the time from the first throttled round of a migration to the end of its pre-copy. */
static void add_throttle(struct lack_record *record, const struct judge *judge, uint32_t item)
{
    const struct judge_migration *move = judge_migration(judge, item);
    const uint32_t vm = judge_scenario(judge)->timeline[item].action.migrate.vm;
    sim_time until = move->ended ? move->ended_at : SIM_NEVER;
    if (move->paused_known) {
        until = move->paused_at;
    }

    for (uint32_t i = 0; i < move->round_count && move->first_throttled_round > 0; i++) {
        if (move->rounds[i].round >= move->first_throttled_round && move->rounds[i].began < until) {
            struct lack_interval throttled = lack_interval_of(
                judge, lack_subject_vm(vm), BY_THROTTLE, move->rounds[i].began, until);
            throttled.cause.item = item;
            lack_record_add(record, throttled);
            return;
        }
    }
}

/* The time from one loss of a VM's guest to the next, or to the present. */
struct boot {
    uint32_t vm;
    sim_time from, until;
};

static bool begins_in(const struct lack_interval *lack, struct boot boot)
{
    return lack->subject.index == boot.vm && lack->from >= boot.from && lack->from < boot.until;
}

static sim_time time_in(const struct lack_interval *lack, struct boot boot)
{
    return max_i64(min_i64(lack->until, boot.until) - max_i64(lack->from, boot.from), 0);
}

/* Returns the sum of the amounts of the intervals of one reason that begin in the boot. */
static sim_time sum_in(const struct lack_record *record, struct boot boot, enum lack_reason reason)
{
    sim_time sum_ns = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        if (record->items[i].cause.reason == reason && begins_in(&record->items[i], boot)) {
            sum_ns += record->items[i].amount;
        }
    }
    return sum_ns;
}

/* Returns whether the interval gets its amount from `spread`. */
static bool is_spread(const struct lack_interval *lack)
{
    return lack->cause.reason == BY_PAGING || lack->cause.reason == BY_THROTTLE;
}

/* Spreads the denied time evenly over the intervals of one reason, and returns what is left: nothing,
 * or all of it if it does not fit. The last wait of a guest may end a little after its interval. */
static sim_time spread(struct lack_record own, struct boot boot, enum lack_reason reason,
                       sim_time denied_ns)
{
    sim_time room_ns = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        if (own.items[i].cause.reason == reason) {
            room_ns += time_in(&own.items[i], boot);
        }
    }
    if (room_ns == 0 || denied_ns > room_ns + SIM_S) {
        return denied_ns;
    }

    const int64_t thousandths = min_i64(denied_ns / max_i64(room_ns / 1000, 1), 1000);
    for (uint32_t i = 0; i < own.count; i++) {
        struct lack_interval *each = &own.items[i];
        if (each->cause.reason == reason) {
            each->amount += time_in(each, boot) / 1000 * thousandths;
        }
    }
    return 0;
}

/* Gives the time that was denied in one boot to the VM's intervals, and adds the rest to `rests`. */
static void account_for_boot(struct lack_record *rests, struct lack_record own,
                             const struct judge *judge, struct boot boot, sim_time denied_ns)
{
    denied_ns -= sum_in(&own, boot, BY_BUSY_HOST);
    struct lack_interval rest =
        lack_interval_of(judge, lack_subject_vm(boot.vm), BY_BUSY_HOST, boot.from, boot.until);
    rest.amount =
        spread(own, boot, BY_THROTTLE, spread(own, boot, BY_PAGING, max_i64(denied_ns, 0)));
    if (rest.amount > 0) {
        lack_record_add(rests, rest);
    }
}

/* Ends paging and a throttle with their guest. A host that hangs or is off reports no end. */
static void end_with_guest(struct lack_record own, const struct lack_interval *down)
{
    for (uint32_t i = 0; i < own.count; i++) {
        struct lack_interval *each = &own.items[i];
        const bool affects_next_boot = each->cause.reason == BY_PAGING && each->until > down->until;
        if (is_spread(each) && each->from < down->from && each->until > down->from &&
            !affects_next_boot) {
            each->until = down->from;
            each->has_ended = true;
        }
    }
}

static void account_for_vm(struct lack_record *rests, struct lack_record own,
                           const struct judge *judge, const struct lack_record *stolen, uint32_t vm)
{
    for (uint32_t i = 0; i < own.count; i++) {
        if (is_spread(&own.items[i])) {
            own.items[i].amount = 0;
        }
    }

    struct boot boot = {.vm = vm};
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *down = &own.items[i];
        const bool is_last = down->lack == LACK_RUNNING && !down->has_ended;
        if (down->has_restarted || is_last) {
            end_with_guest(own, down);
            boot.until = down->from;
            account_for_boot(rests, own, judge, boot, sum_in(stolen, boot, BY_BUSY_HOST));
            boot.from = down->from;
        }
        if (is_last) {
            return;
        }
    }

    /* The present sum is the smaller figure if a snapshot has set it back. */
    boot.until = judge_now(judge);
    const sim_time present_ns = judge_work(judge, vm)->stolen - sum_in(&own, boot, BY_POST_COPY);
    account_for_boot(rests, own, judge, boot,
                     max_i64(present_ns, sum_in(stolen, boot, BY_BUSY_HOST)));
}

void work_add(struct lack_record *record, const struct judge *judge,
              const struct cpu_shortages *shortages)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario->timeline[i].kind == SCENARIO_MIGRATE) {
            add_throttle(record, judge, i);
        }
    }
    add_post_copies(record, judge);
    add_shortages(record, judge, shortages);
    lack_record_sort(record);

    struct lack_record rests = {0};
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        account_for_vm(&rests, lack_record_of(record, lack_subject_vm(vm)), judge,
                       &shortages->stolen, vm);
    }

    for (uint32_t i = 0; i < rests.count; i++) {
        lack_record_add(record, rests.items[i]);
    }
    lack_record_close(&rests);
    lack_record_sort(record);
}
