/* language/timeline/action_list.h - all actions of the timeline, and a constant for each.
 *
 * The row ACTION(name, KIND, RESULT) stands for `const struct action action_name`, which a file of
 * testbed/actions/ defines. RESULT names the rule of checks/verdict/item_results.c by which an item
 * of the action gives its result; a row without one does not compile. The folder `servers` defines
 * the actions of the rows SERVER_ACTION (language/language_plug.h, P3).
 *
 * The reference lists the actions in this order. Add a new action at the end, so that the others
 * keep their numbers. */
#ifndef ORRERY_LANGUAGE_ACTION_LIST_H
#define ORRERY_LANGUAGE_ACTION_LIST_H

/* clang-format off */
#define ACTIONS(ACTION, SERVER_ACTION) \
    ACTION(ping, SCENARIO_PING, TRAFFIC) \
    ACTION(request, SCENARIO_REQUEST, TRAFFIC) \
    ACTION(tcp_bulk, SCENARIO_BULK, TRAFFIC) \
    ACTION(live_migrate, SCENARIO_MIGRATE, ORDER) \
    ACTION(quick_migrate, SCENARIO_QUICK_MIGRATE, ORDER) \
    ACTION(cancel, SCENARIO_CANCEL, ORDER) \
    ACTION(fault, SCENARIO_FAULT, FAULT) \
    ACTION(power, SCENARIO_POWER, ORDER) \
    ACTION(force_resume, SCENARIO_FORCE_RESUME, ORDER) \
    ACTION(stop, SCENARIO_STOP, EVENT) \
    ACTION(video, SCENARIO_VIDEO, TRAFFIC) \
    ACTION(drain, SCENARIO_DRAIN, ORDER) \
    ACTION(return, SCENARIO_RETURN, ORDER) \
    SERVER_ACTION(console, SCENARIO_CONSOLE, EVENT) \
    ACTION(restart, SCENARIO_RESTART, ORDER) \
    ACTION(fail_over, SCENARIO_FAIL_OVER, ORDER) \
    ACTION(move_volume, SCENARIO_MOVE_VOLUME, ORDER) \
    ACTION(redirect, SCENARIO_REDIRECT, ORDER) \
    ACTION(maintenance, SCENARIO_MAINTENANCE, ORDER) \
    ACTION(backup, SCENARIO_BACKUP, ORDER) \
    ACTION(put_file, SCENARIO_PUT_FILE, ORDER) \
    ACTION(delete_file, SCENARIO_DELETE_FILE, ORDER) \
    ACTION(rename_file, SCENARIO_RENAME_FILE, ORDER) \
    ACTION(extend_volume, SCENARIO_EXTEND_VOLUME, ORDER) \
    ACTION(add_space, SCENARIO_ADD_SPACE, ORDER) \
    ACTION(evict, SCENARIO_EVICT, ORDER) \
    ACTION(join, SCENARIO_JOIN, ORDER) \
    ACTION(force_quorum, SCENARIO_FORCE_QUORUM, ORDER) \
    ACTION(shut_down, SCENARIO_SHUT_DOWN, ORDER) \
    ACTION(replicate, SCENARIO_REPLICATE, ORDER) \
    ACTION(bind, SCENARIO_BIND, ORDER) \
    ACTION(unbind, SCENARIO_UNBIND, ORDER) \
    ACTION(remove_virtual_network, SCENARIO_REMOVE_VIRTUAL_NETWORK, ORDER) \
    ACTION(add_disk, SCENARIO_ADD_DISK, ORDER) \
    ACTION(remove_disk, SCENARIO_REMOVE_DISK, ORDER) \
    ACTION(set_controllers, SCENARIO_SET_CONTROLLERS, ORDER) \
    ACTION(move_storage, SCENARIO_MOVE_STORAGE, ORDER) \
    ACTION(snapshot, SCENARIO_SNAPSHOT, ORDER) \
    ACTION(apply_snapshot, SCENARIO_APPLY_SNAPSHOT, ORDER) \
    ACTION(delete_snapshot, SCENARIO_DELETE_SNAPSHOT, ORDER) \
    ACTION(export, SCENARIO_EXPORT, ORDER) \
    ACTION(import, SCENARIO_IMPORT, ORDER) \
    ACTION(set_memory, SCENARIO_SET_MEMORY, ORDER) \
    ACTION(demand, SCENARIO_DEMAND, EVENT) \
    ACTION(pause_node, SCENARIO_PAUSE_NODE, ORDER) \
    ACTION(resume_node, SCENARIO_RESUME_NODE, ORDER) \
    ACTION(move_vm, SCENARIO_MOVE_VM, ORDER) \
    ACTION(prefer, SCENARIO_PREFER, ORDER) \
    ACTION(prevent_quorum, SCENARIO_PREVENT_QUORUM, ORDER) \
    ACTION(restore, SCENARIO_RESTORE, ORDER) \
    ACTION(resize_disk, SCENARIO_RESIZE_DISK, ORDER) \
    ACTION(patch, SCENARIO_PATCH, ORDER) \
    ACTION(force_luns, SCENARIO_FORCE_LUNS, ORDER) \
    SERVER_ACTION(exec, SCENARIO_EXEC, COMMAND) \
    SERVER_ACTION(workload, SCENARIO_WORKLOAD, WORKLOAD) \
    ACTION(replace_disk, SCENARIO_REPLACE_DISK, ORDER) \
    SERVER_ACTION(burst, SCENARIO_BURST, EVENT) \
    ACTION(checkup, SCENARIO_CHECKUP, CHECKUP) \
    ACTION(add_to_pool, SCENARIO_ADD_TO_POOL, ORDER) \
    ACTION(storage_maintenance, SCENARIO_STORAGE_MAINTENANCE, ORDER) \
    ACTION(set_migration, SCENARIO_SET_MIGRATION, ORDER) \
    SERVER_ACTION(reseed, SCENARIO_RESEED, EVENT) \
    ACTION(post_copy, SCENARIO_POST_COPY, ORDER) \
    ACTION(configure, SCENARIO_CONFIGURE, ORDER) \
    ACTION(recover, SCENARIO_RECOVER, ORDER)

#define ACTION_CONSTANT(name, kind, result) kind,

/* The kind of an item, which is an index into action_table (language/timeline/action.h). */
enum scenario_action_kind {
    SCENARIO_ACTION_UNSET,
    ACTIONS(ACTION_CONSTANT, ACTION_CONSTANT)
    SCENARIO_ACTIONS_MAX = 256 /* The size of arrays that are indexed by action. */
};
/* clang-format on */

#endif
