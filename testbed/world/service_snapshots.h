/* testbed/world/service_snapshots.h - the world's side of snapshots, exports and imports. */
#ifndef ORRERY_TESTBED_SERVICE_SNAPSHOTS_H
#define ORRERY_TESTBED_SERVICE_SNAPSHOTS_H

#include "testbed/language/files/vm_folder.h"
#include "testbed/world/world.h"

struct known_states;

/* What an `export` of the timeline has made, or a `backup` has copied. */
struct world_export {
    struct memory_folder folder;
    bool is_complete;
    bool *attached;             /* by disk, at its instant; NULL: as the scenario lists them */
    struct known_states *known; /* what its disks must hold */
    /* Of a backup: the copy, without bytes if it is not kept, and the VMs that may be restored. */
    struct memory_disk volume;
    struct backed_up_vm *vms;
    struct world_export *source; /* of a restore */
};

struct backed_up_vm {
    struct backed_up_vm *next;
    uint32_t vm;                           /* at the site of the volume */
    const struct scenario_vm_disk **parts; /* its disks, then its folder */
    struct world_export files;             /* `is_complete` once they are unpacked */
    bool was_touched;                      /* stored_vm_is_touched, at the backup */
};

/* Before anything is powered on: reads the folders of VMs, and puts those that no `import` names
 * onto their storage. */
SIM_CHECKED bool world_fill_folders(struct world *world, struct replay_files *files, char *why,
                                    size_t why_capacity);
/* The folder that a VM's `from` names. */
struct memory_folder *world_folder_of(const struct world *world, uint32_t vm);
struct world_export *world_export_of(const struct world *world, uint32_t item);
/* Tell the witnesses of a VM's disks. `export` NULL: its own folder, whose content is unknown. */
void world_note_export(struct world *world, uint32_t vm, struct world_export *export);
void world_note_import(struct world *world, uint32_t vm, const struct world_export *export);
/* The snapshot of a backup is taken of `place`, at `node`: notes what it has of a VM, if it has all. */
void world_note_backup(struct world *world, uint32_t vm, uint32_t node, struct scenario_part place,
                       struct world_export *backup);
enum rt_error world_write_backup(struct world *world, struct memory_disk *volume,
                                 struct rt_disk_request *write);
/* NULL if the backup does not have that VM. */
struct backed_up_vm *world_backed_up(const struct world *world, const struct world_export *backup,
                                     uint32_t vm);
/* Fills its `files` from the copy of the volume. */
SIM_CHECKED bool world_unpack_backup(struct world *world, const struct memory_disk *volume,
                                     struct backed_up_vm *vm, char why[TREE_WHY_BYTES]);
/* At the end: checks all snapshots, and records the identities of their VMs. */
void world_record_snapshots(struct world *world);
void world_free_snapshots(struct world *world);

#endif
