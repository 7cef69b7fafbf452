#include "testbed/run/observers/guest_log.h"

#include "base/terminal.h"
#include "checks/judge/judge.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/name_range.h"
#include "records/guest_records.h"
#include "sim/basics.h"
#include "vm/pc/pc_records.h"

#include <inttypes.h>

struct guest_log {
    const struct world *world;
    uint32_t vm;
    FILE *const *out;
};

/* Returns the VM in which an `exec` or `workload` item wrote the line, or SIM_NONE for any other
 * part. */
static uint32_t vm_of_command(const struct scenario *scenario, struct scenario_part part,
                              const char *line)
{
    if (part.kind != SCENARIO_ACTION) {
        return SIM_NONE;
    }
    const struct scenario_exec *exec = scenario_exec_of(&scenario->timeline[part.index]);
    const struct scenario_workload *workload =
        scenario_workload_of(&scenario->timeline[part.index]);
    if (exec != NULL) {
        return scenario_exec_writer(scenario, exec, &line);
    }
    return workload != NULL ? workload->vm : SIM_NONE;
}

/* In place of a service: the line is output of a command or, if its origin is a VM, of its journal. */
enum { OF_JOURNAL = -2 };

/* Prints one log line, unless it is filtered out. `service` is negative if the line is not from a
 * service. */
static void print_line(const struct guest_log *log, const struct record *record, int64_t service,
                       const char *lead, const char *text)
{
    const char *path = sim_origin_path(log->world->sim, record->origin);
    struct scenario_part part = judge_part_named(log->world->scenario, path);
    bool of_service = service >= 0 && part.kind == SCENARIO_VM;
    if (*log->out == NULL || (log->vm != SIM_NONE &&
                              (of_service || (part.kind == SCENARIO_VM && service == OF_JOURNAL)
                                   ? part.index
                                   : vm_of_command(log->world->scenario, part, text)) != log->vm)) {
        return;
    }
    terminal_print(*log->out, "%4" PRId64 ".%06" PRId64 " %s%s%s%s%s\n", record->time / SIM_S,
                   record->time % SIM_S / SIM_US, path, of_service ? "/" : "",
                   of_service ? log->world->scenario->vms[part.index].guest.programs[service].name
                              : "",
                   lead, text);
}

static void on_output(void *context, const struct record *record)
{
    const struct guest_output_fields *said = record_fields(record);
    print_line(context, record, said->service >= 0 ? said->service : OF_JOURNAL, ": ",
               record->text);
}

static void on_service(void *context, const struct record *record)
{
    const struct guest_service_fields *said = record_fields(record);
    char text[64];
    snprintf(text, sizeof text, said->status != 0 ? "%s, status %" PRId64 : "%s",
             guest_state_words(said->state), said->status);
    print_line(context, record, said->service, " ", text);
}

static void on_text(void *context, const struct record *record)
{
    print_line(context, record, -1, ": ", record->text);
}

static void on_test(void *context, const struct record *record)
{
    const struct guest_test_fields *said = record_fields(record);
    const struct guest_log *log = context;
    char lead[NAME_BYTES_MAX + 48];
    if (said->event < GUEST_TEST_BEGINS) {
        return;
    }
    int used = snprintf(lead, sizeof lead, " in %s ", log->world->scenario->vms[said->vm].name);
    snprintf(lead + used, sizeof lead - (size_t)used,
             said->event == GUEST_TEST_BEGINS ? "begins: "
             : said->event == GUEST_TEST_ENDS ? "ends, status %" PRId64 ": "
                                              : "is killed: ",
             said->status);
    print_line(log, record, -1, lead, record->text);
}

static void on_health(void *context, const struct record *record)
{
    const struct guest_health_fields *said = record_fields(record);
    if (said->event == GUEST_HEALTH_LINE) {
        print_line(context, record, OF_JOURNAL, " healthy: ", record->text);
    }
}

static void on_fault(void *context, const struct record *record)
{
    print_line(context, record, -1, " begins: ", record->text);
}

static void on_fault_end(void *context, const struct record *record)
{
    print_line(context, record, -1, " ends: ", record->text);
}

void guest_log_open(struct world *world, uint32_t vm, FILE *const *out)
{
    const struct {
        const struct record_kind *kind;
        recorder_listener *listener;
    } heard[] = {
        {&guest_record_kinds[GUEST_OUTPUT], on_output},
        {&guest_record_kinds[GUEST_SERVICE], on_service},
        {&guest_record_kinds[GUEST_EVENT], on_text},
        {&guest_record_kinds[GUEST_TEST], on_test},
        {&guest_record_kinds[GUEST_HEALTH], on_health},
        {&pc_record_kinds[PC_LINE], on_text},
        {&run_record_kinds[RUN_FAULT_STARTS], on_fault},
        {&run_record_kinds[RUN_FAULT_STOPS], on_fault_end},
    };
    struct guest_log *log = arena_alloc(&world->arena, sizeof *log);
    *log = (struct guest_log){world, vm, out};
    for (size_t i = 0; i < ARRAY_LENGTH(heard) && world->agents != NULL; i++) {
        recorder_listen(world->recorder, recorder_kind_find(world->recorder, heard[i].kind->name),
                        heard[i].listener, log);
    }
}
