/* testbed/compose/compose_writer.h - a project becomes the text of a scenario. What is used is taken
 * out of its map, and what stays there is marked (C1). */
#ifndef ORRERY_TESTBED_COMPOSE_WRITER_H
#define ORRERY_TESTBED_COMPOSE_WRITER_H

#include "testbed/compose/compose_reader.h"

struct compose_writer {
    struct compose_reader *reader;
    struct arena *arena;
    json_t *project, *services;
    const char *here, *folder; /* the working directory, and that of the scenario */
    struct compose_text head, nodes, images, vms, ready; /* the parts of the scenario */
    uint32_t left_out, vm_count;
    json_t *volumes;  /* those that can be written, each with the first VM that has it */
    json_t *archives; /* the same for images */
    json_t *names; /* The names in use. A host name that the user chose has its service as value. */
    json_t *vm_names;    /* The names made up for VMs, by "REPLICA SERVICE". */
    const char *network; /* The name of the one network. */
    const char *date;    /* The day on which the clocks of all guests start. */
    const char *vm;      /* the present one, or NULL */
};

/* ---- compose_writer.c ---- */

/* As a value of a scenario, in which a dollar is written twice. It also fits into a comment. */
const char *compose_quoted(struct compose_writer *writer, const char *text);
/* A path of the host, as the scenario names it. */
const char *compose_quoted_path(struct compose_writer *writer, const char *path);
void compose_leave_out(struct compose_writer *writer, const char *what, const char *why);
/* Marks the keys that a map still has. */
void compose_leave_rest(struct compose_writer *writer, const char *prefix, json_t *map);

/* ---- compose_names.c ---- */

/* Reserves the names and host names of all services. It comes before the other two calls. */
void compose_reserve_names(struct compose_writer *writer);
/* Reserves and returns `wanted`, with a number appended if that name is in use. */
const char *compose_new_name(struct compose_writer *writer, const char *wanted);
/* Returns the name of a replica's VM. Replicas count from 1; 0 stands for the whole service. */
const char *compose_vm_name(struct compose_writer *writer, const char *service, uint32_t replica);

/* ---- compose_host_files.c ---- */

/* Returns the keys `owner`, `mode` and `entries` that give a mount the host's permissions, each
 * after a comma. `entry_bytes` sums up the size of the entries of one image. */
const char *compose_permissions(struct compose_writer *writer, const char *path, bool writes,
                                size_t *entry_bytes);
/* Returns the day after the last change of a file that the project reads or mounts. A guest's
 * clock starts at midnight, so on the day of the change a new certificate would not be valid yet. */
const char *compose_date(struct compose_writer *writer);

/* ---- compose_mounts.c ---- */

/* Takes volumes, secrets and configs. Writes the `files` of the image, and adds to the two lists of folders. */
void compose_write_mounts(struct compose_writer *writer, json_t *service, json_t *writable,
                          json_t *tmpfs);

/* ---- compose_service.c ---- */

/* An image, a host and a VM for each of its replicas. */
void compose_write_service(struct compose_writer *writer, const char *name);

#endif
