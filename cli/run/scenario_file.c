#include "cli/run/scenario_file.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/terminal.h"
#include "base/whole_file.h"

bool scenario_file_is_stream(const char *path)
{
    struct stat status;
    return strcmp(path, "-") == 0 ||
           fnmatch("@(/dev/std@(out|err)|/dev/fd/*|/proc/*/fd/*)", path, FNM_EXTMATCH) == 0 ||
           (stat(path, &status) == 0 && (S_ISFIFO(status.st_mode) || S_ISCHR(status.st_mode)));
}

bool scenario_file_has(const char *path, const char *text)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return false;
    }
    while (*text != '\0' && fgetc(file) == (unsigned char)*text) {
        text++;
    }
    const bool has = *text == '\0' && fgetc(file) == EOF && !ferror(file);
    fclose(file);
    return has;
}

static bool print_file(const void *context, FILE *out)
{
    FILE *file = (FILE *)context;
    char bytes[BUFSIZ];
    while (!feof(file) && !ferror(file) && !ferror(out)) {
        fwrite(bytes, 1, fread(bytes, 1, sizeof bytes, file), out);
    }
    return !ferror(file);
}

bool scenario_file_keep_copy(const char *path)
{
    struct stat status;
    char copy[PATH_MAX + 16];
    unsigned number = 1;
    FILE *file = stat(path, &status) == 0 ? fopen(path, "re") : NULL;
    if (file == NULL) {
        return whole_file_complain(path, errno);
    }
    do {
        snprintf(copy, sizeof copy, "%s.%u.bak", path, number++);
    } while (lstat(copy, &(struct stat){0}) == 0);
    const mode_t mask = umask(0);
    (void)umask(mask | (~status.st_mode & (S_IRWXG | S_IRWXO)));
    const int error = whole_file_write(copy, false, print_file, file);
    (void)umask(mask);
    fclose(file);
    if (error != 0) {
        terminal_complain("%s: %s; without the copy %s it is not replaced", path, strerror(error),
                          copy);
        return false;
    }
    terminal_print(stdout, "kept what was in %s as %s\n", path, copy);
    return true;
}

static bool print_text(const void *context, FILE *out)
{
    return fputs(context, out) >= 0;
}

/* Returns whether writing the text would succeed in replacing something else. */
static bool would_lose(const char *path, const char *text)
{
    struct stat status;
    return !scenario_file_is_stream(path) && stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
           status.st_size > 0 && access(path, W_OK) == 0 && !scenario_file_has(path, text);
}

bool scenario_file_write(const char *path, const char *text, bool force)
{
    const bool needs_copy = force && would_lose(path, text);
    int error = needs_copy ? whole_file_probe(path) : 0;
    if (error == 0 && needs_copy && !scenario_file_keep_copy(path)) {
        return false;
    }
    if (error == 0) {
        error = whole_file_write(path, force, print_text, text);
    }
    return error == 0 || whole_file_complain(path, error);
}
