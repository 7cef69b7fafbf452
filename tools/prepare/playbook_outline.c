#include "tools/prepare/playbook_outline.h"

#include "sim/assert.h"
#include "tools/prepare/playbook_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct outlined_task {
    const struct outlined_task *next; /* The one before it in the file. */
    uint64_t group, index;
    size_t line;
    const char *start, *end;
};

struct splitter {
    struct arena *arena;
    const char *name;
    const char *at; /* The start of the line `line`. It only moves forward. */
    size_t line;
    const char *written; /* The outline has the text up to here. */
    FILE *out;
    const struct outlined_task *last;
};

static const char *go_to_line(struct splitter *splitter, size_t line)
{
    for (; splitter->line < line; splitter->line++) {
        splitter->at = strchrnul(splitter->at, '\n');
        splitter->at += *splitter->at == '\n';
    }
    return splitter->at;
}

static bool is_ordinary(const struct playbook_node *task)
{
    uint32_t modules = 0;
    for (const struct playbook_node *each = task->first_child; each != NULL; each = each->next) {
        const enum playbook_key kind = playbook_key_kind(each->key);
        if (kind == PLAYBOOK_STRUCTURE || kind == PLAYBOOK_UNKNOWN) {
            return false;
        }
        modules += kind != PLAYBOOK_KEYWORD;
    }
    return task->kind == PLAYBOOK_MAP && modules == 1;
}

/* Takes a task out of the outline, if only a dash precedes it in its line. Returns whether it has. */
static bool take_task(struct splitter *splitter, const struct playbook_node *node,
                      bool continues_group)
{
    const char *start = go_to_line(splitter, node->line);
    const size_t indent = strspn(start, " ");
    if (start[indent] != '-' || indent + 1 + strspn(start + indent + 1, " ") != node->column) {
        return false;
    }

    const struct outlined_task *last = splitter->last;
    struct outlined_task *task = arena_alloc(splitter->arena, sizeof *task);
    *task = (struct outlined_task){.next = last,
                                   .line = node->line,
                                   .start = start,
                                   .end = go_to_line(splitter, node->last_line + 1)};
    if (last != NULL) {
        task->group = last->group + !continues_group;
        task->index = continues_group ? last->index + 1 : 0;
    }

    if (!continues_group) {
        fprintf(splitter->out,
                "%.*s- {name: 'orrery-tasks 0 %" PRIu64 " %s', ansible.builtin.fail: {}}\n",
                (int)(start + indent - splitter->written), splitter->written, task->group,
                splitter->name);
    }
    splitter->written = task->end;
    splitter->last = task;
    return true;
}

/* Splits a list of plays or of tasks. */
static void split_list(struct splitter *splitter, const struct playbook_node *list)
{
    bool is_in_group = false;
    for (const struct playbook_node *item = playbook_first_item(list); item != NULL;
         item = item->next) {
        is_in_group = is_ordinary(item) && take_task(splitter, item, is_in_group);
        for (const struct playbook_node *each = item->first_child;
             each != NULL && item->kind == PLAYBOOK_MAP; each = each->next) {
            if (playbook_word_is_in(each->key, PLAYBOOK_TASK_LISTS " block always")) {
                split_list(splitter, each);
            }
        }
    }
}

/* Returns whether libyaml counts the lines of a text by its line feeds alone. */
static bool has_plain_lines(const char *text)
{
    for (const char *at = text; (at = strchr(at, '\r')) != NULL; at++) {
        if (at[1] != '\n') {
            return false;
        }
    }
    return strstr(text, "\xc2\x85") == NULL && strstr(text, "\xe2\x80\xa8") == NULL &&
           strstr(text, "\xe2\x80\xa9") == NULL;
}

struct playbook_outline playbook_outline(struct arena *arena, const char *name, const char *text)
{
    const struct playbook_file file = playbook_file_parse(arena, text);
    if (file.has_aliases || !has_plain_lines(text) || strpbrk(name, "'{\n") != NULL) {
        return (struct playbook_outline){0};
    }

    char *bytes = NULL;
    size_t length = 0;
    struct splitter splitter = {.arena = arena,
                                .name = name,
                                .at = text,
                                .written = text,
                                .out = open_memstream(&bytes, &length)};
    SIM_ASSERT(splitter.out != NULL);
    split_list(&splitter, file.root);
    fputs(splitter.written, splitter.out);
    const int closed = fclose(splitter.out);
    SIM_ASSERT(closed == 0);

    const char *outline = splitter.last != NULL ? arena_copy(arena, bytes, length) : NULL;
    free(bytes);
    return (struct playbook_outline){outline, splitter.last};
}

const char *playbook_outline_task(struct arena *arena, const struct playbook_outline *outline,
                                  uint64_t group, uint64_t index)
{
    for (const struct outlined_task *task = outline->tasks; task != NULL; task = task->next) {
        if (task->group == group && task->index == index) {
            const size_t length = (size_t)(task->end - task->start);
            char *text = arena_alloc(arena, task->line + length + 1);
            memset(text, '\n', task->line);
            memcpy(text + task->line, task->start, length);
            return text;
        }
    }
    return "";
}
