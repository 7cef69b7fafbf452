/* search/campaign/junit.c - writes the elements of JUnit XML, and escapes their texts. */
#include "search/campaign/junit.h"

#include "base/utf8.h"
#include "checks/verdict/caveat.h"
#include "sim/basics.h"
#include "viz/paint/xml_text.h"

#include <stdlib.h>
#include <string.h>

/* Newlines are escaped too, so that they survive inside an attribute. */
void junit_text(FILE *out, const char *text)
{
    char *copy = utf8_repair(text);
    size_t length = strlen(copy);
    for (size_t at = 0, character_bytes; at < length; at += character_bytes) {
        uint32_t character = utf8_read(copy + at, length - at, &character_bytes);
        if (copy[at] == '\n') {
            fputs("&#10;", out);
        } else {
            xml_put(out, character);
        }
    }
    free(copy);
}

void junit_attribute(FILE *out, const char *name, const char *value)
{
    fprintf(out, " %s=\"", name);
    junit_text(out, value);
    fputc('"', out);
}

/* Writes the path of a file as the `classname` attribute. Jenkins treats the value as a Java
 * class name and splits it at the last dot, so folders become packages: "ci/v1.2/move.yaml"
 * becomes "ci.v1_2.move". */
static void put_classname(FILE *out, const char *file)
{
    size_t leading = strspn(file, "./");
    char *name = checked_strdup(file[leading] != '\0' ? file + leading : file);
    char *suffix = strrchr(name, '.');
    if (suffix != NULL && strchr(suffix, '/') == NULL) {
        *suffix = '\0';
    }
    for (char *at = strpbrk(name, "./"); at != NULL; at = strpbrk(at + 1, "./")) {
        *at = *at == '/' ? '.' : '_';
    }
    junit_attribute(out, "classname", name);
    free(name);
}

void junit_open_suite(FILE *out, uint32_t id, const char *name, time_t began,
                      const struct junit_counts *counts)
{
    char timestamp[32] = "1970-01-01T00:00:00";
    struct tm utc;
    if (gmtime_r(&began, &utc) != NULL) {
        strftime(timestamp, sizeof timestamp, "%Y-%m-%dT%H:%M:%S", &utc);
    }
    fputs("  <testsuite package=\"orrery\"", out);
    fprintf(out, " id=\"%u\"", id);
    junit_attribute(out, "name", name);
    fprintf(out,
            " timestamp=\"%s\" hostname=\"localhost\" tests=\"%u\" failures=\"%u\" errors=\"%u\" "
            "skipped=\"%u\" time=\"%.3f\">\n    <properties/>\n",
            timestamp, counts->tests, counts->failures, counts->errors, counts->skipped,
            counts->seconds);
}

void junit_caveats(FILE *out, const char *case_name, const struct verdict_list *results)
{
    for (const struct verdict_result *each = caveats_next(results, NULL); each != NULL;
         each = caveats_next(results, each)) {
        struct report_text text = {0};
        report_add(&text, "%s: ", case_name);
        verdict_describe(&text, each);
        junit_text(out, text.bytes);
        junit_text(out, "\n");
    }
}

void junit_open_case(FILE *out, const char *file, const char *name, double seconds)
{
    fputs("    <testcase", out);
    put_classname(out, file);
    junit_attribute(out, "name", name);
    fprintf(out, " time=\"%.3f\"", seconds);
}

void junit_close_skipped(FILE *out, const char *message)
{
    fputs("><skipped", out);
    junit_attribute(out, "message", message);
    fputs("/></testcase>\n", out);
}
