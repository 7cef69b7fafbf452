#include "servers/faults/guest_calls.h"

#include "language/timeline/scenario_timeline.h"
#include "servers/agents/agents_private.h"
#include "servers/faults/failing_calls.h"
#include "servers/faults/thread_pauses.h"
#include "servers/hypervisors/kvm_handover.h"
#include "servers/hypervisors/qemu_output.h"
#include "servers/linux/crash_site.h"
#include "servers/linux/guest_files.h"
#include "servers/linux/guest_modules.h"
#include "servers/linux/guest_overlay.h"
#include "servers/linux/guest_units.h"
#include "servers/linux/linux_thread.h"
#include "vm/hypervisor/vm_instance.h"
#include "vm/pc/pc.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#define AGENT_ID 1U
/* The interval at which a held thread checks whether the agent is done. */
#define HOLD_NS   (200 * SIM_US)
#define HELD_MAX  16U
#define FROZEN_NS SIM_MINUTE /* After this time, a frozen thread is stopped anew. */
/* How often agent_kernel tries. Between two slices, a processor may not have the kernel mapped. */
#define READ_ATTEMPTS 8U

#define SLEEP_NS        (5 * SIM_MS) /* A shorter wait, as for a disk, is no sleep (G5). */
#define LAUNCHING_FORKS 2U           /* The agent starts a shell, and that starts the command. */

#define SITES 1024U
/* The log2 of the most instructions between a site and the preemption. */
#define DISTANCE_BITS_MAX 14U
#define DISTANCE_SCALES   9U

struct agent_tap {
    struct x86_tap tap;
    struct linux_kernel kernel;
    enum { KERNEL_UNREAD, KERNEL_READ, KERNEL_UNKNOWN } knowledge;
    uint32_t failed_reads;
    struct guest_listener *listeners;
    struct held_thread {
        uint32_t id;
        uint64_t eip;
        sim_time since;
    } held[HELD_MAX];
    uint32_t holds;
    uint32_t frozen; /* The ID that agents_freeze has got, or 0. */

    const char *turns_of; /* The name that agents_watch_turns has got, or NULL. */
    uint64_t turns,
        next_turn;      /* The number of turns so far, and the index of the next one to record. */
    uint64_t forks;     /* The processes that were started so far. */
    sim_time active_at; /* The time of the latest event. */
    bool has_called;    /* That event was a system call. */

    struct guest_preemption preemption;
    FILE *pause_list;             /* What guest_threads_list_pauses has got, or NULL. */
    struct thread_pauses *pauses; /* NULL unless the present pauses are listed, or are to be. */
    struct chance chance;
    uint64_t draws, round;
    /* The number of sites met in this round, the index of the chosen one, and the number
     * expected in a whole round. */
    uint64_t met, chosen, expected;
    sim_time round_end, suspended_until, preempted_ns;
    uint64_t sites[SITES]; /* For each hashed site, the last round that met it. */
};

static sim_time now_of(const struct agent *agent)
{
    return sim_now(recorder_sim(agent->all->recorder));
}

/* Identifies the running thread, reading the kernel's symbols on first use. Returns false if the
 * thread is the agent or the kernel cannot be read. */
static bool find_thread(struct agent_tap *tap, const struct x86_thread *on,
                        struct running_thread *out)
{
    if (tap->knowledge == KERNEL_UNREAD) {
        tap->knowledge =
            linux_kernel_read(on->memory, &tap->kernel) == NULL ? KERNEL_READ : KERNEL_UNKNOWN;
    }
    *out = linux_thread_on(&tap->kernel, on);
    return tap->knowledge == KERNEL_READ && out->id != AGENT_ID;
}

/* ---- calls ---- */

bool guest_call_matches(const struct scenario_call *pattern, const struct guest_call *call)
{
    return pattern->name == call->name &&
           (pattern->service == NULL || strcmp(pattern->service, call->service) == 0) &&
           (pattern->object == NULL || fnmatch(pattern->object, call->object, 0) == 0);
}

/* Returns the first listener from `each` on that listens for this call now, or NULL. */
static const struct guest_listener *listener_of(const struct guest_listener *each, int name,
                                                sim_time now)
{
    while (each != NULL && (now < each->from || now >= each->until ||
                            (each->name != name && each->name != GUEST_ANY_CALL))) {
        each = each->next;
    }
    return each;
}

/* Passes the call to all its listeners. Returns whether any of them wants the thread held. */
static bool tell(const struct agent *agent, const struct guest_call *call)
{
    bool holds = false;
    for (const struct guest_listener *each = agent->inside->listeners;
         (each = listener_of(each, call->name, now_of(agent))) != NULL; each = each->next) {
        holds |= each->hears(each->context, call);
    }
    return holds;
}

