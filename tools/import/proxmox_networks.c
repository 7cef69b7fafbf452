/* tools/import/proxmox_networks.c - which traffic of a Proxmox VE cluster shares which NICs.
 *
 * A network of the scenario is one NIC or bond of each node, with the VLANs and bridges on it. The
 * first copy of /etc/network/interfaces stands for all nodes. Without one, two uses share a network
 * only if the subnet of one has the address of the other. No address is passed on (proxmox.h, P1).
 *
 * Spec: interfaces(5) of ifupdown2. */
#include <arpa/inet.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "tools/import/proxmox_parts.h"

#define ADDRESS_BITS   128U
#define IPV4_BITS      32U
#define LAYERS_MAX     8U /* Bridges, VLANs and bonds lie at most so deep on each other. */
#define INTERFACES_MAX 4096U
#define TEAM_MAX       8U
#define USUAL_MTU      1500
#define JUMBO_MTU      9000
#define NIC_PATTERN    "@(en|eth|em|ib|wl|nic|bond|p[0-9])*"
#define NAME_PATTERN   "+([-a-zA-Z0-9_.:])"

struct inventory_interface {
    const char *name;
    const char *lower;      /* The interface below a VLAN or a tunnel, or NULL. */
    const char *tunnel_end; /* The address of an end of its VXLAN tunnel, or NULL. */
    const char *bond_mode;
    struct inventory_list ports; /* The names of the members of a bridge or a bond. */
    bool is_bridge, is_bond, has_gateway, hashes_ports;
    long mtu;
    struct inventory_network *network; /* That of a NIC or bond, once it has a use. */
};

/* An address with its prefix. One of IPv4 fills the last four bytes. */
struct inventory_subnet {
    uint8_t bytes[ADDRESS_BITS / 8];
    uint32_t prefix;
    const char *text;                      /* It is set with `interface`. */
    struct inventory_interface *interface; /* Either this or `network` is set. */
    struct inventory_network *network;
};

/* ---- addresses ---- */

/* Reads the first address of a text such as "10.0.0.0/24" or "10.0.0.1:6789 10.0.0.2". */
static bool parse_subnet(struct arena *arena, const char *text, struct inventory_subnet *out)
{
    text += *text == '[';
    const size_t length = strcspn(text, "]/,; \t");
    char *address = arena_copy(arena, text, length);
    uint32_t bits = ADDRESS_BITS;
    *out = (struct inventory_subnet){0};
    if (inet_pton(AF_INET6, address, out->bytes) != 1) {
        address[strcspn(address, ":")] = '\0';
        bits = IPV4_BITS;
        if (inet_pton(AF_INET, address, out->bytes + ((ADDRESS_BITS - bits) / 8)) != 1) {
            return false;
        }
    }

    const unsigned long prefix = text[length] == '/' ? strtoul(text + length + 1, NULL, 10) : bits;
    out->prefix = ADDRESS_BITS - bits + (uint32_t)prefix;
    return prefix > 0 && prefix <= bits;
}

static bool overlap(const struct inventory_subnet *a, const struct inventory_subnet *b)
{
    for (uint32_t bit = 0; bit < a->prefix && bit < b->prefix; bit++) {
        if (((a->bytes[bit / 8] ^ b->bytes[bit / 8]) & 0x80U >> bit % 8) != 0) {
            return false;
        }
    }
    return true;
}

bool proxmox_is_same_address(struct proxmox *pve, const char *one, const char *other)
{
    struct inventory_subnet a;
    struct inventory_subnet b;
    return parse_subnet(&pve->inventory->arena, one, &a) &&
           parse_subnet(&pve->inventory->arena, other, &b) &&
           memcmp(a.bytes, b.bytes, sizeof a.bytes) == 0;
}

/* ---- the file ---- */

struct reading {
    struct inventory *inventory;
    struct inventory_list interfaces, subnets;
    struct inventory_interface *current;
    /* The last address and the netmask of the current stanza, or NULL. Either may come first. */
    struct inventory_subnet *address;
    const char *netmask;
};

static bool matches(const char *word, const char *pattern)
{
    return fnmatch(pattern, word, FNM_EXTMATCH) == 0;
}

static struct inventory_interface *find(struct inventory_list interfaces, const char *name)
{
    INVENTORY_EACH(interface, each, interfaces) {
        if (strcmp(each->name, name) == 0) {
            return each;
        }
    }
    return NULL;
}

