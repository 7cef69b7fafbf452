#include "testbed/actions/workload_sessions.h"

#include "checks/judge/servers/judge_services.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/agents/numbers.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* More than the most `clients`, and few enough to leave jobs for other items. */
#define SESSIONS_MAX 96
#define LINE_BYTES   1024U /* A longer line is cut. */
#define MARK_BYTES   32U
#define REOPEN_NS    (500 * SIM_MS) /* N4 */
#define BLANKS       " \t\r"

struct session {
    struct agent_job job; /* Must be the first member: the callbacks cast the job to its session. */
    bool is_open, is_spoiled;
    const char *server;
    uint32_t index; /* The server's index in `reopens_at`. */
    sim_time opened_at;
    struct agent_job *request; /* NULL while the session is idle. */
    char mark[MARK_BYTES];
    bool changes,
        has_ok;      /* Whether the request is a change, and whether a line has matched `ok`. */
    size_t capacity; /* The size of the request's `output`. */
    char line[LINE_BYTES];
    size_t length; /* The length of the unfinished line, including what was cut. */
};

struct workload_sessions {
    const struct scenario_workload *as;
    struct world *world;
    uint32_t origin;
    uint64_t marks;
    struct session *first, *end;
    /* The number of servers that `open` tells apart, at least 1, and for each when N4 admits a new
     * session. One more entry stands for the VMs that only `list-from` names. */
    uint32_t server_count;
    sim_time *reopens_at;
};

/* ---- answers ---- */

static bool matches(const char *pattern, const char *line)
{
    return pattern != NULL && fnmatch(pattern, line, FNM_EXTMATCH) == 0;
}

static void end_request(struct session *session, uint32_t status)
{
    struct agent_job *request = session->request;
    session->request = NULL;
    request->state = session->job.state == JOB_LOST ? JOB_LOST : JOB_EXITED;
    request->status = status;
    request->ended(request);
}

/* Appends a line to the output of the session's request. */
static void keep_line(struct session *session, const char *line)
{
    struct agent_job *request = session->request;
    size_t length = request->output_length + strlen(line) + 1;
    request->is_cut |= length > AGENTS_OUTPUT_MAX;
    if (request->is_cut) {
        return;
    }
    if (length >= session->capacity) {
        session->capacity = 2 * length;
        char *output = checked_realloc(request->output, session->capacity);
        request->output = output;
    }
    snprintf(request->output + request->output_length, strlen(line) + 2, "%s\n", line);
    request->output_length = length;
}

/* Rules out a session that has printed an unexpected line, and fails its request (N2). */
static void spoil(struct workload_sessions *all, struct session *session, const char *line)
{
    session->is_spoiled = true;
    agents_log_line(all->world->agents, &session->job, line);
    if (session->request != NULL) {
        session->request->output_length = 0;
        keep_line(session, line);
        end_request(session, 1);
    }
}

/* Takes a line that the command of `open` has printed. */
static void hear_answer(struct workload_sessions *all, struct session *session, const char *line)
{
    const struct scenario_workload *as = all->as;
    bool is_asked = session->request != NULL;
    if (is_asked && strcmp(line, session->mark) == 0) {
        end_request(session, session->changes && as->ok != NULL && !session->has_ok);
    } else if (is_asked && session->changes &&
               (as->ok != NULL ? matches(as->ok, line) : strcmp(line, "OK") == 0)) {
        session->has_ok = true;
    } else if (is_asked && numbers_is_one(line)) {
        keep_line(session, line);
    } else if (line[0] != '\0' && !matches(as->ignore, line)) {
        spoil(all, session, line);
    }
}

/* Takes a line of Python's client. A mark has an empty line before it, in case that the user's code
 * has left a line unfinished. */
static void hear_python(struct workload_sessions *all, struct session *session, const char *line)
{
    if (session->request != NULL && strcmp(line, session->mark) == 0) {
        end_request(session, 0);
    } else if (line[0] != '\0' && !matches("orrery-+([0-9])", line)) {
        agents_log_line(all->world->agents, &session->job, line);
    }
}

