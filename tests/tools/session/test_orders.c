/* Checks with random sessions that orders applied in place, orders applied by replay, and the
 * saved scenario all give the same run. */
#include "language/scenario_load.h"
#include "language/timeline/action.h"
#include "testbed/run/control_run.h"
#include "tests/lib/dice.h"
#include "tests/tools/session/rig.h"

#include <criterion/criterion.h>
#include <string.h>
#include <unistd.h>

#define COUNT(array) ((uint32_t)(sizeof(array) / sizeof *(array)))

/* The orders to draw from, in which # stands for a node's number. The loader refuses some of
 * them at first, such as a `return` before any drain. */
static const char *const orders[] = {
    "'drain':'node#'",
    "'drain':{'node':'node#','method':'quick'}",
    "'return':'drain1'",
    "'live-migrate':{'vm':'db','to':'node#'}",
    "'live-migrate':{'vm':'web1..web2','to':'node#'},'as':'both#a1..both#a2'",
    "'quick-migrate':{'vm':'web1','to':'node#'}",
    "'cancel':'live-migrate1'",
    "'fault':{'machine':'node#','crash':true,'for':'4s'}",
    "'fault':{'machine':'node#','freeze':true,'for':'1s'},'as':'A#'",
    "'fault':{'machine':'array','fail-over':true}",
    "'fault':{'link':'node#/lan','down':true}",
    "'fault':{'link':'node#/*','loss':'5%','for':'1s'},'every':'1s','times':3",
    "'fault':{'link':'node#/lan','down':true,'frames':'tcp','nth':3}",
    "'fault':{'between':'node1','and':['node2','node3'],'partition':true,'for':'2s'}",
    "'fault':{'disk':'array/disk1','latency':'20ms','for':'2s'},'at':'20s'",
    "'fault':{'switch':'lan','forget':true},'when':'web2.restarts > 0'",
    "'stop':'fault1'",
    "'power':{'machine':'node#','do':'reboot'}",
    "'power':{'machine':'node#','do':'power-on'}",
    "'power':{'machine':'web2','do':'power-off'}",
    "'power':{'machine':'web2','do':'power-on'}",
    "'shut-down':{'machine':'node#','for':'2s'}",
    "'restart':'web1'",
    "'force-resume':{'vm':'db','node':'node#'}",
    "'evict':'node#'",
    "'join':'node#'",
    "'force-quorum':'node#'",
    "'move-volume':{'volume':'office/Volume1','to':'node#'}",
    "'redirect':{'volume':'office/Volume1','enable':true}",
    "'maintenance':{'volume':'office/Volume1','for':'1s'}",
    "'backup':{'volume':'office/Volume1'}",
    "'put-file':{'volume':'office/Volume1','path':'$a/b#.iso','size':'1MiB'}",
    "'rename-file':{'volume':'office/Volume1','path':'$a/b#.iso','to':'c.iso'}",
    "'delete-file':{'volume':'office/Volume1','path':'c.iso'}",
    "'extend-volume':'office/Volume1'",
    "'fail-over':{'vm':'db','to':'replica','how':'planned'}",
    "'fail-over':{'vm':'db','to':'replica','how':'test'}",
    "'replicate':{'vm':'db','do':'reverse'}",
    "'unbind':{'link':'node#/storage','use':'migration'}",
    "'bind':{'link':'node#/storage','use':'migration'}",
    "'set-memory':{'vm':'cache','minimum':'12MiB'}",
    "'set-memory':{'vm':'cache','maximum':'64MiB'}",
    "'configure':{'part':'web1','set':{'failover.possible-owners':['node1','node#']}}",
    "'configure':{'part':'office','set':{'heartbeat.threshold':'1#'}}",
    "'demand':{'vm':'cache','size':'20MiB'}",
    "'ping':{'from':'desk','to':'db','every':'200ms'}",
    "'request':{'from':'desk','to':'web1','every':'500ms'}",
    "'video':{'from':'web2','to':'desk','rate':'100kbit/s','for':'2s'}",
    "'tcp-bulk':{'from':'node#','to':'desk','bytes':'1MiB'}",
    "'snapshot':'db'",
    "'add-disk':{'vm':'db','size':'16MiB'}",
};

static const struct {
    const char *method, *params;
} waits[] = {
    {"run", "'for':'0s'"},
    {"run", "'for':'3ms'"},
    {"run", "'for':'1s'"},
    {"run", "'for':'4s'"},
    {"run", "'until':'any(web*.paused-for > 1ms)','limit':'2s'"},
    {"run", "'until':'db.state != running or office.quorum == false','limit':'2s'"},
    {"step", "'records':7"},
    {"list", "'kind':'vms'"},
    {"list", "'kind':'timeline'"},
};

static const char *const settings[] = {NULL, "ties=shuffle", "scale=2"};

/* Gives `steps` random orders, each followed by a random wait or query. Returns how many orders
 * took effect in place. */