static struct inventory_interface *find_or_add(struct inventory *inventory,
                                               struct inventory_list *interfaces, const char *name)
{
    struct inventory_interface *found = find(*interfaces, name);
    if (found == NULL) {
        const size_t stem = strcspn(name, ".:");
        found = arena_alloc(&inventory->arena, sizeof *found);
        found->name = name;
        found->lower = name[stem] != '\0' ? arena_copy(&inventory->arena, name, stem) : NULL;
        inventory_append(inventory, interfaces, found);
    }
    return found;
}

/* Applies "255.255.255.0" or "24" to an address. */
static void apply_netmask(struct inventory_subnet *address, const char *value)
{
    struct in_addr mask;
    const uint32_t bits = inet_pton(AF_INET, value, &mask) == 1
                              ? (uint32_t)__builtin_popcount(mask.s_addr)
                              : (uint32_t)strtoul(value, NULL, 10);
    if (bits > 0 && bits <= ADDRESS_BITS) {
        address->prefix = bits <= IPV4_BITS ? ADDRESS_BITS - IPV4_BITS + bits : bits;
    }
}

/* Reads the mode of a bond of Open vSwitch. */
static void read_ovs_options(struct inventory_interface *bond, struct inventory_list options)
{
    for (uint32_t i = 0; i < options.count; i++) {
        if (matches(options.items[i], "bond_mode=*")) {
            bond->bond_mode = strchr(options.items[i], '=') + 1;
            bond->hashes_ports = matches(bond->bond_mode, "balance-tcp");
        }
    }
}

/* Reads an option of the current interface. Returns a complaint, or NULL. */
static const char *read_option(struct reading *reading, const char *key,
                               struct inventory_list values)
{
    struct inventory *inventory = reading->inventory;
    struct inventory_interface *own = reading->current;
    const char *value = values.items[0];
    if (matches(key, "address")) {
        struct inventory_subnet *subnet = arena_alloc(&inventory->arena, sizeof *subnet);
        if (!parse_subnet(&inventory->arena, value, subnet)) {
            return "address needs an IP address, perhaps with the length of its prefix";
        }
        subnet->interface = own;
        subnet->text = value;
        inventory_append(inventory, &reading->subnets, subnet);
        reading->address = subnet;
    } else if (matches(key, "netmask")) {
        reading->netmask = value;
    } else if (matches(key, "@(bridge|ovs)[-_]ports")) {
        own->is_bridge = true;
        own->ports = matches(value, "none") ? (struct inventory_list){0} : values;
    } else if (matches(key, "@(?(bond[-_])slaves|ovs_bonds)")) {
        own->is_bond = true;
        own->ports = values;
    } else if (matches(key, "bond[-_]mode")) {
        own->bond_mode = value;
    } else if (matches(key, "ovs_options")) {
        read_ovs_options(own, values);
    } else if (matches(key, "@(vlan[-_]raw[-_]device|vxlan[-_]physdev)")) {
        own->lower = value;
    } else if (matches(key, "vxlan[-_]@(local[-_]tunnelip|remoteip)")) {
        own->tunnel_end = value;
    } else if (matches(key, "?(ovs_)mtu")) {
        own->mtu = strtol(value, NULL, 10);
        return own->mtu > 0 ? NULL : "mtu needs a whole number";
    }

    if (reading->address != NULL && reading->netmask != NULL) {
        apply_netmask(reading->address, reading->netmask);
        reading->netmask = NULL;
    }
    own->hashes_ports |= matches(key, "bond?xmit?hash?policy") && strstr(value, "3+4") != NULL;
    own->has_gateway |= matches(key, "gateway");
    return NULL;
}

/* Reads the words of a line. Returns a complaint, or NULL. */
static const char *read_line(struct reading *reading, struct inventory_list words)
{
    const char *key = words.items[0];
    if (matches(key, "iface")) {
        if (words.count < 2 || strlen(words.items[1]) > NAME_MAX ||
            !matches(words.items[1], NAME_PATTERN)) {
            return "iface needs the name of an interface";
        }
        reading->current = find_or_add(reading->inventory, &reading->interfaces, words.items[1]);
        reading->address = NULL;
        reading->netmask = NULL;
        return reading->interfaces.count > INTERFACES_MAX ? "there are too many interfaces" : NULL;
    }
    if (matches(key, "@(auto|allow-*|source*|no-*|rename)")) {
        return NULL;
    }
    if (reading->current == NULL) {
        return "expected 'auto' or 'iface'";
    }
    return words.count > 1 ? read_option(reading, key,
                                         (struct inventory_list){words.items + 1, words.count - 1})
                           : NULL;
}

