#include "cli/base/command.h"

#include "base/terminal.h"
#include "sim/assert.h"

#include <argp.h>
#include <string.h>

static ssize_t write_lines(void *out, const char *bytes, size_t length)
{
    const char *end = bytes + length;
    for (const char *feed; (feed = memchr(bytes, '\n', (size_t)(end - bytes))) != NULL;
         bytes = feed + 1) {
        terminal_write(out, bytes, (size_t)(feed - bytes));
        fputc('\n', out);
    }
    terminal_write(out, bytes, (size_t)(end - bytes));
    return (ssize_t)length;
}

/* getopt writes its messages to `stderr` itself, so that variable is replaced meanwhile. */
int command_parse(const struct argp *parser, int argc, char **argv, void *input)
{
    FILE *real = stderr;
    FILE *filter = fopencookie(real, "w", (cookie_io_functions_t){.write = write_lines});
    SIM_ASSERT(filter != NULL);
    setlinebuf(filter);

    stderr = filter;
    const int error = argp_parse(parser, argc, argv, 0, NULL, input);
    stderr = real;
    fclose(filter);
    return error;
}
