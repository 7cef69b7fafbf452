/* testbed/real/process.c - sets a machine up on a POSIX node, and takes its orders. */
#include "testbed/real/process.h"

#include "language/hosts/scenario_networks.h"
#include "rt/posix_node.h"
#include "rt/reason.h"
#include "testbed/real/calls.h"
#include "testbed/real/clock.h"
#include "testbed/real/departures.h"
#include "testbed/real/files.h"
#include "testbed/real/growth.h"
#include "testbed/real/hypervisor.h"
#include "testbed/real/network.h"
#include "testbed/real/pinger.h"
#include "testbed/real/tap.h"
#include "testbed/real/tgt.h"
#include "testbed/real/witnesses.h"
#include "testbed/real/writes.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/storage/world_layouts.h"

#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* The memory limit of node software, which does not include guests. */
#define MEMORY_BYTES (UINT64_C(16) << 30)

static struct process self;

/* Copies of the POSIX node's function tables, in which the calls that depend on the scenario are
 * replaced. */
static struct {
    const struct rt_node_table *simulated;
    struct rt_node_table node;
    struct rt_stream_table streams;
    int socket; /* A socket for querying the state of NICs. */
} tables;

struct process *process_self(void)
{
    return &self;
}

void process_tell(const struct process *process, enum news_kind kind, const void *bytes,
                  size_t length)
{
    news_send(process->plan, process->number, kind, bytes, length);
}

void process_spawn(const struct process *process, const char *name,
                   void (*body)(struct rt *rt, void *context), void *context)
{
    struct rt_task *task = NULL;
    enum rt_error err = rt_spawn(process->rt, name, body, context, &task);
    SIM_ASSERT(err == RT_OK);
    rt_detach(process->rt, task);
}

/* ---- what node software sees ---- */

static rt_time node_uptime(struct rt *rt)
{
    (void)rt;
    return plan_now(self.plan) - self.began;
}

static rt_time node_wall_clock(struct rt *rt)
{
    (void)rt;
    return SIM_WALL_CLOCK_START + plan_now(self.plan);
}

/* Draws from the scenario's seed, so that random timeouts are the same as in the simulated run. */
static uint64_t node_draw(struct rt *rt, const char *site, uint64_t ordinal)
{
    (void)rt;
    return tables.simulated->draw(self.side, site, ordinal);
}

static void node_load(struct rt *rt, struct rt_load *out)
{
    (void)rt;
    tables.simulated->load(self.side, out);
}

static void node_record(struct rt *rt, const struct rt_record_kind *kind, const int64_t *values,
                        const char *text)
{
    text = text != NULL ? reason_sentence(text) : NULL;
    (void)rt;
    growth_follow(&self);
    tables.simulated->record(self.side, kind, values, text);
    clock_stir(&self);
}

/* Describes a NIC. It is named after its network, and its carrier state comes from Linux. */
static enum rt_error nic_info(struct rt *rt, uint32_t number, struct rt_nic_info *out)
{
    struct ifreq request = {0};
    (void)rt;
    if (number >= self.machine->link_count) {
        return RT_NOT_FOUND;
    }
    const struct scenario_network *network =
        &self.world->scenario->networks[self.machine->networks[number]];
    (void)snprintf(request.ifr_name, sizeof request.ifr_name, NETWORK_NIC, number);
    *out = (struct rt_nic_info){
        .ip4 = self.machine->addresses[number].v,
        .prefix_bits = (uint8_t)network->subnet.prefix,
        .up = ioctl(tables.socket, SIOCGIFFLAGS, &request) == 0 &&
              (request.ifr_flags & IFF_RUNNING) != 0,
        .bits_per_second = (uint64_t)network->rate_bps,
        .mtu = (uint32_t)network->mtu_bytes,
    };
    (void)snprintf(out->name, sizeof out->name, "%s", network->name);
    return RT_OK;
}

/* Replaces the POSIX runtime's functions for uptime, wall clock, random numbers, load, records and
 * NIC information with those of this file. */
static void replace_calls(struct rt *rt)
{
    tables.simulated = self.side->node;
    tables.socket = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    tables.node = *rt->node;
    tables.node.uptime = node_uptime;
    tables.node.wall_clock = node_wall_clock;
    tables.node.draw = node_draw;
    tables.node.load = node_load;
    tables.node.record = node_record;
    tables.streams = *rt->streams;
    tables.streams.nic_info = nic_info;
    rt->node = &tables.node;
    rt->streams = &tables.streams;
    rt->causes = NULL;
}

