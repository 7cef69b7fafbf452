/* report/cluster/report_sharing.c - the report's section on shared and teamed NICs. */
#include "checks/judge/network/judge_sharing.h"
#include "language/hosts/scenario_networks.h"
#include "report/sections.h"
#include "sim/basics.h"

/* A traffic class that competed for a NIC for less time than this gets no row. */
#define SHOWN_NS_MIN (100 * SIM_MS)

/* Reports each link that failed over to the rest of its team. */
static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->link_count; i++) {
        const struct judge_sharing *sharing = judge_sharing(teller->judge, i);
        if (sharing->failovers == 0) {
            continue;
        }
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add_subject(&text, teller->scenario->links[i].name);
        report_add(&text, " failed over to the rest of its team at %s",
                   report_when(teller->result, sharing->first_failover, figure));
        if (sharing->failovers > 1) {
            report_add(&text, ", and %s",
                       report_plural(sharing->failovers - 1, "more time", "more times", figure));
        }
        teller_say(teller, &text);
    }
}

static struct report_table *new_table(void)
{
    static const char *const headings[] = {"shared NIC", "class",     "for",
                                           "share",      "bandwidth", "at its maximum"};
    struct report_table *table = report_table_new("llrrrr");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    return table;
}

static void add_row(struct report_table *table, const char *link, const char *traffic,
                    const struct judge_share *share)
{
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", link);
    report_cell(table, "%s", traffic);
    report_cell(table, "%s", report_time(share->time_ns, figure));
    report_cell(table, "%u%%",
                (unsigned)(report_percent(2 * share->bytes, share->all_bytes) + 1) / 2);
    report_cell(table, "%s", report_rate(report_bps(share->bytes, share->time_ns), figure));
    report_cell(table, "%s", share->capped_ns > 0 ? report_rate(share->maximum_bps, figure) : "-");
    report_row(table, NULL);
}

/* Shows a table of the bandwidth that each traffic class got on each shared NIC. */
static void show(struct report_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    struct report_table *table = NULL;
    uint32_t rows = 0;
    for (uint32_t link = 0; link < scenario->link_count; link++) {
        for (uint32_t i = 0; i < QOS_CLASSES; i++) {
            const struct judge_share *share = &judge_sharing(page->result->judge, link)->classes[i];
            if (share->time_ns >= SHOWN_NS_MIN && rows++ < page->rows_max) {
                if (table == NULL) {
                    table = new_table();
                }
                add_row(table, scenario->links[link].name, qos_class_names[i], share);
            }
        }
    }
    if (table != NULL && rows > page->rows_max) {
        report_cell(table, "... %u more", (unsigned)(rows - page->rows_max));
        report_row(table, NULL);
    }
    page->table(page, table);
}

const struct report_section report_section_sharing = {
    .title = "Shared NICs", .tell = tell, .show = show};
