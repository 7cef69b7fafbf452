#include "testbed/run/run_scale.h"

#include "sim/recording/recorder_texts.h"
#include "words/report_text.h"

#include <ctype.h>
#include <string.h>

static const struct {
    const char *kind;
    const char *field; /* NULL: all */
    bool multiplied;
} exceptions[] = {
    /* Counts that grow with the data. */
    {"disk.totals", "reads", true},
    {"disk.totals", "writes", true},
    {"ledger.durable", "records", true},
    {"ledger.read", "records", true},
    {"ledger.read", "durable", true},
    {"ledger.read", "missing", true},
    {"ledger.read", "damaged", true},
    {"link.totals", "frames", true},
    {"replica.loss", "records", true},
    {"sample.disk", "reads", true},
    {"sample.disk", "writes", true},
    {"sample.vm", "stores", true},
    {"vm.totals", "stores", true},
    {"vm.totals", "write_faults", true},
    {"vm.totals", "splits", true},
    {"vm.work", "loads", true},
    {"volume.carried", "requests", true},
    /* What was not divided. */
    {"part.network", "mtu", false},
    /* A check says how much it really looked at. */
    {"io.witnessed", NULL, false},
    {"replica.checked", NULL, false},
    {"snapshot.checked", NULL, false},
    {"vm.compared", NULL, false},
};

static bool is_multiplied(const struct record_kind *kind, const struct record_field *field)
{
    for (size_t i = 0; i < sizeof exceptions / sizeof *exceptions; i++) {
        if (strcmp(exceptions[i].kind, kind->name) == 0 &&
            (exceptions[i].field == NULL || strcmp(exceptions[i].field, field->name) == 0)) {
            return exceptions[i].multiplied;
        }
    }
    return field->unit == RECORD_BYTES || field->unit == RECORD_PAGES || field->unit == RECORD_BPS;
}

/* By what a kind says of its text. Names, and what users have typed, stay as they are. */
static bool has_sentence(const struct record_kind *kind)
{
    static const char *const words[] = {"why",     "how",   "what",  "reason",
                                        "problem", "error", "writer"};
    if (kind->text == NULL || strcmp(kind->name, "drain.stays") == 0) {
        return false; /* a drain writes full sizes */
    }
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (strncmp(kind->text, words[i], strlen(words[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* The length of the size that `text` begins with, such as "63 MiB" or "1.50 GiB"; 0 for none. */
static size_t scan_size(const char *text, int64_t *bytes)
{
    char size[QUANTITY_TEXT_BYTES], error[QUANTITY_ERROR_BYTES];
    size_t length = strspn(text, "0123456789.");
    if (!isdigit((unsigned char)text[0]) || text[length] != ' ') {
        return 0;
    }
    length += 1 + strspn(text + length + 1, "KMGTiB");
    if (length >= sizeof size || isalnum((unsigned char)text[length])) {
        return 0;
    }
    (void)snprintf(size, sizeof size, "%.*s", (int)length, text);
    return text[length - 1] == 'B' && quantity_parse(QUANTITY_SIZE, size, bytes, error) ? length
                                                                                        : 0;
}

/* Goes word by word, and leaves out the words for which the larger figures leave no room. */
static void multiply_sizes(const char *text, int64_t scale, char out[RECORD_TEXT_MAX + 1])
{
    size_t used = 0;
    while (*text != '\0') {
        char figure[REPORT_FIGURE_BYTES];
        int64_t bytes = 0;
        size_t taken = scan_size(text, &bytes), length = 0;
        const char *word = text;
        if (taken > 0) {
            bytes = bytes <= INT64_MAX / scale ? bytes * scale : INT64_MAX;
            word = report_size((uint64_t)bytes, figure);
            length = strlen(word);
        } else {
            taken = length = strchr(" (", *text) != NULL ? 1 : strcspn(text, " (");
        }
        if (used + length > RECORD_TEXT_MAX) {
            break;
        }
        memcpy(out + used, word, length);
        used += length;
        text += taken;
    }
    out[used] = '\0';
}

void run_scale_records(struct recorder *recorder, int64_t scale)
{
    for (uint32_t number = 0; number < recorder_kind_count(recorder); number++) {
        const struct record_kind *kind = recorder_kind(recorder, number);
        if (has_sentence(kind)) {
            recorder_magnify_text(recorder, number, scale, multiply_sizes);
        }
        for (uint32_t i = 0; i < RECORD_VALUES_MAX && kind->fields[i].unit != RECORD_END; i++) {
            if (is_multiplied(kind, &kind->fields[i])) {
                recorder_magnify(recorder, number, i, scale);
            }
        }
    }
}
