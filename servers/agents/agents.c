#include "servers/agents/agents_private.h"

#include "cpu/x86/x86_channel.h"
#include "rt/narrow.h"
#include "servers/agents/agent_questions.h"
#include "servers/agents/profile_log.h"
#include "servers/faults/container_partitions.h"
#include "servers/faults/failing_calls.h"
#include "servers/hypervisors/kvm_handover.h"
#include "servers/hypervisors/nested_pages.h"
#include "servers/hypervisors/qemu_output.h"
#include "servers/linux/crash_site.h"
#include "servers/linux/foreign_frame.h"
#include "servers/linux/guest_files.h"
#include "servers/linux/guest_modules.h"
#include "servers/linux/guest_peers.h"
#include "servers/linux/guest_units.h"
#include "servers/prepare/prepared_notes.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "vm/hypervisor/vm_instance.h"
#include "vm/pc/pc_channel.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define REFUSALS_SAID 100U
#define HEAD_BYTES    64U /* Enough bytes of a message to recognize its kind. */
#define JOB_NUMBERS   (UINT32_C(1) << 24)

_Static_assert(CHANNEL_MARK == X86_CHANNEL_MARK, "both ends have the same mark");
_Static_assert(7 * SCENARIO_COMMAND_BYTES_MAX + SCENARIO_SETTINGS_BYTES_MAX + 1024 <
                   AGENT_ORDER_BYTES,
               "a service fits into an order");

/* The context of a channel. */
struct link_end {
    struct pc_channel channel;
    struct agent *agent;
    const struct vm_spec *spec;
    const char *settings; /* The settings text, or NULL until the guest first asks for it. */
};

uint64_t agents_say(struct agents *agents, enum guest_record kind, uint32_t origin,
                    const int64_t *values, const char *text)
{
    const uint64_t id =
        recorder_record(agents->recorder, agents->record_base + kind, origin, 0, values, text);
    if (agents->replicas != NULL) {
        agents_follow_for_replicas(agents, kind, origin, values);
    }
    return id;
}

void agent_refuse(struct agent *agent, const char *what)
{
    if (agent->refusals++ < REFUSALS_SAID) {
        agents_say(agent->all, GUEST_REFUSED, agent->origin,
                   RECORD_VALUES(guest_refused, .flooded = false), what);
    }
}

void agent_close(struct agent *agent, const char *what)
{
    agent->is_closed = true;
    agents_say(agent->all, GUEST_REFUSED, agent->origin,
               RECORD_VALUES(guest_refused, .flooded = true), what);
    if (agent->collector != SIM_NONE) {
        agents_say(agent->all, GUEST_REFUSED, agent->collector,
                   RECORD_VALUES(guest_refused, .flooded = false), what);
    }
}

/* ---- observations ---- */

void agent_observe(struct agent *agent, enum guest_observation what, const char *name)
{
    const uint64_t hash = recorder_name_hash(name);
    uint64_t *known = agent->observed[what];
    uint32_t i = 0;
    while (i < AGENT_OBSERVATIONS_MAX && known[i] != 0 && known[i] != hash) {
        i++;
    }
    if (i == AGENT_OBSERVATIONS_MAX || known[i] == hash) {
        return;
    }

    char clean[RECORD_TEXT_MAX + 1];
    known[i] = hash;
    recorder_want(agent->all->recorder, agent->all->record_base + GUEST_OBSERVED);
    agents_say(agent->all, GUEST_OBSERVED, agent->origin,
               RECORD_VALUES(guest_observed, .what = what), agent_clean(name, strlen(name), clean));
    prepared_notes_add(agent, what, clean);
}

void agents_observe(struct agents *agents, uint32_t vm, enum guest_observation what,
                    const char *name)
{
    agent_observe(agents->of_vm[vm], what, name);
}

void agents_conclude(const struct agents *agents)
{
    for (const struct agent *agent = agents->first; agent != NULL; agent = agent->next) {
        guest_units_conclude(agent->units);
    }
}

/* ---- orders ---- */

void agent_ring(struct agents *agents, uint32_t vm)
{
    struct vm_instance *instance = vm_world_current(agents->vms, &agents->vms->specs[vm]);
    agents->of_vm[vm]->rings = agents->of_vm[vm]->has_orders = true;
    if (instance != NULL) {
        pc_notice_ring(vm_instance_pc(instance));
    }
}

