/* checks/service/work.c - when VMs ran and were denied their work.
 *
 * A guest reports the sum of the time that it was denied. The waits of post-copy are known exactly,
 * and so are the shortages of CPU time that starve a model guest. The rest goes to the guest's paging
 * or else to its throttle, if their intervals can hold it, and otherwise to the whole run. */
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/cluster/judge_postcopy.h"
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
    return (struct lack_state){.reason = is_paging ? BY_PAGING : BY_NOTHING};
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

/* Spreads the denied time evenly over the intervals of one reason, and returns what is left: nothing,
 * or all of it if it does not fit. The last wait of a guest may end a little after its interval. */
static sim_time spread(struct lack_record own, enum lack_reason reason, sim_time denied_ns)
{
    sim_time room_ns = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *each = &own.items[i];
        if (each->cause.reason == reason) {
            room_ns += each->until - each->from;
        }
    }

    const bool fits = room_ns > 0 && denied_ns <= room_ns + SIM_S;
    const int64_t thousandths = fits ? min_i64(denied_ns / max_i64(room_ns / 1000, 1), 1000) : 0;
    for (uint32_t i = 0; i < own.count; i++) {
        struct lack_interval *each = &own.items[i];
        if (each->cause.reason == reason) {
            each->amount = (each->until - each->from) / 1000 * thousandths;
        }
    }
    return fits ? 0 : denied_ns;
}

/* Returns the time that the VM was denied, and that none of its intervals accounts for. */
static sim_time account_for_denied_time(struct lack_record own, const struct judge *judge,
                                        uint32_t vm)
{
    sim_time denied_ns = judge_work(judge, vm)->stolen;
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *each = &own.items[i];
        if (each->cause.reason == BY_POST_COPY || each->cause.reason == BY_BUSY_HOST) {
            denied_ns -= each->amount;
        } else if (each->has_restarted) {
            /* The guest's sum begins anew with each boot. */
            denied_ns = judge_work(judge, vm)->stolen;
        }
    }
    return spread(own, BY_THROTTLE, spread(own, BY_PAGING, max_i64(denied_ns, 0)));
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
        const struct lack_subject subject = lack_subject_vm(vm);
        struct lack_interval rest =
            lack_interval_of(judge, subject, BY_BUSY_HOST, 0, judge_now(judge));
        rest.amount = account_for_denied_time(lack_record_of(record, subject), judge, vm);
        if (rest.amount > 0) {
            lack_record_add(&rests, rest);
        }
    }

    for (uint32_t i = 0; i < rests.count; i++) {
        lack_record_add(record, rests.items[i]);
    }
    lack_record_close(&rests);
    lack_record_sort(record);
}
