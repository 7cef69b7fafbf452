#include "tools/import/marks.h"

#include <jansson.h>
#include <string.h>

#include "base/arena.h"
#include "base/terminal.h"
#include "tools/import/inventory.h"

#define PARTS_NAMED 3u
#define GUESS       "  # guess" /* This ends a line whose value is a guess. */

struct marks {
    struct arena arena;
    json_t *parts; /* For each mark, in the order of the scenario, the names of its parts. */
    const char *section, *part;
};

static const char *key_of(struct marks *marks, const char *line)
{
    line += strspn(line, " ");
    return arena_copy(&marks->arena, line, strcspn(line, ":\n"));
}

static const char *next_line(const char *line)
{
    const char *end = strchrnul(line, '\n');
    return end + (*end != '\0');
}

/* Adds a part, which may be NULL, to those that have the mark in the current section. */
static void add_mark(struct marks *marks, const char *text, const char *part)
{
    const char *key = arena_print(&marks->arena, "%s\n%s", marks->section, text);
    if (json_object_get(marks->parts, key) == NULL) {
        json_object_set_new_nocheck(marks->parts, key, json_array());
    }
    if (part != NULL) {
        json_array_append_new(json_object_get(marks->parts, key), json_string_nocheck(part));
    }
}

/* Adds the mark of a line that is a comment. Within a part, a comment that is indented further
 * than the part's keys is about the key that follows it, such as a volume. */
static void add_comment(struct marks *marks, const char *line, size_t indent)
{
    char *text = arena_copy(&marks->arena, line + indent + 2, strcspn(line + indent + 2, "\n"));
    const char *part = indent >= 4 ? marks->part : NULL;
    if (indent == 0 && (strncmp(text, "yaml-language-server:", 21) == 0 ||
                        strstr(INVENTORY_HEADING, text) != NULL)) {
        return;
    }
    /* What follows is a path or a model, which would give each part a warning of its own. */
    char *detail = part != NULL && strncmp(text, "guess", 5) == 0 ? strstr(text, ", for ") : NULL;
    if (detail != NULL) {
        *detail = '\0';
    }
    if (indent > 4) {
        while (line[strspn(line, " ")] == '#') {
            line = next_line(line);
        }
        part = arena_print(&marks->arena, "%s/%s", marks->part, key_of(marks, line));
    }
    add_mark(marks, text, part);
}

static void add_line(struct marks *marks, const char *line)
{
    const size_t indent = strspn(line, " "), length = strcspn(line, "\n");
    if (strncmp(line + indent, "# ", 2) == 0) {
        add_comment(marks, line, indent);
    } else if (length > 0 && indent == 0) {
        marks->section = key_of(marks, line);
    } else if (indent == 2) {
        marks->part = key_of(marks, line);
    } else if (length > strlen(GUESS) &&
               memcmp(line + length - strlen(GUESS), GUESS, strlen(GUESS)) == 0) {
        add_mark(marks, arena_print(&marks->arena, "guess: %s", key_of(marks, line)), marks->part);
    }
}

/* Prints a mark as in "guess: vcpus (vms: web, db, mail and 4 more)". */
static void print_mark(struct marks *marks, const char *key, const json_t *parts)
{
    const char *text = strchr(key, '\n') + 1, *names = "";
    const size_t count = json_array_size(parts);
    for (size_t i = 0; i < count && i < PARTS_NAMED; i++) {
        names = arena_print(&marks->arena, "%s%s%s", names, i > 0 ? ", " : "",
                            json_string_value(json_array_get(parts, i)));
    }
    if (count > PARTS_NAMED) {
        names = arena_print(&marks->arena, "%s and %zu more", names, count - PARTS_NAMED);
    }
    if (count > 0) {
        terminal_complain("warning: %s (%.*s: %s)", text, (int)(text - 1 - key), key, names);
    } else {
        terminal_complain("warning: %s", text);
    }
}

void marks_warn(const char *scenario)
{
    struct marks marks = {.parts = json_object(), .section = "", .part = ""};
    arena_init(&marks.arena);
    for (const char *line = scenario; *line != '\0'; line = next_line(line)) {
        add_line(&marks, line);
    }
    for (void *each = json_object_iter(marks.parts); each != NULL;
         each = json_object_iter_next(marks.parts, each)) {
        print_mark(&marks, json_object_iter_key(each), json_object_iter_value(each));
    }
    json_decref(marks.parts);
    arena_close(&marks.arena);
}
