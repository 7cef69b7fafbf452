#include "servers/causes/cause_words.h"

#include "checks/verdict/caveat.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "records/fault_words.h"
#include "report/report_private.h"
#include "report/summary/item_words.h"
#include "report/summary/leading_failure.h"
#include "report/summary/report_faults.h"
#include "servers/causes/lost_file_words.h"
#include "servers/fencing/report_fencing.h"
#include "servers/services/judge_servers.h"
#include "servers/services/report_services.h"

#include <inttypes.h>
#include <string.h>

#define FAULTS_TOLD  4U
#define FILES_TOLD   3U
#define ENDS_TOLD    3U /* The most ways of failing that are told of one workload. */
#define LAST_LINES   3U
#define QUOTED_BYTES 240U

void server_cause_of(const struct run_result *result, struct server_cause *out)
{
    const struct leading_failure lead = leading_failure_of(result);
    const struct server_failure failure = {
        .has_failed = result->verdict == RUN_FAIL,
        .is_expectation = lead.expectation != SIM_NONE ||
                          strcmp(result->failed_by, verdict_kind_words[VERDICT_EXPECTATION]) == 0 ||
                          (result->verdict == RUN_FAIL && caveats_decide(&result->results)),
        .oracle = lead.oracle,
        .at = lead.at,
        .what = lead.what.bytes};
    server_cause_find(result->judge, failure, out);
}

void service_error_add_quoted(struct report_text *text, const char *message)
{
    size_t length = strnlen(message, QUOTED_BYTES);
    while ((message[length] & 0xc0) == 0x80) {
        length--;
    }
    report_add(text, "'%.*s%s'", (int)length, message, message[length] != '\0' ? " ..." : "");
}

/* Appends the last few lines before this end, each in quotation marks, and returns their number. */
static uint32_t add_last_lines(struct report_text *text, const struct judge_happening *end)
{
    const struct judge_happening *lines[LAST_LINES];
    uint32_t count = 0;
    for (const struct judge_happening *each = end;
         count < LAST_LINES && (each = service_line_before(each)) != NULL;) {
        lines[count] = each;
        count += each->text[0] != '\0';
    }

    for (uint32_t i = count; i-- > 0;) {
        service_error_add_quoted(text, lines[i]->text);
        report_add(text, "%s", i > 0 ? ", " : "");
    }
    return count;
}

bool server_cause_quotes(const struct server_cause *cause, uint32_t vm, uint32_t service)
{
    const struct suspect *suspect = &cause->suspect;
    return suspect->error.gravity >= LOG_COMPLAINT && suspect->vm == vm &&
           suspect->service == service;
}

static void add_error(struct report_text *text, const struct scenario *scenario,
                      const struct suspect *suspect)
{
    const struct scenario_vm *vm = &scenario->vms[suspect->vm];
    char at[REPORT_FIGURE_BYTES];
    report_add(text, "%s on %s ", vm->guest.programs[suspect->service].name, vm->label.shown);
    if (suspect->error.gravity >= LOG_COMPLAINT) {
        report_add(text, "wrote ");
        service_error_add_quoted(text, suspect->error.message);
        report_add(text, " at %s", report_moment(suspect->error.at, at));
    } else {
        report_add(text, "wrote no line that looks like an error");
    }
    if (suspect->end == NULL) {
        report_add(text, "%s",
                   suspect->suspicion == SUSPICION_NOT_READY ? ", and is not ready" : "");
        return;
    }
    report_add(text, ", and ended with status %" PRId64, suspect->end->status);
    if (guest_signal_name(suspect->end->status) != NULL) {
        report_add(text, " (%s)", guest_signal_name(suspect->end->status));
    }
    if (suspect->end->crash_site != NULL && server_cause_is_crash(suspect->end)) {
        report_add(text, " in %s", suspect->end->crash_site);
    }
    if (!suspect->error.is_final) {
        report_add(text, " at %s", report_moment(suspect->end->at, at));
    }
}

/* Says how often the service has ended, if its start limit may be why the run waited no longer. */
static void add_start_limit(struct report_text *text, const struct run_result *result,
                            const struct suspect *suspect)
{
    const struct scenario_program *program =
        &result->scenario->vms[suspect->vm].guest.programs[suspect->service];
    const struct judge_service *service =
        &judge_inside(result->judge, suspect->vm)->services[suspect->service];
    if (program->start_limit != QUANTITY_ABSENT && service->state != AGENT_READY &&
        service->ends > 1 && service->ends >= program->start_limit) {
        report_add(text, "; it has ended %" PRIu32 " times, and its `start-limit` is %" PRId64,
                   service->ends, program->start_limit);
    }
}

