#include "servers/trials/parked.h"

#include "base/child_process.h"
#include "cpu/x86/translator/translator.h"
#include "language/scenario_load.h"
#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/edits.h"
#include "search/fuzz/trials/machine_memory.h"
#include "search/fuzz/trials/memory_budget.h"
#include "sim/basics.h"
#include "sim/kernel/large_pages.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MIB (INT64_C(1) << 20)
/* Each fork counts as at least this much memory, which limits their number. */
#define FORK_BYTES_MIN (32 * MIB)
/* A fork stays parked if its advance has taken this share of the window's CPU time. */
#define WINDOW_PARTS 12
/* Forks that stay on the way to a goal are also apart by this much CPU time, and by this share of the
 * window's simulated time. Each of them makes the run copy its pages again. */
#define LEG_MIN_SECONDS    0.5
#define WINDOW_LEGS_MAX    32
#define WINDOW_MIN_SECONDS 1.0
#define IDLE_PLANS         32U /* F2 */
#define CHILDREN_MAX       256U
#define ADDED_ITEMS_MAX    64U
#define LOOK_MS            200
#define STEP_NS            (10 * SIM_MS)

/* The memory that all processes share. */
struct parked {
    pid_t root;
    int socket; /* To the root. */
    double advance_min_seconds, leg_min_seconds;
    sim_time leg_min_ns;
    int64_t reserved_bytes; /* The memory that is left free for the plans that run. */
    _Atomic uint64_t plans;
    _Atomic bool lacks_room; /* A fork could not stay since one has last ended. */
};

/* A run that has the first `items` of those which a plan adds, and stands just before `at`. */
struct position {
    uint32_t items;
    uint64_t hash; /* Of those items. */
    sim_time at;
};

/* The message that finds a plan its parked fork. It comes with a stream, on which the job sends a struct
 * order and the plan's text. The answer is the pid of each process that begins to work for the plan, then
 * 0, and then the result (checkpoint_write_end). */
struct route {
    uint32_t count;
    struct position
        latest[ADDED_ITEMS_MAX + 1]; /* The latest in the plan's past, by its `items`. */
    struct position goal;
};

struct order {
    struct plan_rules rules;
    struct draft draft; /* Its pointers are not valid. */
    struct plan plan;
    uint32_t injected;
    struct trial_rerun rerun;
    size_t text_bytes;
};

/* The state of one process of the tree. */
struct fork {
    struct parked *all;
    const struct worlds *worlds;
    struct trial_child child;
    int socket; /* To its parent. */
    int stream; /* To the job whose plan it runs. */
    struct memory_budget budget;
    int64_t resident_bytes;
    uint64_t used_at;         /* The value of `plans` at its last plan. */
    double counted_seconds;   /* Its CPU time that has been added to a plan's (F3). */
    struct position position; /* Where its run stands. */
    bool may_stay, stays;
    uint32_t child_count;
    struct fork_child {
        pid_t pid;
        int socket;
        struct position position; /* The child sends this when it parks. */
        bool is_parked;
    } children[CHILDREN_MAX];
};

/* ---- messages and measures ---- */

union descriptor_room {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
};

static bool send_route(int socket, struct route *route, int stream)
{
    union descriptor_room room = {.bytes = {0}};
    struct iovec part = {.iov_base = route, .iov_len = sizeof *route};
    const struct msghdr message = {
        .msg_iov = &part, .msg_iovlen = 1, .msg_control = &room, .msg_controllen = sizeof room};
    room.header.cmsg_len = CMSG_LEN(sizeof stream);
    room.header.cmsg_level = SOL_SOCKET;
    room.header.cmsg_type = SCM_RIGHTS;
    memcpy(room.bytes + CMSG_LEN(0), &stream, sizeof stream);
    return sendmsg(socket, &message, MSG_NOSIGNAL) > 0;
}

/* Returns the route's stream, or -1 if the other end has closed the socket. */
static int receive_route(int socket, struct route *route)
{
    union descriptor_room room = {.bytes = {0}};
    struct iovec part = {.iov_base = route, .iov_len = sizeof *route};
    struct msghdr message = {
        .msg_iov = &part, .msg_iovlen = 1, .msg_control = &room, .msg_controllen = sizeof room};
    int stream = -1;
    if (recvmsg(socket, &message, 0) > 0 && room.header.cmsg_len == CMSG_LEN(sizeof stream)) {
        memcpy(&stream, room.bytes + CMSG_LEN(0), sizeof stream);
    }
    return stream;
}