static uint32_t drive(struct rig *rig, uint64_t dice, uint32_t steps)
{
    uint32_t in_place = 0;
    (void)rig_result(rig, "run", "'to':'4s'", "stopped");
    for (uint32_t step = 0; step < steps; step++) {
        char params[256];
        snprintf(params, sizeof params, "'item':{%s},'rewrite':%s",
                 orders[dice_roll(&dice, COUNT(orders))], dice_roll(&dice, 2) ? "true" : "false");
        char node = (char)('1' + dice_roll(&dice, 3));
        for (char *mark = strchr(params, '#'); mark != NULL; mark = strchr(mark, '#')) {
            *mark = node;
        }
        const json_t *answer = rig_ask(rig, "do", params);
        cr_assert(rig_error(answer) == 0 || rig_error(answer) == RPC_REFUSED, "%s", params);
        const char *way =
            json_string_value(json_object_get(json_object_get(answer, "result"), "way"));
        in_place += way != NULL && strcmp(way, "in-place") == 0;
        uint32_t wait = dice_roll(&dice, COUNT(waits));
        (void)rig_result(rig, waits[wait].method, waits[wait].params, "now_ns");
    }
    return in_place;
}

/* Runs the scenario file and stores the run's hash in `hash`. Returns the report without its
 * last lines, which name the file. The caller frees the report. */
static char *report_of_file(const char *path, char hash[17])
{
    char why[512] = "";
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario = scenario_load_file(path, NULL, diagnostics);
    cr_assert(scenario != NULL, "%s", diagnostics_first_message(diagnostics));
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER}, why, sizeof why);
    cr_assert(run != NULL && run_go(run, SIM_NEVER) == RUN_OVER, "%s", why);
    control_run_mark_orders(run);
    cr_assert(run_finish(run, why, sizeof why));
    char *report = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&report, &length);
    cr_assert(report_print(out, run_result_of(run), false) && fclose(out) == 0);
    char *exact = strstr(report, "\nexact ");
    *(exact != NULL ? exact : strstr(report, "\nrepeat ")) = '\0';
    memcpy(hash, run_result_of(run)->hash_text, 17);
    run_free(run);
    scenario_free(scenario);
    diagnostics_free(diagnostics);
    return report;
}

/* Saves and finishes the session, and checks that running the saved file gives the same hash and
 * report. */
static void expect_saved_run(struct rig *rig, uint32_t seed)
{
    char path[] = "/tmp/orrery-session-XXXXXX";
    char params[64];
    char hash[17];
    cr_assert(close(mkstemp(path)) == 0);
    snprintf(params, sizeof params, "'path':'%s'", path);
    const char *saved = rig_text(rig, "save", params, "hash");
    char *report = report_of_file(path, hash);
    cr_assert_str_eq(saved, hash, "seed %u: %s has another hash", seed, path);
    const char *own = rig_text(rig, "finish", "", "report");
    cr_assert(strncmp(own, report, strlen(report)) == 0, "seed %u:\n%s\n%s", seed, own, report);
    cr_assert(strstr(own, hash) != NULL);
    free(report);
    unlink(path);
}

Test(orders, the_saved_file_has_the_hash_and_the_report_of_the_session)
{
    uint32_t seeds = dice_seeds(12, 600);
    uint32_t in_place = 0;
    for (uint32_t seed = 0; seed < seeds; seed++) {
        struct rig rig;
        rig_open(&rig, settings[seed % COUNT(settings)], false);
        in_place += drive(&rig, seed + 1, 16);
        expect_saved_run(&rig, seed);
        rig_close(&rig);
    }
    cr_expect(in_place > seeds * 8, "only %u orders took effect in place", in_place);
}

Test(orders, replay_gives_the_answers_that_orders_in_place_give)
{
    for (uint32_t seed = 0; seed < dice_seeds(3, 100); seed++) {
        struct rig rigs[2];
        for (uint32_t replays = 0; replays < 2; replays++) {
            rig_open(&rigs[replays], settings[seed % COUNT(settings)], replays);
            cr_assert((drive(&rigs[replays], seed + 1001, 8) == 0) == replays);
            (void)rig_result(&rigs[replays], "finish", "", "hash");
        }
        for (size_t i = 0; i < json_array_size(rigs[0].lines); i++) {
            json_t *lines[] = {json_array_get(rigs[0].lines, i), json_array_get(rigs[1].lines, i)};
            json_object_del(json_object_get(lines[0], "result"), "way");
            json_object_del(json_object_get(lines[1], "result"), "way");
            cr_assert(json_equal(lines[0], lines[1]), "seed %u:\n%s\n%s", seed,
                      json_dumps(lines[0], 0), json_dumps(lines[1], 0));
        }
        rig_close(&rigs[0]);
        rig_close(&rigs[1]);
    }
}

