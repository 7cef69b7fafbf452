/* cli/node.c - the command `node`: runs a user's own service on this host, over POSIX. */
#include <arpa/inet.h>
#include <stdio.h>

#include "base/ip6_text.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "language/user_services.h"
#include "rt/posix_node.h"

#define PEERS_MAX 256u

struct node {
    const struct rt_service *service;
    struct rt_service_settings settings;
    uint32_t peers[PEERS_MAX];
    uint64_t self; /* This host's position in `peers`, counted from 1. */
    const char *state;
};

enum { OPTION_SELF = 256, OPTION_STATE, OPTION_ARGUMENTS };

/* Parses a positional argument. The first is the service's name, and the others are the peers'
 * addresses. */
static void take_argument(struct argp_state *state, struct node *node, const char *text)
{
    struct in_addr address;
    if (state->arg_num == 0) {
        node->service = user_service_named(text);
        if (node->service == NULL) {
            argp_error(state,
                       "this program has no service '%s'; docs/guides/testing/own-software.md says "
                       "how to link one",
                       text);
        }
    } else if (ip6_text_is_address(text)) {
        argp_error(state, "'%s' " IP6_TEXT_REFUSAL, text);
    } else if (inet_pton(AF_INET, text, &address) != 1) {
        argp_error(state, "'%s' is not an IPv4 address", text);
    } else if (node->settings.peer_count == PEERS_MAX) {
        argp_error(state, "more than %u addresses", PEERS_MAX);
    } else {
        node->peers[node->settings.peer_count++] = ntohl(address.s_addr);
    }
}

static error_t parse(int key, char *text, struct argp_state *state)
{
    struct node *node = state->input;
    switch (key) {
    case OPTION_SELF:
        node->self = command_line_count(state, "--self", text);
        return 0;
    case OPTION_STATE:
        node->state = text;
        return 0;
    case OPTION_ARGUMENTS:
        node->settings.arguments = text;
        return 0;
    case ARGP_KEY_ARG:
        take_argument(state, node, text);
        return 0;
    case ARGP_KEY_END:
        if (node->settings.peer_count == 0) {
            argp_error(state, "name a service and at least one address");
        } else if (node->self < 1 || node->self > node->settings.peer_count) {
            argp_error(state, "--self: expected 1 to %u", node->settings.peer_count);
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static void run_service(struct rt *rt, void *context)
{
    const struct node *node = context;
    node->service->run(rt, &node->settings);
}

static void print_line(void *context, const char *line)
{
    (void)context;
    puts(line);
    fflush(stdout);
}

/* Runs the service until its event loop ends, and returns the exit status. A signal ends the
 * process as a crash ends a simulated machine, which node software must tolerate. */
static int run_node(struct node *node)
{
    char name[32];
    snprintf(name, sizeof name, "node%u", node->settings.self + 1);
    const struct posix_node_options options = {.name = name,
                                               .ip4 = node->peers[node->settings.self],
                                               .store = node->state,
                                               .log = print_line};
    struct posix_loop *loop = posix_loop_new(&(struct posix_loop_options){0});
    struct rt *rt = loop != NULL ? posix_node_new(loop, &options) : NULL;
    struct rt_task *task = NULL;
    if (rt == NULL || rt_spawn(rt, node->service->name, run_service, node, &task) != RT_OK) {
        fputs("orrery: not enough memory\n", stderr);
        return COMMAND_WRONG_INPUT;
    }
    rt_detach(rt, task);
    posix_loop_run(loop);
    posix_node_free(rt);
    posix_loop_free(loop);
    return COMMAND_HELD;
}

int cmd_node(int argc, char **argv)
{
    static const struct argp_option options[] = {
        {"self", OPTION_SELF, "N", 0, "Which of the addresses is this host's (default: 1)", 0},
        {"state", OPTION_STATE, "FOLDER", 0, "Where rt_store keeps its keys (default: no store)",
         0},
        {"arguments", OPTION_ARGUMENTS, "TEXT", 0, "A text for the service", 0},
        {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse,
        .args_doc = "SERVICE ADDRESS...",
        .doc = "Runs a service that you linked with Orrery's library on this host, and prints its "
               "records. The addresses are those of all hosts that run it."};
    struct node node = {.self = 1, .settings.arguments = ""};
    if (command_parse(&parser, argc, argv, &node) != 0) {
        return COMMAND_WRONG_INPUT;
    }
    node.settings.peers = node.peers;
    node.settings.self = (uint32_t)node.self - 1;
    return run_node(&node);
}
