/* testbed/real/pinger.c - starts the ping of iputils, and turns its lines into records:
 *
 *     64 bytes from 10.0.1.4: icmp_seq=7 ttl=64 time=0.231 ms
 *     no answer yet for icmp_seq=8
 *
 * ping prints nothing when it sends, so a request is recorded when a line first mentions it. */
#include "testbed/real/pinger.h"

#include "rt/posix_node.h"
#include "testbed/actions/traffic.h"
#include "testbed/real/clock.h"
#include "testbed/real/tools.h"
#include "testbed/run/timeline/timeline_item.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* The most outstanding requests: half the range of the 16-bit sequence number. */
#define WINDOW 32768u

struct pinger {
    struct process *process;
    struct timeline_item *item;
    const struct scenario_ping *settings;
    pid_t program;
    int fd;
    char line[256];
    size_t length;
    /* The numbers, counted from 1, of the last request sent and of the last one settled. */
    uint64_t sent, settled;
    rt_time expires[WINDOW]; /* The timeout of each request, by number; 0 once it is answered. */
};

/* Writes a record of this kind about the echo request with sequence number `number`. */
static void say(const struct pinger *pinger, enum vm_record kind, uint64_t number, sim_time rtt)
{
    const struct world *world = pinger->process->world;
    recorder_record(world->recorder, world->vms.record_base + kind,
                    world->action_origins[pinger->item->number], 0,
                    RECORD_VALUES(ping_reply, .sequence = (int64_t)number, .rtt = rtt), "");
}

/* Records the requests that have timed out by `now` as lost. */
static void settle(struct pinger *pinger, rt_time now)
{
    while (pinger->settled < pinger->sent) {
        rt_time expires = pinger->expires[(pinger->settled + 1) % WINDOW];
        if (expires > now && pinger->sent - pinger->settled < WINDOW - 1) {
            return;
        }
        pinger->settled++;
        if (expires != 0) {
            say(pinger, TRAFFIC_PING_LOST, pinger->settled, 0);
        }
    }
}

/* Records all requests up to `number` as sent. */
static void send_up_to(struct pinger *pinger, uint64_t number)
{
    rt_time now = rt_now(pinger->process->rt);
    while (pinger->sent < number) {
        settle(pinger, 0);
        pinger->expires[++pinger->sent % WINDOW] = now + pinger->settings->timeout_ns;
        say(pinger, TRAFFIC_PING_SENT, pinger->sent, 0);
    }
}

/* Parses a line of ping's output. Records the requests up to its sequence number as sent, and
 * records a reply unless it is late or a duplicate. */
static void take_line(struct pinger *pinger, const char *line)
{
    const char *sequence = strstr(line, "icmp_seq="), *time = strstr(line, "time=");
    if (sequence == NULL) {
        return;
    }
    uint64_t low_bits = strtoul(sequence + strlen("icmp_seq="), NULL, 10);
    uint64_t number = pinger->sent + (uint64_t)(int16_t)(uint16_t)(low_bits - pinger->sent);
    send_up_to(pinger, number);
    sim_time rtt = time != NULL ? (sim_time)(strtod(time + strlen("time="), NULL) * SIM_MS) : 0;
    if (strstr(line, " bytes from ") != NULL && number > pinger->settled &&
        pinger->expires[number % WINDOW] != 0 && rtt <= pinger->settings->timeout_ns) {
        pinger->expires[number % WINDOW] = 0;
        say(pinger, TRAFFIC_PING_REPLY, number, rtt);
    }
}

/* Reads and parses the available output of ping. Returns false at the end of the output. */
static bool read_lines(struct pinger *pinger)
{
    char bytes[1024];
    ssize_t count = read(pinger->fd, bytes, sizeof bytes);
    for (ssize_t i = 0; i < count; i++) {
        if (bytes[i] == '\n') {
            pinger->line[pinger->length] = 0;
            pinger->length = 0;
            take_line(pinger, pinger->line);
        } else if (pinger->length + 1 < sizeof pinger->line) {
            pinger->line[pinger->length++] = bytes[i];
        }
    }
    return count != 0;
}

/* Reaps ping and ends the item. ping exits with 0 or 1 when it has sent all its requests, and is
 * killed by `stop`. */
static void end(void *context)
{
    struct pinger *pinger = context;
    const struct world *world = pinger->process->world;
    int status = 0;
    (void)waitpid(pinger->program, &status, 0);
    pinger->program = 0;
    if (WIFEXITED(status) && WEXITSTATUS(status) > 1) {
        timeline_say_end(pinger->item, timeline_result(pinger->process->world, OUTCOME_FAILED,
                                                       REASON(UNREACHABLE, "%s"), pinger->line));
        return;
    }
    if (WIFEXITED(status) && pinger->settings->count != QUANTITY_ABSENT) {
        send_up_to(pinger, (uint64_t)pinger->settings->count);
        settle(pinger, RT_FOREVER);
    }
    recorder_record(world->recorder, world->vms.record_base + TRAFFIC_ENDED,
                    world->action_origins[pinger->item->number], 0, NULL,
                    WIFEXITED(status) ? "done" : "stopped");
    timeline_say_done(pinger->item, "done");
}