void agent_disk_asked(struct agent *agent, enum disk_op op)
{
    uint32_t number = op == DISK_WRITE ? GUEST_DISK_WRITE : GUEST_DISK_FLUSH;
    if (agent->inside != NULL && op != DISK_READ) {
        (void)tell(agent, &(struct guest_call){GUEST_CALL_NAME(number),
                                               guest_call_table[number].effect, .service = ""});
    }
}

/* Returns the entry of the thread if it was already held at this call, or NULL. */
static struct held_thread *find_held(struct agent_tap *tap, const struct x86_thread *on,
                                     struct running_thread *thread)
{
    for (struct held_thread *held = tap->held; held < tap->held + HELD_MAX; held++) {
        if (held->eip == on->eip && find_thread(tap, on, thread) && thread->id == held->id) {
            return held;
        }
    }
    return NULL;
}

static struct guest_call describe(const struct agent *agent, const struct running_thread *thread,
                                  uint32_t number)
{
    const struct scenario_guest *guest = &agent->vm->guest;
    uint32_t service = linux_thread_service(thread);
    struct guest_call call = {
        .name = GUEST_CALL_NAME(number),
        .service = service < guest->program_count ? guest->programs[service].name : ""};
    linux_thread_describe(thread, &guest_call_table[number], &call);
    return call;
}

/* Suspends a held thread again while the agent still has orders, and otherwise lets it make its
 * call (G3). */
static void see_held_call(struct agent *agent, const struct running_thread *thread,
                          struct held_thread *held, uint32_t number)
{
    if ((agent->has_orders && !agent->is_closed) || now_of(agent) <= agent->holds_until) {
        linux_thread_suspend(thread, HOLD_NS);
        return;
    }

    if (failing_calls_want(agent, GUEST_CALL_NAME(number), held->since)) {
        const struct guest_call call = describe(agent, thread, number);
        failing_calls_set_trap(agent, thread, &call, held->since);
    }
    *held = (struct held_thread){0};
}

/* Reports a system call to its listeners, and holds the thread if one of them asks for that.
 * Otherwise a fault may fail the call. */
static void see_call(struct agent *agent, const struct x86_thread *on)
{
    struct agent_tap *tap = agent->inside;
    struct running_thread thread;
    uint32_t number = (uint32_t)on->general[X86_EAX];
    if (number >= GUEST_DISK_WRITE || guest_call_table[number].word == NULL) {
        return;
    }
    struct held_thread *held = find_held(tap, on, &thread);
    if (held != NULL) {
        see_held_call(agent, &thread, held, number);
        return;
    }

    const sim_time now = now_of(agent);
    const bool may_fail = failing_calls_want(agent, GUEST_CALL_NAME(number), now);
    if ((!may_fail && listener_of(tap->listeners, GUEST_CALL_NAME(number), now) == NULL) ||
        !find_thread(tap, on, &thread)) {
        return;
    }

    const struct guest_call call = describe(agent, &thread, number);
    if (tell(agent, &call) || (may_fail && failing_calls_are_rapid(agent))) {
        tap->held[tap->holds++ % HELD_MAX] = (struct held_thread){thread.id, on->eip, now};
        linux_thread_suspend(&thread, HOLD_NS);
    } else if (may_fail) {
        failing_calls_set_trap(agent, &thread, &call, now);
    }
}

/* ---- preemption ---- */

static uint64_t draw(struct agent_tap *tap, uint64_t bound)
{
    return chance_below(tap->chance, tap->draws++, bound);
}

/* Draws the number of instructions until a preemption. The bound is a power of two that is drawn
 * first, so that each order of magnitude gets its share. */
static uint64_t draw_distance(struct agent_tap *tap)
{
    return draw(tap, UINT64_C(1) << (DISTANCE_BITS_MAX - draw(tap, DISTANCE_SCALES)));
}

bool agent_is_preempted(const struct agent *agent)
{
    return agent->inside != NULL && agent->inside->preemption.most_ns > 0;
}

static bool may_preempt(const struct agent *agent)
{
    return agent_is_preempted(agent) && now_of(agent) >= agent->inside->suspended_until;
}

/* Starts a round and chooses at which of its sites to preempt. One round in four chooses among
 * all expected sites; the others choose among the first eighth, which takes less time. The
 * expected number grows until a round ends without reaching its choice. */