/* Lays each port of a bridge that has an address, as those of Open vSwitch do, on that bridge. */
static void attach_internal_ports(const struct reading *reading)
{
    INVENTORY_EACH(interface, bridge, reading->interfaces) {
        const struct inventory_list ports = bridge->ports;
        bridge->ports.count = 0;
        for (uint32_t i = 0; i < ports.count; i++) {
            bool is_internal = false;
            INVENTORY_EACH(subnet, subnet, reading->subnets) {
                if (bridge->is_bridge && !subnet->interface->is_bond &&
                    strcmp(subnet->interface->name, ports.items[i]) == 0) {
                    subnet->interface->lower = bridge->name;
                    is_internal = true;
                }
            }
            if (!is_internal) {
                bridge->ports.items[bridge->ports.count++] = ports.items[i];
            }
        }
    }
}

/* Lays each tunnel that names no device on the interface whose subnet has one of its ends. */
static void attach_tunnels(const struct reading *reading)
{
    INVENTORY_EACH(interface, tunnel, reading->interfaces) {
        struct inventory_subnet end;
        if (tunnel->tunnel_end == NULL ||
            !parse_subnet(&reading->inventory->arena, tunnel->tunnel_end, &end)) {
            continue;
        }
        INVENTORY_EACH(subnet, subnet, reading->subnets) {
            if (tunnel->lower == NULL && overlap(subnet, &end)) {
                tunnel->lower = subnet->interface->name;
            }
        }
    }
}

static struct reading read_file(struct inventory *inventory, const struct inventory_text *file)
{
    struct reading reading = {.inventory = inventory};
    char *rest = arena_copy(&inventory->arena, file->text, strlen(file->text));
    for (uint32_t number = 1; rest != NULL && !inventory_failed(inventory); number++) {
        char *line = strsep(&rest, "\n");
        while (rest != NULL && rest - line > 1 && rest[-2] == '\\') { /* The line goes on. */
            rest[-2] = rest[-1] = ' ';
            (void)strsep(&rest, "\n");
            number++;
        }

        line[strcspn(line, "#")] = '\0';
        const struct inventory_list words = proxmox_text_list(inventory, line);
        const char *complaint = words.count > 0 ? read_line(&reading, words) : NULL;
        if (complaint != NULL) {
            inventory_fail(inventory, "%s:%u: %s", file->file, number, complaint);
        }
    }
    attach_internal_ports(&reading);
    attach_tunnels(&reading);
    return reading;
}

bool proxmox_is_interfaces(const char *text)
{
    for (const char *line = text; *line != '\0'; line = strchrnul(line, '\n')) {
        line += strspn(line, " \t\n");
        if (strncmp(line, "iface ", strlen("iface ")) == 0 &&
            memmem(line, strcspn(line, ",;\n"), " inet", strlen(" inet")) != NULL) {
            return true;
        }
    }
    return false;
}

/* ---- networks ---- */

/* Returns the NIC or bond that carries an interface. */
static struct inventory_interface *root_of(struct proxmox *pve, struct inventory_interface *at)
{
    for (uint32_t i = 0; i < LAYERS_MAX; i++) {
        const char *lower = at->is_bridge && at->ports.count > 0 ? at->ports.items[0] : at->lower;
        if (lower != NULL) {
            at = find_or_add(pve->inventory, &pve->interfaces, lower);
        }
    }
    return at;
}

static struct inventory_network *network_named(struct proxmox *pve, const char *name)
{
    struct inventory_network *network =
        inventory_find_or_add(pve->inventory, INVENTORY_NETWORKS, name);
    if (network->role == NULL) {
        network->role = "none";
    }
    return network;
}