void agents_hold(struct agents *agents, uint32_t vm, uint32_t service, uint32_t holds)
{
    struct agent_service *own = &agents->of_vm[vm]->services[service];
    if ((holds & (AGENT_KILLED | AGENT_PAUSED)) != 0) {
        guest_units_hear_fault(agents->of_vm[vm]->units, service);
    }
    if (agents->of_vm[vm]->is_paused) {
        holds |= AGENT_PAUSED | AGENT_DOWN;
    }
    if (holds != own->holds) {
        /* A kill stays pending until the guest has received it. */
        own->holds = holds | (own->holds & AGENT_KILLED);
        own->is_told = false;
        agent_ring(agents, vm);
    }
}

void agents_pause(struct agents *agents, uint32_t vm)
{
    agents->of_vm[vm]->is_paused = true;
    for (uint32_t i = 0; i < agents->of_vm[vm]->vm->guest.program_count; i++) {
        agents_hold(agents, vm, i, 0);
    }
}

bool agents_is_closed(const struct agents *agents, uint32_t vm)
{
    return agents->of_vm[vm]->is_closed;
}

void agents_run(struct agents *agents, struct agent_job *job)
{
    struct agent *agent = agents->of_vm[job->vm];
    struct agent_job **link = &agent->jobs;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = job;
    job->lines[0].writer = job->lines[1].writer = job->names_vm ? agent->vm->name : NULL;
    job->number = agent->next_job++ % JOB_NUMBERS;
    agent_ring(agents, job->vm);
}

void agents_feed(struct agents *agents, struct agent_job *job, char *text)
{
    SIM_ASSERT(job->is_fed);
    SIM_ASSERT(strlen(text) < AGENT_ORDER_BYTES / 2);
    free(job->input);
    job->input = text;
    agent_ring(agents, job->vm);
}

static void unlink_job(struct agent *agent, const struct agent_job *job)
{
    struct agent_job **link = &agent->jobs;
    while (*link != NULL && *link != job) {
        link = &(*link)->next;
    }
    if (*link != NULL) {
        *link = job->next;
    }
}

static void end_job(struct agent *agent, struct agent_job *job)
{
    unlink_job(agent, job);
    agent_log(agent, job->origin, -1, &job->lines[0], NULL, 0);
    agent_log(agent, job->origin, -1, &job->lines[1], NULL, 0);
    agent->rings |= agent->jobs != NULL && agent->jobs->state == JOB_WAITS;
}

void agents_cancel(struct agents *agents, struct agent_job *job)
{
    struct agent *agent = agents->of_vm[job->vm];
    if (job->state == JOB_RUNS) {
        SIM_ASSERT(agent->cancelled_count < AGENT_JOBS_MAX);
        agent->cancelled[agent->cancelled_count++] = job->number;
        agent_ring(agents, job->vm);
    }
    end_job(agent, job);
}

void agents_forget(struct agents *agents, struct agent_job *job)
{
    if (job->command != NULL) {
        unlink_job(agents->of_vm[job->vm], job);
    }
    free(job->command);
    free(job->input);
    free(job->output);
    *job = (struct agent_job){0};
}

bool agents_collect(struct agents *agents, uint32_t vm, uint32_t origin)
{
    struct agent *agent = agents->of_vm[vm];
    bool may = origin == SIM_NONE || agent->collector == SIM_NONE;
    if (may) {
        agent->collector = origin;
    }
    return may;
}

/* Finds the next order for the guest. Returns false if there is none. `*job` is the job
 * to start or to feed. */
static bool next_order(const struct agent *agent, struct agent_order *order, struct agent_job **job)
{
    uint32_t running = 0, service = 0, count = agent->vm->guest.program_count;
    while (service < count && agent->services[service].is_told) {
        service++;
    }
    for (*job = agent->jobs; *job != NULL && (*job)->state != JOB_WAITS && (*job)->input == NULL;
         *job = (*job)->next) {
        running++;
    }

    if (agent->has_new_faults) {
        *order = (struct agent_order){.verb = AGENT_FAULTS};
    } else if (agent->added < count) {
        *order = (struct agent_order){AGENT_ADD, agent->added, 0};
    } else if (service < count) {
        const struct agent_service *own = &agent->services[service];
        *order =
            (struct agent_order){AGENT_HOLD, service, own->holds | (own->waits ? AGENT_DOWN : 0)};
    } else if (container_partitions_are_due(agent)) {
        *order = (struct agent_order){.verb = AGENT_CONFIGURE, .number = JOB_NUMBERS - 1};
    } else if (agent->has_new_seed) {
        *order = (struct agent_order){.verb = AGENT_RESEED, .number = JOB_NUMBERS - 1};
    } else if (agent->cancelled_count > 0) {
        *order =
            (struct agent_order){AGENT_CANCEL, agent->cancelled[agent->cancelled_count - 1], 0};
    } else if (*job != NULL && (*job)->state == JOB_RUNS) {
        *order = (struct agent_order){AGENT_FEED, (*job)->number, 0};
    } else if (*job != NULL && running < AGENT_JOBS_MAX) {
        *order = (struct agent_order){(*job)->is_fed ? AGENT_OPEN : AGENT_RUN, (*job)->number,
                                      (*job)->like_service};
    } else {
        return false;
    }
    return true;
}

