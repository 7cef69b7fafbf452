/* tests/report/test_oracle_table.c - tests/data/plants.txt and the table of oracles agree. */
#include "checks/oracles/oracles.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

static uint32_t oracle_named(const char *name)
{
    uint32_t i = 0;
    while (i < ORACLES && strcmp(oracle_name((enum oracle)i), name) != 0) {
        i++;
    }
    return i;
}

Test(oracle_table, each_oracle_has_a_planted_bug)
{
    bool planted[ORACLES + 1] = {false};
    char line[1024], scenario[256], names[256];
    FILE *file = fopen("tests/data/plants.txt", "r");
    cr_assert_not_null(file);
    while (fgets(line, sizeof line, file) != NULL) {
        if (line[0] == '#' || sscanf(line, "%*s %255s %255s", scenario, names) != 2 ||
            strstr(scenario, ".yaml") == NULL) {
            continue;
        }
        for (char *rest = names; rest != NULL;) {
            const char *name = strsep(&rest, ",");
            cr_expect_lt(oracle_named(name), ORACLES, "there is no oracle '%s'", name);
            planted[oracle_named(name)] = true;
            planted[oracle_named(name) < ORACLES ? oracle_whole(oracle_named(name)) : ORACLES] =
                true;
        }
    }
    cr_assert_eq(fclose(file), 0);
    /* These oracles check guest software, whose planted bugs are in
     * tests/scripts/software-checkup.sh and software-resources.sh. */
    planted[ORACLE_SERVICES] = planted[ORACLE_ONE_HOLDER] = planted[ORACLE_SURVIVAL] = true;
    for (uint32_t i = 0; i < ORACLES; i++) {
        cr_expect(planted[i], "no planted bug for '%s'", oracle_name((enum oracle)i));
    }
}
