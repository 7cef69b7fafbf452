#include "testbed/debug/replay.h"

#include "sim/assert.h"
#include "testbed/campaign/command_status.h"
#include "words/terminal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define NEAR_STEPS 1024U /* a copy is parked so far before a point that is sought, ... */
#define NEAR_RATIO 64U   /* ... another so many times as far, and so on */

/* Kinds of a process's memory: what it alone has, and that with its share of the rest. */
#define OWN   "Private_Dirty:"
#define SHARE "Pss:"

struct copy {
    int socket;
    struct copy_state state;
};

struct replay {
    struct replay_options with;
    struct copy parked[REPLAY_PARKED_MAX + 1]; /* in the order of the run */
    uint32_t count;
    uint64_t bytes; /* that they take at most */
    struct copy present;
    struct linux_process process;
    struct linux_threads threads;
    bool knows_threads;
    bool is_interrupted; /* the move that is under way */
};

/* ---- copies ---- */

static void require(bool has_answered)
{
    if (!has_answered) {
        terminal_complain("a copy of the run is lost, or there is no room for another");
        _exit(COMMAND_DEFECT);
    }
}

static void ask(const struct copy *copy, const struct copy_order *order, void *answer,
                size_t length)
{
    require(copy_send(copy->socket, order, sizeof *order, -1) &&
            copy_receive(copy->socket, answer, length, NULL));
}

/* `from` is NULL for a copy of this process. */
static struct copy fork_copy(const struct replay *replay, const struct copy *from, bool is_over)
{
    static const struct copy_order order = {.verb = COPY_FORK};
    int ends[2];
    require(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0);
    if (from != NULL) {
        require(copy_send(from->socket, &order, sizeof order, ends[1]));
    } else if (copy_fork() == 0) {
        for (uint32_t i = 0; i < replay->count; i++) {
            (void)close(replay->parked[i].socket);
        }
        (void)close(ends[0]);
        gdb_server_disown(replay->with.server);
        copy_serve(ends[1], is_over);
    }
    struct copy copy = {.socket = ends[0]};
    (void)close(ends[1]);
    require(copy_receive(copy.socket, &copy.state, sizeof copy.state, NULL));
    return copy;
}

static void drop(const struct copy *copy)
{
    (void)close(copy->socket);
    while (waitpid(-1, NULL, WNOHANG) > 0) {
    }
}

