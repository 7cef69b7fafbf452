/* language/hosts/versions.h - the one table of what each version of Windows Server, and Proxmox VE, does.
 *
 * A row is a key of the language, with its default under each version. The loader fills in what a
 * scenario leaves out and warns of what the version would refuse (load/loader_versions.c), the
 * report names the rows that decided an outcome, and docs/reference/versions.md prints the table.
 *
 *  W1. A version changes a run only through these defaults. The exception is `proxmox`, which also turns
 *      on what only Proxmox VE has, such as its HA manager (language/rules/ha_rules.h).
 *  W2. A default is written as a scenario would write it, and passes the same checks.
 *  W3. Each row has a source, and a scenario in scenarios/versions that shows it. */
#ifndef ORRERY_LANGUAGE_VERSIONS_H
#define ORRERY_LANGUAGE_VERSIONS_H

#include "language/hosts/scenario_version.h"
#include "language/schema.h"

#include <stdio.h>

extern const struct schema_choice version_choices[];

struct version_source {
    const char *title, *address; /* a book has no address */
};

struct version_row {
    const char *part;     /* "clusters", "nodes", "vms", or "timeline" for an action on a VM */
    const char *key;      /* The key's path within the part, without the names of volumes. */
    const char *property; /* The name in Windows, or NULL if Windows has no such setting. */
    /* The default under each version, where NULL means the key's own default. A row without
     * defaults only says what is refused. */
    const char *defaults[SCENARIO_VERSIONS];
    /* The first version that can set the key; earlier ones have only their default. */
    enum scenario_version since;
    struct version_word {
        const char *word;
        enum scenario_version since;
    } new_words[2]; /* choices that earlier versions lack */
    /* A node outside a cluster keeps this version's default in later versions. */
    enum scenario_version alone_until;
    struct version_range {
        enum scenario_version until; /* The last version to which the range applies. */
        const char *least, *most;
    } range;
    bool implied; /* Writing the enclosing map counts as giving the key. */
    const struct version_source *source, *also; /* `also` may be NULL. */
    const char *ours; /* What Orrery has chosen because no source gives it; may be NULL. */
    const char *test;
};

/* The table, which ends with a row whose key is NULL. */
extern const struct version_row version_rows[];
/* Returns the row of a key, which must have one. */
const struct version_row *version_row_of(const char *key);
/* Returns the full name of a version, such as "Windows Server 2012 R2". */
const char *version_name(enum scenario_version version);
/* Returns whether the version is one of Windows Server, none of which has post-copy. */
static inline bool version_is_hyper_v(enum scenario_version version)
{
    return version != SCENARIO_VERSION_NONE && version < SCENARIO_VERSION_PROXMOX;
}

/* One occurrence of a row's key, in a cluster, volume, node or VM. */
struct version_setting {
    const struct version_row *row;
    const struct schema_map *map;
    const struct schema_key *key;
    void *member;
    const struct yaml_node *given; /* NULL if the key is left to its default. */
    enum scenario_version version;
    /* The version whose defaults apply: `version`, limited by `alone_until`. */
    enum scenario_version defaults_of;
};
/* Calls `visit` for the row's setting in the part with this index. For a key of volumes, calls
 * it once per volume. */
void version_visit(const struct scenario *scenario, const struct version_row *row, uint32_t index,
                   void (*visit)(void *context, const struct version_setting *setting),
                   void *context);
/* Returns the version of the VM's cluster, or else of its node. */
enum scenario_version version_of_vm(const struct scenario *scenario, const struct scenario_vm *vm);
/* Returns how many parts of the kind row->part the scenario has. */
uint32_t version_part_count(const struct scenario *scenario, const struct version_row *row);
/* Returns the row's default under a version, as a scenario would write it. Returns NULL if the
 * default is to omit the key. */
const char *version_default(const struct version_row *row, enum scenario_version version);
/* Returns whether some version has its own default for this key of the schema. */
bool version_sets(const struct schema_key *key);

/* Prints the content of docs/reference/versions.md. */
void version_print_table(FILE *out);

#endif