/* Marks an order as received by the guest, so that it is not sent again. `job` is the job
 * that it starts or feeds. */
static void note_taken(struct agent *agent, const struct agent_order *order, struct agent_job *job)
{
    if (order->verb == AGENT_ADD) {
        agent->added++;
    } else if (order->verb == AGENT_FAULTS) {
        agent->has_new_faults = false;
    } else if (order->verb == AGENT_RESEED) {
        agent->has_new_seed = false;
    } else if (order->verb == AGENT_CONFIGURE) {
        container_partitions_note_taken(agent);
    } else if (order->verb == AGENT_HOLD) {
        struct agent_service *service = &agent->services[order->number];
        service->kills += (service->holds & AGENT_KILLED) != 0;
        service->holds &= ~(uint32_t)AGENT_KILLED;
        service->is_told = true;
    } else if (order->verb == AGENT_CANCEL) {
        agent->cancelled_count--;
    } else if (order->verb == AGENT_FEED) {
        free(job->input);
        job->input = NULL;
    } else {
        job->state = JOB_RUNS;
        agent->notes = NULL;
    }
}

/* ---- the start order of services ---- */

/* Returns whether the service has a dependency that has not yet reached the required milestone. */
static bool has_to_wait(const struct agent *agent, uint32_t service)
{
    const struct scenario_program *program = &agent->vm->guest.programs[service];
    const struct scenario *scenario = agent->all->scenario;
    bool waits = false;
    for (uint32_t i = 0; i < program->dependency_count; i++) {
        const struct scenario_dependency *each = &program->dependencies[i];
        const struct agent *other =
            &scenario->vms[each->vm] == agent->vm ? agent : agent->all->of_vm[each->vm];
        waits |= (scenario_dependency_services(scenario, each) & ~other->reached[each->until]) != 0;
    }
    return waits;
}

/* Notes that a service has reached a milestone, and releases the services of all VMs that no
 * longer have to wait. */
static void note_milestone(struct agent *agent, uint32_t service, enum scenario_milestone reached)
{
    for (uint32_t i = 0; i <= reached; i++) {
        agent->reached[i] |= 1U << service;
    }
    for (struct agent *each = agent->all->first; each != NULL; each = each->next) {
        for (uint32_t i = 0; i < each->vm->guest.program_count; i++) {
            if (!each->services[i].waits || has_to_wait(each, i)) {
                continue;
            }
            each->services[i].waits = each->services[i].is_told = false;
            each->rings = true;
            if (each != agent) { /* The calling guest is running, and need not be woken. */
                agent_ring(agent->all, (uint32_t)(each->vm - agent->all->scenario->vms));
            }
        }
    }
}

/* ---- calls by which the guest requests data ---- */

/* Copies the answer to the guest's buffer if it fits, and returns its length (wire.h W3).
 * Returns CHANNEL_ABSENT if the buffer cannot be written. */
static int64_t answer(struct agent *agent, const struct pc_call *call, const char *bytes,
                      size_t length)
{
    agent->messages++;
    agent->bytes += length;
    return length > call->length || pc_call_write(call, bytes, length) ? (int64_t)length
                                                                       : CHANNEL_ABSENT;
}

/* Copies the guest's settings to the call's buffer if they fit, generating them on first use.
 * Returns their length, or CHANNEL_ABSENT if the buffer cannot be written. */