static void add_failures(struct report_text *text, const struct judge_failures *failures)
{
    static const char *const ends[] = {[GUEST_OPERATION_TIMED_OUT] = "timed out",
                                       [GUEST_OPERATION_NOT_STARTED] = "never started",
                                       [GUEST_OPERATION_LOST] = "went down with the client's VM"};
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s ", report_count(failures->count, figure));
    if (failures->how.end == GUEST_OPERATION_EXITED) {
        report_add(text, "ended with status %" PRId64, failures->how.status);
    } else if (failures->how.end == GUEST_OPERATION_REPORTED) {
        report_add(text, "ended as `%s`", operation_type_words[failures->how.status]);
    } else {
        report_add(text, "%s", ends[failures->how.end]);
    }
    if (failures->error[0] != '\0') {
        report_add(text, " after ");
        service_error_add_quoted(text, failures->error);
    }
}

/* Returns whether `a` is told before `b`: it is more frequent, or as frequent and came first. */
static bool is_told_before(const struct judge_failures *a, const struct judge_failures *b)
{
    const struct judge_failures *later = a->next;
    while (later != NULL && later != b) {
        later = later->next;
    }
    return a->count != b->count ? a->count > b->count : later != NULL;
}

/* Appends the last line of the user's client, if that has reported failures without any `error`. */
static void add_words_of_client(struct report_text *text, const struct run_result *result,
                                uint32_t item)
{
    const struct judge_command *command = judge_command(result->judge, item);
    for (const struct judge_failures *each = judge_failures(result->judge, item); each != NULL;
         each = each->next) {
        if (each->how.end != GUEST_OPERATION_REPORTED || each->error[0] != '\0') {
            return;
        }
    }
    if (command != NULL && command->output.count > 0) {
        report_add(text, "; the last line of its client is ");
        service_error_add_quoted(
            text, command->output.lines[(command->output.count - 1) % JUDGE_LAST_LINES]);
    }
}

/* Appends how the operations of a workload failed, the most frequent ways first. */
static void add_operations(struct report_text *text, const struct run_result *result, uint32_t item)
{
    const struct judge_failures *all = judge_failures(result->judge, item), *told = NULL;
    const struct op_history *history = &judge_workload(result->judge, item)->history;
    const char *name = result->scenario->timeline[item].name;
    char figures[2][REPORT_FIGURE_BYTES];
    uint32_t left = 0;
    for (const struct judge_failures *each = all; each != NULL; each = each->next) {
        left += each->count;
    }

    report_add(text, "%s of the %s of %s%s failed", report_count(left, figures[0]),
               report_plural(history->count, "operation", "operations", figures[1]), name,
               history->is_in_checkup ? " and its checkup" : "");

    for (uint32_t i = 0; i < ENDS_TOLD && left > 0; i++) {
        const struct judge_failures *next = NULL;
        for (const struct judge_failures *each = all; each != NULL; each = each->next) {
            if ((told == NULL || is_told_before(told, each)) &&
                (next == NULL || is_told_before(each, next))) {
                next = each;
            }
        }
        if (next == NULL) {
            break;
        }
        report_add(text, i == 0 ? ": " : "; ");
        add_failures(text, next);
        left -= next->count;
        told = next;
    }

    if (left > 0) {
        report_add(text, "; %s ended otherwise", report_count(left, figures[0]));
    }
    add_words_of_client(text, result, item);
}

static bool is_fault_before(const struct run_result *result, uint32_t item, sim_time until)
{
    return item_role_of(&result->scenario->timeline[item]) == ITEM_BREAKS &&
           judge_action_start(result->judge, item) <= until;
}

static void add_fault(struct report_text *text, const struct run_result *result, uint32_t index)
{
    const struct scenario_item *item = &result->scenario->timeline[index];
    const sim_time from = judge_action_start(result->judge, index);
    const char *how = NULL;
    char at[REPORT_FIGURE_BYTES];
    if (item->kind != SCENARIO_FAULT) {
        report_add(text, "at %s, ", report_moment(from, at));
        item_words_add(text, result->scenario, item);
        return;
    }
    (void)report_add_fault_outcome(text, result, index);
    report_add(text, " at %s", report_moment(from, at));
    fault_words_add_duration(text, from, judge_action_end(result->judge, index, &how),
                             report_fault_lasts(result->scenario, &item->action.fault));
}

