/* checks/judge/facts_list.h - all features that provide facts (facts.h).
 *
 * ROW(NAME) refers to the variable `facts_NAME`. The folder `servers` defines those of the rows
 * SERVER_ROW (language/language_plug.h, P3). */
#ifndef ORRERY_CHECKS_FACTS_LIST_H
#define ORRERY_CHECKS_FACTS_LIST_H

/* clang-format off */
#define FACTS(ROW, SERVER_ROW) \
    ROW(causes) /* The rows below ask it for the root of a record. */ \
    ROW(sharing) \
    ROW(carried) \
    ROW(disks) \
    ROW(precopy) \
    ROW(postcopy) \
    ROW(gaps) \
    ROW(groups) \
    ROW(own_moves) \
    ROW(volumes) \
    ROW(mirrors) \
    ROW(shares) \
    ROW(storage_pauses) \
    ROW(initiators) \
    ROW(cluster) \
    ROW(replica) \
    ROW(recovery) \
    ROW(user) \
    ROW(layouts) \
    ROW(snapshots) \
    ROW(memory) \
    ROW(owners) \
    ROW(patch) \
    ROW(refusals) \
    ROW(proxmox) \
    ROW(backups) \
    ROW(health) \
    ROW(unrest) \
    ROW(outlook) \
    SERVER_ROW(resources) \
    SERVER_ROW(reported) \
    SERVER_ROW(copies) \
    SERVER_ROW(fencing) \
    SERVER_ROW(templates) \
    SERVER_ROW(services) \
    ROW(evidence) \
    ROW(observations) \
    SERVER_ROW(workloads) \
    ROW(service) /* checks/service follows the states of the rows above. */ \
    ROW(class) /* It reads the finished facts of the rows above. */ \
    /* end of the table */
/* clang-format on */

#endif