static void begin_round(struct agent_tap *tap, sim_time now)
{
    if (tap->met <= tap->chosen) {
        tap->expected = (tap->expected + tap->met) / 2;
    } else if (tap->chosen >= tap->expected / 2) {
        tap->expected = MIN(tap->expected + (tap->expected / 4) + 1, SITES / 4);
    }
    tap->chosen = draw(tap, (draw(tap, 4) == 0 ? tap->expected : tap->expected / 8) + 2);
    tap->met = 0;
    tap->round++;
    tap->round_end = now + (2 * tap->preemption.most_ns);
}

/* Handles a return to user mode, and starts the countdown to a preemption at the round's chosen
 * site. A site is the address at which a thread returns from the kernel, together with its stack
 * depth, which distinguishes the callers of a library. Each site counts once per round, so a hot
 * loop weighs no more than rare code. */
static void see_return(const struct agent *agent, const struct x86_thread *on)
{
    struct agent_tap *tap = agent->inside;
    struct running_thread thread;
    if (tap->pauses != NULL && find_thread(tap, on, &thread)) {
        thread_pauses_see_return(tap->pauses, &thread);
    }
    if (tap->preemption.pause_count > 0) {
        on->orders->countdown =
            find_thread(tap, on, &thread) && thread_pauses_is_near(tap->pauses, thread.id);
        return;
    }

    if (on->orders->countdown > 0 && find_thread(tap, on, &thread) &&
        thread.id == on->orders->counted) {
        return;
    }
    on->orders->countdown = 0;
    if (!may_preempt(agent)) {
        return;
    }
    if (now_of(agent) >= tap->round_end) {
        begin_round(tap, now_of(agent));
    }
    uint64_t *site =
        &tap->sites[chance_at((struct chance){on->eip}, on->general[X86_ESP] % MMU_PAGE_BYTES) %
                    SITES];
    if (*site == tap->round || !find_thread(tap, on, &thread) ||
        (tap->preemption.service != SIM_NONE &&
         linux_thread_service(&thread) != tap->preemption.service)) {
        return;
    }
    *site = tap->round;
    if (tap->met++ == tap->chosen) {
        on->orders->countdown = 1 + draw_distance(tap);
        on->orders->counted = thread.id;
        tap->round_end = 0;
        if (tap->pauses != NULL) {
            thread_pauses_aim(tap->pauses, thread.id, (uint32_t)on->orders->countdown);
        }
    }
}

/* Returns for how long to pause a thread whose countdown has expired, or 0. */
static sim_time choose_pause(const struct agent *agent, const struct running_thread *thread)
{
    struct agent_tap *tap = agent->inside;
    if (tap->preemption.pause_count > 0) {
        const sim_time for_ns = thread_pauses_step(tap->pauses, thread->id);
        thread->on->orders->countdown =
            for_ns == 0 && thread_pauses_is_near(tap->pauses, thread->id);
        return for_ns;
    }
    if (!may_preempt(agent) || thread->id != thread->on->orders->counted) {
        return 0;
    }
    return (1 + (sim_time)draw(tap, (uint64_t)(tap->preemption.most_ns / SIM_US))) * SIM_US;
}

/* Suspends the thread whose countdown has expired if a pause is due, and records the preemption. */
static void preempt(const struct agent *agent, const struct x86_thread *on)
{
    struct agent_tap *tap = agent->inside;
    struct running_thread thread;
    char name[LINUX_NAME_BYTES], place[64], clean[RECORD_TEXT_MAX + 1];
    const sim_time for_ns = agent_is_preempted(agent) && find_thread(tap, on, &thread)
                                ? choose_pause(agent, &thread)
                                : 0;
    if (for_ns == 0) {
        return;
    }

    tap->suspended_until = now_of(agent) + for_ns;
    tap->preempted_ns += for_ns;
    linux_thread_suspend(&thread, for_ns);
    if (tap->pauses != NULL) {
        thread_pauses_note(tap->pauses, &thread, now_of(agent), for_ns);
    }
    snprintf(place, sizeof place, "%s at 0x%" PRIx64, linux_thread_name(&thread, name), on->eip);
    recorder_record(agent->all->recorder, agent->all->record_base + GUEST_PREEMPTED, agent->origin,
                    tap->preemption.cause,
                    RECORD_VALUES(guest_preempted, .thread = thread.id, .duration = for_ns),
                    agent_clean(place, strlen(place), clean));
}

/* ---- the tap ---- */

/* Suspends the thread if its process is frozen, and returns whether it is. */
static bool keep_frozen(struct agent_tap *tap, const struct x86_thread *on)
{
    struct running_thread thread;
    if (tap->frozen == 0 || !find_thread(tap, on, &thread) ||
        (thread.id != tap->frozen && linux_thread_incarnation(&thread).id != tap->frozen)) {
        return false;
    }
    linux_thread_suspend(&thread, FROZEN_NS);
    return true;
}

