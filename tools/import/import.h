/* tools/import/import.h - makes a scenario of the files that describe a real cluster.
 *
 * Each file is one of /etc/pve, the JSON of pvesh or of Export-OrreryInventory.ps1, or a workbook or a CSV table
 * of VMs, of Get-VM or of RVTools. The format is detected from the file's content, not from its name.
 * The task logs of Proxmox VE may come with them, and are known by their names.
 *
 *  M1. A scenario that is returned has been loaded without an error.
 *  M2. The same files and the same earlier import give the same text.
 *
 * `orrery new --from` lists its guesses in the scenario instead of on the terminal. With
 * --force, it overwrites the scenario and the questions that it wrote earlier, and keeps a
 * backup of each file whose content changes.
 *
 * The first line of each generated file holds a checksum, which tells whether the user has
 * edited the file. Without --force, an import writes nothing if NAME-imported.yaml was edited,
 * or if NAME.yaml does not extend it. Even --force does not replace a symbolic link.
 *
 * A ReFS volume on a SAN gets `direct-io: false`. Two exports of one cluster count once. A VM
 * that replicates to a Replica Broker has its replica in the broker's cluster.
 *
 * Irregular input is handled as follows:
 *  - If the import cannot read a row of a table, it skips the row with a warning. If it cannot
 *    read most of the rows that describe VMs, it imports nothing.
 *  - If the tables vInfo and vHost of RVTools use different names for the same hosts, the import
 *    matches the names up with a warning.
 *  - A disk that is attached to several VMs is counted only once.
 *  - A cluster's UNC paths and NFS datastores are described as shares on one common file server.
 *    A vSAN datastore is described as a shared volume on an iSCSI array.
 *  - If a name occurs twice, or is not a valid name in a scenario, the import makes up a simpler
 *    name. It keeps the real name in the key `label`, so that reports still show the real name. */
#ifndef ORRERY_TOOLS_IMPORT_H
#define ORRERY_TOOLS_IMPORT_H

#include "sim/types.h"

#define IMPORT_FILE_BYTES_MAX ((size_t)32 << 20)
/* The suffixes of the questions that each cluster or site has. All but the first of each kind get
 * a hyphen and the part's name too. */
#define IMPORT_DRAIN_SUFFIX "-drain"
#define IMPORT_NIGHT_SUFFIX "-patch-night"
#define IMPORT_SITE_SUFFIX  "-site-lost"
/* A line in each generated question, which distinguishes it from a file that somebody else
 * wrote. */
#define IMPORT_QUESTION_MARK "# Written by `orrery new --from`; its --force replaces this file.\n"

/* A spreadsheet of VMs to fill in, as CSV. */
extern const char import_template[];

struct import_file {
    const char *name; /* The name to use in messages and comments. */
    const char *bytes;
    size_t length;
    /* Its path within a copy of /etc/pve, which matches one of import_proxmox_files; or NULL. */
    const char *inner;
};

/* The patterns of the only files of /etc/pve that an import reads, up to a NULL. */
extern const char *const import_proxmox_files[];

/* What a file in a copy of /var/log/pve/tasks is to an import (task_logs.h). */
enum import_task_file { IMPORT_TASK_NONE, IMPORT_TASK_UNREAD, IMPORT_TASK_INDEX, IMPORT_TASK_LOG };
/* Tells that by the last part of the file's path. */
enum import_task_file import_task_file_named(const char *path);

/* A small scenario that extends the imported scenario. The caller must fill in the file name in
 * its line "extends: ". */
struct import_question {
    /* `suffix`, such as "-drain", is appended to the imported scenario's name. */
    const char *suffix;
    const char *text; /* NULL if the question cannot be asked of this inventory. */
};

/* The result of an import. Its strings are valid until import_close. */
struct import_result {
    const char *scenario, *error; /* Exactly one of the two is set. */
    uint32_t host_count, vm_count;
    /* The lines that tell what is guessed or left out, and those lines that tell of flaws in the
     * input. The scenario's `assumptions` have the same. */
    const char *const *notes, *const *warnings;
    uint32_t note_count, warning_count;
    const struct import_question *questions;
    uint32_t question_count;
    struct inventory *inventory;
};

/* Builds a scenario from the files. Unless `cluster` is NULL, the hosts and VMs of all other
 * clusters are left out. `earlier` is the scenario that the new one will replace, or NULL. */
struct import_result import_scenario(const struct import_file *files, uint32_t count,
                                     const char *cluster, const char *earlier);
/* Removes from the notes what the user's file at `path` has corrected, if that file loads. */
void import_omit_corrected(struct import_result *result, const char *path);
void import_close(struct import_result *result);

#endif
