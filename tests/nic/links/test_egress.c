/* tests/nic/links/test_egress.c - the scheduler against a fluid model, with random policies. */
#include "nic/link/egress.h"
#include "nic/net_records.h"
#include "sim/chance.h"
#include "tests/nic/links/net_fixture.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define PORTS    6u /* port 0 is the host, the others are VMs */
#define SENDERS  3u /* The maximum number of senders on one port. */
#define RATE_BPS UINT64_C(100000000)
#define PHASE_NS (500 * SIM_MS)

struct source {
    struct egress_sender sender;
    struct rig *rig;
    uint32_t port, frame_bytes;
};

struct rig {
    struct fixture *fixture;
    struct link *link;
    struct egress *egress;
    struct qos_policy policy;
    struct qos_vm vms[PORTS - 1];
    struct source sources[PORTS][SENDERS];
    bool active[PORTS];
    uint16_t sent[PORTS], last_arrived[PORTS];
    uint64_t bytes[PORTS];
    struct chance chance;
    uint64_t draws;
};

static struct mac mac_of(uint32_t port)
{
    return (struct mac){0x100 + port};
}

static uint32_t draw(struct rig *rig, uint32_t below)
{
    return (uint32_t)chance_below(rig->chance, rig->draws++, below);
}

static void send_frame(struct rig *rig, uint32_t port, uint32_t bytes)
{
    egress_send(rig->egress,
                fixture_frame(rig->fixture, ++rig->sent[port], bytes, mac_of(port), mac_of(PORTS)));
}

/* Sends frames for as long as the scheduler allows. */
static void send_greedily(void *context)
{
    struct source *source = context;
    while (egress_allowance(source->rig->egress, &source->sender) > 0) {
        send_frame(source->rig, source->port, source->frame_bytes);
    }
}

/* Counts an arriving frame for its port, and checks that the port's frames are in order. */
static void arrive(void *context, struct frame *frame)
{
    struct rig *rig = context;
    uint64_t port = frame->source.v - mac_of(0).v;
    if ((int16_t)(frame->ip_id - rig->last_arrived[port]) <= 0) {
        cr_assert_fail("frame %u of port %u was overtaken", frame->ip_id, (unsigned)port);
    }
    rig->last_arrived[port] = frame->ip_id;
    rig->bytes[port] += frame->wire_bytes + ETH_OVERHEAD_BYTES;
    net_free_frame(&rig->fixture->net, frame);
}

static void open_rig(struct rig *rig, const struct qos_policy *policy)
{
    static const char *const paths[] = {"wire"};
    const struct link_options options = {.rate_bps = RATE_BPS, .queue_bytes_max = 200000};
    rig->fixture = fixture_new(paths, 1, 1);
    rig->link = link_new(&rig->fixture->net, 0, &options, (struct frame_sink){arrive, rig});
    rig->egress = egress_new(
        &rig->fixture->net,
        &(struct egress_options){.link = rig->link, .host = mac_of(0), .policy = policy});
}

static void run_for(struct rig *rig, sim_time time)
{
    (void)sim_run(rig->fixture->sim, sim_now(rig->fixture->sim) + time);
}

static void set_senders(struct rig *rig, uint32_t port, uint32_t count)
{
    rig->active[port] = count > 0;
    for (uint32_t i = 0; i < SENDERS; i++) {
        struct source *source = &rig->sources[port][i];
        egress_withdraw(&source->sender);
        if (i < count) {
            *source = (struct source){.sender = {.send = send_greedily,
                                                 .context = source,
                                                 .source = mac_of(port),
                                                 .flow.hash = port * SENDERS + i},
                                      .rig = rig,
                                      .port = port,
                                      .frame_bytes = 700 + draw(rig, 800)};
            send_greedily(source);
        }
    }
}

static void close_rig(struct rig *rig)
{
    for (uint32_t port = 0; port < PORTS; port++) {
        set_senders(rig, port, 0);
    }
    link_check(rig->link);
    egress_free(rig->egress);
    link_free(rig->link);
    fixture_free(rig->fixture);
}

/* ---- the fluid model: water-filling, one priority after the other ---- */

struct fluid {
    double weight, least, most, rate;
    uint32_t priority;
};

static double clamp(double value, double least, double most)
{
    value = value > least ? value : least;
    return value < most ? value : most;
}

static struct fluid fluid_of(struct fair_share share, bool active)
{
    return (struct fluid){
        .weight = share.weight > 0 ? share.weight : 1,
        .priority = share.weight > 0 ? 0 : share.priority,
        .least = active ? (double)share.minimum_bps : 0,
        .most = active ? (double)(share.maximum_bps > 0 ? share.maximum_bps : RATE_BPS) : 0};
}

/* Divides the capacity among the flows and sets their rates, by bisecting for the water-filling
 * level. */
static void divide(double capacity, struct fluid *flows, uint32_t count)
{
    double low = -(double)(FAIR_PRIORITIES * RATE_BPS), high = RATE_BPS;
    while (high - low > 1) {
        double level = (low + high) / 2, sum = 0;
        for (uint32_t i = 0; i < count; i++) {
            struct fluid *flow = &flows[i];
            flow->rate = clamp(flow->weight * (level + (double)(flow->priority * RATE_BPS)),
                               flow->least, flow->most);
            sum += flow->rate;
        }
        *(sum > capacity ? &high : &low) = level;
    }
}

