/* tools/compose/compose_volumes.c - finds out what the volumes of a project show, and which services
 * have to run in one VM because one may write what another mounts. */
#include "tools/compose/compose_writer.h"

#include "base/host_folder.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>

/* A volume of a service. */
struct use {
    const char *service, *source;
    json_t *volume;
    bool writes;
    /* A path belongs to the project or to the rest of the host. */
    enum { NAMED, PROJECT_FOLDER, HOST_FOLDER, OTHER } kind;
    bool is_missing;
    bool is_shared; /* It is a folder, and some container may write to what it shows. */
};

/* Adds to a service the volumes that `entry` of its `volumes_from` names. An anonymous volume gets a
 * name, so that both have the same. */
static void inherit_volumes(struct compose_writer *writer, json_t *service, const char *entry)
{
    char *mode = arena_print(writer->arena, "%s", entry);
    const char *name = strsep(&mode, ":"), *target = NULL;
    const json_t *other = json_object_get(writer->services, name);
    json_t *volume = NULL;
    if (other == NULL || other == service) {
        compose_fail(writer->reader, "`volumes_from` has '%s', which is no other active service",
                     name);
        return;
    }
    if (!json_is_object(json_object_get(service, "volumes"))) {
        json_object_set_new(service, "volumes", json_object());
    }
    json_t *own = json_object_get(service, "volumes");
    json_object_foreach(json_object_get(other, "volumes"), target, volume)
    {
        if (compose_member(volume, "source")[0] == '\0') {
            json_object_set_new(volume, "source", json_sprintf("%s:%s", name, target));
        }
        if (json_object_get(own, target) == NULL &&
            compose_spend(writer->reader, json_dumpb(volume, NULL, 0, JSON_INDENT(8)))) {
            json_object_set_new(own, target, json_deep_copy(volume));
            if (mode != NULL && strcmp(mode, "ro") == 0) {
                json_object_set_new(json_object_get(own, target), "read_only", json_string("true"));
            }
        }
    }
    compose_leave_out(writer, arena_print(writer->arena, "volumes_from.%s", name),
                      "only as to the volumes that its image declares");
}

static struct use use_of(const char *service, json_t *volume)
{
    const char *type = compose_member(volume, "type");
    struct use use = {service, compose_member(volume, "source"),
                      volume,  !compose_is_true(json_object_get(volume, "read_only")),
                      OTHER,   false,
                      false};
    const bool is_host = strcmp(type, "host") == 0;
    const bool is_of_system = is_host && fnmatch("@(/proc|/sys|/dev|*.sock)", use.source,
                                                 FNM_EXTMATCH | FNM_LEADING_DIR) == 0;
    struct stat file = {0};
    if (strcmp(type, "volume") == 0 && use.source[0] != '\0') {
        use.kind = NAMED;
    } else if ((is_host && !is_of_system) || strcmp(type, "bind") == 0) {
        use.is_missing = stat(use.source, &file) != 0 && errno == ENOENT;
        use.kind = !use.is_missing && !S_ISDIR(file.st_mode) ? OTHER
                   : is_host                                 ? HOST_FOLDER
                                                             : PROJECT_FOLDER;
    }
    return use;
}

/* Returns whether `inner` shows the same as `outer`, or a part of it. */
static bool is_within(const struct use *inner, const struct use *outer)
{
    return inner->kind == outer->kind && inner->kind != OTHER &&
           (strcmp(inner->source, outer->source) == 0 ||
            (inner->kind != NAMED && host_folder_within(outer->source, inner->source) != NULL));
}

/* Adds the keys of its store to a volume. If anything in it may be written, the store is the outermost
 * folder around it that the project mounts. */
