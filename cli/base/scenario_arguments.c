#include "cli/base/scenario_arguments.h"

#include "sim/assert.h"

#include <inttypes.h>
#include <stdlib.h>

enum { OPTION_SEED = 256, OPTION_SET, OPTION_SCALE };

/* The options differ between commands only in what --scale auto does. */
#define OPTIONS(scale_help)                                                                        \
    ((const struct argp_option[]){                                                                 \
        {"seed", OPTION_SEED, "N", 0, "use this random seed instead of the scenario's", 1},        \
        {"set", OPTION_SET, "PATH=VALUE", 0,                                                       \
         "override one value, as in vms.web.memory=2GiB; may be repeated", 1},                     \
        {"scale", OPTION_SCALE, "N", 0, (scale_help), 1},                                          \
        {0}})

void scenario_arguments_add(struct scenario_arguments *arguments, const char *assignment)
{
    const char **set = reallocarray(arguments->set, arguments->set_count + 1, sizeof *set);
    SIM_ASSERT(set != NULL);
    set[arguments->set_count++] = assignment;
    arguments->set = set;
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct scenario_arguments *a = state->input;
    switch (key) {
    case OPTION_SEED:
        snprintf(a->seed, sizeof a->seed, "seed=%" PRIu64, command_line_count(state, "seed", arg));
        return 0;
    case OPTION_SET:
        scenario_arguments_add(a, arg);
        return 0;
    case OPTION_SCALE:
        a->scale = command_line_scale(state, arg);
        return 0;
    case ARGP_KEY_END: /* The scale and the seed come last, so that they override --set. */
        if (a->scale.value > 0) {
            scenario_arguments_add(a, a->scale.assignment);
        }
        if (a->seed[0] != '\0') {
            scenario_arguments_add(a, a->seed);
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

const struct argp scenario_arguments_parser = {.options = OPTIONS(COMMAND_LINE_SCALE_HELP),
                                               .parser = parse_option};
const struct argp scenario_arguments_session_parser = {
    .options = OPTIONS(COMMAND_LINE_SCALE_HELP_WITH(
        "runs exactly from the start if that fits the scenario's exact-limit, and else chooses N")),
    .parser = parse_option};

void scenario_arguments_close(struct scenario_arguments *arguments)
{
    free(arguments->set);
}