static bool send_all(int stream, const void *bytes, size_t length)
{
    return send(stream, bytes, length, MSG_NOSIGNAL) == (ssize_t)length;
}

static bool receive_all(int stream, void *bytes, size_t length)
{
    return recv(stream, bytes, length, MSG_WAITALL) == (ssize_t)length;
}

static void send_pid(int stream, pid_t pid)
{
    (void)send_all(stream, &pid, sizeof pid);
}

static double own_seconds(void)
{
    return (double)clock() / CLOCKS_PER_SEC;
}

static double take_uncounted_seconds(struct fork *self)
{
    const double before = self->counted_seconds;
    self->counted_seconds = own_seconds();
    return self->counted_seconds - before;
}

/* ---- growing the tree ---- */

/* Forks, and returns what `fork` does. Parent and child each get their end of a new socket. */
static pid_t fork_with_socket(int *socket)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return -1;
    }
    x86_translator_before_fork();
    const pid_t pid = child_process_start(SIGKILL);
    close(ends[pid != 0]);
    *socket = ends[pid == 0];
    if (pid < 0) {
        close(*socket);
    } else if (pid == 0) {
        (void)setpgid(0, 0);
        signal(SIGINT, SIG_DFL);
        signal(SIGTERM, SIG_DFL);
        x86_translator_after_fork();
    }
    return pid;
}

/* Adds a child to the tree, and returns true in that child. It returns false in the parent, whether
 * or not the child could be made. */
static bool continue_in_child(struct fork *self)
{
    struct fork_child child = {0};
    if (self->child_count == CHILDREN_MAX) {
        return false;
    }

    x86_translator_before_fork();
    const int64_t growth = machine_memory_resident() - self->resident_bytes;
    const double uncounted = take_uncounted_seconds(self);
    self->resident_bytes += growth;
    (void)memory_budget_take(&self->budget, growth);

    child.pid = fork_with_socket(&child.socket);
    if (child.pid > 0) {
        self->children[self->child_count++] = child;
    }
    if (child.pid != 0) {
        return false;
    }

    for (; self->child_count > 0; self->child_count--) {
        close(self->children[self->child_count - 1].socket);
    }
    close(self->socket);
    self->socket = child.socket;
    self->counted_seconds = -uncounted;
    self->stays = false;
    send_pid(self->stream, getpid());
    return true;
}

/* Takes the fork's memory from the budget (F2), and tells its parent where it is parked. Returns false
 * if there is no room. */
static bool try_to_stay(struct fork *self)
{
    self->resident_bytes = machine_memory_resident();
    if (!memory_budget_take(&self->budget, max_i64(machine_memory_private(), FORK_BYTES_MIN)) ||
        memory_budget_is_exceeded(&self->budget) ||
        machine_memory_available("") < self->all->reserved_bytes) {
        memory_budget_give_back(&self->budget);
        self->all->lacks_room = true;
        return false;
    }
    return send_all(self->socket, &self->position, sizeof self->position);
}

/* ---- a fork that runs a plan ---- */

/* Returns the seconds until the next look, or 0 if the job no longer waits for the plan. */
static double time_left(void *context)
{
    struct pollfd job = {.fd = ((const struct fork *)context)->stream};
    return poll(&job, 1, 0) > 0 ? 0 : LOOK_MS / 1000.0;
}

/* Gives the run those items of the plan's text that precede the route's goal. Returns whether it could. */
static bool add_past_items(struct fork *self, const struct route *route, const char *text)
{
    struct checkpoint *checkpoint = &self->child.checkpoint;
    struct sketch past;
    sketch_from_text(&past, text, 0);
    for (uint32_t i = route->goal.items; i < route->count; i++) {
        sketch_remove(&past, yaml_tree_get(past.root, "timeline")->last_child);
    }
    struct scenario *longer = sketch_load(&past, NULL);
    sketch_close(&past);
    if (longer == NULL || checkpoint_branch(checkpoint, longer) == NULL) {
        scenario_free(longer);
        return false;
    }
    return true;
}

