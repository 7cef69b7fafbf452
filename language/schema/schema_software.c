/* language/schema/schema_software.c - rows of the schema: a user's own node software. */
#include "language/schema_maps.h"
#include "language/user_services.h"

static const struct schema_key software_keys[] = {
    {.name = "service",
     AT(scenario_software, service),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The name of the service."},
    {.name = "machines",
     AT(scenario_software, machines),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE) | PART(SCENARIO_CLIENT),
     .required = true,
     .meaning = "The machines that run it. It is told their addresses: nodes before clients, each "
                "in the order of their names."},
    {.name = "over",
     AT(scenario_software, over),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NETWORK),
     .derived = "the first network that all of them are on",
     .meaning = "The network of these addresses."},
    {.name = "arguments",
     AT(scenario_software, arguments),
     .type = SCHEMA_TEXT,
     .derived = "empty",
     .meaning = "A text that is passed to the service."},
};

const struct schema_map schema_software = {
    .name = "software",
    .bytes = sizeof(struct scenario_software),
    KEYS(software_keys),
    .meaning = "Runs a service that you wrote and linked with Orrery's library "
               "(docs/guides/testing/own-software.md). It starts whenever its machine does.",
};