static void hear_line(struct session *session)
{
    struct workload_sessions *all = session->job.context;
    bool is_cut = session->length >= LINE_BYTES;
    size_t length = is_cut ? LINE_BYTES - 1 : session->length;
    while (length > 0 && strchr(BLANKS, session->line[length - 1]) != NULL) {
        length--;
    }
    session->line[length] = '\0';
    session->length = 0;
    const char *line = session->line + strspn(session->line, BLANKS);
    if (all->as->python != NULL) {
        hear_python(all, session, session->line);
    } else if (is_cut && !matches(all->as->ignore, line)) {
        spoil(all, session, line);
    } else {
        hear_answer(all, session, line);
    }
}

static void on_output(struct agent_job *job, bool is_error, const char *bytes, size_t length)
{
    struct session *session = (struct session *)job;
    (void)is_error;
    for (const char *at = bytes; at < bytes + length && !session->is_spoiled; at++) {
        if (*at == '\n') {
            hear_line(session);
        } else if (session->length++ < LINE_BYTES - 1) {
            session->line[session->length - 1] = (char)(*at != '\0' ? *at : '?');
        }
    }
}

/* Fails the request of a session whose command has ended. An unfinished line is never an answer. */
static void on_ended(struct agent_job *job)
{
    struct session *session = (struct session *)job;
    const struct workload_sessions *all = job->context;
    if (session->length > 0 && !session->is_spoiled) {
        session->line[min_u64(session->length, LINE_BYTES - 1)] = '\0';
        agents_log_line(all->world->agents, job, session->line);
    }
    session->is_spoiled = true;
    if (session->request != NULL) {
        end_request(session, job->status != 0 ? job->status : 1);
    }
}

/* ---- sessions ---- */

/* Returns the name that tells the sessions of an operation's server from others. */
static const char *session_name(const struct workload_sessions *all, const char *server)
{
    return all->as->open != NULL && strstr(all->as->open, "{server}") != NULL ? server : "";
}

static uint32_t index_of(const struct workload_sessions *all, const char *name)
{
    uint32_t index = 0;
    while (name[0] != '\0' && index < all->as->servers.count &&
           strcmp(name, scenario_part_name(all->world->scenario, all->as->servers.items[index])) !=
               0) {
        index++;
    }
    return index;
}

static void kill_session(struct workload_sessions *all, struct session *session)
{
    if (session->is_spoiled) {
        all->reopens_at[session->index] = sim_now(all->world->sim) + REOPEN_NS;
    }
    if (session->is_open) {
        agents_cancel(all->world->agents, &session->job);
        agents_forget(all->world->agents, &session->job);
        *session = (struct session){0};
    }
}

/* Returns the command that starts a session. The caller frees it. */
static char *command_of(const struct workload_sessions *all, const char *server)
{
    const struct scenario_workload *as = all->as;
    const char *text =
        as->python == NULL
            ? as->open
            : arena_print(&all->world->arena,
                          "ORRERY_WORKLOAD='%" PRId64 " %" PRId64 " %" PRId64 " %" PRId64
                          "' exec python3 -u %s",
                          as->every_ns, as->timeout_ns, as->clients, as->accounts, as->python);
    return agents_command(all->world->agents, as->vm, text,
                          (const char *[]){"{server}", server, NULL});
}

/* Returns an idle session for the server. If there is none, it starts one in a free place, or else
 * in that of another server's idle session. */
static struct session *session_for(struct workload_sessions *all, const char *server)
{
    struct session *place = NULL;
    for (struct session *each = all->first; each < all->end; each++) {
        if (each->request != NULL) {
            continue;
        }
        if (each->is_open && strcmp(each->server, server) == 0) {
            return each;
        }
        place = place == NULL || (place->is_open && !each->is_open) ? each : place;
    }
    SIM_ASSERT(place != NULL);
    kill_session(all, place);
    place->job = (struct agent_job){.vm = all->as->vm,
                                    .origin = all->origin,
                                    .user = all->as->user,
                                    .command = command_of(all, server),
                                    .is_fed = true,
                                    .is_repeated = true,
                                    .hears = on_output,
                                    .ended = on_ended,
                                    .context = all};
    place->is_open = true;
    place->server = server;
    place->index = index_of(all, server);
    place->opened_at = sim_now(all->world->sim);
    agents_run(all->world->agents, &place->job);
    return place;
}