/* Brings the run to the goal, and returns whether this process is there. On a costly way the process
 * stays parked, and a child of it goes on. The call then returns in both. */
static bool advance(struct fork *self, struct position goal)
{
    struct checkpoint *checkpoint = &self->child.checkpoint;
    struct position *own = &self->position;
    sim_time leg_from = run_now(checkpoint->run);
    *own = (struct position){.items = goal.items, .hash = goal.hash, .at = leg_from};

    while (own->at < goal.at) {
        if (own->at > leg_from + self->all->leg_min_ns &&
            own_seconds() >= self->all->leg_min_seconds) {
            leg_from = own->at;
            self->stays = try_to_stay(self);
            if (self->stays && !continue_in_child(self)) {
                return false;
            }
        }

        own->at = min_i64(own->at + STEP_NS, goal.at);
        checkpoint_advance(checkpoint, own->at);
        if (checkpoint->is_over || !run_can_branch(checkpoint->run) || time_left(self) == 0) {
            return false;
        }
    }
    return true;
}

static int work(void *context, uint32_t index, FILE *out)
{
    struct fork *self = context;
    (void)index;
    send_pid(self->stream, getpid());
    large_pages_begin_heap();
    x86_translator_after_fork();
    return trial_child_run(&self->child, out);
}

static bool send_result(void *context, uint32_t index, const struct job_end *end)
{
    struct fork *self = context;
    struct job_end whole = *end;
    char *bytes = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);
    (void)index;
    self->stays = self->may_stay && try_to_stay(self);
    whole.cpu_seconds += take_uncounted_seconds(self);
    checkpoint_write_end(&whole, out);
    fclose(out);
    send_pid(self->stream, 0);
    (void)(send_all(self->stream, &length, sizeof length) && send_all(self->stream, bytes, length));
    free(bytes);
    return true;
}

static void run_order(struct fork *self, struct order *order, const char *text)
{
    const struct draft root = {.starts_settled = order->plan.starts_settled},
                       *draft = &order->draft;
    const struct trial_plans plans = {
        .worlds = self->worlds, .rules = &order->rules, .drafts = &draft};
    struct trial_shared shared = {0};
    struct sketch sketch;
    const struct trial_batch batch = {.sketch = &sketch, .count = 1, .plans = &plans};
    const struct trial_child idle = self->child;
    sketch_from_text(&sketch, text, order->injected);
    order->draft.parent = &root;
    order->draft.branch = NULL;
    self->child.batch = &batch;
    self->child.shared = &shared;
    self->child.written = &order->plan;
    self->child.rerun = order->rerun;
    x86_translator_before_fork();
    (void)jobs_run(&(struct jobs_options){.count = 1,
                                          .parallel = 1,
                                          .cpu_limit = self->child.runner->cpu_limit,
                                          .time_left = time_left,
                                          .work = work,
                                          .done = send_result,
                                          .context = self});
    self->child = idle;
    sketch_close(&sketch);
}

/* Runs the plan of `self->stream` in a new process of the tree, and sets `self->stays`. */
static void run_plan(struct fork *self, const struct route *route)
{
    struct order order;
    char *text = receive_all(self->stream, &order, sizeof order) ? malloc(order.text_bytes) : NULL;
    const bool is_there = run_now(self->child.checkpoint.run) + 1 >= route->goal.at;
    if (text != NULL && receive_all(self->stream, text, order.text_bytes) &&
        (is_there || (add_past_items(self, route, text) && advance(self, route->goal)))) {
        self->may_stay = !is_there && (order.draft.name != NULL ||
                                       own_seconds() >= self->all->advance_min_seconds);
        run_order(self, &order, text);
    }
    free(text);
}

/* ---- a parked fork ---- */

static void end_process(pid_t pid, int socket)
{
    (void)shutdown(socket, SHUT_RDWR);
    close(socket);
    (void)child_process_wait(pid);
}

/* Passes the route to the latest parked child in the plan's past. Returns false if there is none. */
static bool pass_on(const struct fork *self, struct route *route)
{
    const struct fork_child *best = NULL;
    for (const struct fork_child *each = self->children; each < self->children + self->child_count;
         each++) {
        const struct position *own = &each->position, *latest = &route->latest[own->items];
        if (each->is_parked && own->items <= route->goal.items && own->hash == latest->hash &&
            own->at <= latest->at && (best == NULL || own->at > best->position.at)) {
            best = each;
        }
    }
    return best != NULL && send_route(best->socket, route, self->stream);
}

