/* A range in a list of a single part or item means the same as its names. */
#include "language/load/resolved.h"
#include "language/scenario_load.h"
#include "tests/language/helpers.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define WORLD                                                                                      \
    "networks: {lan1..lan2: 1Gbit/s}\n"                                                            \
    "nodes: {hv1..hv4: {memory: 4GiB, nics: [lan1, lan2], disks: [9GiB, 9GiB]}}\n"
#define GUESTS                                                                                     \
    "images: {it: {debian: [bash]}}\n"                                                             \
    "vms:\n  db1..db3: {node: hv1, memory: 128MiB, nics: [lan1], disks: [1GiB], "                  \
    "guest: {image: it, services: {s: x}}}\n"

static char *resolve(const char *before, const char *names, const char *after)
{
    char text[1024];
    snprintf(text, sizeof text, WORLD "%s%s%s", before, names, after);
    struct scenario *scenario = helper_load(text);
    char *resolved = resolved_text(scenario, NULL);
    scenario_free(scenario);
    return resolved;
}

Test(ranges, stand_for_their_names)
{
    static const struct {
        const char *before, *range, *names, *after;
    } rows[] = {
        {"clusters: {c: {nodes: ", "[hv1..hv2, hv4]", "[hv1, hv2, hv4]", "}}"},
        {"clusters: {c: {nodes: ", "hv1..hv3", "[hv1, hv2, hv3]", "}}"},
        {"clients: {desk: {nics: ", "[lan1..lan2]", "[lan1, lan2]", "}}"},
        {"sites: {a: ", "[hv1..hv2], b: hv3..hv4", "[hv1, hv2], b: [hv3, hv4]", "}"},
        {"timeline: [{at: 1s, as: out, drain: {node: hv1, to: ", "[hv2..hv3]", "[hv2, hv3]", "}}]"},
        {"timeline: [{at: 1s, as: f, fault: {dead: true, disk: ", "hv1..hv2/disk1..disk2",
         "[hv1/disk1, hv1/disk2, hv2/disk1, hv2/disk2]", "}}]"},
        {GUESTS "  app: {node: hv1, memory: 128MiB, nics: [lan1], guest: {image: it, services: {s: "
                "{run: x, waits-for: ",
         "[db1..db2]", "[db1, db2]", "}}}}"},
        /* Several parts get one name each. */
        {"clients: ", "{d1..d2: {nics: [lan1..lan2]}}", "{d1: {nics: [lan1]}, d2: {nics: [lan2]}}",
         ""},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char *with_range = resolve(rows[i].before, rows[i].range, rows[i].after);
        char *with_names = resolve(rows[i].before, rows[i].names, rows[i].after);
        cr_expect_str_eq(with_range, with_names, "%s%s", rows[i].before, rows[i].range);
        free(with_range);
        free(with_names);
    }
}

Test(ranges, name_the_members_of_a_group)
{
    struct scenario *scenario =
        helper_load(WORLD GUESTS "prepare: {from: db1, playbook: a.yml, groups: {g: [db2..db3]}}");
    const struct yaml_node *group = scenario->prepare.groups->first_child;
    cr_expect(!scenario_group_has(group, "db1") && scenario_group_has(group, "db3"));
    scenario_free(scenario);
}

Test(ranges, are_checked_name_by_name)
{
    static const char *const rows[][2] = {
        {WORLD "clusters: {c: {nodes: [hv1..hv5]}}", "'hv5'"},
        {WORLD "clusters: {c: {nodes: [hv3..hv1]}}", "'hv3..hv1'"},
        {WORLD "clusters: {c: {nodes: [a1..a4000/b1..b4000]}}", "more names than a list"},
        {WORLD GUESTS "prepare: {from: db1, playbook: a.yml, groups: {g: db2..db4}}", "'db4'"},
        {WORLD "vms: {a: {cluster: c, memory: 1MiB}}\n"
               "clusters: {c: {nodes: hv1..hv3, version: proxmox, ha: {rules: [{resources: a, "
               "nodes: {hv2..hv4: 1}}]}}}",
         "'hv4' is not a node of 'c'"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char *errors = helper_errors(rows[i][0], NULL);
        cr_expect_not_null(strstr(errors, rows[i][1]), "%s", errors);
        free(errors);
    }
}