static int64_t give_settings(struct link_end *end, const struct pc_call *call)
{
    if (end->settings == NULL) {
        char *text = NULL;
        size_t length = 0;
        FILE *out = open_memstream(&text, &length);
        SIM_ASSERT(out != NULL);
        agent_print_settings(end->agent, end->spec, out);
        int closed = fclose(out);
        SIM_ASSERT(closed == 0);
        end->settings = arena_copy(&end->agent->all->arena, text, length);
        free(text);
    }
    return answer(end->agent, call, end->settings, strlen(end->settings));
}

/* Copies the next order to the guest's buffer, and returns its length, 0 if there is none, or
 * CHANNEL_ABSENT if the buffer cannot be written. An order that does not fit stays pending. */
static int64_t give_order(const struct link_end *end, const struct pc_call *call)
{
    struct agent *agent = end->agent;
    struct agent_order order;
    struct agent_job *job = NULL;
    if (!next_order(agent, &order, &job)) {
        agent->has_orders = false;
        return 0;
    }

    FILE *out = fmemopen(agent->all->buffer, CHANNEL_BYTES_MAX, "w");
    SIM_ASSERT(out != NULL);
    fwrite(&order, sizeof order, 1, out);
    if (order.verb == AGENT_ADD) {
        agent_print_service(agent, end->spec, order.number, out);
    } else if (order.verb == AGENT_FAULTS) {
        fwrite(&agent->faults, sizeof agent->faults, 1, out);
    } else if (order.verb == AGENT_RESEED) {
        agent_print_seed(agent, out);
    } else if (order.verb == AGENT_CONFIGURE) {
        container_partitions_print(agent, out);
    } else if (order.verb == AGENT_FEED) {
        /* The agent of a guest that 0.5.0 has saved takes this for a user and a command. */
        fprintf(out, "%s%c%c", job->input, '\0', '\0');
    } else if (order.verb == AGENT_RUN || order.verb == AGENT_OPEN) {
        fprintf(out, "%s%c%s%s%c", job->user != NULL ? job->user : "", '\0',
                agent->notes != NULL ? agent->notes : "", job->command, '\0');
        fwrite((const char[]){job->is_repeated ? AGENT_IS_REPEATED : '\0', '\0', '\0'}, 1, 3, out);
    }
    size_t length = (size_t)ftell(out);
    fclose(out);

    int64_t result = answer(agent, call, agent->all->buffer, length);
    if (result > 0 && length <= call->length) {
        note_taken(agent, &order, job);
    }
    return result;
}

void agents_set_answerer(struct agents *agents, const struct agents_answerer *answerer)
{
    agents->answerer = answerer;
}

/* Answers a question of agent_questions.h. Downloads may be large, so its bytes do not count for A2. */
static int64_t give_answer(struct agent *agent, const struct pc_call *call)
{
    struct agents *all = agent->all;
    const uint32_t length = call->what >> 8;
    if (length > AGENT_QUESTION_BYTES_MAX || length > call->length) {
        return CHANNEL_REFUSED;
    }
    if (!pc_call_read(call, all->buffer, length)) {
        return CHANNEL_ABSENT;
    }
    all->buffer[length] = '\0';

    const struct boot_file given = all->answerer->answer(
        all->answerer->context, (uint32_t)(agent->vm - all->scenario->vms), all->buffer);
    if (given.bytes == NULL) {
        return CHANNEL_REFUSED;
    }
    const int64_t result = answer(agent, call, (const char *)given.bytes, to_size(given.length));
    agent->bytes -= given.length;
    return result;
}

/* ---- calls by which the guest reports ---- */

/* Keeps the last nonempty line of the output of a readiness probe. */
static void hear_probe(struct agent_service *service, const char *bytes, size_t length)
{
    char line[RECORD_TEXT_MAX + 1];
    for (const char *end = bytes + length; agent_next_line(&service->probe, &bytes, end, line);) {
        if (line[0] != '\0') {
            memcpy(service->probed, line, sizeof line);
        }
    }
}

/* Returns true once in a start, when an optional `ready` has failed for SCENARIO_UNHEALTHY_NS. */
static bool turns_unhealthy(struct agent *agent, uint32_t number)
{
    struct agent_service *service = &agent->services[number];
    const sim_time now = sim_now(recorder_sim(agent->all->recorder));
    const bool turns = agent->vm->guest.programs[number].is_ready_optional &&
                       !service->is_unhealthy && now - service->started_at >= SCENARIO_UNHEALTHY_NS;
    service->is_unhealthy |= turns;
    return turns;
}

