/* report/section_list.h - all sections of the report, in their order (sections.h).
 *
 * ROW(NAME) refers to the variable `report_section_NAME`. The folder `servers` defines those of the
 * rows SERVER_ROW (language/language_plug.h, P3). */
#ifndef ORRERY_REPORT_SECTION_LIST_H
#define ORRERY_REPORT_SECTION_LIST_H

/* clang-format off */
#define SECTIONS(ROW, SERVER_ROW) \
    ROW(window) \
    ROW(since) \
    ROW(recovery) \
    ROW(down) \
    ROW(gaps) \
    ROW(lacks) \
    SERVER_ROW(guest_migrations) \
    ROW(postcopy) \
    SERVER_ROW(resources) \
    SERVER_ROW(cause) \
    SERVER_ROW(workloads) \
    SERVER_ROW(services) \
    ROW(sharing) \
    SERVER_ROW(fencing) \
    ROW(networks) \
    ROW(range) \
    ROW(patch) \
    ROW(refusals) \
    ROW(groups) \
    ROW(owners) \
    ROW(cluster) \
    ROW(storage_moves) \
    ROW(disks) \
    ROW(fabrics) \
    ROW(volumes) \
    ROW(mirrors) \
    ROW(shares) \
    ROW(initiators) \
    ROW(replica) \
    ROW(snapshots) \
    ROW(scale) \
    ROW(empty_disks) \
    ROW(empty_reads) \
    ROW(memory) \
    ROW(labels) \
    ROW(script) \
    ROW(versions) \
    ROW(differences) \
    ROW(results) \
    /* end of the table */
/* clang-format on */

#endif
