#include "tools/pack/pack_summary.h"

#include "base/shell_word.h"
#include "base/terminal.h"
#include "base/text_ends.h"
#include "base/text_file.h"
#include "language/vms/scenario_images.h"
#include "language/yaml/yaml_flow.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

#define FILE_BYTES_MAX    ((size_t)16 << 20)
#define TRIGGER_ITEMS_MAX 40U

/* Returns the text of a file, or "" if it cannot be read. */
static char *read_text(struct arena *arena, const char *path)
{
    struct text_error error;
    size_t length = 0;
    char *bytes = text_file_bytes(path, FILE_BYTES_MAX, &length, &error);
    char *text = arena_print(arena, "%s", bytes != NULL ? bytes : "");
    free(bytes);
    return text;
}

static void add_line(struct arena *arena, const char **lines, const char *line)
{
    *lines = arena_print(arena, "%s%s\n", *lines != NULL ? *lines : "", line);
}

static bool is_asked_for(const struct scenario_image *image, const char *package)
{
    for (uint32_t i = 0; i < image->package_count; i++) {
        if (strcmp(image->packages[i].text, package) == 0) {
            return true;
        }
    }
    return text_begins_with(package, "linux-image");
}

void pack_summary_add_image(struct arena *arena, struct pack_summary *summary,
                            const struct scenario_image *image,
                            const char *const folders[IMAGE_PARTS])
{
    const char *source = image->oci != NULL ? image->oci : image->folder;
    add_line(arena, &summary->versions,
             arena_print(arena, "image %s%s%s", image->name, source != NULL ? ", from " : "",
                         source != NULL ? basename(source) : ""));
    for (uint32_t i = 0; i < IMAGE_PARTS && folders[i] != NULL; i++) {
        char *rest = read_text(arena, arena_print(arena, "%s/versions", folders[i]));
        while (rest != NULL) {
            char *version = strsep(&rest, "\n");
            const char *package = strsep(&version, "\t");
            if (version != NULL && is_asked_for(image, package)) {
                add_line(arena, &summary->versions,
                         arena_print(arena, "  %s %s", package, version));
            }
        }
    }
    for (uint32_t i = 0; i < image->file_count; i++) {
        const struct scenario_image_file *file = &image->files[i];
        if (file->from != NULL) {
            add_line(arena, &summary->versions,
                     arena_print(arena, "  %s as %s", basename(file->from), file->to));
        }
    }
}

void pack_summary_set_trigger(struct arena *arena, struct pack_summary *summary,
                              const struct yaml_node *root)
{
    const struct yaml_node *timeline = yaml_tree_get(root, "timeline");
    uint32_t left = timeline != NULL ? timeline->child_count : 0;
    /* A search appends its faults, so the last items matter most. */
    if (left > TRIGGER_ITEMS_MAX) {
        add_line(arena, &summary->trigger,
                 arena_print(arena, "(the last %u of %u items)", TRIGGER_ITEMS_MAX, left));
    }
    for (const struct yaml_node *item = left > 0 ? timeline->first_child : NULL; item != NULL;
         item = item->next, left--) {
        if (left <= TRIGGER_ITEMS_MAX) {
            add_line(arena, &summary->trigger, yaml_flow_text(arena, item));
        }
    }
}

/* Prints a sentence and the lines as a block of code, without the marks of a comment. Prints
 * nothing and returns false if there are no lines. */
static bool print_block(FILE *out, const char *sentence, const char *lines)
{
    if (lines == NULL || lines[0] == '\0') {
        return false;
    }
    fprintf(out, "\n%s\n\n", sentence);
    while (*lines != '\0') {
        if (text_begins_with(lines, "# ")) {
            lines += 2;
        }
        size_t length = strcspn(lines, "\n");
        fputs("    ", out);
        terminal_write(out, lines, length);
        fputc('\n', out);
        lines += length + (lines[length] == '\n');
    }
    return true;
}

static const char *first_paragraph(struct arena *arena, const char *path)
{
    const char *text = path != NULL ? read_text(arena, path) : "", *end = strstr(text, "\n\n");
    return end != NULL ? arena_copy(arena, text, (size_t)(end - text)) : text;
}

static void print_repeat(FILE *out, struct arena *arena, const struct pack_summary *summary,
                         const struct pack_label *label)
{
    char archive[SHELL_WORD_BYTES], scenario[SHELL_WORD_BYTES];
    print_block(
        out, "This command needs Orrery of the version above, and no network:",
        arena_print(arena, "orrery unpack %s -o finding && orrery run %s",
                    shell_word_of_path(summary->archive, archive),
                    shell_word(arena_print(arena, "finding/%s", label->scenario), scenario)));
    if (summary->is_verified && label->hash[0] != '\0') {
        fprintf(out, "\nThe run was repeated from this pack, and has the hash %s.\n", label->hash);
    } else {
        fputs("\nThis command was not compared with a recorded run.\n", out);
    }
}

const char *pack_summary_text(struct arena *arena, const struct pack_summary *summary,
                              const struct pack_label *label)
{
    char *bytes = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);

    fputs("# A finding of Orrery\n\nOrrery is a deterministic simulator. All that follows happened "
          "on simulated hardware.\n\n## What was seen\n",
          out);
    print_block(out, "The scenario says:", summary->heading);
    if (!print_block(out, "The report begins:", first_paragraph(arena, summary->report))) {
        fputs("\nThe pack has no report of this run. The command below prints one.\n", out);
    }

    fprintf(out, "\n## Versions\n\nOrrery %s wrote this pack.\n", label->orrery);
    print_block(out, "The guests ran this software:", summary->versions);

    fputs("\n## Trigger\n", out);
    if (!print_block(out,
                     "This is the timeline. A search names its own items fuzz1, fuzz2 and so on.",
                     summary->trigger)) {
        fputs("\nThe scenario has no timeline.\n", out);
    }

    fputs("\n## Repeating it\n", out);
    print_repeat(out, arena, summary, label);

    fputs("\n## Control\n", out);
    if (summary->control_heading != NULL) {
        print_block(out, "This command runs the control:", "orrery run finding/passing.yaml");
        print_block(out, "Its scenario says:", summary->control_heading);
    } else {
        fputs("\nThe pack has no similar run that passes.\n", out);
    }

    fputs("\n## Earlier reports\n\nOrrery has not searched for any.\n", out);

    fclose(out);
    const char *text = arena_copy(arena, bytes, length);
    free(bytes);
    return text;
}