Test(orders, what_a_patch_script_does_takes_effect_in_place)
{
    static const char *const items[] = {
        "'item':{'drain':'node1'}",
        "'item':{'shut-down':{'machine':'node1','for':'2s'}}",
        "'item':{'return':'drain2'}",
        "'item':{'live-migrate':{'vm':'db','to':'node2'}}",
        "'item':{'quick-migrate':{'vm':'db','to':'node3'}}",
        "'item':{'power':{'machine':'web1','do':'reboot'}}",
        "'item':{'fault':{'machine':'node2','crash':true}}",
    };
    struct rig rig;
    rig_open(&rig, NULL, false);
    for (uint32_t i = 0; i < COUNT(items); i++) {
        (void)rig_result(&rig, "run", "'for':'5s'", "stopped");
        cr_expect_str_eq(rig_text(&rig, "do", items[i], "way"), "in-place", "%s", items[i]);
    }
    expect_saved_run(&rig, 0);
    rig_close(&rig);
}

static uint32_t lender_count(const struct rig *rig)
{
    uint32_t count = 0;
    for (const struct scenario *one = session_scenario(rig->server.session)->lenders; one != NULL;
         one = one->lenders) {
        count++;
    }
    return count;
}

Test(orders, a_whole_load_frees_all_that_have_no_order_under_way)
{
    struct rig rig;
    rig_open(&rig, NULL, false);
    (void)rig_result(&rig, "do", "'item':{'ping':{'from':'desk','to':'db'}}", "name");
    uint32_t whole_loads = 0;
    for (uint32_t i = 0; i < 30; i++) {
        uint32_t before = lender_count(&rig);
        (void)rig_result(&rig, "do", "'item':{'power':{'machine':'desk','do':'reboot'}}", "name");
        bool was_whole = lender_count(&rig) <= before;
        cr_expect(!was_whole || lender_count(&rig) == 2);
        whole_loads += was_whole;
    }
    cr_expect(whole_loads >= 3);
    rig_close(&rig);
}

/* Gives `rounds` rounds of three orders, one of which refers to an earlier order. Returns the
 * total number of items that the session loaded. */
static uint64_t cost_of(uint32_t rounds)
{
    struct rig rig;
    rig_open(&rig, NULL, false);
    for (uint32_t round = 1; round <= rounds; round++) {
        char stop[64]; /* The name fault1 is taken by the scenario file. */
        snprintf(stop, sizeof stop, "'item':{'stop':'fault%u'}", round + 1);
        (void)rig_result(&rig, "do", "'item':{'fault':{'link':'desk/lan','loss':'1%'}}", "name");
        (void)rig_result(&rig, "do", "'item':{'live-migrate':{'vm':'web1','to':'node1'}}", "name");
        (void)rig_result(&rig, "do", stop, "name");
    }
    uint64_t cost = session_items_loaded(rig.server.session);
    expect_saved_run(&rig, rounds);
    rig_close(&rig);
    return cost;
}

Test(orders, their_cost_grows_with_their_number_and_no_faster)
{
    uint64_t few = cost_of(20);
    uint64_t many = cost_of(200);
    cr_expect(many < 25 * few, "%llu items for 60 orders, and %llu for 600",
              (unsigned long long)few, (unsigned long long)many);
}

Test(orders, an_excerpt_does_not_hide_that_a_name_is_taken)
{
    struct rig rig;
    rig_open(&rig, NULL, false);
    (void)rig_result(&rig, "do", "'item':{'restart':'web1','as':'a-web2'}", "name");
    (void)rig_result(&rig, "do", "'item':{'restart':'web1','as':'b'}", "name");
    cr_expect(rig_error(rig_ask(&rig, "do", "'item':{'drain':'node1','as':'a'}")) == RPC_REFUSED);
    cr_expect(rig_error(rig_ask(&rig, "do", "'item':{'restart':'web2','as':'b'}")) == RPC_REFUSED);
    expect_saved_run(&rig, 0);
    rig_close(&rig);
}

Test(orders, one_that_changes_the_past_is_refused_unless_that_is_wanted)
{
    struct rig rig;
    rig_open(&rig, NULL, false);
    (void)rig_result(&rig, "run", "'to':'10s'", "stopped");
    const char *item = "'item':{'when':'planned.start','restart':'web1'}";
    cr_expect(rig_error(rig_ask(&rig, "do", item)) == RPC_REFUSED);
    cr_expect(json_array_size(rig_result(&rig, "list", "'kind':'orders'", "parts")) == 0);
    item = "'item':{'when':'planned.start','restart':'web1'},'rewrite':true";
    cr_expect_str_eq(rig_text(&rig, "do", item, "way"), "rewritten");
    cr_expect_str_eq(rig_text(&rig, "do", "'item':{'when':'cable.start','restart':'web2'}", "way"),
                     "replayed");
    expect_saved_run(&rig, 0);
    rig_close(&rig);
}

Test(orders, one_that_a_watched_pattern_matches_is_judged_by_it)
{
    struct rig rig;
    rig_open(&rig, "expect=[{never: any(*.hits > 0 and *.start > 20s)}]", false);
    (void)rig_result(&rig, "run", "'to':'21s'", "stopped");
    (void)rig_result(&rig, "do", "'item':{'fault':{'machine':'desk','crash':true}}", "name");
    cr_expect(json_integer_value(rig_result(&rig, "finish", "", "status")) == 1);
    rig_close(&rig);
}
