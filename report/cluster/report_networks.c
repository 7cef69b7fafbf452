/* report/cluster/report_networks.c - the report's section on which network carried what. */
#include "checks/judge/network/judge_carried.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/timeline/scenario_timeline.h"
#include "nic/frame.h"
#include "report/report_private.h"
#include "report/sections.h"

#include <jansson.h>

static uint32_t row_count(const struct scenario *scenario)
{
    return scenario->cluster_count + scenario->line_count > 0
               ? scenario->network_count + scenario->line_count
               : 0;
}

static struct scenario_part part_of_row(const struct scenario *scenario, uint32_t row)
{
    return row < scenario->network_count
               ? (struct scenario_part){SCENARIO_NETWORK, row}
               : (struct scenario_part){SCENARIO_LINE, row - scenario->network_count};
}

/* Returns the heading of the column for the HTTP port, which replication shares with web
 * traffic. */
static const char *http_heading(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if ((item->kind == SCENARIO_REQUEST && item->action.request.port == PORT_REPLICA) ||
            (item->kind == SCENARIO_BULK && item->action.bulk.port == PORT_REPLICA)) {
            return scenario->standby_count > 0 ? "replication, web" : "web";
        }
    }
    return scenario->standby_count > 0 ? "replication" : "web";
}

/* Returns a mask of the kinds of traffic that any network or line carried. */
static uint32_t kinds_carried(const struct run_result *result)
{
    uint32_t kinds = 0;
    for (uint32_t row = 0; row < row_count(result->scenario); row++) {
        for (enum carried_kind kind = 0; kind < CARRIED_KINDS; kind++) {
            kinds |= (uint32_t)(judge_carried(result->judge, part_of_row(result->scenario, row),
                                              kind) > 0)
                     << kind;
        }
    }
    return kinds;
}

/* Adds the row of a network or line, with its rate and the bytes that it carried of each kind of
 * traffic in the bit set `kinds`. */
static void add_row(struct report_table *table, const struct run_result *result, uint32_t row,
                    uint32_t kinds)
{
    const struct scenario *scenario = result->scenario;
    struct scenario_part part = part_of_row(scenario, row);
    char figure[REPORT_FIGURE_BYTES];
    int64_t rate_bps = part.kind == SCENARIO_LINE ? scenario->lines[part.index].rate_bps
                                                  : scenario->networks[part.index].rate_bps;
    report_cell(table, "%s", part_shown(scenario, part));
    report_cell(table, "%s", quantity_print(QUANTITY_RATE, rate_bps, figure));
    for (enum carried_kind kind = 0; kind < CARRIED_KINDS; kind++) {
        uint64_t bytes = judge_carried(result->judge, part, kind);
        if ((kinds >> kind & 1) != 0) {
            report_cell(table, "%s", bytes > 0 ? report_size(bytes, figure) : "-");
        }
    }
    report_row(table, NULL);
}

static void show(struct report_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    const char *const headings[CARRIED_KINDS] = {"migration", "storage", "cluster",
                                                 http_heading(scenario), "other"};
    static const char alignments[CARRIED_KINDS + 1][CARRIED_KINDS + 3] = {
        "lr", "lrr", "lrrr", "lrrrr", "lrrrrr", "lrrrrrr"};
    uint32_t kinds = kinds_carried(page->result), rows = row_count(scenario);
    if (rows < 2 || kinds == 0) {
        return;
    }
    struct report_table *table = report_table_new(alignments[__builtin_popcount(kinds)]);
    report_cell(table, "carried by");
    report_cell(table, "rate");
    for (uint32_t kind = 0; kind < CARRIED_KINDS; kind++) {
        if ((kinds >> kind & 1) != 0) {
            report_cell(table, "%s", headings[kind]);
        }
    }
    report_row(table, NULL);
    for (uint32_t row = 0; row < rows && row < 2 * page->rows_max; row++) {
        add_row(table, page->result, row, kinds);
    }
    if (rows > 2 * page->rows_max) {
        report_cell(table, "... %u more", rows - 2 * page->rows_max);
        report_row(table, NULL);
    }
    page->table(page, table);
}

static const struct report_field row_fields[] = {
    {"migration_bytes", FIELD_INTEGER, "Frames of migrations.", NULL, false},
    {"storage_bytes", FIELD_INTEGER, "Frames of iSCSI, SMB, NFS and redirected I/O.", NULL, false},
    {"cluster_bytes", FIELD_INTEGER, "Heartbeats and the cluster database.", NULL, false},
    {"http_bytes", FIELD_INTEGER, "TCP port 80: replication, and requests to that port.", NULL,
     false},
    {"other_bytes", FIELD_INTEGER, "All other frames.", NULL, false},
    {"name", FIELD_TEXT, "The network or line.", NULL, false},
    {0},
};

static const struct report_field fields[] = {
    {"carried", FIELD_OBJECTS,
     "What each network and line carried; only in a run with a cluster or a line.", row_fields,
     true},
    {0},
};

static void add_json(json_t *document, const struct run_result *result)
{
    json_t *rows = json_array();
    for (uint32_t row = 0; row < row_count(result->scenario); row++) {
        struct scenario_part part = part_of_row(result->scenario, row);
        json_t *object = json_pack("{s:s}", "name", scenario_part_name(result->scenario, part));
        for (enum carried_kind kind = 0; kind < CARRIED_KINDS; kind++) {
            json_object_set_new(object, row_fields[kind].name,
                                json_integer((json_int_t)judge_carried(result->judge, part, kind)));
        }
        json_array_append_new(rows, object);
    }
    if (json_array_size(rows) > 0) {
        json_object_set(document, "carried", rows);
    }
    json_decref(rows);
}

/* Returns whether the run is about migrations, whose choice of network the table shows. */
static bool concerns(const struct run_result *result)
{
    return report_migration_count(result) > 0 && report_outage_count(result) == 0;
}

const struct report_section report_section_networks = {
    .title = "Networks", .show = show, .concerns = concerns, .json = add_json, .fields = fields};
