/* search/fuzz/fuzz_shards.c - gives each shard of a merge its result. */
#include "search/fuzz/fuzz_shards.h"

#include "base/terminal.h"

#include <sys/param.h>

/* Appends the result of a shard, which has held if `doubt` is empty. */
static void add_shard(struct fuzz_subject *subject, const char *name, uint64_t plans,
                      const char *doubt)
{
    const struct verdict_result result = {
        .kind = VERDICT_SHARD,
        .state = doubt[0] != '\0' ? VERDICT_NOT_JUDGED : VERDICT_HELD,
        .is_required = true,
        .seen = plans,
    };
    verdict_add(&subject->shards, result, name, doubt);
}

static struct report_text shard_name(const struct fuzz_series *series, uint32_t shard)
{
    struct report_text name = {0};
    report_add(&name, "%u/%u", shard + 1, series->shard_count);
    return name;
}

/* Returns whether a later series of the subject has gone on from this one's campaign. */
static bool is_continued(const struct fuzz_series *series)
{
    for (const struct fuzz_series *each = series->next; each != NULL; each = each->next) {
        if (each->seed == series->seed &&
            (each->after > series->after || each->shard == series->shard)) {
            return true;
        }
    }
    return false;
}

/* Returns how many shards of the campaign of `series` are missing right behind it. */
static uint64_t gap_behind(const struct fuzz_subject *subject, const struct fuzz_series *series)
{
    const uint64_t count = series->shard_count;
    uint64_t gap = count - 1;
    for (const struct fuzz_series *each = subject->tried; each != NULL; each = each->next) {
        if (each->shard_count == count && each->after == series->after &&
            fuzz_series_has_same_plans(each, series)) {
            gap = MIN(gap, (each->shard + count - series->shard - 1) % count);
        }
    }
    return gap;
}

/* Adds the results of one shard and of the gap behind it. With `complains`, it also prints those that
 * were not judged. */
static void judge_series(struct fuzz_subject *subject, const struct fuzz_series *series,
                         bool is_latest, bool complains)
{
    struct report_text doubt = {0};
    if (series->unfinished || (is_latest && series->was_unfinished)) {
        report_add(&doubt, "its search did not finish; the plans that %s has saved are counted",
                   series->source);
        if (complains) {
            terminal_complain("%s: its search did not finish; the plans that it saved are counted",
                              series->source);
        }
    }
    if (is_latest || doubt.length > 0) {
        add_shard(subject, shard_name(series, series->shard).bytes, series->count, doubt.bytes);
    }

    const uint64_t gap = is_latest ? gap_behind(subject, series) : 0;
    if (gap == 0) {
        return;
    }

    const struct report_text name = shard_name(series, (series->shard + 1) % series->shard_count);
    doubt = (struct report_text){0};
    report_add(&doubt, "it is missing, or ran with other options than %s", series->source);
    if (gap > 1) {
        char figure[REPORT_FIGURE_BYTES];
        report_add(&doubt, "; the same holds for the next %s",
                   report_plural(gap - 1, "shard", "shards", figure));
    }
    add_shard(subject, name.bytes, 0, doubt.bytes);
    if (complains) {
        terminal_complain("%s: shard %s is missing, or ran with other options than %s",
                          subject->name, name.bytes, series->source);
    }
}

/* Returns whether one of the files was not merged before. */
static bool has_new_shards(const struct fuzz *fuzz)
{
    for (const struct fuzz_subject *subject = fuzz->subjects; subject != NULL;
         subject = subject->next) {
        for (const struct fuzz_series *each = subject->tried; each != NULL; each = each->next) {
            if (!each->merged) {
                return true;
            }
        }
    }
    return false;
}

void fuzz_shards_judge(struct fuzz *fuzz)
{
    const bool has_new = has_new_shards(fuzz);
    bool complains = true; /* The other subjects mostly lack the same shards as the first. */
    for (struct fuzz_subject *subject = fuzz->subjects; subject != NULL; subject = subject->next) {
        for (const struct fuzz_series *each = subject->tried; each != NULL; each = each->next) {
            const bool is_latest = has_new ? !each->merged : !is_continued(each);
            judge_series(subject, each, is_latest, complains);
        }
        complains = complains && verdict_decider(&subject->shards) == NULL;
    }
}

void fuzz_shards_add_damaged(struct fuzz *fuzz, const char *path)
{
    for (struct fuzz_subject *subject = fuzz->subjects; subject != NULL; subject = subject->next) {
        add_shard(subject, path, 0, "the file is damaged, and was left out");
    }
}
