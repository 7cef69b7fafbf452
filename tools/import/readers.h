/* tools/import/readers.h - the functions that add one row of a table to the inventory. Each is named
 * after its table: read_vhost, for example, reads a row of RVTools' vHost.
 *
 * These are the `omits` and `read` functions of columns.h. A function that refuses a row does so
 * before it changes anything. */
#ifndef ORRERY_TOOLS_READERS_H
#define ORRERY_TOOLS_READERS_H

#include "tools/import/columns.h"

bool omits_replicas(struct inventory *inventory, const struct row *row);
bool omits_templates(struct inventory *inventory, const struct row *row);
bool omits_replicas_and_templates(struct inventory *inventory, const struct row *row);

struct inventory_part *read_get_vm(struct inventory *inventory, struct row *row);
struct inventory_part *read_spreadsheet(struct inventory *inventory, struct row *row);
struct inventory_part *read_vhost(struct inventory *inventory, struct row *row);
struct inventory_part *read_vinfo(struct inventory *inventory, struct row *row);
struct inventory_part *read_vcluster(struct inventory *inventory, struct row *row);
struct inventory_part *read_vdatastore(struct inventory *inventory, struct row *row);
struct inventory_part *read_vnic(struct inventory *inventory, struct row *row);
struct inventory_part *read_vdisk(struct inventory *inventory, struct row *row);
struct inventory_part *read_vpartition(struct inventory *inventory, struct row *row);
struct inventory_part *read_vcpu(struct inventory *inventory, struct row *row);
/* Returns the VM that the row is about, or NULL, and reads no other value. */
struct inventory_part *read_of_vm(struct inventory *inventory, struct row *row);

#endif