/* Waits a while for news, and notes which children have parked or ended. Returns whether the parent
 * has news. */
static bool await_news(struct fork *self)
{
    struct pollfd waits[CHILDREN_MAX + 1] = {{.fd = self->socket, .events = POLLIN}};
    for (uint32_t i = 0; i < self->child_count; i++) {
        waits[i + 1] = (struct pollfd){.fd = self->children[i].socket, .events = POLLIN};
    }
    (void)poll(waits, self->child_count + 1, LOOK_MS);
    for (uint32_t i = self->child_count; i-- > 0;) {
        struct fork_child *child = &self->children[i];
        if (waits[i + 1].revents == 0) {
            continue;
        }
        child->is_parked = receive_all(child->socket, &child->position, sizeof child->position);
        if (!child->is_parked) {
            end_process(child->pid, child->socket);
            *child = self->children[--self->child_count];
        }
    }
    return waits[0].revents != 0;
}

/* Returns whether the fork has to free its memory (F2). Children would keep most of that. */
static bool must_make_room(const struct fork *self)
{
    const struct parked *all = self->all;
    return self->child_count == 0 && getpid() != all->root && self->used_at < all->plans &&
           (memory_budget_is_exceeded(&self->budget) ||
            (all->lacks_room && self->used_at + IDLE_PLANS < all->plans));
}

static _Noreturn void serve(struct fork *self)
{
    while (self->stays) {
        struct route route;
        if (await_news(self)) {
            self->stream = receive_route(self->socket, &route);
            if (self->stream < 0) {
                break;
            }
            self->used_at = self->all->plans;
            if (!pass_on(self, &route) && continue_in_child(self)) {
                run_plan(self, &route);
            }
            close(self->stream);
        } else if (must_make_room(self)) {
            self->all->lacks_room = false;
            break;
        }
    }
    memory_budget_give_back(&self->budget);
    for (uint32_t i = 0; i < self->child_count; i++) {
        end_process(self->children[i].pid, self->children[i].socket);
    }
    _exit(0);
}

/* ---- in the campaign's process ---- */

