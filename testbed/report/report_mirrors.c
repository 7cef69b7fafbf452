/* testbed/report/report_mirrors.c - mirrored volumes in the report: how long they lacked a copy, and their repairs. */
#include "testbed/judge/judge_mirrors.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/report/sections.h"

static sim_time offline_ns(const struct judge_mirror *mirror)
{
    return mirror->spent_ns[POOL_NO_COPY] + mirror->spent_ns[POOL_NO_QUORUM];
}

static sim_time unhealthy_ns(const struct judge_mirror *mirror)
{
    return mirror->spent_ns[POOL_REPAIRING] + mirror->spent_ns[POOL_DEGRADED] + offline_ns(mirror);
}

static void tell_offline(const struct teller *teller, uint32_t volume)
{
    const struct judge_mirror *mirror = judge_mirror(teller->judge, volume);
    const bool is_still = mirror->health >= POOL_NO_COPY;
    const bool lacks_quorum =
        is_still ? mirror->health == POOL_NO_QUORUM
                 : mirror->spent_ns[POOL_NO_QUORUM] > mirror->spent_ns[POOL_NO_COPY];
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&text, "%s was offline for %s%s: %s", teller->scenario->volumes[volume]->label.shown,
               report_time(offline_ns(mirror), figure),
               is_still ? ", and still was when the run ended" : "",
               lacks_quorum ? "fewer than half of the drives of its pool were in reach"
                            : "a part of it had no current copy in reach");
    teller_say_as(
        teller, &text,
        is_still ? (struct sentence_traits){.harm = HARM_STILL_DOWN}
                 : (struct sentence_traits){.harm = HARM_INTERRUPTION, .size = offline_ns(mirror)});
}

static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->volume_count; i++) {
        const struct judge_mirror *mirror = judge_mirror(teller->judge, i);
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        if (offline_ns(mirror) > 0) {
            tell_offline(teller, i);
        } else if (unhealthy_ns(mirror) > 0) {
            report_add(&text, "%s lacked a copy for %s%s",
                       teller->scenario->volumes[i]->label.shown,
                       report_time(unhealthy_ns(mirror), figure),
                       mirror->health != POOL_HEALTHY ? ", and still did when the run ended" : "");
            teller_say_as(teller, &text,
                          (struct sentence_traits){.harm = mirror->health != POOL_HEALTHY
                                                               ? HARM_UNPROTECTED
                                                               : HARM_NONE});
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
                                  offline_ns(mirror)};
        if (scenario->volumes[i]->copies == QUANTITY_ABSENT) {
            continue;
        }
        if (table == NULL) {
            table = report_table_new("llrrrrr");
            for (size_t k = 0; k < sizeof headings / sizeof *headings; k++) {
                report_cell(table, "%s", headings[k]);
            }
            report_row(table, NULL);
        }
        report_cell(table, "%s", scenario->volumes[i]->label.shown);
        report_cell(table, "%s", judge_mirror_health(page->result->judge, i));
        report_cell(table, "%d", (int)scenario->volumes[i]->copies);
        for (size_t k = 0; k < sizeof times / sizeof *times; k++) {
            report_cell(table, "%s", times[k] > 0 ? report_time(times[k], figure) : "-");
        }
        report_cell(table, "%s", report_size(mirror->repaired_bytes, figure));
        report_row(table, NULL);
        if (mirror->repaired_bytes > 0 && note.length == 0) {
            report_add(&note, "Note: the times of repairs are not validated. They follow from the "
                              "pool's `region`, for which no figure is published.");
        }
    }
    page->table(page, table);
    page->paragraph(page, &note);
}

const struct report_section report_section_mirrors = {
    .title = "Mirrors", .tell = tell, .show = show};
