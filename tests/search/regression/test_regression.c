/* The decision about a fix, the neighbours of a finding, and the edits of its text. */
#include "language/yaml/yaml_patch.h"
#include "search/fuzz/regression/decision.h"
#include "search/fuzz/regression/neighbours.h"

#include <criterion/criterion.h>
#include <string.h>

/* The expected numbers were computed in floating point, from the sum of the binomial distribution. */
Test(regression, passes_follow_from_half_the_lower_bound)
{
    static const uint32_t rows[][3] = {{0, 0, 0},    {0, 32, 0},   {1, 1, 90},
                                       {4, 4, 14},   {4, 12, 58},  {5, 12, 40},
                                       {14, 20, 15}, {3, 32, 262}, {200, 200, 7}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        cr_expect_eq(decision_passes_needed(rows[i][0], rows[i][1]), rows[i][2], "row %zu", i);
    }
}

Test(regression, a_patch_keeps_all_other_bytes)
{
    static const char *const rows[][2] = {
        {"m: {\xc3\xa4: 1, a: 'it''s'} # c\n", "m: {\xc3\xa4: 1, n: 3, b: 2} # c\n"},
        {"\xef\xbb\xbfm: {a: \"\\\"\"}", "\xef\xbb\xbfm: {n: 3, b: 2}"},
        {"m: # c\r\n   a: 1 # d\r\n", "m: # c\r\n   n: 3\r\n   b: 2 # d\r\n"},
        {"m:\n  a: |\n    1\n", "refused"},
    };
    struct arena arena = {0};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct yaml_patch patch = yaml_patch_begin(&arena, rows[i][0]);
        const struct yaml_node *map = yaml_tree_get(patch.root, "m");
        yaml_patch_set(&patch, map, "a", "2", NULL);
        yaml_patch_rename(&patch, yaml_tree_get(map, "a"), "b");
        yaml_patch_set(&patch, map, "n", "3", NULL);
        const char *text = yaml_patch_end(&patch);
        cr_expect_str_eq(text != NULL ? text : "refused", rows[i][1], "row %zu", i);
    }
    arena_close(&arena);
}

Test(regression, neighbours_repeat_and_take_the_servers_in_turn)
{
    static const char finding[] =
        "networks: {lan: 1Gbit/s}\n"
        "nodes: {n1..n2: {memory: 4GiB, nics: [lan]}}\n"
        "images: {it: {debian: [busybox]}}\n"
        "vms:\n"
        "  a: {node: n1, memory: 128MiB, nics: [lan], guest: {image: it, services: {s: x}}}\n"
        "  b: {node: n2, memory: 128MiB, nics: [lan], guest: {image: it, services: {s: x}}}\n"
        "timeline:\n"
        "- {at: 1s, as: w, workload: {vm: a, servers: [a, b], for: 1s, add: 'x {value}', list: "
        "x}}\n"
        "- {call: {machine: a, name: fsync, once: w.acknowledged >= 5, from: 1ms},\n"
        "   fault: {machine: n1, crash: true, for: 1s}, as: fuzz1}\n";
    uint32_t moved = 0;
    for (uint32_t number = 1; number <= 8; number++) {
        struct sketch twins[2];
        for (size_t i = 0; i < 2; i++) {
            sketch_from_text(&twins[i], finding, 1);
            cr_expect(neighbour_make(&twins[i], number));
        }

        const char *text = sketch_text(&twins[0]);
        cr_expect_str_eq(text, sketch_text(&twins[1]));
        cr_expect(strstr(text, number % 2 == 1 ? "machine: a" : "machine: b"), "%s", text);
        cr_expect(strstr(text, number % 2 == 1 ? "machine: n1" : "machine: n2"), "%s", text);
        moved += strstr(text, ">= 5") == NULL;
        sketch_close(&twins[0]);
        sketch_close(&twins[1]);
    }
    cr_expect(moved > 0 && moved < 8);
}
