/* Tests the answers that language/ gives about items, faults and expectations. */
#include "language/expression/expectation_reads.h"
#include "language/scenario_load.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "records/fault_target_text.h"
#include "tests/language/helpers.h"

#include <criterion/criterion.h>
#include <stdio.h>

enum { PING, MOVE, ADDED }; /* The items of helper_base, and the first one after them. */
enum { WEB };
enum { NAMES_BYTES = 100, ASSERTION_STATUS = 3 };

/* Loads helper_base with more lines at its end. */
static struct scenario *load_with(const char *before, const char *text, const char *after)
{
    char all[1000];
    (void)snprintf(all, sizeof all, "%s%s%s%s\n", helper_base, before, text, after);
    return helper_load(all);
}

Test(questions, traffic_names_a_vm_but_acts_on_none)
{
    struct scenario *scenario = helper_load(helper_base);
    cr_expect_eq(item_named_vm(&scenario->timeline[PING]), WEB);
    cr_expect_eq(item_target_vm(&scenario->timeline[PING]), SIM_NONE);
    cr_expect_eq(item_target_vm(&scenario->timeline[MOVE]), WEB);
    cr_expect_eq(item_index(&scenario->timeline[MOVE], "to"), 1);
    cr_expect_eq(item_optional_index(&scenario->timeline[PING], "vm"), SIM_NONE);
    scenario_free(scenario);
}

Test(questions, a_misspelt_key_is_an_assertion, .exit_code = ASSERTION_STATUS)
{
    (void)item_index(&helper_load(helper_base)->timeline[MOVE], "vms");
}

struct names {
    const struct scenario *scenario;
    char text[NAMES_BYTES];
};

static void add_name(void *context, struct scenario_part part)
{
    struct names *names = context;
    fault_target_text_add(names->text, sizeof names->text,
                          names->text[0] == '\0' ? FAULT_TARGET_FIRST : FAULT_TARGET_NEXT,
                          scenario_part_name(names->scenario, part));
}

Test(questions, each_part_of_a_fault_has_its_role)
{
    static const struct {
        const char *fault;
        enum fault_role role;
        const char *parts;
    } cases[] = {
        {"link: node*/lan, down: true", FAULT_ROLE_TARGET, "node1/lan, node2/lan"},
        {"link: node*/lan, down: true", FAULT_ROLE_PATH_END, ""},
        {"switch: lan, forget: true", FAULT_ROLE_TARGET, "lan"},
        {"machine: alice, claims: web", FAULT_ROLE_TARGET, "alice"},
        {"machine: alice, claims: web", FAULT_ROLE_CLAIMED, "web"},
        {"between: node1, and: alice, partition: true", FAULT_ROLE_TARGET, ""},
        {"between: node1, and: alice, partition: true", FAULT_ROLE_PATH_END, "node1, alice"},
        {"connection: {from: node2, to: node1, port: 80}, tcp-reset: true", FAULT_ROLE_PATH_END,
         "node2, node1"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct scenario *scenario = load_with("  - {at: 2s, fault: {", cases[i].fault, "}}");
        struct names names = {.scenario = scenario};
        fault_each_part(&scenario->timeline[ADDED].action.fault, cases[i].role, add_name, &names);
        cr_expect_str_eq(names.text, cases[i].parts, "%s gave %s", cases[i].fault, names.text);
        scenario_free(scenario);
    }
}

Test(questions, an_expectation_reads_what_its_references_resolve_to)
{
    static const struct {
        const char *expectation;
        bool reads_end_of_move;
    } cases[] = {
        {"move.end < 9s", true},
        {"each(mo*.end) < 9s", true},
        {"{within: 1s, after: move.end, holds: web.state == running}", true},
        {"{sequence: [move.start, move.end]}", true},
        {"move.start < ping.end", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct scenario *scenario = load_with("expect:\n  - ", cases[i].expectation, "");
        const struct scenario_part move = {SCENARIO_ACTION, MOVE};
        cr_expect_eq(any_expectation_reads(scenario, move, "end"), cases[i].reads_end_of_move, "%s",
                     cases[i].expectation);
        cr_expect(any_expectation_reads(scenario, ANY_PART, "e*"));
        cr_expect_not(any_expectation_reads(scenario, ANY_PART, "downtime"));
        scenario_free(scenario);
    }
}
