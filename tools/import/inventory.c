#include "tools/import/inventory.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/assert.h"

#define NOTE_BYTES      1024u
#define NOTES_MAX       64u /* The maximum number of notes of one part. */
#define WHOLE_NOTES_MAX 1024u
#define NAME_BYTES      1024u

static const struct {
    const char *plural;
    size_t bytes;
} kinds[INVENTORY_KINDS] = {
    [INVENTORY_NETWORKS] = {"networks", sizeof(struct inventory_network)},
    [INVENTORY_CLUSTERS] = {"clusters", sizeof(struct inventory_cluster)},
    [INVENTORY_HOSTS] = {"hosts", sizeof(struct inventory_host)},
    [INVENTORY_VOLUMES] = {"volumes", sizeof(struct inventory_volume)},
    [INVENTORY_VMS] = {"VMs", sizeof(struct inventory_vm)},
};

void inventory_init(struct inventory *inventory)
{
    *inventory = (struct inventory){0};
    arena_init(&inventory->arena);
    (void)inventory_add_site(inventory);
    for (uint32_t kind = 0; kind < INVENTORY_KINDS; kind++) {
        inventory->positions[kind] = json_object();
    }
}

void inventory_close(struct inventory *inventory)
{
    for (uint32_t kind = 0; kind < INVENTORY_KINDS; kind++) {
        json_decref(inventory->positions[kind]);
    }
    arena_close(&inventory->arena);
}

bool inventory_fail(struct inventory *inventory, const char *format, ...)
{
    if (!inventory_failed(inventory)) {
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(inventory->error, sizeof inventory->error, format, arguments);
        va_end(arguments);
    }
    return false;
}

bool inventory_failed(const struct inventory *inventory)
{
    return inventory->error[0] != '\0';
}

/* Adds a note to a part and returns it. Returns NULL if the part has that note already, or has
 * too many. */
__attribute__((format(printf, 4, 0))) static struct inventory_note *add_note(
    struct inventory *inventory, struct inventory_part *part, enum topic topic, const char *format,
    va_list arguments)
{
    char note[NOTE_BYTES] = "further notes, for which there is no room";
    uint32_t most = part == &inventory->whole ? WHOLE_NOTES_MAX : NOTES_MAX;
    if (part->notes.count > most) {
        return NULL;
    }
    if (part->notes.count < most) {
        vsnprintf(note, sizeof note, format, arguments);
    } else {
        topic = TOPIC_UNREAD;
    }

    INVENTORY_EACH(note, known, part->notes) {
        if (strcmp(known->text, note) == 0) {
            return NULL;
        }
    }

    struct inventory_note *kept = arena_alloc(&inventory->arena, sizeof *kept);
    *kept = (struct inventory_note){.topic = topic,
                                    .text = arena_copy(&inventory->arena, note, strlen(note))};
    inventory_append(inventory, &part->notes, kept);
    return kept;
}

void inventory_note(struct inventory *inventory, struct inventory_part *part, enum topic topic,
                    const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    add_note(inventory, part, topic, format, arguments);
    va_end(arguments);
}

void inventory_note_key(struct inventory *inventory, struct inventory_part *part, enum topic topic,
                        const char *key, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct inventory_note *note = add_note(inventory, part, topic, format, arguments);
    va_end(arguments);
    if (note != NULL && note->topic == topic) {
        note->key = key;
    }
}

void inventory_warn(struct inventory *inventory, enum topic topic, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct inventory_note *note = add_note(inventory, &inventory->whole, topic, format, arguments);
    va_end(arguments);
    if (note != NULL) {
        note->is_warning = true;
    }
}

const char *inventory_setting(const struct inventory_part *part, const char *key)
{
    INVENTORY_EACH(setting, setting, part->settings) {
        if (strcmp(setting->key, key) == 0) {
            return setting->value;
        }
    }
    return NULL;
}

bool inventory_has_setting(const struct inventory_part *part, const char *key)
{
    return inventory_setting(part, key) != NULL;
}