static void describe_bond(struct inventory *inventory, const struct inventory_interface *bond)
{
    struct inventory_part *part = &bond->network->part;
    const bool has_standby =
        bond->bond_mode != NULL && matches(bond->bond_mode, "@(active-backup|1)");
    const char *balance = "addresses";
    if (has_standby) {
        balance = "failover";
    } else if (bond->hashes_ports) {
        balance = "connections";
    }
    inventory_set(inventory, part, "team",
                  arena_print(&inventory->arena, "{nics: %u, balance: %s}",
                              bond->ports.count < TEAM_MAX ? bond->ports.count : TEAM_MAX,
                              balance));
    /* The other modes want one peer: Linux's bonding.rst, 11.2.1, "HA Bonding Mode Selection for
     * Multiple Switch Topology". */
    if (has_standby) {
        inventory_guess_two_switches(inventory, bond->network);
    } else {
        inventory_note(inventory, part, TOPIC_NETWORK_LAYOUT,
                       "all NICs of its bond lead to one switch");
    }
    if (bond->bond_mode != NULL &&
        !matches(bond->bond_mode, "@([0-6]|active-backup|broadcast|802.3ad|lacp-*|"
                                  "balance-@(rr|xor|tlb|alb|slb|tcp))")) {
        inventory_note(inventory, part, TOPIC_UNKNOWN,
                       "a mode of its bond that Orrery does not know");
    }
}

/* Returns whether a NIC or bond looks like a part of a full mesh: it sends on all its ports, or
 * another interface has the same address. */
static bool is_in_mesh(const struct proxmox *pve, const struct inventory_interface *root)
{
    bool is_mesh = root->bond_mode != NULL && matches(root->bond_mode, "@(broadcast|3)");
    INVENTORY_EACH(subnet, own, pve->subnets) {
        if (own->interface != root) {
            continue;
        }
        INVENTORY_EACH(subnet, other, pve->subnets) {
            is_mesh |= other->interface != NULL && other->interface != root &&
                       memcmp(own->bytes, other->bytes, sizeof own->bytes) == 0;
        }
    }
    return is_mesh;
}

/* Returns the network of an interface. A new one is named after its first bridge, or else `use`. */
static struct inventory_network *network_of(struct proxmox *pve,
                                            struct inventory_interface *interface, const char *use)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_interface *root = root_of(pve, interface);
    if (root->network != NULL) {
        return root->network;
    }

    const char *name = NULL;
    INVENTORY_EACH(interface, each, pve->interfaces) {
        if (name == NULL && each->is_bridge && root_of(pve, each) == root) {
            name = each->name;
        }
    }
    root->network = network_named(pve, name != NULL ? name : use);

    const long mtu = interface->mtu > 0 ? interface->mtu : root->mtu;
    if (mtu > USUAL_MTU) {
        inventory_set(inventory, &root->network->part, "mtu",
                      arena_print(&inventory->arena, "%ldB", mtu < JUMBO_MTU ? mtu : JUMBO_MTU));
    }
    if (is_in_mesh(pve, root)) {
        inventory_note(inventory, &root->network->part, TOPIC_NETWORK_SETTINGS,
                       "that it is a full mesh; it has a switch here");
    }
    if (root->is_bond && root->ports.count > 1) {
        describe_bond(inventory, root);
    } else if (root->is_bridge || (interface->is_bridge && interface->ports.count > 1)) {
        inventory_note(inventory, &root->network->part, TOPIC_NETWORK_SETTINGS,
                       "that its bridge has no port or several; it has one NIC here");
    } else if (!root->is_bond && !matches(root->name, NIC_PATTERN)) {
        inventory_note(inventory, &root->network->part, TOPIC_NETWORK_LAYOUT,
                       "it has a NIC of its own, although its port may be a tunnel");
    }
    return root->network;
}

/* Returns the interface with the default route, or NULL. */
static struct inventory_interface *find_gateway(const struct proxmox *pve)
{
    INVENTORY_EACH(interface, each, pve->interfaces) {
        if (each->has_gateway) {
            return each;
        }
    }
    return NULL;
}

/* Returns the network that is known to have an address, or NULL. In that case `unknown` gets the
 * address, if it is one. */
static struct inventory_network *find_network(struct proxmox *pve, const char *address,
                                              const char *use, struct inventory_subnet *unknown)
{
    if (address == NULL || !parse_subnet(&pve->inventory->arena, address, unknown)) {
        unknown->prefix = 0;
        return NULL;
    }
    INVENTORY_EACH(subnet, each, pve->subnets) {
        if (overlap(each, unknown)) {
            return each->interface != NULL ? network_of(pve, each->interface, use) : each->network;
        }
    }
    return NULL;
}

