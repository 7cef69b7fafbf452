#include "search/fuzz/fuzz_profile.h"

#include "base/report_text.h"
#include "base/terminal.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

#define ROWS_SHOWN 5U

void fuzz_profile_note_plan(struct fuzz_subject *subject, const struct trial *trial)
{
    if (trial->profile != NULL && trial->profile[0] != '\0') {
        json_t *object = json_loads(trial->profile, 0, NULL);
        const bool is_valid = guest_profile_add(&subject->profile, object);
        SIM_ASSERT(is_valid);
        json_decref(object);
    }
}

static uint64_t total_ns(const struct profile_table *table)
{
    uint64_t total = 0;
    for (uint32_t i = 0; i < table->count; i++) {
        total += table->rows[i].busy_ns;
        total = min_u64(total, INT64_MAX);
    }
    return total;
}

/* Prints the first rows of a table, as far as they have at least 1 %. */
static void print_table(const struct profile_table *table, const char *title, FILE *out)
{
    char figure[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < table->count && i < ROWS_SHOWN; i++) {
        const struct profile_row *row = &table->rows[i];
        const uint64_t percent = report_percent(row->busy_ns, total_ns(table));
        if (percent == 0) {
            return;
        }

        terminal_print(out, "        %-10s %3" PRIu64 "%%  %s", i == 0 ? title : "", percent,
                       row->name);
        if (row->service[0] != '\0' && strcmp(row->service, row->name) != 0) {
            terminal_print(out, " (%s)", row->service);
        }
        if (row->starts > 0) {
            fprintf(out, ", %s", report_plural(row->starts, "start", "starts", figure));
        }
        if (row->forks > 0) {
            fprintf(out, ", %s", report_plural(row->forks, "fork", "forks", figure));
        }
        fputc('\n', out);
    }
}

void fuzz_profile_print(const struct fuzz_subject *subject, FILE *out)
{
    const struct guest_profile *profile = &subject->profile;
    char first[REPORT_FIGURE_BYTES], second[REPORT_FIGURE_BYTES];
    if (profile->programs.count == 0) {
        return;
    }

    fprintf(out, "      where the CPU time went: the guests of %s worked for %s\n",
            report_plural(profile->plans, "plan", "plans", first),
            report_time((sim_time)total_ns(&profile->programs), second));
    print_table(&profile->programs, "by program", out);
    print_table(&profile->files, "by file", out);
    if (profile->operations > 0 && profile->connections > 0) {
        fprintf(out, "        the clients began %s for %s\n",
                report_plural(profile->connections, "TCP connection", "TCP connections", first),
                report_plural(profile->operations, "operation", "operations", second));
    }
}
