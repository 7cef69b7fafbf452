/* language/schema/schema_state.c - rows of the schema: the state in which parts begin. */
#include "language/scenario_state.h"
#include "language/schema_maps.h"

#define SIZE  .type = SCHEMA_QUANTITY, .unit = QUANTITY_SIZE, .max = 4096 * TIB
#define PATHS .type = SCHEMA_QUANTITY, .unit = QUANTITY_COUNT, .max = 1024, .derived = "unknown"

const struct schema_choice schema_node_states[] = {
    {"up", SCENARIO_NODE_UP, "it works"},
    {"paused", SCENARIO_NODE_PAUSED,
     "its cluster gives it no VMs until `resume-node`; Proxmox VE calls that maintenance mode"},
    {"down", SCENARIO_NODE_DOWN, "it is off until `power` turns it on"},
    {"quarantined", SCENARIO_NODE_QUARANTINED,
     "its cluster keeps it out, which a run treats as `down`"},
    {0}};

const struct schema_choice schema_healths[] = {
    {"ok", SCENARIO_OK, "it works"}, {"failed", SCENARIO_FAILED, "it has failed"}, {0}};

const struct schema_choice schema_redirections[] = {
    {"unknown", SCENARIO_BY_UNKNOWN, "the reason is not known"},
    {"refs", SCENARIO_BY_REFS, "the volume has ReFS"},
    {"filter", SCENARIO_BY_FILTER, "a filter driver does not allow direct I/O"},
    {"tiering", SCENARIO_BY_TIERING, "the volume has storage tiers"},
    {"request", SCENARIO_BY_REQUEST, "somebody has turned redirected access on"},
    {0}};

const struct schema_choice schema_replica_states[] = {
    {"auto", SCENARIO_REPLICA_AUTO, "`behind` with an `age`, and otherwise `replicating`"},
    {"replicating", SCENARIO_REPLICATING, "it is in step, whatever `age` and `pending` say"},
    {"behind", SCENARIO_REPLICA_BEHIND, "it catches up with its next cycle"},
    {"paused", SCENARIO_REPLICA_PAUSED, "nothing is sent until `replicate: {do: resume}`"},
    {"error", SCENARIO_REPLICA_ERROR, "the same, and its health is critical"},
    {"resync-required", SCENARIO_REPLICA_NEEDS_RESYNC, "the same, and the disks are then compared"},
    {"no-copy", SCENARIO_REPLICA_NO_COPY,
     "the first copy waits for that order, whatever `first-copy` says"},
    {0}};

static const struct schema_choice lacks[] = {
    {"cable", SCENARIO_LACKS_CABLE, "the adapter has no link"},
    {"contact", SCENARIO_LACKS_CONTACT, "it has a link, but reaches no other host"},
    {"session", SCENARIO_LACKS_SESSION, "it has a link, but no path to the storage"},
    {0}};