/* This takes as long as a fork. `copy` is NULL for this process. */
static uint64_t memory_of(const struct copy *copy, const char *kind)
{
    char line[128];
    uint64_t bytes = 0;
    (void)snprintf(line, sizeof line, "/proc/%d/smaps_rollup",
                   (int)(copy != NULL ? copy->state.process : getpid()));
    FILE *file = fopen(line, "re");
    while (file != NULL && fgets(line, sizeof line, file) != NULL) {
        if (strncmp(line, kind, strlen(kind)) == 0) {
            bytes = 1024 * strtoull(line + strlen(kind), NULL, 10);
        }
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    return bytes;
}

uint32_t replay_parked(const struct replay *replay, uint64_t *bytes)
{
    *bytes = 0;
    for (uint32_t i = 0; i < replay->count; i++) {
        *bytes += memory_of(&replay->parked[i], SHARE);
    }
    return replay->count;
}

/* R2: the one that leaves the smallest gap for its distance from that work. */
static uint32_t least_needed(const struct replay *replay, int64_t work)
{
    const struct copy *parked = replay->parked;
    uint32_t chosen = 1;
    int64_t best = 0;
    for (uint32_t i = 1; i < replay->count; i++) {
        int64_t gap =
            parked[i + 1 < replay->count ? i + 1 : i].state.work - parked[i - 1].state.work;
        int64_t score = 1024 * llabs(parked[i].state.work - work) / (llabs(gap) + 1);
        chosen = score > best ? i : chosen;
        best = score > best ? score : best;
    }
    return chosen;
}

static void unpark(struct replay *replay, uint32_t at)
{
    struct copy *parked = replay->parked;
    drop(&parked[at]);
    memmove(&parked[at], &parked[at + 1], (--replay->count - at) * sizeof *parked);
}

/* R2. To measure all takes long, so it leaves a quarter of the memory free for those to come. */
static void make_room(struct replay *replay, int64_t work)
{
    (void)replay_parked(replay, &replay->bytes);
    while (replay->count > 2 && replay->bytes > replay->with.memory_bytes / 4 * 3) {
        uint32_t chosen = least_needed(replay, work);
        uint64_t freed = memory_of(&replay->parked[chosen], OWN);
        replay->bytes -= freed < replay->bytes ? freed : replay->bytes;
        unpark(replay, chosen);
    }
}

/* How many of the parked ones come no later in the run. */
static uint32_t rank_of(const struct replay *replay, const struct copy_state *state)
{
    uint32_t rank = replay->count;
    while (rank > 0 && (replay->parked[rank - 1].state.steps > state->steps ||
                        replay->parked[rank - 1].state.time > state->time)) {
        rank--;
    }
    return rank;
}

/* `bytes` is the memory that it has in common with no other that is parked. */
static void park(struct replay *replay, struct copy copy, uint64_t bytes)
{
    uint32_t at = rank_of(replay, &copy.state);
    memmove(&replay->parked[at + 1], &replay->parked[at], (replay->count++ - at) * sizeof copy);
    replay->parked[at] = copy;
    replay->bytes += bytes;
    if (replay->count > REPLAY_PARKED_MAX) {
        unpark(replay, least_needed(replay, copy.state.work));
    }
    if (replay->bytes > replay->with.memory_bytes) {
        make_room(replay, copy.state.work);
    }
}

static void park_fork(struct replay *replay, const struct copy *from)
{
    uint64_t bytes = memory_of(from, OWN); /* a fork shares it */
    park(replay, fork_copy(replay, from, false), bytes);
}

/* The last one that has made at most so many steps. */
static const struct copy *parked_by(const struct replay *replay, uint64_t steps)
{
    uint32_t at = replay->count - 1;
    while (at > 0 && replay->parked[at].state.steps > steps) {
        at--;
    }
    return &replay->parked[at];
}

/* False if the run is over, or GDB has interrupted it. */
static bool move(struct replay *replay, struct copy *copy, struct copy_order order)
{
    for (;; order.has_begun = true) {
        ask(copy, &order, &copy->state, sizeof copy->state);
        if (!copy->state.has_paused || copy->state.is_over) {
            return !copy->state.has_paused;
        }
        if (copy->state.work - replay->parked[rank_of(replay, &copy->state) - 1].state.work >
            COPY_PAUSE_WORK / 2) {
            park_fork(replay, copy);
        }
        if (gdb_server_is_interrupted(replay->with.server)) {
            replay->is_interrupted = true;
            return false;
        }
    }
}

/* ---- going back ---- */

/* R1 */
static bool approach(struct replay *replay, uint64_t steps)
{
    for (uint64_t gap; (gap = steps - parked_by(replay, steps)->state.steps) > 2 * NEAR_STEPS;) {
        struct copy copy = fork_copy(replay, parked_by(replay, steps), false);
        uint64_t left = gap / NEAR_RATIO > NEAR_STEPS ? gap / NEAR_RATIO : NEAR_STEPS;
        if (!move(replay, &copy, (struct copy_order){.verb = COPY_SEEK, .goal = steps - left})) {
            drop(&copy);
            return false;
        }
        park(replay, copy, memory_of(&copy, OWN));
        if (parked_by(replay, steps)->socket != copy.socket) {
            break; /* there is no memory for it */
        }
    }
    return true;
}

static bool seek(struct replay *replay, uint64_t steps)
{
    if (!approach(replay, steps)) {
        return false;
    }
    struct copy copy = fork_copy(replay, parked_by(replay, steps), false);
    bool is_there =
        move(replay, &copy,
             (struct copy_order){.verb = COPY_SEEK, .goal = steps, .process = replay->process});
    drop(is_there ? &replay->present : &copy);
    replay->present = is_there ? copy : replay->present;
    return is_there;
}

/* To the last thing before the present that the order asks for. False, and the present stays, if there is none. */
static bool go_back(struct replay *replay, struct copy_order order, struct gdb_stop *stop)
{
    order.verb = COPY_SCAN;
    order.goal = replay->present.state.steps;
    if (order.steps && order.goal > 0 && !approach(replay, order.goal - 1)) {
        return false;
    }
    while (order.goal > replay->parked[0].state.steps) {
        struct copy copy = fork_copy(replay, parked_by(replay, order.goal - 1), false);
        uint64_t from = copy.state.steps;
        bool is_scanned = move(replay, &copy, order);
        drop(&copy);
        if (!is_scanned || copy.state.found_at != UINT64_MAX) {
            *stop = copy.state.stop;
            return is_scanned && seek(replay, copy.state.found_at);
        }
        order.goal = from;
    }
    return false;
}

/* ---- moves ---- */

static struct copy_order order_for_any(const struct replay *replay)
{
    return (struct copy_order){.verb = COPY_FORWARD, .steps = true, .process = replay->process};
}

static bool go_to_next(struct replay *replay)
{
    struct copy_order order = order_for_any(replay);
    order.is_content = true;
    return move(replay, &replay->present, order);
}

/* From between two slices, where a process may be gone, and a VM that is off has no registers. */
static bool go_to_last(struct replay *replay)
{
    struct gdb_stop stop;
    bool was_interrupted = replay->is_interrupted;
    bool is_there = (replay->process.id == 0 && replay->present.state.has_processors) ||
                    go_back(replay, order_for_any(replay), &stop);
    replay->is_interrupted = was_interrupted;
    return is_there;
}

bool replay_focus(struct replay *replay, const struct linux_process *process)
{
    replay->process = *process;
    return (process->id == 0 && replay->present.state.has_processors) ||
           (go_to_next(replay) && replay->present.state.stop.reason < GDB_EXITED) ||
           go_to_last(replay);
}

struct gdb_stop replay_go(struct replay *replay, const struct gdb_motion *motion,
                          const struct gdb_points *points)
{
    const struct copy_state *present = &replay->present.state;
    struct copy_order order = order_for_any(replay);
    struct gdb_stop stop = {.reason = motion->is_backward ? GDB_AT_BEGIN : GDB_AT_END};
    bool is_machine = replay->process.id == 0;
    order.steps = motion->steps;
    order.points = *points;
    /* GDB would try to step over the handler, forwards. */
    order.points.signals = motion->is_backward && motion->steps ? 0 : points->signals;
    order.stepper = motion->thread;
    order.breaker = motion->is_alone ? motion->thread : 0;
    replay->is_interrupted = replay->knows_threads = false;
    if (motion->is_backward) {
        struct gdb_stop found;
        if (go_back(replay, order, &found)) {
            return found;
        }
        if (!replay->is_interrupted && !motion->steps && is_machine) {
            (void)seek(replay, 0);
        }
    } else if (present->stop.reason >= GDB_EXITED || move(replay, &replay->present, order)) {
        return present->stop;
    } else {
        stop.reason = is_machine || replay_threads(replay)->count > 0 ? GDB_AT_END : GDB_LOST;
        replay->knows_threads = false;
        (void)go_to_last(replay);
    }
    stop.reason = replay->is_interrupted ? GDB_INTERRUPTED : stop.reason;
    stop.thread = motion->steps ? motion->thread : present->stop.thread;
    return stop;
}

/* ---- looking ---- */

const struct copy_state *replay_state(const struct replay *replay)
{
    return &replay->present.state;
}

void replay_registers(struct replay *replay, uint32_t thread, struct gdb_registers *out)
{
    ask(&replay->present,
        &(struct copy_order){.verb = COPY_REGISTERS, .stepper = thread, .process = replay->process},
        out, sizeof *out);
}

size_t replay_read(struct replay *replay, uint32_t thread, uint64_t address, uint8_t *out,
                   size_t length)
{
    struct copy_bytes got;
    ask(&replay->present,
        &(struct copy_order){.verb = COPY_READ,
                             .stepper = thread,
                             .process = replay->process,
                             .address = address,
                             .length = length},
        &got, sizeof got);
    memcpy(out, got.bytes, got.length);
    return got.length;
}

const struct linux_threads *replay_threads(struct replay *replay)
{
    if (!replay->knows_threads) {
        ask(&replay->present,
            &(struct copy_order){.verb = COPY_THREADS, .process = replay->process},
            &replay->threads, sizeof replay->threads);
    }
    replay->knows_threads = true;
    return &replay->threads;
}

bool replay_hash(struct replay *replay, char out[17])
{
    struct copy copy = fork_copy(replay, &replay->present, false);
    (void)move(replay, &copy, (struct copy_order){.verb = COPY_FORWARD});
    if (copy.state.is_over) {
        ask(&copy, &(struct copy_order){.verb = COPY_FINISH}, out, 17);
    }
    drop(&copy);
    return copy.state.is_over;
}

/* ---- life ---- */

static void on_passing(void *context)
{
    struct replay *replay = context;
    if (copy_work() >= replay->parked[replay->count - 1].state.work + COPY_PAUSE_WORK) {
        park_fork(replay, NULL);
    }
}

struct replay *replay_new(const struct replay_options *options, struct instant instant)
{
    struct replay *replay = calloc(1, sizeof *replay);
    SIM_ASSERT(replay != NULL);
    replay->with = *options;
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    copy_watch(options->run, options->vm);
    park_fork(replay, NULL);
    instant.passes = on_passing;
    instant.context = replay;
    struct arrival arrival = instant_reach(options->run, &instant);
    replay->present = fork_copy(replay, NULL, arrival.is_over);
    if (!arrival.is_there) {
        replay_free(replay);
        return NULL;
    }
    return replay;
}

void replay_free(struct replay *replay)
{
    drop(&replay->present);
    for (uint32_t i = 0; i < replay->count; i++) {
        drop(&replay->parked[i]);
    }
    while (wait(NULL) > 0 || errno == EINTR) {
    }
    free(replay);
}
