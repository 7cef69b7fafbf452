/* Tests the end of a scripted session: the run settles after the last order, and all outputs
 * give the same verdict. */
#include "tests/tools/session/rig.h"

#include <criterion/criterion.h>
#include <string.h>
#include <unistd.h>

#define CALM "timeline=[{at: 0s, power: {machine: desk, do: power-on}}]"

static const struct {
    const char *item;
    const char *over; /* A condition that must hold once the run has settled. */
} last_orders[] = {
    {"'drain':'node1'", "drain1.end"},
    {"'shut-down':{'machine':'node1','for':'3min'},'at':'2min'", "shut-down1.end > 5min"},
    {"'power':{'machine':'node1','do':'crash'}",
     "node1.membership == down and db.state == running"},
    {"'replicate':{'vm':'db','do':'resync'}", "db.replica.state == replicating"},
    {"'ping':{'from':'desk','to':'db'}", "ping1.sent < 100"},
};

Test(ending, the_last_order_has_its_effects)
{
    for (size_t i = 0; i < sizeof last_orders / sizeof *last_orders; i++) {
        char params[256];
        struct rig rig;
        rig_open(&rig, CALM, false);
        (void)rig_result(&rig, "run", "'to':'10s'", "stopped");
        snprintf(params, sizeof params, "'item':{%s}", last_orders[i].item);
        (void)rig_result(&rig, "do", params, "name");
        cr_expect_str_eq(rig_text(&rig, "settle", "", "stopped"), "settled", "%s", params);
        snprintf(params, sizeof params, "'until':'%s','limit':'0s'", last_orders[i].over);
        cr_expect_str_eq(rig_text(&rig, "run", params, "stopped"), "condition", "%s", params);
        rig_close(&rig);
    }
}

Test(ending, no_time_passes_without_an_order_and_the_limit_names_what_is_open)
{
    struct rig rig;
    rig_open(&rig, NULL, false);
    cr_expect(json_integer_value(rig_result(&rig, "settle", "", "now_ns")) == 0);
    (void)rig_result(&rig, "do", "'item':{'drain':'node1','at':'1h','as':'late'}", "name");
    cr_expect_str_eq(rig_text(&rig, "settle", "'limit':'5s'", "open"), "late had not ended");
    rig_close(&rig);
}

Test(ending, an_outage_that_lasts_outlasts_the_expectations)
{
    struct rig rig;
    rig_open(&rig, "expect=[web1.away < 12min]", false);
    (void)rig_result(&rig, "run", "'to':'20s'", "stopped");
    (void)rig_result(&rig, "do", "'item':{'fault':{'machine':'node*','crash':true}}", "name");
    cr_expect_str_eq(rig_text(&rig, "settle", "", "stopped"), "settled");
    cr_expect(json_integer_value(rig_result(&rig, "finish", "", "status")) == 1);
    rig_close(&rig);
}

#define NEEDS "'needs':['a.ps1:2: no <colours>']"

static const struct {
    const char *set, *params;
    int status;
    const char *headline, *verdict, *counts;
} endings[] = {
    {NULL, "'status':0", 0, "PASS  ", "pass", "tests=\"2\" failures=\"0\" errors=\"0\""},
    {NULL, "'status':3,'error':'no'", 3, "FAIL  a.ps1 ended with exit status 3: no", "fail",
     "tests=\"2\" failures=\"2\" errors=\"0\""},
    {NULL, NEEDS, 4, "UNKNOWN  a.ps1:2: no <colours>", "unknown",
     "tests=\"3\" failures=\"0\" errors=\"2\""},
    {NULL, "'status':1," NEEDS, 4, "UNKNOWN  a.ps1:2", "unknown",
     "tests=\"3\" failures=\"0\" errors=\"3\""},
    {"expect=[db.memory < 1MiB]", "'status':7," NEEDS, 1, "FAIL  ", "fail",
     "tests=\"3\" failures=\"1\" errors=\"2\""},
};

static void read_and_remove(const char *path, char *text, size_t capacity)
{
    FILE *file = fopen(path, "re");
    cr_assert(file != NULL);
    text[fread(text, 1, capacity - 1, file)] = '\0';
    cr_assert(fclose(file) == 0 && unlink(path) == 0);
}

Test(ending, headline_status_json_and_junit_agree)
{
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
        char json[] = "/tmp/orrery-ending-XXXXXX";
        char junit[] = "/tmp/orrery-ending-XXXXXX";
        char text[8192];
        struct rig rig;

        cr_assert(close(mkstemp(json)) == 0 && close(mkstemp(junit)) == 0);
        rig_open(&rig, endings[i].set, false);
        rig.server.files = (struct outcome_files){.json = json, .junit = junit};
        (void)rig_result(&rig, "run", "'to':'20s'", "stopped");
        snprintf(text, sizeof text, "'script':'a.ps1',%s", endings[i].params);

        const json_t *result = json_object_get(rig_ask(&rig, "finish", text), "result");
        const char *report = json_string_value(json_object_get(result, "report"));
        bool has_need = strstr(endings[i].params, NEEDS) != NULL;
        cr_expect(json_integer_value(json_object_get(result, "status")) == endings[i].status, "%zu",
                  i);
        cr_expect(strstr(report, endings[i].headline) == report, "%s", report);
        cr_expect((strstr(report, "no <colours>") != NULL) == has_need, "%s", report);

        json_t *document = json_load_file(json, 0, NULL);
        const json_t *needs = json_object_get(json_object_get(document, "script"), "needs");
        cr_expect_str_eq(json_string_value(json_object_get(document, "verdict")),
                         endings[i].verdict);
        cr_expect(json_array_size(needs) == has_need, "%zu", i);
        json_decref(document);

        read_and_remove(junit, text, sizeof text);
        cr_expect(strstr(text, endings[i].counts) != NULL, "%s", text);
        cr_assert(unlink(json) == 0);
        rig_close(&rig);
    }
}
