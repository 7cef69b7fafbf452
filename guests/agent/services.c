#include "guests/agent/services.h"

#include "guests/agent/containers.h"

#define RESTART_MS_MIN 250
#define RESTART_MS_MAX 8000
#define PROBE_MS_MIN   100
#define PROBE_MS_MAX   1000
#define PROBE_LASTS_MS 10000

struct service {
    const char *user, *setup, *run, *ready; /* `run` is NULL if the slot holds no service. */
    const char *settings;
    struct child *main, *probe;
    const char *hook; /* The hook that runs or is due, or NULL if all of this start have run. */
    bool is_set_up, is_ready;
    bool has_passed_hooks; /* All its hooks have once succeeded, so a failure may come of that. */
    uint32_t holds;
    int64_t probe_lasts_ms; /* The readiness probe's timeout, which doubles each time it expires. */
    int64_t started_at, start_at, restart_ms;
    /* When the next probe starts or the running probe times out, and the pause between probes. */
    int64_t probe_at, probe_ms;
    char texts[AGENT_ORDER_BYTES];
};
static struct service services[AGENT_SERVICES_MAX];

/* Reports a service's new state on the channel. */
static void tell(uint32_t number, enum agent_state state, uint32_t status)
{
    const struct agent_news news = {state, status};
    channel_send(CHANNEL_SERVICE, number, &news, sizeof news);
}

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static void finish(uint32_t number)
{
    services[number].start_at = SERVICES_NEVER;
    tell(number, AGENT_DONE, 0);
}

void service_add(uint32_t number, const char *texts)
{
    struct service *service = &services[number];
    const char **members[] = {&service->user, &service->setup, &service->run, &service->ready};
    char *to = service->texts;
    for (uint32_t i = 0; i < 4; i++) {
        *members[i] = to;
        to = text_copy(to, texts) + 1;
        texts = text_behind(texts);
    }
    for (service->settings = to; *texts != '\0'; texts = text_behind(texts)) {
        to = text_copy(to, texts) + 1;
    }
    if (setting_find(service->settings, AGENT_HAS_FINISHED) != NULL) {
        finish(number);
    }
    service->is_set_up = service->setup[0] == '\0';
    service->has_passed_hooks = setting_find(service->settings, AGENT_HAS_PASSED_HOOKS) != NULL;
    service->probe_lasts_ms = PROBE_LASTS_MS;
    service->restart_ms = RESTART_MS_MIN;
}

void service_lend(uint32_t number, struct process *job)
{
    job->user = *job->user != '\0' ? job->user : services[number].user;
    job->settings = services[number].settings;
}

void service_hold(uint32_t number, uint32_t holds)
{
    struct service *service = &services[number];
    if (((holds ^ service->holds) & AGENT_CUT_OFF) != 0) {
        container_cut_off(number, (holds & AGENT_CUT_OFF) != 0);
    }
    service->holds = holds | (service->holds & AGENT_KILLED);
    if ((holds & AGENT_KILLED) != 0 && service->main != NULL) {
        child_kill(service->main);
        control_group_set(number, "cgroup.kill", "1");
    }
    control_group_set(number, "cgroup.freeze", (holds & AGENT_PAUSED) != 0 ? "1" : "0");
}

/* Returns whether the disk has the mark of a setup that succeeded, even if it cannot be read. */
static bool has_setup_mark(const struct service *service)
{
    const char *path = setting_find(service->settings, AGENT_SETUP_MARK);
    struct stat mark;
    return path != NULL && SYSTEM(SYS_STAT, path, &mark) != -ENOENT;
}

/* Starts the service's setup command or, once that has succeeded, its main command. */
static void start(uint32_t number, int64_t now)
{
    struct service *service = &services[number];
    service->is_set_up = service->is_set_up || has_setup_mark(service);
    tell(number, service->is_set_up ? AGENT_STARTED : AGENT_SETS_UP, 0);
    const char *command = service->is_set_up ? service->run : service->setup;
    service->main =
        child_start(CHANNEL_LOG, number,
                    &(struct process){
                        .user = service->user, .command = command, .settings = service->settings});
    service->started_at = now;
    service->hook = setting_find(service->settings, AGENT_HOOK);
    /* The time of the retry, in case the process could not be started. */
    service->start_at = now + RESTART_MS_MAX;
    service->probe_ms = PROBE_MS_MIN;
    service->probe_at = now + PROBE_MS_MIN;
    service->holds &= ~(uint32_t)AGENT_KILLED;
}

/* Handles the exit of a service's setup or main process, and schedules the next start with
 * exponential backoff. */