/* Tells the last faults before the failure, and which VMs were fenced or reset. */
static void tell_faults(const struct run_result *result, sim_time until,
                        void (*say)(void *, enum server_cause_topic, const char *), void *context)
{
    const struct scenario *scenario = result->scenario;
    struct report_text text = {0};
    char at[REPORT_FIGURE_BYTES];
    uint32_t count = 0, first = scenario->item_count;

    for (uint32_t i = scenario->item_count; i-- > 0;) {
        if (is_fault_before(result, i, until) && count++ < FAULTS_TOLD) {
            first = i;
        }
    }

    for (uint32_t i = first; i < scenario->item_count; i++) {
        if (is_fault_before(result, i, until)) {
            text = (struct report_text){0};
            add_fault(&text, result, i);
            say(context, CAUSE_OF_FAULT, text.bytes);
        }
    }
    if (count > FAULTS_TOLD) {
        text = (struct report_text){0};
        report_add(&text, "%s too",
                   report_plural(count - FAULTS_TOLD, "more fault acted", "more faults acted", at));
        say(context, CAUSE_OF_FAULT, text.bytes);
    }

    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        for (enum fencing_event_kind kind = 0; kind < FENCING_EVENT_KINDS; kind++) {
            text = (struct report_text){0};
            if (judge_fencing(result->judge, vm)->events[kind].first_at <= until &&
                report_add_fencing(&text, result->judge, vm, kind)) {
                say(context, CAUSE_OF_FAULT, text.bytes);
            }
        }
    }
}

/* Tells the last lines of a suspect that has ended, unless its only line is quoted already. */
static void tell_last_lines(const struct scenario *scenario, const struct suspect *suspect,
                            void (*say)(void *, enum server_cause_topic, const char *),
                            void *context)
{
    struct report_text text = {0};
    if (suspect->end == NULL) {
        return;
    }
    report_add(&text, "the output of %s ends with ",
               scenario->vms[suspect->vm].guest.programs[suspect->service].name);
    const uint32_t quoted = suspect->error.gravity >= LOG_COMPLAINT;
    if (add_last_lines(&text, suspect->end) > quoted) {
        say(context, CAUSE_OF_LAST_LINES, text.bytes);
    }
}

void server_cause_tell(const struct run_result *result, const struct server_cause *cause,
                       void (*say)(void *context, enum server_cause_topic topic,
                                   const char *sentence),
                       void *context)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint32_t untold = cause->files.omitted;
    if (result->verdict != RUN_FAIL || !scenario_boots_images(result->scenario)) {
        return;
    }

    if (!cause->files.entries[0].matters) {
        tell_faults(result, cause->until, say, context);
    }

    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct judge_healthy *healthy = &judge_inside(result->judge, i)->healthy;
        if (healthy->outcome == GUEST_HEALTH_FAILED) {
            report_add_unhealthy(&text, healthy, result->scenario->vms[i].label.shown);
            say(context, CAUSE_OF_HEALTH, text.bytes);
            text = (struct report_text){0};
        }
    }

    if (cause->suspect.suspicion != SUSPICION_NONE) {
        add_error(&text, result->scenario, &cause->suspect);
        add_start_limit(&text, result, &cause->suspect);
        say(context, CAUSE_OF_ERROR, text.bytes);
    }

    for (uint32_t i = 0; i < cause->files.count; i++) {
        const struct lost_file *entry = &cause->files.entries[i];
        if (i >= FILES_TOLD || !entry->matters) {
            untold += 1 + entry->others;
            continue;
        }
        text = (struct report_text){0};
        lost_file_add_sentence(&text, result->scenario, entry);
        say(context, CAUSE_OF_FILE, text.bytes);
    }
    if (untold > 0 && cause->files.entries[0].matters) {
        text = (struct report_text){0};
        report_add(&text, "%s not synced either",
                   report_plural(untold, "more file was", "more files were", figure));
        say(context, CAUSE_OF_OTHER_FILES, text.bytes);
    }
    tell_last_lines(result->scenario, &cause->suspect, say, context);

    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(result->judge, i);
        if (workload != NULL && judge_failures(result->judge, i) != NULL) {
            text = (struct report_text){0};
            add_operations(&text, result, i);
            say(context, CAUSE_OF_OPERATIONS, text.bytes);
        }
    }
}
