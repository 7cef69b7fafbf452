#include "tools/import/proxmox_text.h"

#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DEPTH_MAX      8u
#define PROPERTIES_MAX 4096u
#define DIGITS_MAX     9u
#define BLANKS         " \t"
#define KEY_LETTERS    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-."

struct parser {
    struct inventory *inventory;
    const char *file;
    uint32_t line, depth;
    bool is_continued;           /* The last line has ended with a backslash. */
    size_t indent, first_indent; /* Those of this line, and of the first section's head. */
    bool keeps_first;
    struct inventory_list sections;
    struct inventory_section *open[DEPTH_MAX];
};

static bool fail(struct parser *parser, const char *complaint)
{
    return inventory_fail(parser->inventory, "%s:%u: %s", parser->file, parser->line, complaint);
}

static void open_section(struct parser *parser, const char *type, const char *name)
{
    if (parser->depth == DEPTH_MAX || parser->sections.count == INVENTORY_PARTS_MAX) {
        fail(parser, "there are too many sections");
        return;
    }
    struct inventory_section *section = arena_alloc(&parser->inventory->arena, sizeof *section);
    *section = (struct inventory_section){.file = parser->file,
                                          .type = type,
                                          .name = name,
                                          .line = parser->line,
                                          .keeps_first = parser->keeps_first};
    inventory_append(parser->inventory, &parser->sections, section);
    parser->open[parser->depth++] = section;
}

static void add_property(struct parser *parser, const char *key, const char *value)
{
    struct inventory_section *section = parser->depth > 0 ? parser->open[parser->depth - 1] : NULL;
    if (section == NULL || section->properties.count == PROPERTIES_MAX) {
        fail(parser, section == NULL ? "this line is in no section" : "there are too many keys");
        return;
    }
    struct inventory_property *property = arena_alloc(&parser->inventory->arena, sizeof *property);
    *property = (struct inventory_property){key, value, parser->line};
    inventory_append(parser->inventory, &section->properties, property);
}

/* Reads a line that is no comment, and has no blanks around it. */
static void parse_line(struct parser *parser, const char *line, enum proxmox_syntax syntax)
{
    const size_t length = strspn(line, KEY_LETTERS);
    const char *key = arena_copy(&parser->inventory->arena, line, length);
    const char *rest = line + length + strspn(line + length, BLANKS);
    /* A container's own keys for LXC may also have the form "lxc.key = value". */
    const bool has_value = *rest == ':' || (*rest == '=' && strncmp(key, "lxc.", 4) == 0);
    const char *value = has_value ? rest + 1 + strspn(rest + 1, BLANKS) : NULL;

    if (parser->sections.count == 0) {
        parser->first_indent = parser->indent;
    }

    if (syntax == PROXMOX_BRACES && strcmp(line, "}") == 0 && parser->depth > 0) {
        parser->depth--;
    } else if (length > 0 && syntax == PROXMOX_BRACES && strcmp(rest, "{") == 0) {
        open_section(parser, key, "");
    } else if (length > 0 && syntax != PROXMOX_SECTIONS && value != NULL) {
        add_property(parser, key, value);
    } else if (length > 0 && syntax == PROXMOX_SECTIONS && value != NULL && rest == line + length &&
               parser->indent <= parser->first_indent) {
        /* An indented "password: word" is no head, whose name would be shown. */
        parser->depth = 0;
        /* A backup job that comes from vzdump.cron has a name such as "DIGEST:1". */
        const char *letters = strcmp(key, "vzdump") == 0 ? KEY_LETTERS ":" : KEY_LETTERS;
        if (*value == '\0' || value[strspn(value, letters)] != '\0') {
            fail(parser, "a section begins with 'type: name'");
        }
        open_section(parser, key, value);
    } else if (length > 0 && syntax == PROXMOX_SECTIONS &&
               (rest > line + length || *rest == '\0')) {
        add_property(parser, key, rest);
    } else {
        fail(parser, syntax == PROXMOX_SECTIONS ? "expected 'type: name', or indented 'key value'"
                                                : "expected 'key: value'");
    }
}

/* Returns a copy of some text without the blanks and quotes around it. */
static char *trimmed(struct parser *parser, const char *text, size_t length)
{
    for (; length > 0 && strchr(BLANKS "\"", *text) != NULL; length--) {
        text++;
    }
    while (length > 0 && strchr(BLANKS "\"", text[length - 1]) != NULL) {
        length--;
    }
    return arena_copy(&parser->inventory->arena, text, length);
}

/* Reads a line of ceph.conf, in whose keys blanks and dashes stand for underscores. A line after a
 * backslash continues a value, and is skipped. */