void inventory_set(struct inventory *inventory, struct inventory_part *part, const char *key,
                   const char *value)
{
    if (inventory_has_setting(part, key)) {
        return;
    }
    struct inventory_setting *setting = arena_alloc(&inventory->arena, sizeof *setting);
    *setting = (struct inventory_setting){key, value};
    inventory_append(inventory, &part->settings, setting);
}

void inventory_date(struct inventory *inventory, const char *time)
{
    if (inventory->exported == NULL || strcmp(time, inventory->exported) < 0) {
        inventory->exported = arena_copy(&inventory->arena, time, strlen(time));
    }
}

void inventory_add_rule(struct inventory *inventory, struct inventory_vm *vm, const char *kind,
                        const char *name)
{
    const char **class = NULL;
    if (strncasecmp(kind, "anti", 4) == 0 || strcasecmp(kind, "DifferentNode") == 0) {
        class = &vm->anti_affinity;
    } else if (strcasecmp(kind, "affinity") == 0 || strcasecmp(kind, "SameNode") == 0) {
        class = &vm->affinity;
    }
    if (class != NULL && *name != '\0' && (*class == NULL || strcmp(*class, name) == 0)) {
        *class = name;
    } else if (*name != '\0' || *kind != '\0') {
        inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                       "the rule '%s' (%s); a VM has one class of affinity and one of "
                       "anti-affinity here",
                       name, *kind != '\0' ? kind : "of an unknown kind");
    }
}

void inventory_limit(struct inventory *inventory, struct inventory_part *part, enum topic topic,
                     const char *what, int64_t *value, int64_t least, int64_t most)
{
    if (*value > 0 && (*value < least || *value > most)) {
        inventory_note(inventory, part, topic, "%s; Orrery has no room for %" PRId64, what, *value);
        *value = *value < least ? least : most;
    }
}

void inventory_append(struct inventory *inventory, struct inventory_list *list, void *item)
{
    /* The capacity doubles whenever the count reaches a power of two. */
    if ((list->count & (list->count - 1)) == 0) {
        void **larger = arena_alloc(&inventory->arena, (2 * (size_t)list->count + 1) * sizeof item);
        for (uint32_t i = 0; i < list->count; i++) {
            larger[i] = list->items[i];
        }
        list->items = larger;
    }
    list->items[list->count++] = item;
}

bool inventory_lists(struct inventory_list list, const void *item)
{
    for (uint32_t i = 0; i < list.count; i++) {
        if (list.items[i] == item) {
            return true;
        }
    }
    return false;
}

void inventory_append_once(struct inventory *inventory, struct inventory_list *list, void *item)
{
    if (!inventory_lists(*list, item)) {
        inventory_append(inventory, list, item);
    }
}

/* Copies `name` to `out` in lower case, truncating it to fit, and returns `out`. */
static const char *folded(const char *name, char out[NAME_BYTES])
{
    size_t length = 0;
    for (; name[length] != '\0' && length < NAME_BYTES - 1; length++) {
        out[length] = (char)tolower((unsigned char)name[length]);
    }
    out[length] = '\0';
    return out;
}

struct inventory_site *inventory_add_site(struct inventory *inventory)
{
    inventory->site = arena_alloc(&inventory->arena, sizeof *inventory->site);
    inventory->site->rank = INVENTORY_UNRANKED;
    return inventory->site;
}

/* Returns the last part added with this name at any site, or NULL. */
static struct inventory_part *last_named(struct inventory *inventory, enum inventory_kind kind,
                                         const char *name)
{
    char key[NAME_BYTES];
    const json_t *position = json_object_get(inventory->positions[kind], folded(name, key));
    if (position == NULL) {
        return NULL;
    }
    SIM_ASSERT(inventory->parts[kind].items != NULL);
    return inventory->parts[kind].items[json_integer_value(position)];
}

