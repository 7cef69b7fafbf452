/* report/storage/report_mirrors.c - mirrored volumes in the report: how long they lacked a copy, and their repairs. */
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_storage.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "report/summary/harms.h"
#include "sim/basics.h"

/* Returns for how long in all a volume was offline, or lacked a copy. */
static sim_time time_of(const struct teller *teller, uint32_t volume, enum lack_reason reason)
{
    return harms_sum(teller->harms, (struct lack_subject){SUBJECT_VOLUME, volume}, reason);
}

/* Gives the last sentence the total of all mirrors as its gist, if several have had its trouble. */
static void set_gist_of_all(const struct teller *teller, enum lack_reason reason,
                            const char *predicate)
{
    struct report_text gist = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0;
    sim_time longest = 0;
    for (uint32_t i = 0; i < teller->scenario->volume_count; i++) {
        const sim_time ns = time_of(teller, i, reason);
        count += ns > 0;
        longest = max_i64(longest, ns);
    }
    if (count > 1) {
        report_add(&gist, "%u mirrors %s for up to %s", count, predicate,
                   report_time(longest, figure));
        sentences_set_gist(teller->sentences, gist.bytes, NULL);
    }
}

/* Returns whether each drive of the cluster's pool is either in use or has failed. */
static bool lacks_only_failed_drives(const struct teller *teller, uint32_t cluster)
{
    const struct scenario_parts disks = teller->scenario->clusters[cluster].pool.disks;
    for (uint32_t i = 0; i < disks.count; i++) {
        const enum pool_drive_state state = judge_drive_state(teller->judge, disks.items[i].index);
        if (state != POOL_DRIVE_CURRENT && state != POOL_DRIVE_FAILED) {
            return false;
        }
    }
    return true;
}

/* Appends whether Ceph still has a copy of all data of a volume that ends below `min-size`. */
static void add_outlook(struct report_text *text, const struct teller *teller, uint32_t volume)
{
    const uint32_t cluster = teller->scenario->volumes[volume]->cluster;
    const struct scenario_pool *pool = &teller->scenario->clusters[cluster].pool;
    char figure[REPORT_FIGURE_BYTES];
    if (judge_mirror(teller->judge, volume)->copies == 0) {
        report_add(text, lacks_only_failed_drives(teller, cluster)
                             ? "; all copies of some data are on drives that have failed"
                             : "; some data has no current copy in reach");
    } else if (teller->result->simulated_ns < unrest_marked_out_by(teller->judge, volume)) {
        report_add(text, "; all data still has a copy, and Ceph marks an OSD out only after %s",
                   report_time(pool->retire_after_ns, figure));
    }
}

static void tell_offline(const struct teller *teller, uint32_t volume)
{
    const struct judge_mirror *mirror = judge_mirror(teller->judge, volume);
    const sim_time offline_ns = time_of(teller, volume, BY_OFFLINE_VOLUME);
    const bool is_still = mirror->health >= POOL_NO_COPY;
    static const char *const reasons[POOL_HEALTHS] = {
        [POOL_NO_COPY] = "a part of it had no current copy in reach",
        [POOL_NO_QUORUM] = "fewer than half of the drives of its pool were in reach",
        [POOL_NO_CLUSTER] = "its cluster had no quorum",
        [POOL_BELOW_MIN_SIZE] = "Ceph had fewer copies of some data than `min-size`",
        [POOL_NO_MONITORS] = "Ceph's monitors had no quorum"};
    uint32_t longest = POOL_NO_COPY;
    for (uint32_t i = longest; i < POOL_HEALTHS; i++) {
        if (mirror->spent_ns[i] > mirror->spent_ns[longest]) {
            longest = i;
        }
    }
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add_subject(&text, teller->scenario->volumes[volume]->label.shown);
    report_add(&text, " was offline for %s%s", report_time(offline_ns, figure),
               is_still ? ", and still was when the run ended" : "");
    report_end_gist(&text);

    const uint32_t reason = is_still ? mirror->health : longest;
    report_add(&text, ": %s", reasons[reason]);
    if (offline_ns - mirror->spent_ns[reason] >= SIM_S) {
        report_add(&text, " for %s of that time", report_time(mirror->spent_ns[reason], figure));
    }
    if (mirror->health == POOL_BELOW_MIN_SIZE) {
        add_outlook(&text, teller, volume);
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){is_still ? HARM_STILL_DOWN : HARM_INTERRUPTION,
                                           is_still ? 0 : offline_ns,
                                           is_still ? NULL : reasons[longest],
                                           teller->scenario->volumes[volume]->label.shown});
    set_gist_of_all(teller, BY_OFFLINE_VOLUME, "were offline");
    harms_claim(teller, (struct lack_subject){SUBJECT_VOLUME, volume}, BY_OFFLINE_VOLUME);
}

/* Reports how long the mirror `index` lacked a copy, and its fewest copies if it lacked more than
 * one. */