/* Counts a turn, and records it if it is due (G5). */
static void see_turn(struct agent *agent)
{
    struct agent_tap *tap = agent->inside;
    if (tap->turns++ == tap->next_turn) {
        char name[RECORD_TEXT_MAX + 1];
        snprintf(name, sizeof name, "%" PRIu64 " of %s", tap->turns, tap->turns_of);
        agent_observe(agent, GUEST_SUITE_TURN, name);
        tap->next_turn = tap->turns + (tap->turns / 4);
    }
}

/* Returns whether a system call starts a thread or a process, other than those that launch the command.
 * The flags of clone3 are first in its struct. */
static bool see_start(struct agent_tap *tap, const struct x86_thread *on)
{
    enum {
        LINUX_CLONE = 56,
        LINUX_FORK,
        LINUX_VFORK,
        LINUX_CLONE3 = 435,
        LINUX_CLONE_THREAD = 0x10000
    };
    const uint64_t number = on->general[X86_EAX], first = on->general[X86_EDI];
    if (number == LINUX_CLONE || number == LINUX_CLONE3) {
        const uint64_t flags = number == LINUX_CLONE ? first : linux_kernel_word(on->memory, first);
        if ((flags & LINUX_CLONE_THREAD) != 0) {
            return true;
        }
    } else if (number != LINUX_FORK && number != LINUX_VFORK) {
        return false;
    }
    return ++tap->forks > LAUNCHING_FORKS;
}

/* Looks for a turn in a system call or in a return to user mode. */
static void watch_turns(struct agent *agent, enum x86_tap_event event, const struct x86_thread *on)
{
    struct agent_tap *tap = agent->inside;
    if (tap->turns_of == NULL) {
        return;
    }

    const bool starts = event == X86_TAP_SYSCALL && see_start(tap, on);
    const bool wakes =
        event == X86_TAP_RETURN && tap->has_called && now_of(agent) >= tap->active_at + SLEEP_NS;
    tap->active_at = now_of(agent);
    tap->has_called = event == X86_TAP_SYSCALL;
    if (starts || wakes) {
        see_turn(agent);
    }
}

/* Shows a system call or a return to the tracker of files, if that has an interest in it. */
static void track_files(struct agent *agent, enum x86_tap_event event, const struct x86_thread *on)
{
    if (agent->files == NULL || !guest_files_want(agent->files, event, on)) {
        return;
    }
    const struct linux_kernel *kernel = agent_kernel(agent, on->memory);
    if (kernel != NULL) {
        const struct running_thread thread = linux_thread_on(kernel, on);
        guest_files_see(agent->files, event, &thread);
    }
}

/* Handles a guest thread's system call, return from one, or preemption. While the guest boots, only
 * its units, modules and hypervisors are observed. */
static void on_event(void *context, enum x86_tap_event event, const struct x86_thread *on)
{
    struct agent *agent = context;
    if (event == X86_TAP_TRAPPED) {
        failing_calls_see_trap(agent, on);
        return;
    }
    if (event == X86_TAP_ENTERS) {
        kvm_handover_see_entry(agent, on);
        return;
    }
    if (event == X86_TAP_FAULTS) {
        crash_site_see_fault(agent, on);
        return;
    }
    if (event == X86_TAP_RETURNED) { /* Whoever awaits the result of a call must not miss it. */
        kvm_handover_see_return(agent, on);
        track_files(agent, X86_TAP_RETURN, on);
        return;
    }
    if (event == X86_TAP_SYSCALL) {
        crash_site_see_call(agent, on);
        guest_units_see_call(agent->units, on);
        guest_modules_see_call(agent, on);
        guest_overlay_see_call(agent, on);
        qemu_output_see_call(agent, on);
        kvm_handover_see_call(agent, on);
    } else if (event == X86_TAP_RETURN) {
        kvm_handover_see_return(agent, on);
    }
    if (agent->is_booting) {
        memset(agent->inside->held, 0, sizeof agent->inside->held);
        return;
    }
    if (keep_frozen(agent->inside, on)) {
        return;
    }
    track_files(agent, event, on);
    failing_calls_see_user_mode(agent, on);
    watch_turns(agent, event, on);
    if (event == X86_TAP_SYSCALL) {
        see_call(agent, on);
    } else if (event == X86_TAP_RETURN) {
        see_return(agent, on);
    } else {
        preempt(agent, on);
    }
}

