#include "search/fuzz/fuzz_templates.h"

#include "language/load/cells.h"
#include "language/load/template_choice.h"
#include "servers/trials/booted.h"

#include <string.h>

/* Returns the subject's only workload with a template, or NULL. */
static struct yaml_node *workload_of(const struct fuzz_subject *subject)
{
    struct yaml_node *found = NULL;
    uint32_t count = 0;
    for (const struct yaml_node *item = sketch_first(subject->sketch.root, "timeline");
         item != NULL; item = item->next) {
        struct yaml_node *workload = yaml_tree_get(item, "workload");
        if (yaml_tree_get(workload, "template") != NULL) {
            found = workload;
            count++;
        }
    }
    return count == 1 && subject->worlds.range_count == 0 ? found : NULL;
}

/* Returns whether the text can stand in a plan as it is. */
static bool is_plain(const char *text)
{
    for (; *text != '\0'; text++) {
        if (*text < ' ' || *text > '~' || strchr("'$\\{?*[", *text) != NULL) {
            return false;
        }
    }
    return true;
}

static void set_key(struct fuzz_subject *subject, const char *key, const char *name, size_t length)
{
    struct sketch *sketch = &subject->sketch;
    sketch_put(sketch, workload_of(subject), key,
               arena_print(&sketch->arena, "'%.*s'", (int)length, name));
}

const char *fuzz_templates_cell(struct fuzz *fuzz, const char *own, const char *choice)
{
    return arena_print(&fuzz->arena, "%s%s" TEMPLATE_CHOICE_PREFIX "%s", own,
                       own[0] != '\0' ? "," : "", choice);
}

/* Returns the beginning of the cells that are added for this subject's cell of the scenario. */
static const char *cell_prefix(struct fuzz *fuzz, const struct fuzz_subject *subject)
{
    return fuzz_templates_cell(fuzz,
                               scenario_cell_text(subject->worlds.cells, subject->worlds.cell), "");
}

/* Adds the subject for `choice`, which is "NAME" or "NAME/COMMAND", unless it exists. It goes behind
 * the other subjects of its file, as fuzz_close requires. */
static void add_choice(struct fuzz *fuzz, struct fuzz_subject *base, const char *choice)
{
    struct sketch sketch = {0};
    if (!is_plain(choice) || !worlds_sketch(&base->worlds, &(struct world_picks){0}, &sketch)) {
        return;
    }
    struct fuzz_subject *added = fuzz_subject(
        fuzz, base->file, arena_print(&fuzz->arena, "%s%s", cell_prefix(fuzz, base), choice), NULL);
    if (added->tried != NULL) {
        sketch_close(&sketch);
        return;
    }
    struct fuzz_subject *last = base, *before = base;
    while (before->next != added) {
        before = before->next;
        if (before->worlds.cells == base->worlds.cells) {
            last = before;
        }
    }
    before->next = NULL;
    added->next = last->next;
    last->next = added;

    added->runs_other_tests = true;
    added->cell_number =
        (last->runs_other_tests ? last->cell_number : scenario_cells_count(base->worlds.cells)) + 1;
    added->worlds = base->worlds;
    added->sketch = sketch;
    added->scale = base->scale;
    added->rules = base->rules;
    added->premises = fuzz_premises_copy(&base->premises);
    added->tried = arena_alloc(&fuzz->arena, sizeof *added->tried);
    *added->tried = *base->tried;
    added->tried->after = 0;
    const char *slash = strchrnul(choice, '/');
    set_key(added, "template", choice, (size_t)(slash - choice));
    if (*slash != '\0') {
        set_key(added, "first", slash + 1, strlen(slash + 1));
    }
}

/* Adds the other templates that the subject's pattern matches. If that covers all of them, the subject
 * names its own template, so that its runs no longer report the others as left out. */
static void add_templates(struct fuzz *fuzz, struct fuzz_subject *subject)
{
    const struct template_names *names = &subject->rules.servers.tests.names;
    bool covers_all = names->count < TEST_TEMPLATES_MAX;
    for (uint32_t i = 0; i < names->count; i++) {
        covers_all = covers_all && is_plain(names->items[i]);
        if (i > 0) {
            add_choice(fuzz, subject, names->items[i]);
        }
    }
    if (covers_all && names->count > 1) {
        set_key(subject, "template", names->items[0], strlen(names->items[0]));
        booted_close(&fuzz->runner);
    }
}

void fuzz_templates_add(struct fuzz *fuzz, struct fuzz_subject *subject)
{
    const struct template_window *tests = &subject->rules.servers.tests;
    if (tests->names.count == 0 || workload_of(subject) == NULL) {
        return;
    }
    add_templates(fuzz, subject);
    if (yaml_tree_get(workload_of(subject), "first") != NULL) {
        return;
    }
    const struct test_commands *commands = &tests->commands;
    for (uint32_t i = 1; i < test_commands_count(commands, TEST_FIRST); i++) {
        const char *name = commands->items[test_commands_pick(commands, TEST_FIRST, i)].name;
        if (strcmp(name, commands->items[test_commands_pick(commands, TEST_FIRST, 0)].name) != 0) {
            add_choice(fuzz, subject,
                       arena_print(&fuzz->arena, "%s/%s", tests->names.items[0], name));
            booted_close(&fuzz->runner);
        }
    }
}

void fuzz_templates_add_earlier(struct fuzz *fuzz, const struct fuzz *earlier)
{
    for (struct fuzz_subject *subject = fuzz->subjects; subject != NULL; subject = subject->next) {
        if (subject->runs_other_tests || workload_of(subject) == NULL) {
            continue;
        }
        const char *prefix = cell_prefix(fuzz, subject);
        /* A template that `--cell` has chosen gets only its other `first` commands. */
        const char *wanted = strncmp(subject->cell, prefix, strlen(prefix)) == 0
                                 ? arena_print(&fuzz->arena, "%s/", subject->cell)
                                 : prefix;
        for (const struct fuzz_subject *old = earlier->subjects; old != NULL; old = old->next) {
            if (strcmp(old->real_file, subject->real_file) == 0 &&
                strncmp(old->cell, wanted, strlen(wanted)) == 0) {
                add_choice(fuzz, subject, old->cell + strlen(prefix));
            }
        }
    }
}