static void find_store(struct compose_writer *writer, const struct use *uses, size_t count,
                       struct use *use)
{
    const struct use *outer = use;
    bool is_written = false;
    for (const struct use *each = uses; each < uses + count; each++) {
        is_written |= each->writes && (is_within(each, use) || is_within(use, each));
        outer = is_within(outer, each) ? each : outer;
    }
    outer = is_written ? outer : use;
    const bool is_same = strcmp(outer->source, use->source) == 0;
    json_object_set_new(use->volume, COMPOSE_STORE, json_string_nocheck(outer->source));
    json_object_set_new(
        use->volume, COMPOSE_WITHIN,
        json_string_nocheck(is_same ? "" : host_folder_within(outer->source, use->source)));
    const bool is_new = outer->is_missing || (outer->kind == HOST_FOLDER && is_written);
    json_object_set_new(use->volume, COMPOSE_IS_NEW, json_string(is_new ? "true" : "false"));
    if (is_written || use->writes) {
        json_object_set_nocheck(writer->written, outer->source, json_null());
    }
    use->is_shared = is_written;
}

/* Puts two services into one group. Until they get their names, groups are called after a member. */
static void join(struct compose_writer *writer, const char *one, const char *other)
{
    const char *name = NULL;
    json_t *group = NULL;
    const char *const both[] = {one, other};
    for (size_t i = 0; i < 2; i++) {
        if (json_object_get(writer->groups, both[i]) == NULL) {
            json_object_set_new(writer->groups, both[i], json_string(both[i]));
        }
    }
    const char *kept = arena_print(writer->arena, "%s", compose_member(writer->groups, one));
    const char *gone = arena_print(writer->arena, "%s", compose_member(writer->groups, other));
    json_object_foreach(writer->groups, name, group)
    {
        if (strcmp(compose_string(group), gone) == 0) {
            json_string_set(group, kept);
        }
    }
}

/* Groups the services that mount the same written store, or whose own containers or mounts do. */
static void find_groups(struct compose_writer *writer, const struct use *uses, size_t count)
{
    json_t *first_users = compose_own(writer->reader, json_object());
    json_t *vms = compose_own(writer->reader, json_object()), *group = NULL;
    const char *name = NULL;
    for (const struct use *use = uses; use < uses + count; use++) {
        const char *store = compose_member(use->volume, COMPOSE_STORE);
        const json_t *first = json_object_get(first_users, store);
        if (!use->is_shared) {
            continue;
        }
        if (first != NULL || compose_replicas(writer, use->service) > 1) {
            join(writer, first != NULL ? compose_string(first) : use->service, use->service);
        }
        json_object_set_new_nocheck(first_users, store, json_string(use->service));
    }
    json_object_foreach(writer->groups, name, group)
    {
        if (json_object_get(vms, compose_string(group)) == NULL) {
            json_object_set_new(vms, compose_string(group),
                                json_string(compose_new_name(writer, "shared")));
        }
        json_string_set(group, compose_member(vms, compose_string(group)));
    }
}

void compose_survey_volumes(struct compose_writer *writer)
{
    const char *name = NULL, *target = NULL;
    json_t *service = NULL, *volume = NULL;
    size_t count = 0;
    json_object_foreach(writer->services, name, service)
    {
        const json_t *others = compose_take(writer->reader, service, "volumes_from");
        for (size_t i = 0; i < json_array_size(others); i++) {
            inherit_volumes(writer, service, compose_string(json_array_get(others, i)));
        }
        count += json_object_size(json_object_get(service, "volumes"));
    }
    struct use *uses = arena_alloc(writer->arena, (count + 1) * sizeof *uses);
    count = 0;
    json_object_foreach(writer->services, name, service)
    {
        json_object_foreach(json_object_get(service, "volumes"), target, volume)
        {
            uses[count] = use_of(name, volume);
            count += compose_replicas(writer, name) > 0;
        }
    }
    for (size_t i = 0; i < count && compose_spend(writer->reader, count); i++) {
        find_store(writer, uses, count, &uses[i]);
    }
    find_groups(writer, uses, count);
}