/* Returns the lines of a request, and what makes the session print its mark. The caller frees them. */
static char *input_of(const struct workload_sessions *all, const char *lines, const char *mark)
{
    const struct scenario_workload *as = all->as;
    size_t length = strlen(lines);
    while (length > 0 && strchr(BLANKS, lines[length - 1]) != NULL) {
        length--;
    }
    const char *echo = as->python != NULL                       ? "{mark}"
                       : as->echo != NULL                       ? as->echo
                       : length > 0 && lines[length - 1] == ';' ? "select '{mark}';"
                                                                : "echo {mark}";
    char *last =
        agents_command(all->world->agents, as->vm, echo, (const char *[]){"{mark}", mark, NULL});
    char *input = NULL;
    int printed = asprintf(&input, "%s%c%s\n", lines, as->python != NULL ? ' ' : '\n', last);
    SIM_ASSERT(printed > 0);
    free(last);
    return input;
}

bool workload_sessions_admit(const struct workload_sessions *all, const char *server)
{
    const char *name = session_name(all, server);
    int64_t busy = 0;
    for (const struct session *each = all->first; each < all->end; each++) {
        if (each->is_open && strcmp(each->server, name) == 0) {
            if (each->request == NULL) {
                return true;
            }
            busy++;
        }
    }
    return all->as->open == NULL ||
           (busy * all->server_count < all->as->clients &&
            sim_now(all->world->sim) >= all->reopens_at[index_of(all, name)]);
}

void workload_sessions_ask(struct workload_sessions *all, struct agent_job *request,
                           const struct operation_event *operation)
{
    workload_sessions_tidy(all);
    struct session *session = session_for(all, session_name(all, operation->server));
    snprintf(session->mark, sizeof session->mark, "orrery-%" PRIu64, ++all->marks);
    session->request = request;
    session->changes = operation->f != OPERATION_LIST && operation->f != OPERATION_READ;
    session->has_ok = false;
    session->capacity = 0;
    agents_feed(all->world->agents, &session->job, input_of(all, request->command, session->mark));
}

void workload_sessions_abandon(struct workload_sessions *all, struct agent_job *request)
{
    for (struct session *each = all->first; each < all->end; each++) {
        if (each->request == request) {
            request->state = each->job.input != NULL ? JOB_WAITS : JOB_RUNS;
            each->request = NULL;
            each->is_spoiled = all->as->python == NULL;
        }
    }
    workload_sessions_tidy(all);
}

void workload_sessions_tidy(struct workload_sessions *all)
{
    for (struct session *each = all->first; each < all->end; each++) {
        if (each->is_spoiled) {
            kill_session(all, each);
        }
    }
}

void workload_sessions_renew(struct workload_sessions *all, const struct judge *judge)
{
    const struct scenario *scenario = all->world->scenario;
    sim_time stopped_at = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < scenario->vms[vm].guest.program_count; i++) {
            stopped_at = max_i64(stopped_at, judge_inside(judge, vm)->services[i].ready_until);
        }
    }
    for (struct session *each = all->first; each < all->end && all->as->open != NULL; each++) {
        if (each->request == NULL && each->opened_at <= stopped_at) {
            kill_session(all, each);
        }
    }
}

void workload_sessions_end(struct workload_sessions *all)
{
    for (struct session *each = all->first; each < all->end; each++) {
        kill_session(all, each);
    }
}

void workload_sessions_close(struct workload_sessions *all)
{
    for (struct session *each = all->first; each < all->end; each++) {
        agents_forget(all->world->agents, &each->job);
    }
}

struct workload_sessions *workload_sessions_new(struct timeline_item *item)
{
    const struct scenario_workload *as = timeline_arguments(item);
    struct world *world = item->timeline->world;
    size_t count = as->python != NULL ? 1
                   : as->open != NULL
                       ? (size_t)min_i64(as->clients + as->servers.count, SESSIONS_MAX)
                       : 0;
    struct workload_sessions *all = arena_alloc(&world->arena, sizeof *all);
    *all = (struct workload_sessions){
        .as = as,
        .world = world,
        .origin = world->action_origins[item->number],
        .first = arena_alloc(&world->arena, (count + 1) * sizeof *all->first)};
    all->end = all->first + count;
    all->server_count =
        session_name(all, "any")[0] != '\0' ? (uint32_t)max_u64(as->servers.count, 1) : 1;
    all->reopens_at = arena_alloc(&world->arena, (as->servers.count + 1) * sizeof *all->reopens_at);
    return all;
}
