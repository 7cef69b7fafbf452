/* language/schema/schema_machines.c - rows of the schema: networks, nodes, clients. */
#include "language/hosts/scenario_networks.h"
#include "language/hosts/versions.h"
#include "language/schema_maps.h"

/* ---- networks ------------------------------------------------------------------------------------------------------ */

static const struct schema_choice framing_choices[] = {
    {"ethernet", SCENARIO_ETHERNET,
     "each frame has 24 bytes of overhead: preamble, frame check sequence, gap"},
    {"ppp", SCENARIO_PPP,
     "each packet has 2 bytes of overhead; for comparison with simulators without Ethernet"},
    {0}};
static const struct schema_choice network_kind_choices[] = {
    {"switch", SCENARIO_SWITCH,
     "a learning store-and-forward switch; each NIC has a link of its own to it"},
    {"cable", SCENARIO_CABLE, "one cable between exactly two NICs"},
    {"fibre-channel", SCENARIO_FIBRE_CHANNEL,
     "a fabric: it connects nodes to arrays, carries nothing else, and has no congestion loss"},
    {"sas", SCENARIO_SAS, "the same, for the cables or expanders of a shared SAS array"},
    {0}};

static const struct schema_key network_keys[] = {
    {.name = "rate",
     AT(scenario_network, rate_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 1000,
     .max = INT64_C(1000000000000),
     .required = true,
     .meaning = "Rate of each link, in each direction."},
    {.name = "delay",
     AT(scenario_network, delay_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 100 * SIM_S,
     .default_text = "5us",
     .safe = "200us|2ms",
     .meaning = "Propagation delay of each link."},
    {.name = "mtu",
     AT(scenario_network, mtu_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 576,
     .max = 9216,
     .default_text = "1500B",
     .safe = "1280B|9000B",
     .meaning = "Largest IP packet that a frame carries."},
    {.name = "rdma",
     AT(scenario_network, rdma),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_ANY,
     .meaning =
         "Its NICs have RDMA: migrations with `transport: smb` prefer it, and take less CPU time."},
    {.name = "framing",
     AT(scenario_network, framing),
     .type = SCHEMA_CHOICE,
     .choices = framing_choices,
     .default_text = "ethernet",
     .undrawn = UNDRAWN_WIRE,
     .meaning = "The per-packet overhead on the wire."},
    {.name = "kind",
     AT(scenario_network, kind),
     .type = SCHEMA_CHOICE,
     .choices = network_kind_choices,
     .default_text = "switch",
     .safe = SCHEMA_WRITTEN,
     .meaning = "What connects the NICs."},
    {.name = "queue",
     AT(scenario_network, queue_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 64 * GIB,
     .derived = "1 MiB",
     .undrawn = "The fault `queue` draws it.",
     .meaning = "Size of the output queue of each NIC (tail drop). `0B`: unlimited."},
    {.name = "port-queue",
     AT(scenario_network, port_queue_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 64 * GIB,
     .derived = "`queue`, if that is given; else 1 MB for each Gbit/s, but 1 MiB to 20 MB",
     .safe = "256KiB",
     .meaning = "The same for each switch port."},
    {.name = "qos",
     AT(scenario_network, qos),
     .type = SCHEMA_MAP,
     .map = &schema_qos,
     .safe = "hyper-v|linux|{like: vsphere, switch: weights}",
     .meaning = "Shares, priorities and VLANs of the classes of traffic. Left out: equal shares."},
    {.name = "team",
     AT(scenario_network, team),
     .type = SCHEMA_MAP,
     .map = &schema_team,
     .meaning = "Gives each node several NICs that act as one."},
    {.name = "switches",
     AT(scenario_network, switches),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 8,
     .default_text = "1",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The number of linked switches, named NETWORK/1, NETWORK/2 and so on. The NICs of "
                "a team go to different ones, and single NICs to each in turn."},
    {.name = "ageing",
     AT(scenario_network, ageing_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .default_text = "300s",
     .undrawn = "The fault `forget` has the same effect.",
     .meaning = "Ageing time of the switch's MAC address table."},
    {.name = "subnet",
     AT(scenario_network, subnet),
     .type = SCHEMA_SUBNET,
     .derived = "10.N.0.0/16, where N counts the networks in the order of their names",
     .undrawn = "Node software treats addresses as opaque numbers.",
     .meaning =
         "IPv4 addresses of the network; NICs get them in the order of nodes, clients and VMs."},
    LABEL(scenario_network),
};

const struct schema_map schema_network = {
    .name = "networks.NAME",
    .bytes = sizeof(struct scenario_network),
    .name_offset = offsetof(struct scenario_network, name),
    KEYS(network_keys),
    .shorthand = "rate",
    .meaning =
        "A network is one subnet. Each NIC has its own link to a switch, named NODE/NETWORK. "
        "Short form: `lan: 1Gbit/s`.\n\n"
        "The settings `qos` and `team` belong to a network, and are the same for all hosts "
        "on that network. Clients and storage arrays cannot have teams of NICs.\n\n"
        "The connection between the switches of one network is never a bottleneck, and "
        "cannot fail. Multicast is flooded like a broadcast. No switch snoops on IGMP or "
        "MLD. Faults of single TCP connections and segments work only over IPv4, in frames "
        "to which the VM has added no VLAN tag. The network removes IP options, and TCP "
        "options such as Fast Open and Multipath. Orrery's simulated hosts, clients, arrays "
        "and model guests do not answer IPv6, multicast, or frames that a VM has tagged. A "
        "VM takes IPv6 addresses from router advertisements only with "
        "`net.ipv6.conf.eth0.autoconf=1`.",
    .example = "networks:\n"
               "  lan:       {rate: 1Gbit/s, delay: 5us}\n"
               "  migration: {rate: 10Gbit/s, mtu: 9000B, queue: 4MiB}\n"
               "  direct:    {rate: 1Gbit/s, kind: cable}\n"
               "clients:\n"
               "  end1..end2: {nics: [lan, direct]}\n",
};

/* ---- what machines have in common ---------------------------------------------------------------------------------- */

static const struct schema_choice tcp_profile_choices[] = {
    {"linux", SCENARIO_TCP_LINUX,
     "retransmission time-out: minimum 200 ms, initial 1 s, maximum 120 s"},
    {"windows", SCENARIO_TCP_WINDOWS, "minimum 300 ms, initial 3 s; fewer retries"},
    {"rfc6298", SCENARIO_TCP_RFC6298, "minimum and initial 1 s, maximum 60 s, as in RFC 6298"},
    {0}};
static const struct schema_choice congestion_choices[] = {
    {"cubic", SCENARIO_CUBIC, "RFC 9438"}, {"reno", SCENARIO_RENO, "RFC 5681 and 6582"}, {0}};

static const struct schema_key tcp_keys[] = {
    {.name = "profile",
     AT(scenario_tcp, profile),
     .type = SCHEMA_CHOICE,
     .choices = tcp_profile_choices,
     .default_text = "linux",
     .safe = SCHEMA_ANY,
     .meaning = "The set of time-outs. They determine how long an outage lasts after packet loss."},
    {.name = "congestion",
     AT(scenario_tcp, congestion),
     .type = SCHEMA_CHOICE,
     .choices = congestion_choices,
     .default_text = "cubic",
     .safe = SCHEMA_ANY,
     .meaning = "Congestion control."},
    {.name = "rto-initial",
     AT(scenario_tcp, rto_initial_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = HOURS,
     .derived = "from the profile",
     .undrawn = "The `profile` sets it.",
     .meaning = "Retransmission time-out before the first round trip is measured."},
    {.name = "rto-min",
     AT(scenario_tcp, rto_min_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = HOURS,
     .derived = "from the profile",
     .undrawn = "The `profile` sets it.",
     .meaning = "Shortest retransmission time-out."},
    {.name = "rto-max",
     AT(scenario_tcp, rto_max_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = HOURS,
     .derived = "from the profile",
     .undrawn = "The `profile` sets it.",
     .meaning = "Longest retransmission time-out."},
    {.name = "send-buffer",
     AT(scenario_tcp, send_buffer_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 16 * KIB,
     .max = GIB,
     .default_text = "4MiB",
     .safe = "64KiB|512KiB",
     .meaning = "Send buffer of a connection."},
    {.name = "receive-buffer",
     AT(scenario_tcp, receive_buffer_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 16 * KIB,
     .max = GIB,
     .default_text = "4MiB",
     .safe = "64KiB|512KiB",
     .meaning = "Largest receive window."},
};

const struct schema_map schema_tcp = {
    .name = "tcp",
    .bytes = sizeof(struct scenario_tcp),
    KEYS(tcp_keys),
    .shorthand = "profile",
    .meaning = "TCP settings of a node, client or guest. Short form: `tcp: windows`.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "clients:\n"
               "  alice: {nics: [lan], tcp: windows}\n"
               "  bob:   {nics: [lan], tcp: {congestion: reno, rto-min: 100ms}}\n",
};

static const struct schema_key clock_keys[] = {
    {.name = "offset",
     AT(scenario_clock, offset_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .signed_value = true,
     .min = -YEAR,
     .max = YEAR,
     .default_text = "0s",
     .safe = "-1h|3s",
     .meaning = "How far the wall clock is ahead of true time; negative: behind."},
    {.name = "drift",
     AT(scenario_clock, drift_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_DRIFT,
     .signed_value = true,
     .min = -500000000,
     .max = 500000000,
     .default_text = "0ppm",
     .undrawn = "It adds to the fault `clock-drift`, which draws all the drift that leases allow.",
     .meaning = "How much faster the clock runs than true time; negative: slower."},
};

static const struct schema_map clock_map = {
    .name = "clock",
    .bytes = sizeof(struct scenario_clock),
    KEYS(clock_keys),
    .meaning = "The clock of a node or a client. Drift changes the rate of its timers too, the "
               "offset only its wall clock.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1: {memory: 8GiB, nics: [lan], clock: {offset: -2s, drift: 50ppm}}\n",
};

/* ---- nodes and clients --------------------------------------------------------------------------------------------- */

static const struct schema_choice cpu_choices[] = {
    {"intel/core2", SCENARIO_CPU_CORE2, "no second-level tables: shadow paging"},
    {"intel/nehalem", SCENARIO_CPU_NEHALEM, "EPT"},
    {"intel/westmere", SCENARIO_CPU_WESTMERE, "EPT"},
    {"intel/haswell", SCENARIO_CPU_HASWELL, "EPT with accessed and dirty bits"},
    {"intel/broadwell", SCENARIO_CPU_BROADWELL,
     "EPT with accessed and dirty bits and the page-modification log"},
    {"intel/skylake", SCENARIO_CPU_SKYLAKE,
     "Xeon Scalable of the first generation; paging as Broadwell"},
    {"intel/cascadelake", SCENARIO_CPU_CASCADE_LAKE,
     "Xeon Scalable of the second generation; paging as Broadwell"},
    {"intel/icelake", SCENARIO_CPU_ICE_LAKE,
     "Xeon Scalable of the third generation; paging as Broadwell"},
    {"intel/sapphirerapids", SCENARIO_CPU_SAPPHIRE_RAPIDS,
     "Xeon Scalable of the fourth generation; paging as Broadwell"},
    {"intel/emeraldrapids", SCENARIO_CPU_EMERALD_RAPIDS,
     "Xeon Scalable of the fifth generation; paging as Broadwell"},
    {"amd/k8", SCENARIO_CPU_K8, "no second-level tables: shadow paging"},
    {"amd/k10", SCENARIO_CPU_K10, "NPT with accessed and dirty bits"},
    {"amd/zen", SCENARIO_CPU_ZEN, "EPYC 7001, Naples; paging as K10"},
    {"amd/zen2", SCENARIO_CPU_ZEN2, "EPYC 7002, Rome; paging as K10"},
    {"amd/zen3", SCENARIO_CPU_ZEN3, "EPYC 7003, Milan; paging as K10"},
    {"amd/zen4", SCENARIO_CPU_ZEN4, "EPYC 9004, Genoa; paging as K10"},
    {"amd/zen5", SCENARIO_CPU_ZEN5, "EPYC 9005, Turin; paging as K10"},
    {0}};
static const struct schema_choice paging_choices[] = {
    {"auto", SCENARIO_PAGING_AUTO, "the best that the processor supports"},
    {"ept", SCENARIO_EPT, "Intel's second-level tables"},
    {"npt", SCENARIO_NPT, "AMD's second-level tables"},
    {"shadow", SCENARIO_SHADOW,
     "shadow page tables: a PC guest exits whenever it changes its page tables; model guests cost "
     "the same as with EPT"},
    {0}};
static const struct schema_choice dirty_log_choices[] = {
    {"auto", SCENARIO_DIRTY_LOG_AUTO,
     "the cheapest that the processor has: pml, then dirty-bits, then write-protect"},
    {"write-protect", SCENARIO_WRITE_PROTECT,
     "pages are write-protected, the first store to each faults"},
    {"dirty-bits", SCENARIO_DIRTY_BITS, "the dirty bits of the second-level tables are scanned"},
    {"pml", SCENARIO_PML, "the processor writes addresses to a log of 512 entries"},
    {0}};
static const struct schema_choice unfit_choices[] = {
    {"error", SCENARIO_UNFIT_IS_ERROR, "the scenario is wrong"},
    {"refuse", SCENARIO_UNFIT_REFUSES, "a warning, and the migration is refused in the run"},
    {0}};

static const struct schema_choice node_when_busy_choices[] = {
    {"queue", SCENARIO_QUEUE, "the migration waits its turn"},
    {"refuse", SCENARIO_REFUSE, "the migration fails at once"},
    {0}};

static const struct schema_key node_replica_keys[] = {
    {.name = "max-transfers",
     AT(scenario_node_replica, max_transfers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 1024,
     .default_text = "0",
     .safe = "1",
     .meaning =
         "How many VMs send their logs at the same time. The others wait their turn. 0: no limit."},
};

static const struct schema_map node_replica_map = {
    .name = "nodes.NAME.replica",
    .bytes = sizeof(struct scenario_node_replica),
    KEYS(node_replica_keys),
    .meaning = "How the node sends the changes of replicated VMs.",
};

static const struct schema_key reserve_keys[] = {
    {.name = "size",
     AT(scenario_reserve, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .rounding = SCHEMA_ROUND_ALL,
     .max = 64 * TIB,
     .default_text = "0B",
     .safe = "64KiB",
     .meaning = "A fixed amount. That of a version is at most a sixteenth of `memory`."},
    {.name = "share",
     AT(scenario_reserve, share_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .default_text = "0%",
     .safe = "1%",
     .meaning = "A share of `memory`, in addition."},
};

static const struct schema_map reserve_map = {
    .name = "nodes.NAME.reserve",
    .bytes = sizeof(struct scenario_reserve),
    KEYS(reserve_keys),
    .shorthand = "size",
    .meaning = "No VM gets this memory. A size may stand in place of the map. Setting either "
               "key drops both defaults of a version.",
};

const struct schema_choice transport_choices[] = {
    {"tcp", SCENARIO_TRANSPORT_TCP, "all streams take the first network that answers"},
    {"smb", SCENARIO_TRANSPORT_SMB,
     "the streams take all NICs of the best networks, and other networks if those fail"},
    {0}};

static const struct schema_key migration_rules_keys[] = {
    {.name = "max-per-pair",
     AT(scenario_migration_rules, max_per_pair),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 1000,
     .derived = "`max-at-once`, or twice `max-outgoing`, or 1",
     .safe = "1|2|4",
     .meaning = "Simultaneous live migrations between two nodes."},
    {.name = "max-at-once",
     AT(scenario_migration_rules, max_at_once),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 1000,
     .default_text = "0",
     .safe = "1|2",
     .meaning = "Simultaneous live migrations from and to this node, with all others together. 0: "
                "no limit. That of a `version` is at least `max-per-pair`."},
    {.name = "max-outgoing",
     AT(scenario_migration_rules, max_outgoing),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 500,
     .derived = "if the node has no other limit, `ha.max-workers` of its cluster, or 2 if its "
                "policy is like `kubevirt`; else 0",
     .safe = "1|2",
     .meaning = "Simultaneous live migrations that leave this node. 0: no limit."},
    {.name = "when-busy",
     AT(scenario_migration_rules, when_busy),
     .type = SCHEMA_CHOICE,
     .choices = node_when_busy_choices,
     .default_text = "queue",
     .safe = SCHEMA_ANY,
     .meaning = "What happens to a request beyond that."},
    {.name = "max-storage-moves",
     AT(scenario_migration_rules, max_storage_moves),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 1000000,
     .default_text = "0",
     .safe = "1",
     .meaning = "How many `move-storage` it carries out at a time; others wait. 0 is no limit."},
    {.name = "unfit-target",
     AT(scenario_migration_rules, unfit_target),
     .type = SCHEMA_CHOICE,
     .choices = unfit_choices,
     .default_text = "error",
     .safe = SCHEMA_ANY,
     .meaning = "What it means to order a migration to this node if it lacks the VM's network or "
                "processor."},
    {.name = "compress",
     AT(scenario_migration_rules, compress_workers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 16,
     .default_text = "0",
     .safe = "2",
     .meaning = "Compression threads for outgoing migrations that have no `compress` of their own. "
                "They are used on networks of up to their `compress-rate` together, as they would "
                "slow a faster one down. That of a `version` is 0 with `transport: smb`."},
    {.name = "compress-rate",
     AT(scenario_migration_rules, compress_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 8000000,
     .max = INT64_C(1000000000000),
     .derived = "85 MB/s",
     .safe = "80Mbit/s",
     .meaning = "How fast one thread compresses memory. It expands four times as fast."},
    {.name = "transport",
     AT(scenario_migration_rules, transport),
     .type = SCHEMA_CHOICE,
     .choices = transport_choices,
     .derived = "`tcp`",
     .safe = SCHEMA_ANY,
     .meaning = "How its live migrations use the networks."},
    {.name = "streams",
     AT(scenario_migration_rules, streams),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 32,
     .derived = "1; with `smb` 4 for each NIC, or 2 with `rdma`",
     .safe = "2|3|8",
     .meaning = "Connections of each outgoing live migration. Each has a thread at both ends."},
    {.name = "bandwidth",
     AT(scenario_migration_rules, bandwidth_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 1000000,
     .max = INT64_C(10000000000000),
     .derived = "no limit",
     .safe = "100Mbit/s",
     .meaning = "The highest rate at which its live migrations together send memory."},
    {.name = "page-cost",
     AT(scenario_migration_rules, page_cost_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = SIM_MS,
     .derived = "none; 2 to 8 us by `cpu` with any of the four keys above",
     .safe = "20us",
     .meaning = "CPU time that a stream's thread takes to send or receive 4 KiB over TCP. Copying "
                "alone takes 0.85 us."},
    {.name = "spacing",
     AT(scenario_migration_rules, spacing_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 3600 * SIM_S,
     .default_text = "0s",
     .safe = "500ms",
     .meaning = "Minimum interval between the starts of two outgoing migrations."},
    {.name = "setup",
     AT(scenario_migration_rules, setup_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 3600 * SIM_S,
     .default_text = "0s",
     .safe = "300ms",
     .meaning = "Management overhead before each outgoing migration connects (checks, "
                "authentication). The VM keeps running."},
    {.name = "switch-over",
     AT(scenario_migration_rules, switch_over_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 3600 * SIM_S,
     .default_text = "0s",
     .safe = "200ms|5s",
     .meaning =
         "Extra downtime for work that is not modelled, such as device and network back ends."},
    {.name = "clean-up",
     AT(scenario_migration_rules, clean_up_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 3600 * SIM_S,
     .default_text = "0s",
     .safe = "500ms",
     .meaning =
         "Management overhead after the VM has resumed, until the migration is reported as done."},
};

static const struct schema_map migration_rules_map = {
    .name = "nodes.NAME.migration",
    .bytes = sizeof(struct scenario_migration_rules),
    KEYS(migration_rules_keys),
    .meaning = "The node's migration settings.\n\n"
               "With `transport: smb`, only the VM's memory is spread over several networks. "
               "The hand-over and any disks use a single connection, and fail with its "
               "network.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan], migration: {max-per-pair: 2, "
               "when-busy: refuse}}\n",
};

static const struct schema_key node_keys[] = {
    {.name = "memory",
     AT(scenario_node, memory_bytes),
     .rounding = SCHEMA_ROUND_FRACTIONS,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = MIB,
     .max = 64 * TIB,
     .required = true,
     .meaning = "RAM of the host, in whole pages of 4 KiB. Its VMs get what the `reserve` leaves, "
                "less 2 MiB for their page tables."},
    {.name = "reserve",
     AT(scenario_node, reserve),
     .type = SCHEMA_MAP,
     .map = &reserve_map,
     .safe = SCHEMA_ANY,
     .meaning = "The memory that the host keeps for itself."},
    {.name = "overcommit",
     AT(scenario_node, overcommits),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "Whether it takes VMs whatever their memory, as Proxmox VE does. It is `overfilled` "
         "if their `used-memory` and its `reserve` exceed its `memory`."},
    {.name = "boot-time",
     AT(scenario_node, boot_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .default_text = "0s",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long it is away after its watchdog has reset it."},
    {.name = "nics",
     AT(scenario_node, nics),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .meaning = "The networks it has a NIC on, one each."},
    {.name = "cpu",
     AT(scenario_node, cpu),
     .type = SCHEMA_CHOICE,
     .choices = cpu_choices,
     .default_text = "intel/nehalem",
     .undrawn = "Node software asks only for the vendor, the age and the dirty log of a processor.",
     .meaning = "The processor model. It determines the paging and dirty logging modes. A VM "
                "migrates only to a processor of the same maker, and to an older one only if its "
                "guest is `compatible`."},
    {.name = "cores",
     AT(scenario_node, cores),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 256,
     .default_text = "8",
     .safe = "1|2",
     .meaning = "CPU cores, shared by the node software and by guests that have a `load`."},
    {.name = "paging",
     AT(scenario_node, paging),
     .type = SCHEMA_CHOICE,
     .choices = paging_choices,
     .default_text = "auto",
     .undrawn = "The hypervisor hides it from node software, except through `dirty-log`.",
     .meaning = "How guest-physical addresses are translated."},
    {.name = "dirty-log",
     AT(scenario_node, dirty_log),
     .type = SCHEMA_CHOICE,
     .choices = dirty_log_choices,
     .default_text = "auto",
     .safe = SCHEMA_ANY,
     .meaning = "How dirty pages are tracked during a migration."},
    {.name = "tcp",
     AT(scenario_node, tcp),
     .type = SCHEMA_MAP,
     .map = &schema_tcp,
     .safe = SCHEMA_ANY,
     .meaning = "TCP settings."},
    {.name = "clock",
     AT(scenario_node, clock),
     .type = SCHEMA_MAP,
     .map = &clock_map,
     .safe = SCHEMA_ANY,
     .meaning = "Clock offset and drift."},
    {.name = "migration",
     AT(scenario_node, migration),
     .type = SCHEMA_MAP,
     .map = &migration_rules_map,
     .safe = SCHEMA_ANY,
     .meaning = "Migration settings."},
    {.name = "replica",
     AT(scenario_node, replica),
     .type = SCHEMA_MAP,
     .map = &node_replica_map,
     .safe = SCHEMA_ANY,
     .meaning = "Replication settings."},
    {.name = "version",
     AT(scenario_node, version),
     .type = SCHEMA_CHOICE,
     .choices = version_choices,
     .default_text = "none",
     .safe = SCHEMA_ANY,
     .undrawn = "`proxmox` needs a world that is written for it.",
     .meaning = "The version of Windows Server whose [defaults](../versions.md) the node and its "
                "VMs have. With `none`, a node of a cluster has the cluster's."},
    {.name = "disk-timeout",
     AT(scenario_node, disk_timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = 24 * HOURS,
     .derived = "120s if its policy is like `qemu`, `kubevirt` or `proxmox`, else 60s",
     .safe = "30s|3min",
     .meaning = "How long the node holds a guest's disk request while the storage does not answer. "
                "Then the request fails."},
    {.name = "lun-removal",
     AT(scenario_node, lun_removal_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 24 * HOURS,
     .default_text = "0s",
     .undrawn = "It follows from `version`, and fails requests as `disk-timeout` does.",
     .meaning = "How long the node keeps a LUN after the last of several paths has timed out. "
                "Then MPIO removes the LUN, and its requests fail until a path is back. With `0s` "
                "the LUN stays."},
    {.name = "copy-depth",
     AT(scenario_node, copy_depth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 64,
     .derived = "4 for moved disks and saved memory, else 1",
     .safe = "1|2|8|64",
     .drawn_often = true,
     .meaning = "How many pieces a backup, move, export, import, merge, saved memory or first copy "
                "of a replica has under way, unless the order has a `depth`."},
    {.name = "disks",
     LIST_AT(scenario_node, disks, disk_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_disk,
     .meaning = "Local disks, named NODE/disk1, NODE/disk2, and so on."},
    {.name = "rack",
     AT(scenario_node, rack),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Any name, for a pool with `fault-domain: rack`."},
    {.name = "state",
     AT(scenario_node, state),
     .type = SCHEMA_CHOICE,
     .choices = schema_node_states,
     .default_text = "up",
     .undrawn = UNDRAWN_STATE,
     .meaning = "Its state at the start."},
    {.name = "down-links",
     LIST_AT(scenario_node, down_links, down_link_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_down_link,
     .undrawn = UNDRAWN_STATE,
     .meaning = "Its links that are down from the start, as in `[iscsi-b]`."},
    {.name = "stores",
     LIST_AT(scenario_node, stores, store_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_store,
     .undrawn = UNDRAWN_STATE,
     .meaning = "How full the real host's own drives are."},
    LABEL(scenario_node),
};

const struct schema_map schema_node = {
    .name = "nodes.NAME",
    .bytes = sizeof(struct scenario_node),
    .name_offset = offsetof(struct scenario_node, name),
    KEYS(node_keys),
    .meaning =
        "A node is a host that runs VMs. A range as the key defines several identical nodes.",
    .example = "networks:\n"
               "  lan:       {rate: 1Gbit/s}\n"
               "  migration: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node4: {memory: 32GiB, cores: 8, nics: [lan, migration]}\n"
               "  old: {cpu: amd/k8, memory: 4GiB, nics: [lan]}\n",
};

static const struct schema_key client_keys[] = {
    {.name = "nics",
     AT(scenario_client, nics),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .required = true,
     .meaning = "The networks it has a NIC on, one each."},
    {.name = "tcp",
     AT(scenario_client, tcp),
     .safe = SCHEMA_ANY,
     .type = SCHEMA_MAP,
     .map = &schema_tcp,
     .meaning = "TCP settings."},
    {.name = "clock",
     AT(scenario_client, clock),
     .safe = SCHEMA_ANY,
     .type = SCHEMA_MAP,
     .map = &clock_map,
     .meaning = "Clock offset and drift."},
    LABEL(scenario_client),
    {.name = "vlan",
     AT(scenario_client, vlan),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 4094,
     .derived = "it is in all VLANs",
     .undrawn = UNDRAWN_WIRE,
     .meaning =
         "Its VLAN. It does not reach the VMs and clients of its network that are in another."},
};

const struct schema_map schema_client = {
    .name = "clients.NAME",
    .bytes = sizeof(struct scenario_client),
    .name_offset = offsetof(struct scenario_client, name),
    KEYS(client_keys),
    .meaning =
        "A client is a machine outside the cluster that sends pings, requests or bulk traffic.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "clients:\n"
               "  alice: {nics: [lan]}\n"
               "  user1..user20: {nics: [lan], tcp: windows}\n",
};