static void listen_to_ping(struct rt *rt, void *context)
{
    struct pinger *pinger = context;
    struct posix_watch *watch = posix_watch_new(rt, pinger->fd);
    SIM_ASSERT(watch != NULL);
    while (read_lines(pinger)) {
        settle(pinger, rt_now(rt));
        (void)!posix_watch_wait(watch, pinger->settled < pinger->sent
                                           ? pinger->expires[(pinger->settled + 1) % WINDOW]
                                           : RT_FOREVER);
    }
    posix_watch_close(watch);
    clock_call(pinger->process, end, pinger);
}

static const char *seconds(struct arena *arena, sim_time ns)
{
    return arena_print(arena, "%lld.%09lld", (long long)(ns / SIM_S), (long long)(ns % SIM_S));
}

/* Starts the ping program for the item, and a task that reads its output. */
static void start(struct timeline_item *item)
{
    struct arena *arena = &item->timeline->world->arena;
    const struct scenario_ping *ping = timeline_arguments(item);
    uint32_t to = traffic_common_of(item, ping->source,
                                    (struct traffic_way){ping->from, ping->to, ping->over})
                      .to.v;
    const char *const arguments[] = {
        "-nO",
        "-i",
        seconds(arena, ping->every_ns),
        "-W",
        seconds(arena, ping->timeout_ns),
        "-s",
        arena_print(arena, "%lld", (long long)ping->size_bytes),
        arena_print(arena, "%u.%u.%u.%u", to >> 24, to >> 16 & 255, to >> 8 & 255, to & 255),
        ping->count != QUANTITY_ABSENT ? arena_print(arena, "-c%lld", (long long)ping->count)
                                       : NULL,
        NULL};

    struct pinger *pinger = arena_alloc(arena, sizeof *pinger);
    int lines[2];
    bool has_pipe = pipe2(lines, O_CLOEXEC) == 0 && fcntl(lines[0], F_SETFL, O_NONBLOCK) == 0;
    SIM_ASSERT(has_pipe);

    pinger->process = process_self();
    pinger->item = item;
    pinger->settings = ping;
    pinger->fd = lines[0];
    pinger->program = tool_start(TOOL_PING, arguments, -1, lines[1]);
    SIM_ASSERT(pinger->program > 0);
    (void)close(lines[1]);

    item->state = pinger;
    process_spawn(pinger->process, "ping", listen_to_ping, pinger);
}

struct request {
    uint32_t item;
    sim_time fired_at;
};

static void start_here(struct world_machine *machine, void *data)
{
    const struct request *request = data;
    struct timeline_item *item = &machine->world->timeline->items[request->item];
    timeline_say_start(item);
    item->fired_at = request->fired_at;
    start(item);
}

static void stop_here(struct world_machine *machine, void *data)
{
    const struct request *request = data;
    const struct timeline_item *item = &machine->world->timeline->items[request->item];
    const struct pinger *pinger = item->state;
    if (item->fired && !item->ended && pinger->program > 0) {
        (void)kill(pinger->program, SIGKILL);
    }
}

const struct action *pinger_action_in_machine(void *context, const struct scenario_item *item)
{
    static const struct action ping = {.word = "ping"};
    (void)context;
    return item->kind == SCENARIO_PING ? &ping : action_of(item);
}

/* ---- in the supervisor ---- */

static void tell_machine(const struct timeline_item *item, world_node_call *call)
{
    const struct world *world = item->timeline->world;
    const struct request request = {item->number, item->fired_at};
    uint32_t machine = world_machine_number(world, timeline_scenario_item(item)->action.ping.from);
    world->stand_in->tell(world->stand_in->context, machine, call, &request, sizeof request);
}

static void start_there(struct timeline_item *item)
{
    tell_machine(item, start_here);
}

static void stop_there(struct timeline_item *item)
{
    tell_machine(item, stop_here);
}

const struct action *pinger_action_in_supervisor(void *context, const struct scenario_item *item)
{
    static const struct action ping = {.word = "ping", .start = start_there, .stop = stop_there};
    (void)context;
    return item->kind == SCENARIO_PING ? &ping : action_of(item);
}

bool pinger_take(struct world *world, const struct news_record *record)
{
    uint32_t kind = record->kind - world->record_base;
    if (kind == RUN_ACTION_ENDS) {
        const struct action_ends_fields *said = record_fields(record);
        struct timeline_item *item = &world->timeline->items[said->number - 1];
        SIM_ASSERT(timeline_scenario_item(item)->kind == SCENARIO_PING);
        timeline_say_end(item, result_with((enum order_outcome)said->outcome, (uint32_t)said->cause,
                                           record->text));
    }
    return kind != RUN_ACTION_STARTS && kind != RUN_ACTION_ENDS;
}