struct inventory_network *proxmox_network_to(struct proxmox *pve, const char *address,
                                             const char *use)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_subnet *subnet = arena_alloc(&inventory->arena, sizeof *subnet);
    struct inventory_network *network = find_network(pve, address, use, subnet);
    if (network != NULL) {
        return network;
    }

    /* Corosync's first link, and a server in another subnet, most likely take the default route. */
    struct inventory_interface *gateway = find_gateway(pve);
    if (pve->lan == NULL || (gateway != NULL && subnet->prefix == ADDRESS_BITS)) {
        network = gateway != NULL ? network_of(pve, gateway, use)
                                  : proxmox_network_of_bridge(pve, "vmbr0");
        inventory_note(inventory, &network->part, TOPIC_NETWORK_LAYOUT,
                       "it carries the traffic of %s", use);
    } else {
        network = network_named(pve, use);
        inventory_note(inventory, &network->part, TOPIC_NETWORK_LAYOUT, "it has a NIC of its own");
    }

    if (subnet->prefix > 0) {
        subnet->network = network;
        inventory_append(inventory, &pve->subnets, subnet);
    }
    return network;
}

struct inventory_network *proxmox_route_to(struct proxmox *pve, const char *address,
                                           const char *use)
{
    struct inventory_subnet unknown;
    struct inventory_network *network = find_network(pve, address, use, &unknown);
    return network != NULL ? network : pve->lan;
}

bool proxmox_is_off_network(struct proxmox *pve, const char *address,
                            const struct inventory_network *network)
{
    struct inventory_subnet wanted;
    if (address == NULL || !parse_subnet(&pve->inventory->arena, address, &wanted)) {
        return false;
    }
    INVENTORY_EACH(subnet, each, pve->subnets) {
        if (overlap(each, &wanted)) {
            return network != (each->interface != NULL ? root_of(pve, each->interface)->network
                                                       : each->network);
        }
    }
    return false;
}

struct inventory_network *proxmox_network_of_bridge(struct proxmox *pve, const char *bridge)
{
    struct inventory_interface *interface = find(pve->interfaces, bridge);
    struct inventory_network *network =
        interface != NULL ? network_of(pve, interface, bridge) : network_named(pve, bridge);
    if (interface == NULL && pve->interfaces.count > 0) {
        inventory_note(pve->inventory, &network->part, TOPIC_NETWORK_LAYOUT,
                       "it has a NIC of its own");
    }
    return network;
}

/* Returns whether another node has as many addresses as the first, and like bridges and bonds. */
static bool is_like_first(const struct proxmox *pve, const struct reading *other)
{
    bool is_like = other->subnets.count == pve->subnets.count;
    INVENTORY_EACH(interface, own, pve->interfaces) {
        const struct inventory_interface *its = find(other->interfaces, own->name);
        is_like &= own->ports.count == (its != NULL ? its->ports.count : 0);
    }
    return is_like;
}

/* Returns the node in whose folder a file lies, or NULL. */
static struct inventory_host *host_of_file(struct proxmox *pve, const struct inventory_text *file)
{
    INVENTORY_EACH(host, host, pve->hosts) {
        if (strcmp(file->inner, arena_print(&pve->inventory->arena, "nodes/%s/interfaces",
                                            host->part.name)) == 0) {
            return host;
        }
    }
    return NULL;
}

void proxmox_read_interfaces(struct proxmox *pve, const char *first_link)
{
    struct inventory *inventory = pve->inventory;
    INVENTORY_EACH(text, file, pve->sources->files) {
        if (!matches(file->inner, "?(*/)interfaces")) {
            continue;
        }
        const struct reading reading = read_file(inventory, file);
        struct inventory_host *host = host_of_file(pve, file);
        INVENTORY_EACH(subnet, subnet, reading.subnets) {
            proxmox_add_node_address(pve, host, subnet->text);
        }

        if (pve->interfaces.count == 0) {
            pve->interfaces = reading.interfaces;
            pve->subnets = reading.subnets;
        } else if (!is_like_first(pve, &reading)) {
            inventory_warn(inventory, TOPIC_NETWORK_SETTINGS,
                           "that %s has other networks than the first node", file->file);
        }
    }
    INVENTORY_EACH(host, host, pve->hosts) {
        host->lists_nics = pve->interfaces.count > 0;
    }

    /* Migrations go by default to the address of a node's name, which is that of its management. */
    struct inventory_network *link = proxmox_network_to(pve, first_link, "corosync");
    pve->lan = find_gateway(pve) != NULL ? network_of(pve, find_gateway(pve), "management") : link;
    link->role = link == pve->lan ? "cluster-and-client" : "cluster";
}