/* Returns the agent's tap, which is created on first use. */
static struct agent_tap *inside_of(struct agent *agent)
{
    if (agent->inside == NULL) {
        agent->inside = arena_alloc(&agent->all->arena, sizeof *agent->inside);
        agent->inside->tap = (struct x86_tap){on_event, agent};
        if (scenario_guest_has_xen(&agent->vm->guest)) { /* See servers/pcs/xen_rules.h. */
            agent->inside->knowledge = KERNEL_UNKNOWN;
        }
    }
    return agent->inside;
}

void agent_install_tap(struct agent *agent)
{
    struct agent_tap *tap = inside_of(agent);
    if (!scenario_guest_has_xen(&agent->vm->guest)) {
        agent->tap = &tap->tap;
    }
}

const struct linux_kernel *agent_kernel(struct agent *agent, const struct guest_mmu *memory)
{
    struct agent_tap *tap = inside_of(agent);
    if (tap->knowledge == KERNEL_UNREAD && tap->failed_reads < READ_ATTEMPTS) {
        if (linux_kernel_read(memory, &tap->kernel) == NULL) {
            tap->knowledge = KERNEL_READ;
        } else {
            tap->failed_reads++;
        }
    }
    return tap->knowledge == KERNEL_READ ? &tap->kernel : NULL;
}

void agent_check_kernel(struct agent *agent, const struct guest_mmu *memory)
{
    struct agent_tap *tap = inside_of(agent);
    if (tap->knowledge != KERNEL_READ) {
        const char *lacking = linux_kernel_read(memory, &tap->kernel);
        tap->knowledge = lacking == NULL ? KERNEL_READ : KERNEL_UNKNOWN;
        if (lacking != NULL) {
            agent_observe(agent, GUEST_UNREAD_KERNEL, lacking);
            return;
        }
    }

    if (tap->kernel.version > LINUX_NEWEST_KNOWN) {
        char version[32];
        snprintf(version, sizeof version, "%u.%u", tap->kernel.version / LINUX_VERSION(1, 0),
                 tap->kernel.version % LINUX_VERSION(1, 0));
        agent_observe(agent, GUEST_NEWER_KERNEL, version);
    }
}

void guest_calls_listen(struct agents *agents, uint32_t vm, struct guest_listener *listener)
{
    struct agent_tap *tap = inside_of(agents->of_vm[vm]);
    agent_install_tap(agents->of_vm[vm]);
    listener->next = tap->listeners;
    tap->listeners = listener;
}

void agents_freeze(struct agents *agents, uint32_t vm, uint32_t process)
{
    agent_install_tap(agents->of_vm[vm]);
    agents->of_vm[vm]->inside->frozen = process;
}

void agents_watch_turns(struct agents *agents, uint32_t vm, const char *name)
{
    agent_install_tap(agents->of_vm[vm]);
    struct agent_tap *tap = agents->of_vm[vm]->inside;
    tap->turns_of = name;
    tap->turns = tap->next_turn = tap->forks = 0;
    tap->has_called = false;
}

sim_time agents_preempted_ns(const struct agents *agents, uint32_t vm)
{
    const struct agent_tap *tap = agents->of_vm[vm]->inside;
    return tap != NULL ? tap->preempted_ns : 0;
}

void guest_calls_prepare(struct agents *agents, uint32_t vm)
{
    struct vm_instance *instance = vm_world_current(agents->vms, &agents->vms->specs[vm]);
    if (instance != NULL && vm_instance_state(instance) == VM_RUNNING) {
        (void)agent_kernel(agents->of_vm[vm], board_memory(pc_board(vm_instance_pc(instance))));
    }
}

/* The random draws depend on when the fault begins but not on when it ends, so a shorter fault
 * is a prefix of a longer one. */
void guest_threads_preempt(struct agents *agents, uint32_t vm, struct guest_preemption preemption)
{
    struct agent *agent = agents->of_vm[vm];
    struct agent_tap *tap = inside_of(agent);
    struct chance of_vm =
        chance_key(sim_seed(recorder_sim(agents->recorder)), "guest.preempt", agent->vm->name);
    agent_install_tap(agent);
    tap->preemption = preemption;
    tap->chance = (struct chance){chance_identifier(of_vm, (uint64_t)now_of(agent))};
    tap->draws = 0;
    tap->round_end = 0;
    tap->pauses = NULL;
    if (preemption.pause_count > 0 || (preemption.most_ns > 0 && tap->pause_list != NULL)) {
        tap->pauses = thread_pauses_new(&agents->arena, &preemption, tap->pause_list);
    }
}

void guest_threads_list_pauses(struct agents *agents, uint32_t vm, FILE *out)
{
    inside_of(agents->of_vm[vm])->pause_list = out;
}