/* ---- records and orders ---- */

/* Forwards a record to the supervisor. Power changes of anything but a VM are left out, because
 * the supervisor records them itself. */
static void on_record(void *context, const struct record *record)
{
    const struct world *world = self.world;
    struct news_record news = {.kind = record->kind, .origin = record->origin};
    (void)context;
    if (record->kind == world->record_base + RUN_MACHINE &&
        scenario_find(world->scenario, sim_origin_path(world->sim, record->origin)).kind !=
            SCENARIO_VM) {
        return;
    }
    memcpy(news.values, record->values, sizeof news.values);
    if (record->kind == world->vms.record_base + VM_COMPARED) {
        departures_compare(&self, news.values);
    }
    news_send_record(self.plan, self.number, &news, record->text);
}

_Noreturn void process_finish(struct world_machine *machine, void *nothing)
{
    (void)nothing;
    process_tell(&self, NEWS_TOTALS, "", 0);
    world_record_software(machine->world, self.plan->machines[self.number].part);
    process_tell(&self, NEWS_DONE, "", 0);
    calls_stand_still(&self);
}

/* Creates the timeline and the judge that actions need. Both see only this machine, and no item
 * fires on its own. */
static void add_timeline(struct world *world)
{
    struct judge *judge =
        judge_new(world->scenario, world->recorder, world->sim, world->control_origin);
    self.stand_in = (struct world_stand_in){.context = &self,
                                            .action_of = pinger_action_in_machine,
                                            .show = calls_show,
                                            .consult = calls_consult};
    world->stand_in = &self.stand_in;
    timeline_disarm(timeline_new(world, judge, NULL));
    recorder_listen(world->recorder, SIM_NONE, on_record, NULL);
}

/* ---- startup ---- */

/* Powers this process's simulated machine on. `is_first` points to a bool that is true at the start
 * of the run, when a node also starts its initial VMs. */
static void power_on(void *is_first)
{
    struct world *world = self.world;
    struct scenario_part part = self.plan->machines[self.number].part;
    if (machine_parent(self.machine->machine) != NULL) {
        machine_power_on(machine_parent(self.machine->machine));
    }
    world->has_begun = !*(const bool *)is_first;
    world_set_power(world, part, true, 0);
    if (*(const bool *)is_first && part.kind == SCENARIO_NODE) {
        hypervisor_take_numbers(&self, world->scenario->vm_count);
        world_begin_with_vms(world);
    }
}

static void print_line(void *context, const char *line)
{
    (void)context;
    (void)fprintf(stderr, "orrery: %s: %s\n", self.machine->name, line);
}

_Noreturn void process_run(const struct plan *plan, uint32_t machine, int options)
{
    char store[PLAN_PATH_BYTES];
    struct world_machine *own = plan->machines[machine].machine;
    self = (struct process){
        .plan = plan, .world = plan->world, .number = machine, .machine = own, .side = own->rt};
    (void)prctl(PR_SET_NAME, own->name);
    if (plan->options->tgt && plan->machines[machine].part.kind == SCENARIO_CONTROLLER) {
        tgt_serve(&self);
    }

    add_timeline(self.world);
    clock_open(&self);
    files_store_path(own, store);

    struct posix_loop *loop = posix_loop_new(&(struct posix_loop_options){0});
    SIM_ASSERT(loop != NULL);
    self.rt = posix_node_new(loop, &(struct posix_node_options){.name = own->name,
                                                                .store = store,
                                                                .memory_bytes = MEMORY_BYTES,
                                                                .log = print_line});
    SIM_ASSERT(self.rt != NULL);

    for (uint32_t i = 0; i < plan->machine_count; i++) {
        plan->machines[i].machine->rt = NULL;
    }
    if (self.side != NULL && !(plan->options->tgt && own->array.unit_count > 0)) {
        own->rt = self.rt;
        replace_calls(self.rt);
        writes_attach(&self);
    }

    if (own->node != NULL) {
        hypervisor_attach(&self);
        witnesses_relay(&self);
        world_witness_moves(self.world);
        tap_connect(&self);
    }

    bool is_first = (options & BOOT_IS_FIRST) != 0;
    own->holds = (options & BOOT_HOLDS_VMS) != 0;
    own->prevents_quorum = (options & BOOT_PREVENTS_QUORUM) != 0;
    clock_call(&self, power_on, &is_first);
    process_spawn(&self, "clock", clock_follow, &self);
    calls_listen(&self);
    posix_loop_run(loop);
    _exit(1);
}
