#include "viz/history/event_words.h"

#include "base/report_text.h"
#include "records/words/record_words.h"
#include "records/words/value_words.h"

#include <inttypes.h>
#include <string.h>

const char *event_phrase(const struct record_kind *kind)
{
    const struct record_words *row = record_words_find(kind->name);
    return row != NULL ? row->phrase : NULL;
}

const char *event_drop_reason(const char *word)
{
    static const char *const reasons[][2] = {
        {"address", "wrong address"},
        {"announcement", "ARP announcement lost"},
        {"arp", "no ARP reply"},
        {"checksum", "bad checksum"},
        {"crash", "power lost"},
        {"down", "link down"},
        {"hang", "NIC hangs"},
        {"loss", "packet loss"},
        {"mtu", "larger than the MTU"},
        {"off", "powered off"},
        {"overlap", "fragments overlap"},
        {"protocol", "unknown protocol"},
        {"queue", "queue full"},
        {"reset", "NIC reset"},
        {"ring", "receive ring full"},
        {"unbound", "not bound to the NIC"},
    };
    for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
        if (strcmp(reasons[i][0], word) == 0) {
            return reasons[i][1];
        }
    }
    return word;
}

const char *event_part_name(const struct recording *recording, uint32_t origin,
                            char out[EVENT_WORDS_BYTES])
{
    const char *path = recording_origin(recording, origin);
    size_t length = strlen(path);
    length -= length > 0 && (path[length - 1] == '>' || path[length - 1] == '<');
    snprintf(out, EVENT_WORDS_BYTES, "%.*s", (int)length, path);
    return out;
}

const char *event_value(const struct recording *recording, const struct record *record,
                        uint32_t field, char out[EVENT_VALUE_BYTES])
{
    const struct record_kind *kind = recording_kind(recording, record->kind);
    int64_t value = record->values[field];
    char figure[REPORT_FIGURE_BYTES];
    uint64_t bits = (uint64_t)value;
    const char *words = figure;
    switch (kind->fields[field].unit) {
    case RECORD_BYTES:
        report_size(bits, figure);
        break;
    case RECORD_PAGES:
        report_plural(bits, "page", "pages", figure);
        break;
    case RECORD_NS:
        report_time(value, figure);
        break;
    case RECORD_INSTANT:
        report_moment(value, figure);
        break;
    case RECORD_BPS:
        report_rate(bits, figure);
        break;
    case RECORD_FLAG:
        words = value != 0 ? "yes" : "no";
        break;
    case RECORD_ORIGIN:
        words = bits == SIM_NONE ? "none" : recording_origin(recording, (uint32_t)bits);
        break;
    case RECORD_IP4:
        snprintf(figure, sizeof figure, "%u.%u.%u.%u", (unsigned)(bits >> 24 & 255),
                 (unsigned)(bits >> 16 & 255), (unsigned)(bits >> 8 & 255), (unsigned)(bits & 255));
        break;
    case RECORD_MAC:
        snprintf(figure, sizeof figure, "%02x:%02x:%02x:%02x:%02x:%02x",
                 (unsigned)(bits >> 40 & 255), (unsigned)(bits >> 32 & 255),
                 (unsigned)(bits >> 24 & 255), (unsigned)(bits >> 16 & 255),
                 (unsigned)(bits >> 8 & 255), (unsigned)(bits & 255));
        break;
    case RECORD_NUMBER:
        snprintf(figure, sizeof figure, "%" PRIu64, bits);
        words = value == -1 ? "none" : value_word_of(kind->name, kind->fields[field].name, value);
        words = words != NULL ? words : figure;
        break;
    default:
        report_count(bits, figure);
    }
    snprintf(out, EVENT_VALUE_BYTES, "%s", words);
    return out;
}

struct words {
    char *out;
    size_t length;
    const char *guest;
};

static void add(struct words *words, const char *text, size_t length)
{
    size_t room = EVENT_WORDS_BYTES - 1 - words->length;
    length = length < room ? length : room;
    memcpy(words->out + words->length, text, length);
    words->length += length;
    words->out[words->length] = '\0';
}

/* Adds one of the two alternatives in "one|other}". */
static void add_choice(struct words *words, const char *alternatives, bool takes_first)
{
    const char *chosen = takes_first ? alternatives : strchr(alternatives, '|') + 1;
    add(words, chosen, strcspn(chosen, "|}"));
}

/* What stands in braces, of `length` characters. False where the record has no such value. */
static bool add_value(struct words *words, const struct recording *recording,
                      const struct record *record, const char *name, size_t length)
{
    const struct record_kind *kind = recording_kind(recording, record->kind);
    size_t named = strcspn(name, "?}");
    if (named == 6 && memcmp(name, "reason", 6) == 0) {
        struct report_text reason = {0};
        report_add_reason(&reason, record->text);
        add(words, reason.bytes, reason.length);
        return true;
    }
    if (strncmp(name, "text?", 5) == 0) {
        add_choice(words, name + named + 1, record->text[0] != '\0');
        return true;
    }
    char part[EVENT_WORDS_BYTES];
    const char *text = strncmp(name, "text}", 5) == 0 ? record->text
                       : strncmp(name, "part}", 5) == 0
                           ? event_part_name(recording, record->origin, part)
                       : strncmp(name, "guest}", 6) == 0 ? words->guest
                                                         : NULL;
    if (text != NULL) {
        add(words, text, strlen(text));
        return true;
    }
    for (uint32_t i = 0; i < RECORD_VALUES_MAX && kind->fields[i].unit != RECORD_END; i++) {
        const char *field = kind->fields[i].name;
        if (strncmp(field, name, named) != 0 || field[named] != '\0') {
            continue;
        }
        if (named < length) {
            add_choice(words, name + named + 1, record->values[i] != 0);
        } else {
            char value[EVENT_VALUE_BYTES];
            event_value(recording, record, i, value);
            add(words, value, strlen(value));
        }
        return true;
    }
    return false;
}

bool event_sentence(const struct recording *recording, const struct record *record,
                    const char *phrase, const char *guest, char out[EVENT_WORDS_BYTES])
{
    struct words words = {out, 0, guest};
    out[0] = '\0';
    while (phrase != NULL && *phrase != '\0') {
        size_t plain = strcspn(phrase, "{");
        add(&words, phrase, plain);
        phrase += plain;
        if (*phrase == '{') {
            size_t length = strcspn(++phrase, "}");
            if (!add_value(&words, recording, record, phrase, length)) {
                return false;
            }
            phrase += length + 1;
        }
    }
    if (words.length >= 2 && strcmp(&out[words.length - 2], ": ") == 0) { /* no text followed */
        out[words.length - 2] = '\0';
    }
    return words.length > 0;
}

const char *event_words(const struct recording *recording, const struct record *record,
                        const char *phrase, char out[EVENT_WORDS_BYTES])
{
    if (!event_sentence(recording, record, phrase, NULL, out)) {
        snprintf(out, EVENT_WORDS_BYTES, "%s%s%s", recording_kind(recording, record->kind)->name,
                 record->text[0] != '\0' ? ": " : "", record->text);
    }
    return out;
}