static const struct schema_key down_link_keys[] = {
    {.name = "link",
     AT(scenario_down_link, link),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The link's network, as in `lan`. The second member of a team is `lan/2`."},
    {.name = "adapter",
     AT(scenario_down_link, adapter),
     .type = SCHEMA_TEXT,
     .derived = "the name of its network",
     .meaning = "What the host calls the adapter."},
    {.name = "lacks",
     AT(scenario_down_link, lacks),
     .type = SCHEMA_CHOICE,
     .choices = lacks,
     .default_text = "cable",
     .meaning =
         "What is wrong. It decides the remedy, and a run takes the link down in each case."},
    {.name = "partly",
     AT(scenario_down_link, is_partial),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .meaning = "Only some sessions or one virtual adapter on the link are lost. Reports name "
                "that, but the link works in a run."},
    {.name = "paths-left",
     AT(scenario_down_link, paths_left),
     PATHS,
     .meaning = "How many paths to its storage the host still has, for reports."},
    {.name = "paths-wanted",
     AT(scenario_down_link, paths_wanted),
     PATHS,
     .meaning = "How many it should have."},
};

const struct schema_map schema_down_link = {
    .name = "nodes.NAME.down-links",
    .bytes = sizeof(struct scenario_down_link),
    KEYS(down_link_keys),
    .shorthand = "link",
    .undrawn = UNDRAWN_STATE,
    .meaning = "A link of the node that is down from the start, and for the whole run.",
    .example = "networks: {lan: 1Gbit/s, spare: 1Gbit/s}\n"
               "nodes:\n"
               "  hv1: {memory: 8GiB, nics: [lan, spare]}\n"
               "  hv2:\n"
               "    memory: 8GiB\n"
               "    nics: [lan, spare]\n"
               "    down-links:\n"
               "      - {link: spare, adapter: NIC 2, lacks: session, partly: true, paths-left: 3, "
               "paths-wanted: 4}\n",
};

static const struct schema_key store_keys[] = {
    {.name = "name",
     AT(scenario_store, name),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "What the host calls it, such as `'D:'` or `local-zfs`."},
    {.name = "size",
     AT(scenario_store, size_bytes),
     SIZE,
     .required = true,
     .meaning = "Its size."},
    {.name = "free",
     AT(scenario_store, free_bytes),
     SIZE,
     .required = true,
     .meaning = "Its free space. `orrery validate` warns below a tenth."},
};

const struct schema_map schema_store = {
    .name = "nodes.NAME.stores",
    .bytes = sizeof(struct scenario_store),
    KEYS(store_keys),
    .undrawn = UNDRAWN_STATE,
    .meaning = "How full a drive or a local storage of the real host is. Reports name one that is "
               "nearly full, but a run has the space of the node's `disks`.",
    .example = "nodes:\n"
               "  hv1: {memory: 8GiB, stores: [{name: 'D:', size: 2TiB, free: 90GiB}]}\n",
};

static const struct schema_key space_keys[] = {
    {.name = "size",
     AT(scenario_space, bytes),
     SIZE,
     .required = true,
     .meaning = "The free space."},
    {.name = "of",
     AT(scenario_space, of_bytes),
     SIZE,
     .derived = "the size of the volume or share",
     .meaning = "The size of the real storage, if that is smaller because its disks are thin."},
};

const struct schema_map schema_space = {
    .name = "free",
    .bytes = sizeof(struct scenario_space),
    KEYS(space_keys),
    .shorthand = "size",
    .source_marks = true,
    .undrawn = UNDRAWN_STATE,
    .meaning = "The free space of a shared volume or a share at the start. Files named "
               "`other-data-N` take up what the VMs leave beyond it. `orrery validate` warns below "
               "a tenth.",
    .example = "networks: {lan: 1Gbit/s}\n"
               "nodes: {hv1: {memory: 8GiB, nics: [lan]}}\n"
               "file-servers:\n"
               "  nas:\n"
               "    portals: [lan]\n"
               "    disks: [30GiB]\n"
               "    shares: {vms: {size: 20GiB, free: {size: 1GiB, of: 16GiB}}}\n",
};

static const struct schema_key old_snapshot_keys[] = {
    {.name = "name",
     AT(scenario_old_snapshot, name),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "Its name. An item with neither a name nor an age stands for the files of a "
                "checkpoint that Hyper-V no longer lists."},
    {.name = "age",
     AT(scenario_old_snapshot, age_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = STATE_AGE_MAX,
     .derived = "unknown",
     .meaning = "Its age at the start. `orrery validate` warns from three days on."},
    {.name = "size",
     AT(scenario_old_snapshot, size_bytes),
     SIZE,
     .derived = "unknown",
     .meaning = "The size of the files that hold the changes since it was taken."},
};

const struct schema_map schema_old_snapshot = {
    .name = "vms.NAME.snapshots.existing",
    .bytes = sizeof(struct scenario_old_snapshot),
    KEYS(old_snapshot_keys),
    .undrawn = UNDRAWN_STATE,
    .meaning = "A checkpoint that the real VM has. Reports name it, and its growth gives the days "
               "until its volume is full. In a run each disk is one file, so no order can apply or "
               "delete it, and the volume's `free` accounts for its space.",
    .example = "nodes: {hv1: {memory: 8GiB}}\n"
               "vms:\n"
               "  db:\n"
               "    node: hv1\n"
               "    memory: 1GiB\n"
               "    snapshots: {existing: [{name: Before the update, age: 47d, size: 212GiB}]}\n",
};