void *inventory_add(struct inventory *inventory, enum inventory_kind kind, const char *name)
{
    char key[NAME_BYTES];
    struct inventory_list *list = &inventory->parts[kind];
    if (list->count >= INVENTORY_PARTS_MAX) {
        inventory_fail(inventory, "the inventory has more than %u %s", INVENTORY_PARTS_MAX,
                       kinds[kind].plural);
    }
    struct inventory_part *part = arena_alloc(&inventory->arena, kinds[kind].bytes);
    part->name = arena_copy(&inventory->arena, name, strlen(name));
    part->site = inventory->site;
    part->namesake = last_named(inventory, kind, name);
    json_object_set_new_nocheck(inventory->positions[kind], folded(name, key),
                                json_integer(list->count));
    inventory_append(inventory, list, part);
    if (kind == INVENTORY_CLUSTERS) {
        ((struct inventory_cluster *)part)->isolation_s = -1;
    }
    return part;
}

void *inventory_find(struct inventory *inventory, enum inventory_kind kind, const char *name)
{
    const bool is_local = kind == INVENTORY_NETWORKS || inventory->site->file != NULL;
    struct inventory_part *part = last_named(inventory, kind, name);
    while (is_local && part != NULL && part->site != inventory->site) {
        part = part->namesake;
    }
    return part;
}

void *inventory_find_or_add(struct inventory *inventory, enum inventory_kind kind, const char *name)
{
    void *part = inventory_find(inventory, kind, name);
    return part != NULL ? part : inventory_add(inventory, kind, name);
}

size_t inventory_short_length(const char *name)
{
    return name[strspn(name, "0123456789.")] == '\0' ? strlen(name) : strcspn(name, ".");
}

void inventory_sweep(struct inventory *inventory)
{
    char key[NAME_BYTES];
    for (enum inventory_kind kind = 0; kind < INVENTORY_KINDS; kind++) {
        struct inventory_list all = inventory->parts[kind], *list = &inventory->parts[kind];
        *list = (struct inventory_list){0};
        json_object_clear(inventory->positions[kind]);
        INVENTORY_EACH(part, part, all) {
            if (!part->is_dropped) {
                part->namesake = last_named(inventory, kind, part->name);
                json_object_set_new_nocheck(inventory->positions[kind], folded(part->name, key),
                                            json_integer(list->count));
                inventory_append(inventory, list, part);
            }
        }
    }
}

/* ---- one cluster of several ---- */

static bool is_outside(const struct inventory_cluster *cluster)
{
    return cluster == NULL || cluster->part.is_dropped;
}

void inventory_keep_cluster(struct inventory *inventory, const char *name)
{
    const struct inventory_list *parts = inventory->parts, *clusters = &parts[INVENTORY_CLUSTERS];
    if (inventory_find(inventory, INVENTORY_CLUSTERS, name) == NULL) {
        const char *names = clusters->count == 0 ? " none" : "";
        for (uint32_t i = 0; i < clusters->count && i < NOTES_MAX; i++) {
            names = arena_print(&inventory->arena, "%s%s '%.64s'", names, i > 0 ? "," : "",
                                ((const struct inventory_part *)clusters->items[i])->name);
        }
        inventory_fail(inventory, "there is no cluster '%.64s'; the inventory has%s", name, names);
        return;
    }
    INVENTORY_EACH(cluster, cluster, *clusters) {
        cluster->part.is_dropped = strcasecmp(cluster->part.name, name) != 0;
    }
    INVENTORY_EACH(host, host, parts[INVENTORY_HOSTS]) {
        host->part.is_dropped = is_outside(host->cluster);
    }
    INVENTORY_EACH(volume, volume, parts[INVENTORY_VOLUMES]) {
        volume->part.is_dropped = volume->cluster != NULL && is_outside(volume->cluster);
    }
    INVENTORY_EACH(vm, vm, parts[INVENTORY_VMS]) {
        vm->part.is_dropped = is_outside(vm->host != NULL ? vm->host->cluster : vm->cluster);
    }
    inventory_sweep(inventory);
}