static void parse_ini_line(struct parser *parser, const char *line)
{
    const size_t length = strcspn(line, "#;"), named = strcspn(line, "=]#;");
    const bool is_rest = parser->is_continued;
    parser->is_continued = length > 0 && line[length - 1] == '\\';
    if (length == 0 || is_rest) {
        return;
    }

    if (line[0] == '[' && line[named] == ']') {
        parser->depth = 0;
        open_section(parser, "", trimmed(parser, line + 1, named - 1));
    } else if (named > 0 && line[named] == '=') {
        char *key = trimmed(parser, line, named);
        for (char *at = strpbrk(key, " -"); at != NULL; at = strpbrk(at, " -")) {
            *at = '_';
        }
        add_property(parser, key, trimmed(parser, line + named + 1, length - named - 1));
    } else {
        fail(parser, "expected '[section]' or 'key = value'");
    }
}

struct inventory_list proxmox_text_parse(struct inventory *inventory, const char *file,
                                         const char *text, enum proxmox_syntax syntax)
{
    struct parser parser = {
        .inventory = inventory, .file = file, .line = 1, .keeps_first = syntax == PROXMOX_SECTIONS};
    if (syntax == PROXMOX_KEYS) {
        open_section(&parser, "", "");
    }
    for (; *text != '\0' && !inventory_failed(inventory); parser.line++) {
        parser.indent = strspn(text, BLANKS);
        text += parser.indent;
        const char *end = strchrnul(text, '\n');
        size_t length = strcspn(text, syntax == PROXMOX_BRACES ? "#\n" : "\n");
        while (length > 0 && strchr(BLANKS, text[length - 1]) != NULL) {
            length--;
        }
        if (syntax == PROXMOX_KEYS && *text == '[') {
            parser.open[0]->has_more |= strncmp(text, "[special:", 9) != 0;
            break;
        }
        if (syntax == PROXMOX_INI) {
            parse_ini_line(&parser, arena_copy(&inventory->arena, text, length));
        } else if (length > 0 && *text != '#') {
            parse_line(&parser, arena_copy(&inventory->arena, text, length), syntax);
        }
        text = end + (*end != '\0');
    }
    if (syntax == PROXMOX_BRACES && parser.depth > 0) {
        parser.line = parser.open[parser.depth - 1]->line;
        fail(&parser, "this brace is never closed");
    }
    return parser.sections;
}

/* Returns the property that counts for this key, or NULL. */
static const struct inventory_property *find(const struct inventory_section *section,
                                             const char *key)
{
    const struct inventory_property *found = NULL;
    INVENTORY_EACH(property, property, section->properties) {
        if (strcmp(property->key, key) == 0 && (found == NULL || !section->keeps_first)) {
            found = property;
        }
    }
    return found;
}

const char *proxmox_text_get(const struct inventory_section *section, const char *key)
{
    const struct inventory_property *property = find(section, key);
    return property != NULL ? property->value : NULL;
}

const char *proxmox_text_name(struct inventory *inventory, const char *value)
{
    return value != NULL ? arena_copy(&inventory->arena, value, strcspn(value, BLANKS "#")) : NULL;
}

void proxmox_text_refuse(struct inventory *inventory, const struct inventory_section *section,
                         const char *key, const char *complaint)
{
    const struct inventory_property *property = find(section, key);
    inventory_fail(inventory, "%s:%u: %s %s", section->file,
                   property != NULL ? property->line : section->line, key, complaint);
}

int64_t proxmox_text_number(struct inventory *inventory, const struct inventory_section *section,
                            const char *key, const char *text, int64_t absent)
{
    if (text == NULL) {
        return absent;
    }
    const size_t digits = strspn(text, "0123456789");
    if (digits == 0 || digits > DIGITS_MAX || text[digits] != '\0') {
        proxmox_text_refuse(inventory, section, key, "needs a whole number of at most 9 digits");
        return absent;
    }
    return strtol(text, NULL, 10);
}

bool proxmox_text_flag(struct inventory *inventory, const struct inventory_section *section,
                       const char *key, bool absent)
{
    static const char *const words[] = {"0", "1", "no", "yes", "off", "on", "false", "true"};
    const char *value = proxmox_text_get(section, key);
    if (value == NULL || *value == '\0') {
        return value != NULL || absent;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(words); i++) {
        if (strcasecmp(value, words[i]) == 0) {
            return i % 2 == 1;
        }
    }
    proxmox_text_refuse(inventory, section, key, "needs 0 or 1");
    return absent;
}

const char *proxmox_text_option(struct inventory *inventory, const char *value, const char *name,
                                bool is_default)
{
    while (value != NULL && *value != '\0') {
        value += strspn(value, BLANKS);
        const size_t length = strcspn(value, ","), named = strcspn(value, "=,");
        if (named == length && is_default) {
            return arena_copy(&inventory->arena, value, length);
        }
        if (named < length && named == strlen(name) && strncmp(value, name, named) == 0) {
            return arena_copy(&inventory->arena, value + named + 1, length - named - 1);
        }
        value += length + (value[length] != '\0');
    }
    return NULL;
}

struct inventory_list proxmox_text_list(struct inventory *inventory, const char *value)
{
    struct inventory_list items = {0};
    while (value != NULL && *(value += strspn(value, ",;" BLANKS)) != '\0') {
        const size_t length = strcspn(value, ",;" BLANKS);
        inventory_append(inventory, &items, arena_copy(&inventory->arena, value, length));
        value += length;
    }
    return items;
}