/* Handles and records a change in a service's state. A failed probe is recorded only if its
 * output has changed, or if the service turns unhealthy. */
static void hear_service(struct agent *agent, uint32_t number, const struct agent_news *news)
{
    struct agent_service *service = &agent->services[number];
    guest_units_hear_service(agent->units, number, news);
    hear_probe(service, "\n", 1);
    uint64_t digest = recorder_name_hash(service->probed);
    if (news->state != AGENT_NOT_READY && news->state != AGENT_READY) {
        agent_log(agent, agent->origin, number, &service->log, NULL, 0);
    }

    if (news->state == AGENT_STARTED) {
        agent_heal_disk(agent, number);
        service->started_at = sim_now(recorder_sim(agent->all->recorder));
        service->is_unhealthy = false;
    }

    /* The first probe follows the last hook. One without a start is an inquiry about a unit, or
     * about killed processes. */
    const bool is_of_leftovers = news->status == AGENT_HAS_LEFTOVERS || news->status == 0;
    const bool is_inquiry =
        news->state == AGENT_NOT_READY &&
        (is_of_leftovers || (!service->is_probed && agent->vm->guest.image->is_as_installed));
    if (!is_inquiry &&
        news->state ==
            (agent->vm->guest.programs[number].hook_count > 0 ? AGENT_NOT_READY : AGENT_STARTED)) {
        note_milestone(agent, number, SCENARIO_HAS_STARTED);
    } else if (news->state == AGENT_READY || news->state == AGENT_DONE) {
        note_milestone(agent, number,
                       news->state == AGENT_DONE ? SCENARIO_HAS_FINISHED : SCENARIO_IS_READY);
    }

    if (news->state != AGENT_NOT_READY) {
        agents_say(agent->all, GUEST_SERVICE, agent->origin,
                   RECORD_VALUES(guest_service, .service = number, .state = news->state,
                                 .status = news->status),
                   agent->vm->guest.programs[number].name);
    } else if ((!is_inquiry && turns_unhealthy(agent, number)) ||
               digest != service->probed_before) {
        agents_say(agent->all, GUEST_PROBE, agent->origin,
                   RECORD_VALUES(guest_probe, .service = number, .status = news->status),
                   service->probed);
    }

    service->was_ready |= news->state == AGENT_READY || news->state == AGENT_DONE;
    if (guest_state_is_end(news->state)) {
        agent_end_migrations(agent, number);
    }
    service->is_probed =
        news->state == AGENT_STARTED || (news->state == AGENT_NOT_READY && !is_inquiry);
    service->probed_before = news->state == AGENT_NOT_READY ? digest : 0;
    service->probed[0] = '\0';
}

/* Appends the bytes to the job's output. If that would exceed AGENTS_OUTPUT_MAX, it sets `is_cut`
 * and drops these and all later bytes. */
static void keep_output(struct agent_job *job, const char *bytes, size_t length)
{
    job->is_cut |= job->output_length + length > AGENTS_OUTPUT_MAX;
    if (!job->is_cut) {
        char *output = checked_realloc(job->output, job->output_length + length + 1);
        memcpy(output + job->output_length, bytes, length);
        job->output = output;
        job->output_length += length;
        output[job->output_length] = '\0';
    }
}

/* Handles the output or the exit of a job. Messages of a cancelled job are ignored. */
static void hear_job(struct agent *agent, enum channel_call what, uint32_t number, size_t length,
                     const struct agent_news *news)
{
    const char *bytes = agent->all->buffer;
    struct agent_job *job = agent->jobs;
    while (job != NULL && (job->number != number || job->state != JOB_RUNS)) {
        job = job->next;
    }
    if (job == NULL) {
        return;
    }

    if (what == CHANNEL_ENDED) {
        job->state = JOB_EXITED;
        job->status = news->status;
        end_job(agent, job);
        job->ended(job);
        return;
    }

    if (job->hears != NULL) {
        agent->messages--;
        agent->bytes -= length;
        job->hears(job, what == CHANNEL_ERRORS, bytes, length);
        return;
    }

    if (what == CHANNEL_OUTPUT) {
        keep_output(job, bytes, length);
    }
    if (what == CHANNEL_ERRORS || job->logs_output) {
        agent_log(agent, job->origin, -1, &job->lines[what == CHANNEL_ERRORS], bytes, length);
    }
}