static void hear_main(uint32_t number, uint32_t status, int64_t now)
{
    struct service *service = &services[number];
    bool was_killed = (service->holds & AGENT_KILLED) != 0;
    service->main = NULL;
    service->is_ready = false;
    control_group_set(number, "cgroup.kill", "1");
    if (!service->is_set_up && !was_killed) {
        service->is_set_up = status == 0;
        service->start_at = status == 0 ? now : SERVICES_NEVER;
        if (status != 0) {
            tell(number, AGENT_SETUP_FAILED, status);
        }
        return;
    }
    if (service->probe != NULL) {
        child_kill(service->probe);
    }
    if (status == 0 && !was_killed && setting_find(service->settings, AGENT_MAY_FINISH) != NULL) {
        finish(number);
        return;
    }
    tell(number, was_killed ? AGENT_WAS_KILLED : AGENT_ENDED, status);
    if (was_killed || now - service->started_at > RESTART_MS_MAX) {
        service->restart_ms = RESTART_MS_MIN;
    }
    service->start_at = now + service->restart_ms;
    service->restart_ms = least(2 * service->restart_ms, RESTART_MS_MAX);
}

static void delay_probe(struct service *service, int64_t now)
{
    service->probe_at = now + service->probe_ms;
    service->probe_ms = least(2 * service->probe_ms, PROBE_MS_MAX);
}

/* Handles the exit of a hook. A failed one is repeated, unless it may have failed because an earlier
 * start has done its work. */
static void hear_hook(uint32_t number, uint32_t status, int64_t now)
{
    struct service *service = &services[number];
    if (status != 0) {
        char line[64];
        char *end = text_number(text_copy(line, "post-start ended with status "), status);
        channel_send(CHANNEL_LOG, number, line, (size_t)(text_copy(end, "\n") - line));
    }
    if (status != 0 && !service->has_passed_hooks) {
        delay_probe(service, now);
        return;
    }
    service->hook = setting_find(text_behind(service->hook), AGENT_HOOK);
    service->has_passed_hooks |= service->hook == NULL;
    service->probe_at = now;
}

void service_hear(enum channel_call output, uint32_t number, uint32_t status, int64_t now)
{
    struct service *service = &services[number];
    if (output == CHANNEL_LOG) {
        hear_main(number, status, now);
        return;
    }
    service->probe = NULL;
    if (service->main != NULL && service->hook != NULL) {
        hear_hook(number, status, now);
    } else if (service->main != NULL) {
        service->is_ready = status == 0;
        tell(number, status == 0 ? AGENT_READY : AGENT_NOT_READY, status);
        delay_probe(service, now);
    }
}

/* Starts the hook that is due. It takes the place of the probe, and has no timeout. */
static void start_hook(uint32_t number)
{
    static char user[AGENT_ORDER_BYTES];
    struct service *service = &services[number];
    text_copy(user, service->hook);
    const char *command = text_cut(user, '\n');
    service->probe = child_start(CHANNEL_PROBE, number,
                                 &(struct process){.user = *user != '\0' ? user : service->user,
                                                   .command = command,
                                                   .settings = service->settings,
                                                   .checks = service->main->pid,
                                                   .is_hook = true});
}

/* Starts the service's next hook or its readiness probe if it is due, or kills a probe that has timed out.
 * Returns the time at which to call again. */
static int64_t probe(uint32_t number, int64_t now)
{
    struct service *service = &services[number];
    if (service->main == NULL || !service->is_set_up || service->is_ready) {
        return SERVICES_NEVER;
    }
    if (now < service->probe_at) {
        return service->probe_at;
    }
    if (service->hook != NULL) {
        if (service->probe == NULL) {
            start_hook(number);
        }
    } else if (service->ready[0] == '\0' &&
               (service->run[0] != '\0' || !process_may_have_check(service->settings))) {
        service->is_ready = true;
        tell(number, AGENT_READY, 0);
    } else if (service->probe != NULL) {
        child_kill(service->probe);
        service->probe_lasts_ms *= 2;
    } else {
        service->probe = child_start(CHANNEL_PROBE, number,
                                     &(struct process){.user = service->user,
                                                       .command = service->ready,
                                                       .settings = service->settings,
                                                       .checks = service->main->pid});
    }
    service->probe_at = now + service->probe_lasts_ms;
    return service->probe_at;
}

int64_t services_go_on(int64_t now)
{
    int64_t next = SERVICES_NEVER;
    for (uint32_t i = 0; i < AGENT_SERVICES_MAX && services[i].run != NULL; i++) {
        bool may_start = (services[i].holds & AGENT_DOWN) == 0;
        if (may_start && services[i].main == NULL && now >= services[i].start_at) {
            start(i, now);
        }
        if (may_start && services[i].main == NULL) {
            next = least(next, services[i].start_at);
        }
        next = least(next, probe(i, now));
    }
    return next;
}

bool services_end(void)
{
    bool runs = false;
    for (uint32_t i = 0; i < AGENT_SERVICES_MAX && services[i].run != NULL; i++) {
        services[i].holds |= AGENT_DOWN | AGENT_KILLED;
        runs = runs || services[i].main != NULL;
    }
    return runs;
}
