#include "language/rules/address_rules.h"

#include "language/hosts/scenario_networks.h"
#include "language/loader.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"

#include <arpa/inet.h>
#include <string.h>

static uint32_t broadcast_of(const struct scenario_network *network)
{
    return network->subnet.address | UINT32_MAX >> network->subnet.prefix;
}

/* Adds an address to the network's reserved ones. Returns false if it is among them already. */
static bool reserve(struct arena *arena, struct scenario_network *network, uint32_t address)
{
    uint32_t at = 0, count = network->reserved_count;
    while (at < count && network->reserved[at] < address) {
        at++;
    }
    if (at < count && network->reserved[at] == address) {
        return false;
    }
    if ((count & (count - 1)) == 0) { /* The list has room up to the next power of two. */
        uint32_t *longer = arena_alloc(arena, ((2 * (size_t)count) + 1) * sizeof *longer);
        network->reserved =
            count > 0 ? memcpy(longer, network->reserved, count * sizeof *longer) : longer;
    }
    memmove(network->reserved + at + 1, network->reserved + at, (count - at) * sizeof address);
    network->reserved[at] = address;
    network->reserved_count++;
    return true;
}

/* Returns the network of the VM's first NIC, or NULL if there is none with a subnet. */
static struct scenario_network *network_of(struct scenario *scenario, const struct scenario_vm *vm)
{
    bool has = vm->nics.count > 0 && vm->nics.items[0] < scenario->network_count &&
               scenario->networks[vm->nics.items[0]].subnet.prefix != 0;
    return has ? &scenario->networks[vm->nics.items[0]] : NULL;
}

/* Reserves and returns the address `text`, which stands in `source`. Returns 0 after an error. */
static uint32_t fix_address(struct scenario *scenario, const struct scenario_vm *vm,
                            const struct yaml_node *source, const char *text,
                            struct diagnostics *diagnostics)
{
    struct scenario_network *network = network_of(scenario, vm);
    const struct source_place place = loader_place(source, "address");
    struct in_addr parsed = {0};
    const bool is_valid = inet_pton(AF_INET, text, &parsed) == 1;
    const uint32_t address = ntohl(parsed.s_addr);
    if (!is_valid) {
        diagnostics_error(diagnostics, place, "address: expected four numbers, as in 10.1.0.20");
    } else if (network == NULL) {
        diagnostics_error(diagnostics, place, "address: '%s' has no NIC", vm->name);
    } else if (address <= network->subnet.address || address >= broadcast_of(network)) {
        diagnostics_error(diagnostics, place,
                          "address: %s is not that of a host in the `subnet` of '%s'", text,
                          network->name);
    } else if (network->router != SIM_NONE && address == broadcast_of(network) - 1) {
        diagnostics_error(diagnostics, place, "address: the router of '%s' has %s", network->name,
                          text);
    } else if (!reserve(&scenario->arena, network, address)) {
        diagnostics_error(diagnostics, place, "address: %s is given twice", text);
    } else {
        return address;
    }
    return 0;
}

/* Gives an address to each isolated container of the VM that has none. The last address stays free
 * for a router. A subnet that is too small is reported when its NICs are counted. */
static void choose_addresses(struct scenario *scenario, const struct scenario_vm *vm)
{
    struct scenario_network *network = network_of(scenario, vm);
    for (uint32_t i = 0; i < vm->guest.program_count && network != NULL; i++) {
        struct scenario_program *program = &vm->guest.programs[i];
        if (program->image_name != NULL && program->address == NULL) {
            program->ip4 = broadcast_of(network) - 2;
            while (!reserve(&scenario->arena, network, program->ip4)) {
                program->ip4--;
            }
        }
    }
}

void address_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t number = 0; number < scenario->vm_count; number++) {
        struct scenario_vm *vm = &scenario->vms[number];
        struct scenario_guest *guest = &vm->guest;
        if (guest->address != NULL) {
            guest->ip4 = fix_address(scenario, vm, guest->source, guest->address, diagnostics);
        }
        for (uint32_t i = 0; i < guest->program_count; i++) {
            struct scenario_program *program = &guest->programs[i];
            if (program->address != NULL) {
                program->ip4 =
                    fix_address(scenario, vm, program->source, program->address, diagnostics);
            }
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        choose_addresses(scenario, &scenario->vms[i]);
    }
}
