#include "testbed/actions/template_listing.h"

#include "language/scenario_vms.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

/* The declarations of the image's assertions, as packaging/image/catalog.py writes them. */
#define CATALOG_FILE "/.orrery/image/catalog/declarations.jsonl"
/* Reports those. It then prints "x TEMPLATE/NAME" for each file that can be executed, and
 * "- TEMPLATE/NAME" for any other. */
#define LIST_COMMAND                                                                               \
    "[ ! -e " CATALOG_FILE " ] || /.orrery/bin/orrery-report <" CATALOG_FILE "; "                  \
    "cd " TEST_TEMPLATES_FOLDER " 2>/dev/null || exit 0; for f in */*; do "                        \
    "if [ -d \"$f\" ]; then :; elif [ -x \"$f\" ]; then printf 'x %s\\n' \"$f\"; "                 \
    "else printf '%s %s\\n' - \"$f\"; fi; done"
/* The characters that would need an escape in a command or in a plan. */
#define SPECIAL_CHARACTERS "'$\\{"
#define HELPER_PREFIX      "helper_" /* Such a folder is no template. */
#define NOTE_BYTES_MAX     100U

/* One line of an answer. */
struct listed_file {
    char template[TEST_NAME_BYTES], name[TEST_NAME_BYTES];
    bool is_usable;
};

struct agent_job template_job(struct timeline_item *item, uint32_t vm, char *command)
{
    const struct world *world = item->timeline->world;
    const struct scenario_workload *as = timeline_arguments(item);
    const struct scenario_guest *guest = &world->scenario->vms[vm].guest;
    uint32_t service = 0;
    while (service < guest->program_count && guest->programs[service].run != NULL) {
        service++;
    }
    return (struct agent_job){.vm = vm,
                              .origin = world->action_origins[item->number],
                              .user = as->user,
                              .command = command,
                              .like_service = service < guest->program_count ? service + 1 : 0};
}

static void on_listed(struct agent_job *job)
{
    const struct timeline_item *item = job->context;
    sim_event_arm(item->timeline->world->sim, item->event, sim_now(item->timeline->world->sim));
}

static void ask(struct template_listing *listing, uint32_t vm)
{
    struct agents *agents = listing->item->timeline->world->agents;
    struct agent_job *job = &listing->jobs[vm];
    agents_forget(agents, job);
    *job = template_job(listing->item, vm, agents_command(agents, vm, LIST_COMMAND, NULL));
    job->ended = on_listed;
    job->context = listing->item;
    agents_run(agents, job);
}

void template_listing_begin(struct template_listing *listing, struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    const struct scenario_workload *as = timeline_arguments(item);
    listing->item = item;
    listing->jobs = arena_alloc(&world->arena, world->scenario->vm_count * sizeof *listing->jobs);
    for (uint32_t vm = 0; vm < world->scenario->vm_count; vm++) {
        if (world->scenario->vms[vm].guest.image != NULL && (as->vm == SIM_NONE || as->vm == vm)) {
            ask(listing, vm);
        }
    }
}

uint32_t template_listing_awaited(struct template_listing *listing)
{
    uint32_t awaited = SIM_NONE;
    for (uint32_t vm = 0; vm < listing->item->timeline->world->scenario->vm_count; vm++) {
        const struct agent_job *job = &listing->jobs[vm];
        if (job->state == JOB_LOST) {
            ask(listing, vm);
        }
        awaited = job->command != NULL && job->state != JOB_EXITED ? vm : awaited;
    }
    return awaited;
}

/* Copies a name, with `?` for what is no printable ASCII. Returns whether it can be used as it is. */
static bool copy_name(const char *name, size_t length, char out[TEST_NAME_BYTES])
{
    bool is_usable = length < TEST_NAME_BYTES;
    snprintf(out, TEST_NAME_BYTES, "%.*s", (int)(is_usable ? length : TEST_NAME_BYTES - 1), name);
    for (char *at = out; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~') {
            *at = '?';
            is_usable = false;
        }
    }
    return is_usable && strpbrk(out, SPECIAL_CHARACTERS) == NULL;
}

/* Reads the next file that is named as a command, and advances `*text`. Returns false at the end. */
static bool next_file(const char **text, struct listed_file *file)
{
    while (*text != NULL && **text != '\0') {
        const char *line = *text, *end = strchrnul(line, '\n');
        const char *slash = memchr(line, '/', (size_t)(end - line));
        *text = end + (*end != '\0');
        if (slash != NULL && slash > line + 2 && test_kind_of(slash + 1) != TEST_KINDS &&
            strncmp(line + 2, HELPER_PREFIX, strlen(HELPER_PREFIX)) != 0) {
            file->is_usable = copy_name(line + 2, (size_t)(slash - line - 2), file->template);
            file->is_usable &= copy_name(slash + 1, (size_t)(end - slash - 1), file->name);
            file->is_usable &= line[0] == 'x';
            return true;
        }
    }
    return false;
}

/* Appends a name to a list of names, unless it is there or the list is long. */
static void note(struct report_text *list, const char *name)
{
    size_t length = strlen(name);
    for (const char *at = list->bytes; (at = strstr(at, name)) != NULL; at++) {
        if ((at == list->bytes || at[-1] == ' ') && (at[length] == ',' || at[length] == '\0')) {
            return;
        }
    }
    if (list->length < NOTE_BYTES_MAX) {
        report_add(list, "%s%s", list->length > 0 ? ", " : "", name);
    }
}

static void add_match(struct template_names *matches, const char name[TEST_NAME_BYTES])
{
    uint32_t i = 0;
    while (i < matches->count && strcmp(matches->items[i], name) != 0) {
        i++;
    }
    if (i == matches->count && i < TEST_TEMPLATES_MAX) {
        memcpy(matches->items[matches->count++], name, TEST_NAME_BYTES);
    }
}

void template_listing_read(struct template_listing *listing)
{
    const struct scenario_workload *as = timeline_arguments(listing->item);
    const uint32_t vm_count = listing->item->timeline->world->scenario->vm_count;
    struct test_commands *commands = &listing->commands;
    struct listed_file file;
    for (uint32_t vm = 0; vm < vm_count; vm++) {
        for (const char *text = listing->jobs[vm].output; next_file(&text, &file);) {
            if (fnmatch(as->template, file.template, 0) == 0 &&
                (listing->name[0] == '\0' || strcmp(file.template, listing->name) < 0)) {
                memcpy(listing->name, file.template, sizeof listing->name);
            }
        }
    }
    for (uint32_t vm = 0; vm < vm_count; vm++) {
        for (const char *text = listing->jobs[vm].output; next_file(&text, &file);) {
            if (strcmp(file.template, listing->name) != 0) {
                note(&listing->others, file.template);
                if (fnmatch(as->template, file.template, 0) == 0) {
                    add_match(&listing->matches, file.template);
                }
            } else if (!file.is_usable || commands->count == TEST_COMMANDS_MAX) {
                note(&listing->unusable, file.name);
            } else {
                commands->items[commands->count].vm = vm;
                memcpy(commands->items[commands->count++].name, file.name, sizeof file.name);
            }
        }
    }
}

void template_listing_close(struct template_listing *listing)
{
    const struct world *world = listing->item->timeline->world;
    for (uint32_t vm = 0; vm < world->scenario->vm_count; vm++) {
        agents_forget(world->agents, &listing->jobs[vm]);
    }
}
