/* report/report_since.c - what differs from the JSON report of an earlier run.
 *
 * Both runs are read as JSON by the same code. Parts are matched by their names. Only `window`
 * is missing in the reports of older versions, and what cannot be compared is named. */
#include "base/json_output.h"
#include "checks/verdict/caveat.h"
#include "report/earlier_report.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "sim/basics.h"

#include <string.h>

/* Two times count as equal if they differ by less than a second, or by less than this part. */
#define TIME_TOLERANCE_DIVISOR 100

enum side { BEFORE, NOW, SIDES };
enum form { AS_WORD, AS_COUNT, AS_TIME, AS_SIZE };

struct comparison {
    json_t *documents[SIDES];
    json_t *rows; /* objects with `row_fields` */
};

struct figure {
    const char *key, *title;
    enum form form;
};

static const struct report_field row_fields[] = {
    {"what", FIELD_TEXT, .meaning = "What differs."},
    {"before", FIELD_TEXT, .meaning = "Its value in the earlier run, in words."},
    {"now", FIELD_TEXT, .meaning = "Its value in this run."},
    {0},
};

/* ---- values ---- */

static const char *text_at(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static json_t *member(const struct comparison *both, enum side side, const char *key)
{
    return json_object_get(both->documents[side], key);
}

static json_t *metric(const struct comparison *both, enum side side, const char *part,
                      const char *property)
{
    struct report_text key = {0};
    report_add(&key, "%s.%s", part, property);
    return json_object_get(member(both, side, "metrics"), key.bytes);
}

/* Returns a value as a number, or a negative number if it is none. */
static int64_t number_of(const json_t *value)
{
    return json_is_integer(value) ? json_integer_value(value) : -1;
}

static const char *words_of(const json_t *value, enum form form, char out[REPORT_FIGURE_BYTES])
{
    const int64_t number = number_of(value);
    if (number < 0) {
        return json_is_string(value) ? json_string_value(value) : "-";
    }
    if (form == AS_TIME) {
        return number > 0 ? report_time(number, out) : "none";
    }
    return form == AS_SIZE ? report_size((uint64_t)number, out)
                           : report_count((uint64_t)number, out);
}

static void add_row(struct comparison *both, const char *subject, const char *title,
                    const char *before, const char *now)
{
    struct report_text what = {0};
    report_add(&what, "%s: %s", subject, title);
    if (strcmp(before, now) != 0) {
        json_array_append_new(
            both->rows, json_pack("{s:o, s:o, s:o}", "what", json_output_text(what.bytes), "before",
                                  json_output_text(before), "now", json_output_text(now)));
    }
}

static void compare(struct comparison *both, const char *subject, struct figure figure,
                    const json_t *before, const json_t *now)
{
    char words[SIDES][REPORT_FIGURE_BYTES];
    const int64_t less = min_i64(number_of(before), number_of(now));
    const int64_t more = max_i64(number_of(before), number_of(now));
    if (figure.form != AS_TIME || less < 0 ||
        more - less >= max_i64(SIM_S, less / TIME_TOLERANCE_DIVISOR)) {
        add_row(both, subject, figure.title, words_of(before, figure.form, words[BEFORE]),
                words_of(now, figure.form, words[NOW]));
    }
}

/* ---- the window ---- */

static bool is_in_both_windows(const struct comparison *both, const char *key)
{
    return json_object_get(member(both, BEFORE, "window"), key) != NULL &&
           json_object_get(member(both, NOW, "window"), key) != NULL;
}

/* Returns whether the list has an entry with the same name and text. */
static bool has_entry(const json_t *list, const json_t *entry)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *other = json_array_get(list, i);
        if (strcmp(text_at(other, "name"), text_at(entry, "name")) == 0 &&
            strcmp(text_at(other, "text"), text_at(entry, "text")) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds the entries of a list of the window that only this side has, each once. */
static void add_entries(struct comparison *both, enum side side, const char *key, const char *title)
{
    const json_t *own = json_object_get(member(both, side, "window"), key);
    const json_t *other = json_object_get(member(both, side == NOW ? BEFORE : NOW, "window"), key);
    json_t *told = json_array();
    for (size_t i = 0; other != NULL && i < json_array_size(own); i++) {
        json_t *entry = json_array_get(own, i);
        const char *texts[SIDES] = {"-", "-"};
        texts[side] = text_at(entry, "text");
        if (!has_entry(other, entry) && !has_entry(told, entry)) {
            add_row(both, text_at(entry, "name"), title, texts[BEFORE], texts[NOW]);
            json_array_append(told, entry);
        }
    }
    json_decref(told);
}

static void compare_windows(struct comparison *both)
{
    static const struct figure figures[] = {{"start", "start", AS_WORD},
                                            {"length_ns", "length", AS_TIME},
                                            {"at_risk_ns", "time at risk", AS_TIME}};
    const json_t *before = member(both, BEFORE, "window");
    const json_t *now = member(both, NOW, "window");
    for (size_t i = 0; i < ARRAY_LENGTH(figures); i++) {
        const char *key = figures[i].key;
        if (is_in_both_windows(both, key)) {
            compare(both, "the window", figures[i], json_object_get(before, key),
                    json_object_get(now, key));
        }
    }
    if (is_in_both_windows(both, "end")) {
        add_row(both, "the window", "over when the run ends",
                *text_at(before, "end") != '\0' ? "yes" : "no",
                *text_at(now, "end") != '\0' ? "yes" : "no");
    }
    for (enum side side = BEFORE; side < SIDES; side++) {
        add_entries(both, side, "down", "down");
        add_entries(both, side, "blockers", "blocker");
        add_entries(both, side, "risks", "risk");
    }
}

/* ---- orders, nodes and VMs ---- */

static const struct figure order_figures[] = {{"outcome", "outcome", AS_WORD},
                                              {"duration_ns", "duration", AS_TIME},
                                              {"patched", "nodes patched", AS_COUNT},
                                              {"moved", "migrations", AS_COUNT},
                                              {0}};
static const struct figure node_figures[] = {
    {"memory_bytes", "memory", AS_SIZE}, {"state", "state at the end", AS_WORD}, {0}};
static const struct figure vm_figures[] = {
    {"memory_bytes", "memory", AS_SIZE},
    {"longest-pause_ns", "longest downtime", AS_TIME},
    {"restarts", "restarts", AS_COUNT},
    {"io.longest-stall_ns", "longest wait for its disks", AS_TIME},
    {"io.failed", "failed disk requests", AS_COUNT},
    {"state", "state at the end", AS_WORD},
    {"node", "node at the end", AS_WORD},
    {0}};

/* Returns a new object that maps the names of a side's parts to what they are. */
typedef json_t *part_lister(const struct comparison *both, enum side side);

/* Lists the orders that have ended, without the single migrations of drains and returns. */
static json_t *list_orders(const struct comparison *both, enum side side)
{
    const json_t *orders = member(both, side, "orders");
    json_t *names = json_object();
    for (size_t i = 0; i < json_array_size(orders); i++) {
        const char *name = text_at(json_array_get(orders, i), "order");
        bool is_step = false;
        for (const char *dash = strchr(name, '-'); dash != NULL; dash = strchr(dash + 1, '-')) {
            struct report_text drain = {0};
            report_add(&drain, "%.*s", (int)(dash - name), name);
            is_step |= metric(both, side, drain.bytes, "moved") != NULL &&
                       metric(both, side, dash + 1, "memory_bytes") != NULL;
        }
        if (!is_step) {
            json_object_set_new(names, name,
                                json_string(text_at(json_array_get(orders, i), "action")));
        }
    }
    return names;
}

static json_t *list_machines(const struct comparison *both, enum side side, bool lists_vms)
{
    json_t *metrics = member(both, side, "metrics");
    json_t *names = json_object();
    for (void *at = json_object_iter(metrics); at != NULL;
         at = json_object_iter_next(metrics, at)) {
        const char *key = json_object_iter_key(at);
        const size_t dot = strcspn(key, ".");
        if (strcmp(key + dot, ".memory_bytes") != 0) {
            continue;
        }
        struct report_text name = {0};
        report_add(&name, "%.*s", (int)dot, key);
        if ((metric(both, side, name.bytes, "longest-pause_ns") != NULL) == lists_vms) {
            json_object_set_new(names, name.bytes, json_string(lists_vms ? "VM" : "host"));
        }
    }
    return names;
}

static json_t *list_nodes(const struct comparison *both, enum side side)
{
    return list_machines(both, side, false);
}

static json_t *list_vms(const struct comparison *both, enum side side)
{
    return list_machines(both, side, true);
}

/* Adds the row of a part that only this side has, with its first figure, and its second if that is
 * a time of a second or more. */
static void add_single(struct comparison *both, enum side side, const char *name, const char *kind,
                       const struct figure *figures)
{
    const json_t *second = metric(both, side, name, figures[1].key);
    const char *texts[SIDES] = {"-", "-"};
    struct report_text text = {0};
    char words[REPORT_FIGURE_BYTES];
    report_add(&text, "%s, %s", kind,
               words_of(metric(both, side, name, figures->key), figures->form, words));
    if (figures[1].form == AS_TIME && number_of(second) >= SIM_S) {
        report_add(&text, ", %s %s", figures[1].title, words_of(second, AS_TIME, words));
    }
    texts[side] = text.bytes;
    const bool has_begun = metric(both, side == NOW ? BEFORE : NOW, name, "start_ns") != NULL &&
                           metric(both, side == NOW ? BEFORE : NOW, name, "end_ns") == NULL;
    if (has_begun) {
        texts[side == NOW ? BEFORE : NOW] = "not finished";
        add_row(both, name, figures->title, texts[BEFORE], texts[NOW]);
    } else {
        add_row(both, name, side == NOW ? "new" : "gone", texts[BEFORE], texts[NOW]);
    }
}

static void compare_parts(struct comparison *both, part_lister *list, const struct figure *figures)
{
    json_t *names[SIDES] = {list(both, BEFORE), list(both, NOW)};
    for (enum side side = BEFORE; side < SIDES; side++) {
        for (void *at = json_object_iter(names[side]); at != NULL;
             at = json_object_iter_next(names[side], at)) {
            const char *name = json_object_iter_key(at);
            if (strcmp(text_at(names[BEFORE], name), text_at(names[NOW], name)) != 0) {
                add_single(both, side, name, text_at(names[side], name), figures);
                continue;
            }
            for (const struct figure *figure = figures; side == NOW && figure->key != NULL;
                 figure++) {
                compare(both, name, *figure, metric(both, BEFORE, name, figure->key),
                        metric(both, NOW, name, figure->key));
            }
        }
    }
    json_decref(names[BEFORE]);
    json_decref(names[NOW]);
}

/* Returns the sum of the lengths of a VM's entries in a list, as a new value. `key` has their VM. */
static json_t *total_length(const json_t *list, const char *key, const char *vm)
{
    int64_t sum = 0;
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *entry = json_array_get(list, i);
        if (strcmp(text_at(entry, key), vm) == 0) {
            sum += min_i64(max_i64(number_of(json_object_get(entry, "length_ns")), 0),
                           INT64_MAX - sum);
        }
    }
    return json_integer(sum);
}

static void compare_totals(struct comparison *both, const char *vm, struct figure figure,
                           const json_t *before, const json_t *now)
{
    json_t *totals[SIDES] = {total_length(before, figure.key, vm),
                             total_length(now, figure.key, vm)};
    compare(both, vm, figure, totals[BEFORE], totals[NOW]);
    json_decref(totals[BEFORE]);
    json_decref(totals[NOW]);
}

/* Compares the harm to a VM that its longest downtime and wait do not show. */
static void compare_harm(struct comparison *both, const char *vm)
{
    static const struct figure figures[] = {
        {"away-total_ns", "all downtimes", AS_TIME},
        {"ledger.missing", "lost records", AS_COUNT},
        {"ledger.damaged", "damaged records", AS_COUNT},
        {"replica.state", "state of its replica", AS_WORD},
        {"replica.lost_ns", "writes lost in a failover", AS_TIME}};
    for (size_t i = 0; i < ARRAY_LENGTH(figures); i++) {
        const json_t *before = metric(both, BEFORE, vm, figures[i].key);
        if (before != NULL) {
            compare(both, vm, figures[i], before, metric(both, NOW, vm, figures[i].key));
        }
    }

    compare_totals(both, vm, (struct figure){"vm", "all gaps in its networks", AS_TIME},
                   member(both, BEFORE, "gaps"), member(both, NOW, "gaps"));
    if (is_in_both_windows(both, "down")) {
        compare_totals(both, vm,
                       (struct figure){"name", "all interruptions in the window", AS_TIME},
                       json_object_get(member(both, BEFORE, "window"), "down"),
                       json_object_get(member(both, NOW, "window"), "down"));
    }
}

/* Adds the caveats about something left out that the earlier run did not have in the same words. */
static void add_new_omissions(struct comparison *both, const struct verdict_list *results)
{
    const json_t *earlier = member(both, BEFORE, "results");
    for (uint32_t i = 0; i < results->count; i++) {
        const struct verdict_result *each = &results->items[i];
        if (each->kind != VERDICT_CAVEAT || caveat_kind_of(each->name) != CAVEAT_LEFT_OUT) {
            continue;
        }
        const char *before = "-";
        for (size_t k = 0; k < json_array_size(earlier); k++) {
            const json_t *other = json_array_get(earlier, k);
            if (strcmp(text_at(other, "name"), each->name) == 0) {
                before = text_at(other, "reason");
            }
        }
        add_row(both, "the run", "caveat", before, each->reason);
    }
}

/* ---- the section ---- */

static struct comparison open_comparison(const struct run_result *result)
{
    struct comparison both = {{result->earlier->document, report_json_figures(result)},
                              json_array()};
    const char *verdict;
    if (result->verdict == RUN_UNKNOWN) {
        verdict = "unknown";
    } else {
        verdict = report_truth_word(result->verdict == RUN_PASS ? TRUTH_TRUE : TRUTH_FALSE);
    }
    add_row(&both, "the run", "verdict", text_at(both.documents[BEFORE], "verdict"), verdict);
    compare_windows(&both);
    if (member(&both, BEFORE, "orders") != NULL) {
        compare_parts(&both, list_orders, order_figures);
    }
    compare_parts(&both, list_nodes, node_figures);
    compare_parts(&both, list_vms, vm_figures);
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const char *vm =
            scenario_part_name(result->scenario, (struct scenario_part){SCENARIO_VM, i});
        if (metric(&both, BEFORE, vm, "memory_bytes") != NULL) {
            compare_harm(&both, vm);
        }
    }
    add_new_omissions(&both, &result->results);
    return both;
}

