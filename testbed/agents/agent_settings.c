/* testbed/agents/agent_settings.c - what a guest is told: its name, network, disks and commands. */
#include "testbed/agents/agents_private.h"

#include "sim/assert.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_sites.h"
#include "vm/hypervisor/vm_instance.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

static const char *dotted(uint32_t address, char out[INET_ADDRSTRLEN])
{
    const struct in_addr wire = {htonl(address)};
    return inet_ntop(AF_INET, &wire, out, INET_ADDRSTRLEN);
}

void agent_print_quoted(FILE *out, const char *text)
{
    fputc('\'', out);
    for (; *text != '\0'; text++) {
        fputs(*text == '\'' ? "'\\'" : "", out);
        fputc(*text, out);
    }
    fputc('\'', out);
}

/* ---- commands ---- */

/* The value of the placeholder that begins at `text`, or NULL. */
static const char *value_at(const char *text, const char *const *pairs)
{
    for (; pairs != NULL && *pairs != NULL; pairs += 2) {
        if (strncmp(text, pairs[0], strlen(pairs[0])) == 0) {
            return pairs[1];
        }
    }
    return NULL;
}

/* `${name}` is the shell's. Without its last line break, sh becomes a single command instead of waiting for it. */
static char *fill_in(const struct scenario_vm *vm, const struct vm_spec *spec, const char *text,
                     const char *const *more)
{
    char address[INET_ADDRSTRLEN], *command = NULL;
    const char *const own[] = {
        "{name}", vm->name, "{address}",
        dotted(spec->nic_count > 0 ? spec->nics[0].address.v : INADDR_LOOPBACK, address), NULL};
    size_t length = 0;
    FILE *out = open_memstream(&command, &length);
    SIM_ASSERT(out != NULL);
    for (const char *at = text; at[strspn(at, "\n")] != '\0'; at++) {
        const char *value = value_at(at, own) != NULL ? value_at(at, own) : value_at(at, more);
        if (value != NULL && (at == text || at[-1] != '$')) {
            fputs(value, out);
            at = strchr(at, '}');
        } else {
            fputc(*at, out);
        }
    }
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    if (length > 2 * (size_t)SCENARIO_COMMAND_BYTES_MAX) {
        snprintf(command, length,
                 "echo 'with its names filled in, the command is too long' >&2; exit 126");
    }
    return command;
}

char *agents_command(const struct agents *agents, uint32_t vm, const char *text,
                     const char *const *more)
{
    return fill_in(&agents->scenario->vms[vm], &agents->vms->specs[vm], text, more);
}

void agent_print_service(const struct agent *agent, const struct vm_spec *spec, uint32_t service,
                         FILE *out)
{
    const struct scenario_program *program = &agent->vm->guest.programs[service];
    const char *commands[] = {program->setup, program->run, program->ready};
    fprintf(out, "%s%c", program->user != NULL ? program->user : "", '\0');
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        char *command = fill_in(agent->vm, spec, commands[i] != NULL ? commands[i] : "", NULL);
        if (i == 0 && command[0] != '\0') {
            /* The mark becomes durable only after all that the setup wrote. */
            fprintf(out,
                    "[ ! -e /data/.orrery/%s.done ] || exit 0; (%s\n) && /.orrery/bin/sync && "
                    ": >/data/.orrery/%s.done && /.orrery/bin/sync",
                    program->name, command, program->name);
        } else {
            fputs(command, out);
        }
        fputc('\0', out);
        free(command);
    }
}

/* ---- the network ---- */

static struct scenario_indices networks_of(const struct vm_spec *spec, uint32_t items[VM_NICS_MAX])
{
    for (uint32_t i = 0; i < spec->nic_count; i++) {
        items[i] = spec->nics[i].network;
    }
    return (struct scenario_indices){items, spec->nic_count};
}

/* NULL if it has none there. */
static const struct vm_nic_spec *nic_on(const struct vm_spec *spec, uint32_t network)
{
    for (uint32_t i = 0; i < spec->nic_count; i++) {
        if (spec->nics[i].network == network) {
            return &spec->nics[i];
        }
    }
    return NULL;
}

