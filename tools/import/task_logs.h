/* tools/import/task_logs.h - reads the times of past tasks from copies of /var/log/pve/tasks.
 *
 * Each node of Proxmox VE lists its finished tasks in the files `index` and `index.1`, and keeps the
 * log of each in a file that is named after the task's ID:
 *
 *     UPID:NODE:PID:TICKS:START:TYPE:GUEST:USER: END STATUS
 *
 * PID, TICKS, START and END are hexadecimal. TICKS is the node's uptime at the task's start, in
 * hundredths of a second, and START and END are seconds since 1970.
 *
 *  L1. Only numbers and the names of nodes are kept, because IDs hold user names and logs hold
 *      addresses.
 *  L2. A line that cannot be read is skipped, and so is a task whose log lacks a line that a figure
 *      needs. No content makes an import fail.
 *  L3. A task that is given twice counts once.
 *  L4. A migration counts if it was live, has succeeded, stayed in its cluster, and copied no disk.
 *  L5. A reboot lasts from the end of a node's `stopall` to the start of its next `startall`. It does
 *      not count if the node's uptime has run on, as after Bulk Stop, or if it took over two hours.
 *
 * Sources: RESTEnvironment.pm of pve-common, QemuMigrate.pm of qemu-server, and published logs of
 * migrations and backups. */
#ifndef ORRERY_TOOLS_TASK_LOGS_H
#define ORRERY_TOOLS_TASK_LOGS_H

#include "tools/import/import.h"
#include "tools/import/inventory.h"

enum task_figure {
    TASK_SETUP_MS,    /* From the start of a migration until it copies memory. */
    TASK_CLEAN_UP_MS, /* From the end of that copy to the end of the migration. */
    TASK_KIB_PER_S,   /* All memory of the VM, divided by the time of the copy. */
    TASK_REBOOT_MS,
    TASK_BACKUP_MS, /* The backup of one guest. */
    TASK_FIGURES
};

struct inventory_sample {
    const char *node;
    enum task_figure figure;
    int64_t value;
};

/* Starts as all zeroes, and lives in the inventory's arena. */
struct task_logs {
    struct inventory_list tasks; /* Private to task_logs.c. */
    uint32_t file_count;
    uint32_t damaged_count; /* The lines of indexes that could not be read. */
};

/* Reads the file if it is an index or the log of a task, and returns whether it is. */
bool task_logs_read(struct inventory *inventory, struct task_logs *logs,
                    const struct import_file *file);
/* Returns a `struct inventory_sample` for each figure that the tasks show. */
struct inventory_list task_logs_samples(struct inventory *inventory, struct task_logs *logs);

#endif