static void close_comparison(struct comparison *both)
{
    json_decref(both->documents[NOW]);
    json_decref(both->rows);
}

/* Says what was compared, and what limits the comparison. */
static struct report_text introduction(const struct comparison *both,
                                       const struct run_result *result)
{
    const json_t *earlier = both->documents[BEFORE];
    struct report_text text = {0};
    report_add(&text, "%s from %s.",
               json_array_size(both->rows) > 0 ? "This differs"
                                               : "No figure of the orders, hosts and VMs differs",
               result->earlier->path);
    report_add(&text, " Times within a second or 1%% count as equal.");

    if (strcmp(text_at(earlier, "name"), result->scenario->name) != 0) {
        report_add(&text, " That report is of another scenario, '%.200s'.",
                   text_at(earlier, "name"));
    }
    if (strcmp(text_at(earlier, "orrery"), result->version) != 0) {
        report_add(&text, " Orrery %.40s wrote it, so the model may differ too.",
                   text_at(earlier, "orrery"));
    }
    if (member(both, BEFORE, "scaled") != NULL) {
        report_add(&text, " Its figures are estimates of a scaled run.");
    }

    if (member(both, BEFORE, "orders") == NULL) {
        report_add(&text, " It lists no orders, so those are not compared.");
    }
    if (member(both, NOW, "window") != NULL && !is_in_both_windows(both, "risks")) {
        report_add(&text, "%s",
                   member(both, BEFORE, "window") == NULL
                       ? " It does not describe a window, so blockers and risks are not compared."
                       : " Risks are compared only if both runs have `--html`.");
    }
    return text;
}

