/* tools/import/inventory_names.c - turns the real names of parts into names that a scenario accepts.
 * For example, the VM "Mail Server" gets the key `Mail-Server`.
 *
 * A part whose real name is invalid or already taken keeps that name as its label. So does a
 * host with a domain. A label that is taken gets a number, because no two parts may be displayed
 * alike. */
#include "tools/import/inventory.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/utf8.h"
#include "sim/basics.h"

/* Keys are kept short, because a drain joins its own name to a VM's name. */
#define STEM_BYTES  32u
#define LABEL_BYTES 240u /* This leaves room for a number within the limit of 255 bytes. */

/* Words that YAML or the language read as something else. */
static const char *const reserved[] = {
    "y",    "n",     "yes",     "no",  "on",  "off", "true", "false", "null",
    "none", "local", "replica", "and", "or",  "not", "each", "any",   "all",
    "sum",  "count", "min",     "max", "now", "in",  "time",
};

struct names {
    struct inventory *inventory;
    json_t *taken; /* keys and labels in lower case, each with the last number that it was given */
};

/* Counts a request for a name within a scope, ignoring case. Returns 1 for the first request, 2
 * for the second, and so on. */
static uint32_t ask_for(struct names *names, const char *scope, const char *text)
{
    char *folded = arena_print(&names->inventory->arena, "%s%s", scope, text);
    for (char *at = folded; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    json_int_t count = json_integer_value(json_object_get(names->taken, folded)) + 1;
    json_object_set_new_nocheck(names->taken, folded, json_integer(count));
    return (uint32_t)count;
}

/* Reserves and returns `text`, with a number appended if it is already taken in the scope. */
static const char *unique(struct names *names, const char *scope, const char *text, bool is_label)
{
    const char *tried = text;
    for (uint32_t number = ask_for(names, scope, text); number > 1;) {
        tried = arena_print(&names->inventory->arena, is_label ? "%s (%u)" : "%s-%u", text, number);
        number = ask_for(names, scope, tried) == 1 ? 1 : ask_for(names, scope, text);
    }
    return tried;
}

/* Maps a character to one that a key may contain. A letter from U+00C0 to U+00FF loses its
 * accent, and any other invalid character becomes '-'. */
static char plain_letter(uint32_t code)
{
    static const char latin[] = "AAAAAAACEEEEIIIIDNOOOOO-OUUUUYTsaaaaaaaceeeeiiiidnooooo-ouuuuyty";
    if (code >= 0xc0 && code <= 0xff) {
        return latin[code - 0xc0];
    }
    return code < 0x80 && (isalnum((int)code) || code == '_') ? (char)code : '-';
}

/* Makes a valid key of the first `length` bytes of a name. `kind` is prefixed if the key would
 * not begin with a letter. */
static const char *stem_of(struct names *names, const char *name, size_t length, const char *kind)
{
    char stem[STEM_BYTES + 1];
    size_t used = 0;
    for (size_t at = 0, taken; at < length && used < STEM_BYTES; at += taken) {
        uint32_t code = utf8_read(name + at, length - at, &taken);
        char letter = plain_letter(code);
        bool is_accent = code >= 0x300 && code < 0x370;
        if (letter != '-' || (!is_accent && used > 0 && stem[used - 1] != '-')) {
            stem[used++] = letter;
        }
    }
    used -= used > 0 && stem[used - 1] == '-';
    stem[used] = '\0';
    bool needs_kind = !isalpha((unsigned char)stem[0]);
    return arena_print(&names->inventory->arena, "%s%s%s", needs_kind ? kind : "",
                       needs_kind && used > 0 ? "-" : "", stem);
}

/* Returns a name as a one-line label, in which each run of blanks and control characters is a
 * single space. */
static const char *label_of(struct names *names, const char *name)
{
    char label[LABEL_BYTES + UTF8_BYTES];
    size_t length = strlen(name), used = 0;
    for (size_t at = 0, taken; at < length && used < LABEL_BYTES; at += taken) {
        uint32_t code = utf8_read(name + at, length - at, &taken);
        bool blank = code == ' ' || code == UTF8_REPLACEMENT || utf8_is_control(code);
        if (!blank || (used > 0 && label[used - 1] != ' ')) {
            used += utf8_write(blank ? ' ' : code, label + used);
        }
    }
    used -= used > 0 && label[used - 1] == ' ';
    return arena_copy(&names->inventory->arena, label, used);
}

/* Returns whether an earlier part of another site has the same name. */
static bool is_repeated(const struct inventory_part *part)
{
    const struct inventory_part *other = part->namesake;
    while (other != NULL && other->site == part->site) {
        other = other->namesake;
    }
    return other != NULL;
}

/* Returns the name of a site without its domain. */
static const char *site_name(struct names *names, const struct inventory_site *site)
{
    return stem_of(names, site->part.name, inventory_short_length(site->part.name), "site");
}

/* Gives the part a scenario key that is unique in `scope`, and a unique label made from `title`
 * unless that would be empty or equal the key. */
static void name_part(struct names *names, struct inventory_part *part, const char *scope,
                      const char *kind, const char *title)
{
    size_t length =
        strcmp(kind, "host") == 0 ? inventory_short_length(part->name) : strlen(part->name);
    part->key = unique(names, scope, stem_of(names, part->name, length, kind), false);
    const char *label = label_of(names, title);
    if (label[0] != '\0' && strcmp(label, part->key) != 0) {
        part->label = unique(names, "label ", label, true);
        /* The label must not equal another part's key either. */
        if (ask_for(names, "", part->label) > 1 && ask_for(names, "reserved ", part->label) == 1) {
            part->label = unique(names, "label ", label, true);
            ask_for(names, "", part->label);
        }
    }
}

/* Keeps the real name of a part that is shown under another, for the commands of remedies. */
static void keep_real_name(struct inventory_part *part, const char *name)
{
    if (name[0] != '\0' && strcmp(name, part->label != NULL ? part->label : part->key) != 0) {
        part->known_as = name;
    }
}

/* Names a host, VM, cluster or network. If an earlier site has its name too, the name of its own site
 * goes into the key of a host or network, and into the label of a VM. */
static void name_site_part(struct names *names, struct inventory_part *part,
                           enum inventory_kind kind, const char *word)
{
    struct arena *arena = &names->inventory->arena;
    const char *real_name = part->name;
    const char *title = part->name;
    if (is_repeated(part) && kind == INVENTORY_VMS) {
        title = arena_print(arena, "%s (%s)", part->name, site_name(names, part->site));
    } else if (is_repeated(part) && kind != INVENTORY_CLUSTERS) {
        title = part->name = arena_print(arena, "%s-%s", site_name(names, part->site), part->name);
    }
    name_part(names, part, "", word, title);
    keep_real_name(part, real_name);
}

static void name_sites(struct names *names)
{
    struct inventory *inventory = names->inventory;
    INVENTORY_EACH(site, site, inventory->sites) {
        site->part.key = unique(
            names, "", arena_print(&inventory->arena, "%s-site", site_name(names, site)), false);
    }
    INVENTORY_EACH(line, line, inventory->lines) {
        const char *name = "wan";
        if (inventory->lines.count > 1) {
            name = arena_print(&inventory->arena, "wan-%.24s-%.24s",
                               site_name(names, line->ends[0]), site_name(names, line->ends[1]));
        }
        line->key = unique(names, "", name, false);
    }
}

void inventory_name_parts(struct inventory *inventory)
{
    static const struct {
        enum inventory_kind kind;
        const char *word;
    } order[] = {{INVENTORY_HOSTS, "host"},
                 {INVENTORY_VMS, "vm"},
                 {INVENTORY_CLUSTERS, "cluster"},
                 {INVENTORY_NETWORKS, "network"}};

    struct names names = {inventory, json_object()};
    for (size_t i = 0; i < ARRAY_LENGTH(reserved); i++) {
        ask_for(&names, "", reserved[i]);
        ask_for(&names, "reserved ", reserved[i]);
    }

    for (size_t i = 0; i < ARRAY_LENGTH(order); i++) {
        INVENTORY_EACH(part, part, inventory->parts[order[i].kind]) {
            name_site_part(&names, part, order[i].kind, order[i].word);
        }
    }

    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        const char *scope = arena_print(&inventory->arena, "%s/", cluster->part.key);
        cluster->array_key = unique(&names, "", "array", false);
        cluster->filer_key = cluster->shares.count > 0 ? unique(&names, "", "filer", false) : NULL;
        cluster->share_key = unique(&names, "", "witness", false);
        cluster->drain_key = unique(&names, "", "empty", false);
        cluster->patch_key = unique(&names, "", "night", false);
        INVENTORY_EACH(cd_server, server, cluster->cd_clients) {
            const char *stem = stem_of(&names, server->storage, strlen(server->storage), "server");
            server->key = unique(&names, "", stem, false);
        }

        /* A LUN is named after its volume, and so must not collide with these other parts of the
         * array. */
        static const char *const others[] = {"quorum", "disk1", "controller1", "controller2"};
        for (size_t i = 0; i < ARRAY_LENGTH(others); i++) {
            ask_for(&names, scope, others[i]);
        }
        for (size_t i = 0; i < ARRAY_LENGTH(reserved); i++) {
            ask_for(&names, scope, reserved[i]);
        }

        INVENTORY_EACH(volume, volume, cluster->volumes) {
            const char *title = volume->title != NULL ? volume->title : volume->part.name;
            name_part(&names, &volume->part, scope, "volume", title);
            if (volume->title != NULL) {
                keep_real_name(&volume->part, title);
            } else if (volume->ceph.name != NULL) { /* Ceph's commands name the pool. */
                keep_real_name(&volume->part, volume->ceph.name);
            }
        }
        INVENTORY_EACH(volume, share, cluster->shares) {
            name_part(&names, &share->part, scope, "share", share->part.name);
        }
    }
    name_sites(&names);
    json_decref(names.taken);
}