void parked_open(struct trial_runner *runner, const struct trial_plans *plans,
                 double window_seconds)
{
    const char *choice = getenv("ORRERY_PARK");
    const bool always = choice != NULL && strcmp(choice, "always") == 0;
    if (runner->parked != NULL || runner->booted.run == NULL || runner->booted.is_over ||
        (choice != NULL && strcmp(choice, "never") == 0) ||
        (window_seconds < WINDOW_MIN_SECONDS && !always)) {
        return;
    }

    /* A plan in which all guests boot again needs as much memory as the booted run, and half as much
     * is left for growth. */
    const uint32_t jobs = runner->parallel > 0 ? runner->parallel : jobs_processors();
    const int64_t reserved = jobs * machine_memory_resident() * 3 / 2;
    const int64_t budget = (machine_memory_available("") - reserved) / 2;
    if (budget < FORK_BYTES_MIN) {
        return;
    }

    struct parked *all =
        mmap(NULL, sizeof *all, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    SIM_ASSERT(all != MAP_FAILED);
    all->reserved_bytes = reserved;
    all->leg_min_ns = (plans->rules->servers.end - plans->rules->servers.begin) / WINDOW_LEGS_MAX;
    if (!always) {
        all->advance_min_seconds = window_seconds / WINDOW_PARTS;
        all->leg_min_seconds = max_double(all->advance_min_seconds, LEG_MIN_SECONDS);
    }
    struct fork root = {.all = all,
                        .worlds = plans->worlds,
                        .child = {.runner = runner, .checkpoint = runner->booted}};

    const pid_t pid = fork_with_socket(&root.socket);
    if (pid == 0) {
        root.stays = memory_budget_open(&root.budget, budget);
        root.resident_bytes = machine_memory_resident();
        trial_child_observe(&root.child, plans->rules);
        serve(&root);
    } else if (pid > 0) {
        all->root = pid;
        all->socket = root.socket;
        runner->parked = all;
    } else {
        munmap(all, sizeof *all);
    }
}

void parked_close(struct trial_runner *runner)
{
    if (runner->parked != NULL) {
        end_process(runner->parked->root, runner->parked->socket);
        munmap(runner->parked, sizeof *runner->parked);
        runner->parked = NULL;
    }
}

/* ---- in a job ---- */

/* Finds the way of a plan to the time `until`. `base` is the scenario without the plan's items. Returns
 * false if the plan has too many. */
static bool find_route(const struct sketch *base, struct sketch *plan, sim_time until,
                       struct route *route)
{
    const struct yaml_node *own = yaml_tree_get(base->root, "timeline");
    const struct yaml_node *item = sketch_first(plan->root, "timeline");
    for (uint32_t i = 0; own != NULL && item != NULL && i < own->child_count; i++) {
        item = item->next;
    }
    *route = (struct route){.latest[0].at = until};
    for (; item != NULL && route->count < ADDED_ITEMS_MAX; item = item->next) {
        struct position *before = &route->latest[route->count++];
        const char *text = yaml_flow_text(&plan->arena, item);
        /* An item without a time waits for a step of a migration, which comes after the fork. */
        const sim_time start = edits_item_start(item);
        before[1] = (struct position){.items = route->count,
                                      .hash = chance_key(before->hash, "fuzz.parked", text).key,
                                      .at = until};
        for (struct position *each = route->latest; each <= before && start > 0; each++) {
            each->at = min_i64(each->at, start);
        }
        /* It is added with its action. */
        if (sketch_is_undo(item)) {
            before->at = 0;
        }
    }
    for (uint32_t i = 0; route->goal.at < until; i++) {
        route->goal = route->latest[i];
    }
    return item == NULL;
}

/* Reads the answer to an order, and passes its result on. Returns whether there was one. */
static bool await_result(int stream, struct trial_worker *worker,
                         const struct jobs_options *options)
{
    pid_t pid = -1;
    size_t length = 0;
    struct job_end end;
    while (receive_all(stream, &pid, sizeof pid) && pid != 0) {
        worker->fork_pid = pid;
    }
    char *bytes = pid == 0 && receive_all(stream, &length, sizeof length) ? malloc(length) : NULL;
    const bool has_result = bytes != NULL && receive_all(stream, bytes, length) &&
                            checkpoint_read_end(bytes, length, &end) > 0;
    worker->fork_pid = 0;
    if (has_result) {
        (void)options->done(options->context, 0, &end);
    }
    free(bytes);
    return has_result;
}

bool parked_run(const struct trial_child *child, const struct jobs_options *options)
{
    struct parked *all = child->runner->parked;
    const struct trial_plans *plans = child->batch->plans;
    const struct draft *draft = plans->drafts[child->index];
    int ends[2];
    if (all == NULL || child->ending.state != ENDING_NONE || draft->parent == NULL ||
        draft_has(draft, STRATEGY_STARTS_EARLY) ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return false;
    }

    struct order order = {.rules = *plans->rules, .draft = *draft, .rerun = child->rerun};
    struct sketch sketch = {.root = child->batch->sketch->root};
    struct scenario *loaded = NULL;
    struct route route;
    sketch.root = sketch_save(&sketch);
    order.plan = planner_finish(planner_new(&sketch, plans->worlds, plans->rules, draft), &loaded);
    scenario_free(loaded);
    if (child->rerun.kind == RERUN_UP_TO_STAGE) {
        stages_remove_later(&child->rerun.stages, &sketch, &order.plan);
    }
    const char *text = sketch_text(&sketch);
    order.injected = sketch.injected;
    order.text_bytes = strlen(text) + 1;

    all->plans++;
    bool ok = find_route(child->batch->sketch, &sketch,
                         draft->branch != NULL ? draft->from : draft_forks_at(draft), &route) &&
              send_route(all->socket, &route, ends[1]);
    close(ends[1]);
    ok = ok && send_all(ends[0], &order, sizeof order) &&
         send_all(ends[0], text, order.text_bytes) &&
         await_result(ends[0], &child->shared->workers[child->index], options);

    close(ends[0]);
    sketch_close(&sketch);
    return ok;
}