static void print_hosts(const struct agent *agent, const struct vm_spec *spec, FILE *out)
{
    const struct scenario *scenario = agent->all->scenario;
    uint32_t own_items[VM_NICS_MAX], other_items[VM_NICS_MAX];
    const struct scenario_indices own = networks_of(spec, own_items);
    char address[INET_ADDRSTRLEN];
    fprintf(out, "hosts='127.0.0.1 localhost\n%s %s",
            dotted(spec->nic_count > 0 ? spec->nics[0].address.v : INADDR_LOOPBACK, address),
            agent->vm->name);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct vm_spec *other = &agent->all->vms->specs[i];
        const struct scenario_indices others = networks_of(other, other_items);
        const struct vm_nic_spec *nic = nic_on(other, scenario_meeting(scenario, &own, &others));
        if (nic != NULL && &scenario->vms[i] != agent->vm) {
            fprintf(out, "\n%s %s", dotted(nic->address.v, address), other->name);
        }
    }
    fputs("'\n", out);
}

/* A router has the last address of its subnet. */
static void print_network(const struct scenario *scenario, const struct vm_spec *spec, FILE *out)
{
    uint32_t items[VM_NICS_MAX];
    const struct scenario_indices own = networks_of(spec, items);
    char address[INET_ADDRSTRLEN], router[INET_ADDRSTRLEN];
    fputs("set_up_network() {\n:\n", out);
    for (uint32_t i = 0; i < spec->nic_count; i++) {
        fprintf(out, "ip link set eth%u address ", i);
        for (uint32_t byte = 6; byte-- > 0;) {
            fprintf(out, "%02x%c", (uint8_t)(spec->nics[i].mac.v >> 8 * byte),
                    byte > 0 ? ':' : '\n');
        }
        fprintf(out, "ip address add %s/%u broadcast + dev eth%u\nip link set eth%u mtu %u up\n",
                dotted(spec->nics[i].address.v, address), spec->nics[i].prefix_bits, i, i,
                spec->nics[i].mtu);
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_subnet *subnet = &scenario->networks[i].subnet;
        const struct vm_nic_spec *nic = nic_on(spec, scenario_nic_towards(scenario, &own, i));
        if (nic != NULL && nic->network != i) {
            fprintf(out, "ip route add %s/%u via %s\n", dotted(subnet->address, address),
                    subnet->prefix,
                    dotted((nic->address.v | UINT32_MAX >> nic->prefix_bits) - 1, router));
        }
    }
    fputs("}\n", out);
}

/* ---- disks and files ---- */

static void print_disks(const struct vm_spec *spec, FILE *out)
{
    bool has_scsi = false;
    fputs("further_disks='", out);
    for (uint32_t i = 0, letter = 'a'; i < spec->disk_count; letter += !spec->disks[i++].is_scsi) {
        has_scsi = has_scsi || spec->disks[i].is_scsi;
        if (i > 0 && !spec->disks[i].is_scsi) {
            fprintf(out, " /dev/vd%c", (int)letter);
        }
    }
    fprintf(out, "'\nmodules='%s%s'\n", has_scsi ? " scsi_common scsi_mod sd_mod virtio_scsi" : "",
            spec->memory != NULL ? " virtio_balloon" : "");
}

static void print_files(const struct scenario_guest *guest, FILE *out)
{
    fputs("add_own_files() {\n:\n", out);
    for (uint32_t i = 0; i < guest->writable_count; i++) {
        fprintf(out, "make_writable %u ", i);
        agent_print_quoted(out, guest->writable[i].text);
        fputc('\n', out);
    }
    for (uint32_t i = 0; i < guest->image->file_count; i++) {
        fprintf(out, "place_file %u ", i);
        agent_print_quoted(out, guest->image->files[i].to);
        fputc('\n', out);
    }
    fputs("}\n", out);
}

void agent_print_settings(const struct agent *agent, const struct vm_spec *spec, FILE *out)
{
    const struct scenario_vm *vm = agent->vm;
    bool has_data = vm->disk_count > 0 && vm->disks[0].attached && !vm->disks[0].is_created;
    fprintf(out, "name=%s\ndata_disk=%s\n", vm->name,
            !has_data                ? ""
            : spec->disks[0].is_scsi ? "sda"
                                     : "vda");
    print_disks(spec, out);
    print_hosts(agent, spec, out);
    print_network(agent->all->scenario, spec, out);
    print_files(&vm->guest, out);
}