/* Records that the guest has booted, and the offset of its clock. */
static void hear_booted(struct agent *agent, size_t length)
{
    int64_t clock = 0;
    memcpy(&clock, agent->all->buffer, sizeof clock);
    agent->is_booting = false;
    agents_say(agent->all, GUEST_BOOTED, agent->origin, NULL, "");
    if (length == sizeof clock && clock >= 0 && clock < INT64_MAX / 2) {
        clock -= SIM_WALL_CLOCK_START + sim_now(recorder_sim(agent->all->recorder));
        agents_say(agent->all, GUEST_CLOCK, agent->origin, &clock, "");
    }
}

/* Dispatches a call whose bytes are in the shared buffer. Returns false if the call is invalid. */
static bool hear(struct agent *agent, const struct pc_call *call, enum channel_call what)
{
    const uint32_t number = call->what >> 8;
    const size_t length = to_size(call->length);
    const char *bytes = agent->all->buffer;
    char name[RECORD_TEXT_MAX + 1];
    struct agent_news news = {0};
    bool is_news = what == CHANNEL_SERVICE || what == CHANNEL_ENDED;
    bool of_service = what == CHANNEL_SERVICE || what == CHANNEL_LOG || what == CHANNEL_PROBE ||
                      what == CHANNEL_UNIT_NAME;

    if (what == CHANNEL_LOG && number == CHANNEL_OF_GUEST) {
        agent_hear_journal(agent, bytes, length);
        return true;
    }

    memcpy(&news, bytes, sizeof news);
    if ((is_news && (length != sizeof news || news.state >= AGENT_STATES)) ||
        (of_service && number >= agent->vm->guest.program_count)) {
        return false;
    }

    if (what == CHANNEL_SAY) {
        agent_hear_message(agent, bytes, length, number == CHANNEL_FROM_FILE);
    } else if (what == CHANNEL_BOOTED) {
        hear_booted(agent, length);
    } else if (what == CHANNEL_SERVICE) {
        if (news.state == AGENT_ENDED) {
            crash_site_record(agent, number, news.status);
        } else if (news.state == AGENT_STARTED) {
            crash_site_forget(agent, number);
        }
        hear_service(agent, number, &news);
    } else if (what == CHANNEL_LOG) {
        agent_log(agent, agent->origin, number, &agent->services[number].log, bytes, length);
    } else if (what == CHANNEL_PROBE) {
        hear_probe(&agent->services[number], bytes, length);
    } else if (what == CHANNEL_UNIT_NAME) {
        guest_units_hear_name(agent->units, number, agent_clean(bytes, length, name));
    } else if (what == CHANNEL_NO_MODULE) {
        guest_modules_hear_request(agent, agent_clean(bytes, length, name));
    } else if (what == CHANNEL_NOTES) {
        prepared_notes_hear(agent, bytes, length);
    } else {
        hear_job(agent, what, number, length, &news);
    }
    return true;
}

/* Returns whether the guest has booted, and each of its services has been ready since. */
static bool has_started(const struct agent *agent)
{
    bool has_started = !agent->is_booting;
    for (uint32_t i = 0; i < agent->vm->guest.program_count; i++) {
        has_started &= agent->services[i].was_ready || agent->services[i].is_unhealthy;
    }
    return has_started;
}

/* Reads a reporting call from guest memory and handles it. Returns the call's result for the
 * guest. */
static int64_t take(struct agent *agent, const struct pc_call *call, enum channel_call what)
{
    if (what == CHANNEL_LOG && agent->lines > AGENTS_LINES_MAX &&
        call->what >> 8 != CHANNEL_OF_GUEST) { /* The journal may still report a crash. */
        return 0;
    }
    agent->messages++;
    if (call->length > CHANNEL_BYTES_MAX) {
        bool has_head = what == CHANNEL_SAY && pc_call_read(call, agent->all->buffer, HEAD_BYTES);
        agent_drop_message(agent, agent->all->buffer, has_head ? HEAD_BYTES : 0,
                           "a message of more than 1 MiB");
        return CHANNEL_REFUSED;
    }
    agent->bytes += call->length;
    if (!pc_call_read(call, agent->all->buffer, to_size(call->length))) {
        return CHANNEL_ABSENT;
    }
    if (!hear(agent, call, what)) {
        agent_refuse(agent, "a call that only its agent may make");
        return CHANNEL_REFUSED;
    }
    if (what == CHANNEL_BOOTED && scenario_image_has_own_kernel(agent->vm->guest.image) &&
        !scenario_guest_has_xen(&agent->vm->guest)) {
        agent_check_kernel(agent, pc_call_memory(call));
    }
    if (has_started(agent)) {
        pc_note_ready(call->pc);
    }
    return 0;
}