static void show(struct report_page *page)
{
    if (page->result->earlier == NULL) {
        return;
    }
    struct comparison both = open_comparison(page->result);
    const struct report_text text = introduction(&both, page->result);
    const size_t count = json_array_size(both.rows);
    struct report_table *table = count > 0 ? report_table_new("lll") : NULL;
    for (size_t row = 0; table != NULL && row <= count; row++) {
        for (const struct report_field *field = row_fields; field->name != NULL; field++) {
            report_cell(table, "%s",
                        row == 0 ? field->name
                                 : text_at(json_array_get(both.rows, row - 1), field->name));
        }
        report_row(table, NULL);
    }
    page->paragraph(page, &text);
    page->table(page, table);
    close_comparison(&both);
}

static const struct report_field fields[] = {
    {"since", FIELD_OBJECTS, "With `--since`: what differs from the earlier run.", row_fields,
     true},
    {0},
};

static void json(json_t *document, const struct run_result *result)
{
    if (result->earlier != NULL) {
        struct comparison both = open_comparison(result);
        json_object_set(document, "since", both.rows);
        close_comparison(&both);
    }
}

const struct report_section report_section_since = {.title = "What differs from last time",
                                                    .leads = true,
                                                    .show = show,
                                                    .json = json,
                                                    .fields = fields};
