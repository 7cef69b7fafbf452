/* cluster/migration/migration_meter.c - samples the load of the cores, and records streams. */
#include "cluster/migration/migration_meter.h"

/* How often the idle cores are counted. */
#define LOOK_NS INT64_C(50000000)
/* With less than this share of one core left, all are in use. */
#define SPARE_PERCENT 10

static void count_taken(struct migration_cores *cores, rt_time now)
{
    cores->taken_ns += cores->taken * (now - cores->counted_at);
    cores->counted_at = now;
}

/* Fully busy cores do not show how much more the guests want. So the workers then lose a core at
 * each sample, until some time is left over. */
void migration_cores_look(struct rt *rt, struct migration_cores *cores)
{
    const rt_time now = rt_now(rt);
    const rt_time span_ns = now - cores->looked_at;
    if (span_ns < (cores->looked_at > 0 ? LOOK_NS : 1)) {
        return;
    }
    struct rt_load load;
    rt_load(rt, &load);
    count_taken(cores, now);
    const rt_time percent_ns = span_ns / 100 + 1;
    const int64_t spare = (int64_t)load.cores * 100 - SPARE_PERCENT -
                          (load.cores_busy_ns - cores->busy_ns) / percent_ns;
    const int64_t usable = spare + cores->taken_ns / percent_ns;
    cores->idle = usable > 0 ? (uint32_t)(usable / 100) : 0;
    cores->full_ns += spare < 0 ? span_ns : 0;
    cores->looked_at = now;
    cores->busy_ns = load.cores_busy_ns;
    cores->taken_ns = 0;
}

bool migration_cores_take(struct rt *rt, struct migration_cores *cores)
{
    migration_cores_look(rt, cores);
    if (cores->taken >= cores->idle) {
        return false;
    }
    count_taken(cores, rt_now(rt));
    cores->taken++;
    return true;
}

void migration_cores_give_back(struct rt *rt, struct migration_cores *cores)
{
    RT_ASSERT(rt, cores->taken > 0);
    count_taken(cores, rt_now(rt));
    cores->taken--;
}

void migration_meter_record(struct rt *rt, struct migration_meter *meter, uint64_t request,
                            const char *end)
{
    const rt_time took_ns = meter->until.at - meter->from.at;
    enum migration_limit limit = MIGRATION_LIMIT_ELSEWHERE;
    int64_t most = 0;
    for (uint32_t i = 0; i < MIGRATION_LIMITS && took_ns >= 100; i++) {
        int64_t percent = (meter->until.used_ns[i] - meter->from.used_ns[i]) / (took_ns / 100);
        percent = percent < 100 ? percent : 100;
        if (migration_limit_rank(i, percent) > migration_limit_rank(limit, most)) {
            limit = (enum migration_limit)i;
            most = percent;
        }
    }
    const struct migration_stream_fields fields = {
        .request = (int64_t)request,
        .number = meter->number,
        .address = meter->ip4,
        .bytes = (int64_t)meter->bytes,
        .took = took_ns,
        .limit = limit,
        .percent = most,
        .broke = meter->broke,
    };
    if (meter->bytes > 0 || meter->broke) {
        rt_record(rt, &migration_record_kinds[MIGRATION_STREAM], record_values(&fields), end);
    }
    meter->bytes = 0;
    meter->broke = false;
    meter->from = meter->until;
}
