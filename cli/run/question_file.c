#include "cli/run/question_file.h"

#include <stdio.h>
#include <string.h>

#include "base/terminal.h"
#include "base/whole_file.h"

#define EXTENDS "\nextends: "

struct question {
    const char *text, *base_path;
};

const char *question_file_base_in(const char *text)
{
    const char *line = strstr(text, EXTENDS);
    return line != NULL ? line + strlen(EXTENDS) : NULL;
}

bool question_file_path(const char *base_path, const char *suffix, char out[PATH_MAX])
{
    const char *dot = strrchr(base_path, '.');
    size_t stem = dot != NULL && (strcmp(dot, ".yaml") == 0 || strcmp(dot, ".yml") == 0)
                      ? (size_t)(dot - base_path)
                      : strlen(base_path);
    int length =
        snprintf(out, PATH_MAX, "%.*s%s%s", (int)stem, base_path, suffix, base_path + stem);
    return length >= 0 && length < PATH_MAX;
}

bool question_file_print(FILE *out, const char *text, const char *base_path)
{
    const char *slash = strrchr(base_path, '/'), *base = slash != NULL ? slash + 1 : base_path;
    const char *value = question_file_base_in(text);
    if (strncmp(value, base, strlen(base)) == 0 && value[strlen(base)] == '\n') {
        return fputs(text, out) >= 0;
    }
    fprintf(out, "%.*s'", (int)(value - text), text);
    for (; *base != '\0'; base++) {
        fprintf(out, *base == '\'' ? "''" : "%c", *base);
    }
    fprintf(out, "'%s", strchr(value, '\n'));
    return ferror(out) == 0;
}

static bool print_question(const void *context, FILE *out)
{
    const struct question *question = context;
    return question_file_print(out, question->text, question->base_path);
}

bool question_file_write(const char *path, const char *text, const char *base_path, bool replaces)
{
    struct question question = {text, base_path};
    int error = whole_file_write(path, replaces, print_question, &question);
    if (error != 0) {
        return whole_file_complain(path, error);
    }
    terminal_print(stdout, "wrote %s, a question about it\n", path);
    return true;
}