/* Computes the rate that each port should get under the rig's policy. */
static void predict(const struct rig *rig, struct fluid flows[PORTS])
{
    double least = 0, most = 0;
    flows[0] = fluid_of(rig->policy.classes[QOS_MANAGEMENT].share, rig->active[0]);
    for (uint32_t port = 1; port < PORTS; port++) {
        flows[port] = fluid_of(rig->vms[port - 1].rule.share, rig->active[port]);
        least += flows[port].least;
        most += flows[port].most;
    }
    if (rig->policy.classes[QOS_VMS].share.weight == 0) {
        divide(RATE_BPS, flows, PORTS);
        return;
    }
    struct fluid top[] = {flows[0], fluid_of(rig->policy.classes[QOS_VMS].share, true)};
    top[1].least = least;
    top[1].most = clamp(most, 0, top[1].most);
    divide(RATE_BPS, top, 2);
    flows[0] = top[0];
    divide(top[1].rate, flows + 1, PORTS - 1);
}

/* ---- tests ---- */

static struct fair_share random_share(struct rig *rig)
{
    struct fair_share share = {.priority = draw(rig, 3)};
    share.weight = draw(rig, 4) > 0 ? 1 + draw(rig, 20) : 0;
    share.minimum_bps = draw(rig, 3) == 0 ? RATE_BPS / 100 * (1 + draw(rig, 15)) : 0;
    share.maximum_bps =
        draw(rig, 3) == 0 ? share.minimum_bps + RATE_BPS / 100 * (1 + draw(rig, 50)) : 0;
    return share;
}

static void draw_policy(struct rig *rig)
{
    rig->policy = (struct qos_policy){.vms = rig->vms, .vm_count = PORTS - 1};
    rig->policy.classes[QOS_MANAGEMENT].share = random_share(rig);
    for (uint32_t port = 1; port < PORTS; port++) {
        rig->vms[port - 1] = (struct qos_vm){mac_of(port), {.share = random_share(rig)}};
    }
    if (draw(rig, 2) == 0) {
        rig->policy.classes[QOS_VMS].share.weight = 1 + draw(rig, 20);
        rig->policy.classes[QOS_VMS].share.maximum_bps = draw(rig, 2) * RATE_BPS / 5 * 4;
    }
}

/* Ports become active or idle between the phases, so credit or debt carried over from an earlier
 * phase would be detected. */
Test(egress, rates_are_those_of_the_fluid_model)
{
    uint32_t seeds = getenv("ORRERY_TEST_LONG") != NULL ? 2000 : 60;
    for (uint32_t seed = 0; seed < seeds; seed++) {
        struct rig rig = {.chance = chance_key(seed, "policy", "")};
        draw_policy(&rig);
        open_rig(&rig, &rig.policy);
        for (uint32_t phase = 0; phase < 3; phase++) {
            struct fluid flows[PORTS];
            for (uint32_t port = 0; port < PORTS; port++) {
                set_senders(&rig, port, draw(&rig, SENDERS + 1));
                rig.bytes[port] = 0;
            }
            run_for(&rig, PHASE_NS);
            predict(&rig, flows);
            for (uint32_t port = 0; port < PORTS; port++) {
                double rate = (double)rig.bytes[port] * 8 * SIM_S / PHASE_NS;
                cr_expect_float_eq(rate, flows[port].rate, 0.02 * RATE_BPS,
                                   "seed %u, phase %u, port %u: %.0f bit/s, not %.0f", seed, phase,
                                   port, rate, flows[port].rate);
            }
        }
        close_rig(&rig);
    }
}

/* Two guests with their own network stacks offer 3.7 times and 0.37 times the link's rate. */
Test(egress, a_flood_loses_only_its_own_frames)
{
    struct rig rig = {0};
    open_rig(&rig, NULL);
    for (uint32_t ms = 0; ms < 100; ms++) {
        for (uint32_t i = 0; i < 33; i++) {
            send_frame(&rig, i < 30 ? 1 : 2, 1514);
        }
        run_for(&rig, SIM_MS);
    }
    run_for(&rig, SIM_S);
    cr_assert_eq(rig.bytes[2], UINT64_C(300) * 1538);
    cr_assert_gt(fixture_count(rig.fixture, NET_FRAME_LOST, "queue"), 2000);
    send_frame(&rig, 1, 60);
    cr_assert_not(link_pace(rig.link)->scheduled, "an idle link needs no scheduler");
    close_rig(&rig);
}

Test(egress, frames_and_senders_of_one_port_keep_their_order)
{
    struct rig rig = {0};
    open_rig(&rig, &rig.policy);
    set_senders(&rig, 1, 2);
    for (uint32_t ms = 0; ms < 100; ms++) {
        for (uint32_t i = draw(&rig, 12); i > 0; i--) {
            send_frame(&rig, 1, 1000);
        }
        run_for(&rig, SIM_MS);
    }
    set_senders(&rig, 1, 0);
    for (uint32_t i = 0; i < 20; i++) {
        send_frame(&rig, 1, 1000);
    }
    egress_lose_frames(rig.egress, 0, "crash");
    run_for(&rig, SIM_S);
    uint32_t lost = fixture_count(rig.fixture, NET_FRAME_LOST, "crash");
    cr_assert_gt(lost, 10);
    cr_assert_eq(link_statistics(rig.link).frames_delivered + lost, rig.sent[1]);
    close_rig(&rig);
}