/* Serves a guest's call on the channel, and returns the result for the guest. It closes the channel
 * at the limit of messages or bytes, and then refuses all calls but CHANNEL_RANDOM and CHANNEL_EDGE. */
static int64_t on_call(void *context, const struct pc_call *call)
{
    struct link_end *end = context;
    struct agent *agent = end->agent;
    uint32_t what = call->what & UINT8_MAX;
    if (what == CHANNEL_RANDOM) {
        return agent_draw(agent);
    }
    if (what == CHANNEL_EDGE) {
        agent_hear_edge(agent, call->length);
        return 0;
    }
    if (!agent->is_closed &&
        (agent->messages >= AGENTS_MESSAGES_MAX || agent->bytes >= AGENTS_BYTES_MAX)) {
        agent_close(agent, agent->bytes >= AGENTS_BYTES_MAX ? "more than 512 MiB"
                                                            : "more than 2,000,000 messages");
    }
    if (agent->is_closed) {
        return CHANNEL_REFUSED;
    }
    if (what == AGENT_QUESTION && agent->all->answerer != NULL) {
        return give_answer(agent, call);
    }
    if (what >= CHANNEL_CALLS || (what != CHANNEL_SAY && agent->vm->guest.image == NULL)) {
        agent_refuse(agent, "a call that the channel does not have");
        return CHANNEL_REFUSED;
    }
    if (what == CHANNEL_SETTINGS) {
        return give_settings(end, call);
    }
    if (what == CHANNEL_ORDER) {
        return give_order(end, call);
    }
    return take(agent, call, what);
}

/* Resets the agent when its guest boots. Services and faults are sent again, and the jobs that
 * were running are lost (A3). */
static void on_boot(void *context)
{
    const struct link_end *end = context;
    struct agent *agent = end->agent;
    if (agent->vm->guest.image == NULL) {
        return;
    }

    agent->added = agent->cancelled_count = agent->watchdog_aborts = 0;
    agent->is_booting = true;
    agent->has_new_seed = agent->kernel_seed != 0;
    agent->has_new_faults = agent->faults.clock_offset_ns != 0 ||
                            agent->faults.clock_drift_ppb != 0 || agent->faults.is_full;

    agent_heal_disk(agent, SIM_NONE);
    failing_calls_boot(agent);
    agent_end_migrations(agent, SIM_NONE);
    agent_forget_qemus(agent);
    qemu_output_forget(agent);
    kvm_handover_forget(agent);
    agent_forget_processes(agent);
    container_partitions_boot(agent);
    for (uint32_t i = 0; i < agent->vm->guest.program_count; i++) {
        uint32_t holds = agent->services[i].holds & ~(uint32_t)AGENT_KILLED;
        agent_log(agent, agent->origin, i, &agent->services[i].log, NULL, 0);
        bool waits = has_to_wait(agent, i);
        agent->services[i] =
            (struct agent_service){.holds = holds, .waits = waits, .is_told = holds == 0 && !waits};
    }

    agents_say(agent->all, GUEST_BOOTS, agent->origin, NULL, end->spec->pc->boot.digest);
    if (scenario_guest_has_xen(&agent->vm->guest) &&
        (agent->vm->disk_count > 0 || agent->vm->guest.has_systemd)) {
        agent_observe(agent, GUEST_IS_DOM0, "xen");
    }
    guest_files_boot(agent);
    crash_site_boot(agent, &end->spec->pc->boot);
    guest_units_boot(agent, end->spec);
    if (scenario_image_has_modules(agent->vm->guest.image) || agent->vm->guest.has_kvm) {
        agent_install_tap(agent); /* For guest_modules.h, qemu_output.h and kvm_handover.h. */
    }

    while (agent->jobs != NULL && agent->jobs->state == JOB_RUNS) {
        struct agent_job *job = agent->jobs;
        job->state = JOB_LOST;
        end_job(agent, job);
        job->ended(job);
    }
}

static bool on_disk_request(void *context, const struct pc_disk_access *access)
{
    return agent_disk_refuses(((struct link_end *)context)->agent, access);
}

static void on_disk_asked(void *context, enum disk_op op)
{
    agent_disk_asked(((struct link_end *)context)->agent, op);
}