static void tell_lack(const struct teller *teller, uint32_t index)
{
    const struct scenario_volume *volume = teller->scenario->volumes[index];
    const struct judge_mirror *mirror = judge_mirror(teller->judge, index);
    const sim_time lacking_ns = time_of(teller, index, BY_MISSING_COPY);
    const bool is_still = mirror->health != POOL_HEALTHY;
    struct report_text text = {0};
    struct report_text like = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add_subject(&text, volume->label.shown);
    report_add(&text, " lacked a copy for %s%s", report_time(lacking_ns, figure),
               is_still ? ", and still did when the run ended" : "");
    report_end_gist(&text);
    if (is_still && mirror->left_bytes + mirror->waiting_bytes > 0) {
        report_add(&text, ", with %s left to repair",
                   report_size(mirror->left_bytes + mirror->waiting_bytes, figure));
    }
    if (mirror->fewest_copies + 1 < volume->copies) {
        report_add(&text, "; at worst a part of it had %u of its %d copies", mirror->fewest_copies,
                   (int)volume->copies);
    }
    const struct scenario_ceph *ceph = &teller->scenario->clusters[volume->cluster].pool.ceph;
    if (scenario_volume_is_on_ceph(volume) && ceph->silence_ns > ceph->grace_ns) {
        report_add(&text,
                   "; Ceph has too few hosts for `down-reporters`, so a silent host makes the "
                   "disks hang for up to %s",
                   report_time(ceph->silence_ns, figure));
    }
    report_add(&like, "%u of %d copies", mirror->fewest_copies, (int)volume->copies);
    teller_say_as(teller, &text,
                  (struct sentence_traits){is_still ? HARM_UNPROTECTED : HARM_AT_RISK, lacking_ns,
                                           like.bytes, volume->label.shown});
    set_gist_of_all(teller, BY_MISSING_COPY, "lacked a copy");
    harms_claim(teller, (struct lack_subject){SUBJECT_VOLUME, index}, BY_MISSING_COPY);
}

static void tell_retired(const struct teller *teller, uint32_t disk)
{
    const uint32_t cluster =
        teller->scenario->nodes[teller->scenario->disks[disk]->machine.index].cluster;
    const uint64_t left = judge_drive_allocated(teller->judge, disk);
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add_subject(&text, teller->scenario->disks[disk]->label.shown);
    report_add(&text, " was %s, and ",
               scenario_pool_is_ceph(&teller->scenario->clusters[cluster].pool) ? "marked out"
                                                                                : "retired");
    if (left > 0) {
        report_add(&text, "%s of it had not been rebuilt when the run ended",
                   report_size(left, figure));
    } else {
        report_add(&text, "rebuilt on the other drives");
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){.harm = left > 0 ? HARM_UNPROTECTED : HARM_NONE});
    harms_claim(teller, (struct lack_subject){SUBJECT_DRIVE, disk}, BY_RETIRED_DRIVE);
}

/* Reports retired drives, and mirrors that were offline or lacked a copy. */
static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->disk_count; i++) {
        if (judge_drive_state(teller->judge, i) == POOL_DRIVE_RETIRED) {
            tell_retired(teller, i);
        }
    }
    for (uint32_t i = 0; i < teller->scenario->volume_count; i++) {
        if (time_of(teller, i, BY_OFFLINE_VOLUME) > 0) {
            tell_offline(teller, i);
        } else if (time_of(teller, i, BY_MISSING_COPY) > 0) {
            tell_lack(teller, i);
        }
    }
}

static void show(struct report_page *page)
{
    static const char *const headings[] = {"mirror",    "health",  "copies",  "degraded",
                                           "repairing", "offline", "repaired"};
    const struct scenario *scenario = page->result->scenario;
    struct report_table *table = NULL;
    struct report_text note = {0};
    char figure[REPORT_FIGURE_BYTES];

    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const struct judge_mirror *mirror = judge_mirror(page->result->judge, i);
        const sim_time times[] = {mirror->spent_ns[POOL_DEGRADED], mirror->spent_ns[POOL_REPAIRING],
                                  judge_mirror_offline(mirror)};
        if (scenario->volumes[i]->copies == QUANTITY_ABSENT) {
            continue;
        }

        if (table == NULL) {
            table = report_table_new("llrrrrr");
            for (size_t k = 0; k < ARRAY_LENGTH(headings); k++) {
                report_cell(table, "%s", headings[k]);
            }
            report_row(table, NULL);
        }

        report_cell(table, "%s", scenario->volumes[i]->label.shown);
        report_cell(table, "%s", judge_mirror_health(page->result->judge, i));
        report_cell(table, "%d", (int)scenario->volumes[i]->copies);
        for (size_t k = 0; k < ARRAY_LENGTH(times); k++) {
            report_cell(table, "%s", times[k] > 0 ? report_time(times[k], figure) : "-");
        }
        report_cell(table, "%s", report_size(mirror->repaired_bytes, figure));
        report_row(table, NULL);

        /* With a version, the list of differences from Windows says so. */
        if (mirror->repaired_bytes > 0 && note.length == 0 &&
            scenario->clusters[scenario->volumes[i]->cluster].version == SCENARIO_VERSION_NONE) {
            report_add(&note, "Note: the times of repairs are not validated. They follow from the "
                              "pool's `region`, which a `version` makes a whole slab.");
        }
    }

    page->table(page, table);
    page->paragraph(page, &note);
}

/* Returns whether a mirror was ever unhealthy, or an expectation mentions ".health". */
static bool concerns(const struct run_result *result)
{
    bool has_suffered = false;
    for (uint32_t i = 0; i < result->scenario->volume_count; i++) {
        has_suffered |= judge_mirror(result->judge, i)->last_ailment != NULL;
    }
    return has_suffered || any_expectation_mentions(result->scenario, ".health");
}

const struct report_section report_section_mirrors = {
    .title = "Mirrors", .tell = tell, .show = show, .concerns = concerns};
