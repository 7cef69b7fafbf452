/* viz/history/old_ways.c - reads the cuts of VMs from recordings that have no `net.way_cut`.
 *
 * The releases that wrote them took a VM as cut off while all links of its node on the VM's networks
 * were down. So the window shows the outages that their reports had. */
#include "viz/history/history_book.h"

#include <string.h>

/* Returns whether a direction of the link `nic` is down. `first` is the first link of its machine. */
static bool is_down(const struct history_book *book, uint32_t first, const struct history_link *nic)
{
    for (uint32_t i = first; i != SIM_NONE; i = book->next_links[i]) {
        const struct history_link *link = &book->history.links[i];
        if (link->network == nic->network && link->member == nic->member && link->state_count > 0 &&
            link->states[link->state_count - 1].down) {
            return true;
        }
    }
    return false;
}

static bool has_network(const struct history_book *book, const struct history_vm *vm,
                        uint32_t network)
{
    for (const char *name = vm->networks; network != SIM_NONE && name != NULL && *name != '\0';) {
        size_t length = strcspn(name, " ");
        if (history_origin(book, name, length) == book->history.networks[network].origin) {
            return true;
        }
        name += length + (name[length] == ' ');
    }
    return false;
}

static bool has_lost_all_links(const struct history_book *book, const struct history_vm *vm,
                               uint32_t first)
{
    bool has_link = false;
    for (uint32_t i = first; i != SIM_NONE; i = book->next_links[i]) {
        const struct history_link *nic = &book->history.links[i];
        if (has_network(book, vm, nic->network)) {
            has_link = true;
            if (!is_down(book, first, nic)) {
                return false;
            }
        }
    }
    return has_link;
}

void history_old_ways(struct history_book *book, uint32_t machine)
{
    if (book->has_ways || machine == SIM_NONE) {
        return;
    }
    const uint32_t first = book->places[book->history.machines[machine].origin].link;
    for (uint32_t i = 0; i < book->history.vm_count; i++) {
        struct history_vm *vm = &book->history.vms[i];
        if (vm->downtime.last.number != 0 && vm->downtime.last.node == machine) {
            reachability_take_whole(&vm->reachability, has_lost_all_links(book, vm, first),
                                    book->history.end);
        }
    }
}