static void on_work(void *context, struct board_front *front, uint32_t processors, sim_time ns)
{
    struct agent *agent = ((struct link_end *)context)->agent;
    nested_pages_follow(agent, front);
    guest_files_end_slice(agent->files, front);
    agent_worked(agent, front, processors, ns);
}

static bool preempts(void *context)
{
    return agent_is_preempted(((struct link_end *)context)->agent);
}

static void on_gone(void *context, const struct guest_mmu *memory, bool has_stopped)
{
    guest_files_lose_memory(((struct link_end *)context)->agent->files, memory, has_stopped);
}

static bool on_frame(void *context, const struct frame *frame)
{
    return agent_is_migration_frame(((struct link_end *)context)->agent, frame);
}

static void on_send(void *context, uint32_t nic, const struct frame *frame, const uint8_t *bytes,
                    uint32_t length)
{
    const struct link_end *end = context;
    guest_peers_observe(end->agent, end->spec->nics[nic].network, bytes, length);
    foreign_frame_observe(end->agent, end->spec->nics[nic].network, frame, bytes, length);
}

static void on_disk_error(void *context)
{
    agent_disk_failed(((struct link_end *)context)->agent, 0);
}

/* ---- creation and destruction ---- */

struct agents *agents_new(const struct scenario *scenario, struct recorder *recorder,
                          struct vm_world *vms)
{
    if (!scenario_has_channels(scenario)) {
        return NULL;
    }
    struct agents *agents = checked_malloc(sizeof *agents);
    *agents = (struct agents){
        .scenario = scenario,
        .recorder = recorder,
        .vms = vms,
        .record_base = recorder_add_kinds(recorder, guest_record_kinds, GUEST_RECORDS),
        .buffer = checked_calloc(CHANNEL_BYTES_MAX + 1, 1),
    };
    arena_init(&agents->arena);
    agents->of_vm =
        (struct agent **)arena_alloc(&agents->arena, scenario->vm_count * sizeof(void *));
    agents_open_replicas(agents);
    return agents;
}

static struct agent *add_agent(struct agents *agents, const struct scenario_vm *vm, uint32_t origin)
{
    struct agent *agent = arena_alloc(&agents->arena, sizeof *agent);
    *agent = (struct agent){
        .all = agents,
        .next = agents->first,
        .vm = vm,
        .origin = origin,
        .collector = SIM_NONE,
        .services = arena_alloc(&agents->arena, vm->guest.program_count * sizeof *agent->services),
        .assertions = json_object(),
    };
    agents->first = agent;
    return agent;
}

const struct pc_channel *agents_connect(struct agents *agents, uint32_t vm,
                                        const struct vm_spec *spec)
{
    struct link_end *end = arena_alloc(&agents->arena, sizeof *end);
    struct agent *agent = agents->of_vm[vm];
    if (agent == NULL || agent->origin != spec->origin) {
        agent = add_agent(agents, &agents->scenario->vms[vm], spec->origin);
    }
    if (agents->of_vm[vm] == NULL) {
        agents->of_vm[vm] = agent;
    }
    *end = (struct link_end){{on_boot, on_call, &agent->rings, .context = end}, agent, spec, NULL};
    if (agent->vm->guest.image != NULL) {
        end->channel.disk_refuses = on_disk_request;
        end->channel.disk_failed = on_disk_error;
        end->channel.worked = on_work;
        end->channel.goes = on_gone;
        end->channel.disk_asked = on_disk_asked;
        end->channel.migrates = on_frame;
        end->channel.sends = on_send;
        end->channel.preempts = preempts;
        end->channel.tap = &agent->tap;
        /* A packed image may claim any digest. */
        end->channel.memo_store =
            !scenario_guest_is_packed(&agent->vm->guest) ? &agents->memo_store : NULL;
    }
    return &end->channel;
}

struct memo_store **agents_memo_store(struct agents *agents)
{
    return &agents->memo_store;
}

void agents_free(struct agents *agents)
{
    if (agents == NULL) {
        return;
    }
    for (struct agent *agent = agents->first; agent != NULL; agent = agent->next) {
        json_decref(agent->assertions);
        qemu_output_forget(agent);
        kvm_handover_forget(agent);
    }
    profile_log_free(agents);
    agents_close_replicas(agents);
    arena_close(&agents->arena);
    free(agents->buffer);
    free(agents);
}
