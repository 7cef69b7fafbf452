/* That every property gets a value in some run, and when conditions of time are judged. */
#include "language/property_table.h"
#include "servers/images/image_store.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

/* A run in which everything happens that a property can speak of. */
static const char busy[] =
    "  - {at: 0s, ping: {from: alice, to: web, every: 10ms}, as: ping}\n"
    "  - {at: 0s, request: {from: bob, to: web, every: 10ms}, as: shop}\n"
    "  - {at: 0s, video: {from: web, to: alice}, as: film}\n"
    "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n"
    "  - {at: 2s, tcp-bulk: {from: alice, to: bob, bytes: 1MiB}, as: bulk}\n"
    "  - {at: 3s, fault: {link: alice/lan, loss: 10%, for: 100ms}, as: noise}\n"
    "  - {at: 3500ms, drain: node2, as: empty}\n"
    "  - {at: 4s, power: {machine: bob, do: freeze}, as: hang}\n"
    "  - {at: 4500ms, cancel: move, as: too-late}\n"
    "  - {at: 4600ms, force-resume: {vm: web, node: node2}, as: force}\n"
    "  - {at: 5s, stop: ping, as: quiet}\n"
    "end: {at: 6s}\n";

/* VMs with disks of their node stay there. */
static const char disks_base[] =
    "nodes:\n"
    "  node1: {memory: 1GiB, disks: [1GiB]}\n"
    "vms:\n"
    "  db: {node: node1, memory: 16MiB, disks: [64MiB], guest: {io: [{span: 1MiB}], "
    "ledgers: [{start: 32MiB}]}}\n"
    "timeline:\n";
static const char disks[] = "  - {at: 1s, power: {machine: db, do: reboot}}\n"
                            "  - {at: 1500ms, restart: db}\n"
                            "end: {at: 2s}\n";

/* Those on a LUN can be saved there. */
static const char lun_base[] =
    "networks: {lan: 1Gbit/s}\n"
    "sans:\n"
    "  array: {portals: [lan], disks: [{size: 4GiB, model: flash}], luns: {db: 2GiB}}\n"
    "nodes:\n"
    "  node1..node2: {memory: 64MiB, nics: [lan]}\n"
    "vms:\n"
    "  db: {node: node1, memory: 4MiB, nics: [lan], disks: [{size: 64MiB, place: array/db}]}\n"
    "timeline:\n";
static const char lun[] = "  - {at: 1s, quick-migrate: {vm: db, to: node2}}\n"
                          "end: {at: 9s}\n";

/* A machine that ends. */
static const char pc_base[] =
    "nodes:\n"
    "  node1: {memory: 1GiB}\n"
    "vms:\n"
    "  worker: {node: node1, memory: 4MiB, guest: {machine: pc, boot: {program: work, cmdline: "
    "pages=1 rounds=1}}}\n"
    "timeline:\n";
static const char pc[] = "  - {at: 0s, console: {vm: worker, wait-for: digest}}\n"
                         "end: {at: 1s}\n";

/* A guest with an image. Its kernel is a stand-in, which has these commands built in. */
static const char server_base[] =
    "nodes: {node1: {memory: 1GiB}}\n"
    "images: {plain: {debian: [none]}}\n"
    "vms: {db: {node: node1, memory: 96MiB, guest: {image: plain, services: {it: {run: it}}}}}\n"
    "timeline:\n";
#define TXN "\"process\": 0, \"f\": \"txn\", \"value\": [[\"append\", 1, 1], [\"r\", 1, [1]]]"
static const char server[] =
    "  - {at: 0s, exec: {vm: db, run: print 1}}\n"
    "  - {at: 0s, workload: {vm: db, servers: db, for: 1s, add: 'add {value}', list: list}}\n"
    "  - {at: 2s, workload: {vm: db, servers: db, for: 1s, every: 100ms, write: 'write {value}', "
    "read: read}}\n"
    "  - at: 0s\n"
    "    workload:\n"
    "      vm: db\n"
    "      for: 1s\n"
    "      run: |\n"
    "        say {\"type\": \"invoke\", " TXN "}\n"
    "        {\"type\": \"ok\", " TXN "}\n"
    "end: {at: 4s}\n";

#define OPERATION(f, value)                                                                        \
    "{\"type\": \"invoke\", \"process\": 0, \"f\": \"" f "\", \"value\": " value "}\n        "     \
    "{\"type\": \"ok\", \"process\": 0, \"f\": \"" f "\", \"value\": " value "}\n        "
#define WORKLOAD(keys, operations)                                                                 \
    "  - at: 0s\n    workload:\n      vm: db\n      for: 1s\n" keys                                \
    "      run: |\n        say " operations "\nend: {at: 4s}\n"
static const char counter[] = WORKLOAD("", OPERATION("count", "1"));
static const char bank[] = WORKLOAD("      accounts: 2\n", OPERATION("balances", "[1, 1]"));

/* Guests as hosts: they hold a resource, report its migration, and have a LUN, a fence agent and
 * a health check. */
static const char hosts[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1: {memory: 1GiB, nics: [lan]}}\n"
    "sans: {array: {portals: [lan], disks: [1GiB], luns: {data: {size: 8MiB, vms: h*}}}}\n"
    "images: {plain: {debian: [none]}}\n"
    "resources: {inner: {}}\n"
    "vms: {h1..h2: {node: node1, memory: 96MiB, nics: [lan], guest: {image: plain, watchdog: "
    "i6300esb, fence-agent: "
    "{}, healthy: say ok}}}\n"
    "timeline:\n"
    "  - at: 0s\n"
    "    exec:\n"
    "      vm: h1\n"
    "      run: |\n"
    "        say {\"holds\": \"inner\"}\n"
    "        {\"migration\": \"inner\", \"to\": \"h2\", \"memory\": 4096}\n"
    "        {\"migration\": \"inner\", \"step\": \"pre-copy\"}\n"
    "        {\"migration\": \"inner\", \"round\": {\"pages\": 1, \"bytes\": 4096, "
    "\"dirty-pages\": 0}}\n"
    "        {\"releases\": \"inner\"}\n"
    "        {\"migration\": \"inner\", \"outcome\": \"succeeded\"}\n"
    "  - {at: 1s, exec: {vm: h2, run: 'say {\"holds\": \"inner\"}'}}\n"
    "end: {at: 2s}\n";

/* A guest reports a replica, and then starts it. */
static const char reported_replica[] =
    "  - {at: 0s, workload: {vm: db, for: 1s, add: 'add {value}', list: list}, as: writes}\n"
    "  - {at: 2s, exec: {vm: db, run: 'say {\"replica\": \"inner\", \"values\": [1], \"bytes\": "
    "1}'}}\n"
    "  - {at: 3s, exec: {vm: db, run: 'say {\"holds\": \"inner\"}'}}\n"
    "resources: {inner: {replica: {of: writes, every: 1s}}}\n"
    "end: {at: 4s}\n";

static char cache[] = "/tmp/orrery-images-XXXXXX";

static void make_cache(void)
{
    struct scenario_word package = {.text = "none"};
    const struct scenario_image image = {
        .kind = SCENARIO_DEBIAN, .packages = &package, .package_count = 1};
    struct image_part parts[IMAGE_PARTS];
    struct arena arena;
    char why[256];
    arena_init(&arena);
    cr_assert(mkdtemp(cache) != NULL && setenv("ORRERY_IMAGES", cache, 1) == 0);
    cr_assert(image_store_parts(&arena, NULL, &image, parts, why, sizeof why));
    int status = system(arena_print(
        &arena, "tests/lib/tools/stand-in-kernel.sh %s && mkdir %s && truncate -s 4K %s/disk",
        parts[IMAGE_KERNEL].link, parts[IMAGE_ROOT].link, parts[IMAGE_ROOT].link));
    arena_close(&arena);
    if (status != 0) {
        cr_skip_test("gcc does not compile for i386");
    }
}

static void remove_cache(void)
{
    char command[64];
    snprintf(command, sizeof command, "rm -r %s", cache);
    cr_expect_eq(system(command), 0);
}

/* Who could be asked for it, and who knows. */
static void ask(const struct scenario_run *run, const struct property_row *property,
                uint32_t *asked, uint32_t *known)
{
    const struct scenario *s = run->scenario;
    for (enum scenario_part_kind kind = SCENARIO_NO_PART; kind < SCENARIO_PART_KINDS; kind++) {
        for (uint32_t index = 0; index < scenario_part_count(s, kind); index++) {
            struct scenario_part part = {kind, index};
            if (property_belongs(property, property_class(s, part))) {
                (*asked)++;
                *known += judge_value(run_result_of(run->run)->judge, part, property).known;
            }
        }
    }
}

/* A feature with properties adds a row, such as {"NAME", "extends: scenarios/NAME.yaml\n", ""}. */
static const struct {
    const char *name, *base, *rest;
} worlds[] = {
    {"busy", scenario_run_base, busy},
    {"disks", disks_base, disks},
    {"lun", lun_base, lun},
    {"pc", pc_base, pc},
    {"server", server_base, server},
    {"counter", server_base, counter},
    {"bank", server_base, bank},
    {"hosts", hosts, ""},
    {"reported replica", server_base, reported_replica},
    {"backups", "extends: tests/cluster/volumes/cases/chain.yaml\n", ""},
    {"backups of VMs", "extends: tests/cluster/snapshots/backups/one-backup.yaml\n", ""},
    {"dynamic memory", "extends: scenarios/memory/settings.yaml\n", ""},
    {"post-copy", "extends: tests/data/post-copy/resumes.yaml\n", ""},
    {"shared NIC", "extends: tests/nic/networks/classes.yaml\n", ""},
    {"moving disks", "extends: tests/cluster/layouts/refusals.yaml\n", ""},
    {"moving files", "extends: tests/cluster/layouts/cluster-tour.yaml\n", ""},
    {"controllers", "extends: scenarios/disks/controllers.yaml\n", ""},
    {"pool", "extends: tests/cluster/pool/small.yaml\n", "end: {at: 1s}\n"},
    {"snapshots", "extends: scenarios/snapshots/clones.yaml\n", ""},
    {"volume files", "extends: tests/cluster/volumes/cases/files.yaml\n", ""},
    {"volume modes", "extends: tests/cluster/volumes/cases/modes.yaml\n", ""},
    {"shares", "extends: tests/cluster/shares/cases/power-loss.yaml\n", ""},
    {"replica", "extends: scenarios/replica/exercise.yaml\n", ""},
    {"third site", "extends: scenarios/replica/third-site.yaml\n",
     "timeline: null\nexpect: null\n"},
    {"recovery plan", "extends: scenarios/replica/recovery-plan.yaml\n", ""},
    {"isolation", "extends: scenarios/versions/published/isolated-after-threshold.yaml\n", ""},
    {"patch", "extends: scenarios/cluster/patch.yaml\n", ""},
    {"cluster", scenario_run_base,
     "  - {at: 1s, evict: node2}\n"
     "  - {at: 8s, join: node2}\n"
     "  - {at: 10s, force-quorum: node2}\n"
     "clusters: {office: {nodes: node*, witness: alice}}\n"
     "end: {at: 11s}\n"},
};
#define WORLDS (sizeof worlds / sizeof *worlds)

Test(judge_value, every_property_has_a_value, .fini = remove_cache)
{
    struct scenario_run runs[WORLDS];
    make_cache();
    for (size_t i = 0; i < WORLDS; i++) {
        scenario_run_open(&runs[i], worlds[i].name, worlds[i].base, worlds[i].rest);
    }
    for (uint32_t row = 0; row < property_count(); row++) {
        const struct property_row *property = property_at(row);
        uint32_t asked = 0, known = 0;
        for (size_t i = 0; i < WORLDS; i++) {
            ask(&runs[i], property, &asked, &known);
        }
        cr_expect_gt(asked, 0, "no part has %s", property->name);
        cr_expect_gt(known, 0, "nobody knows %s", property->name);
    }
    for (size_t i = 0; i < WORLDS; i++) {
        scenario_run_close(&runs[i]);
    }
}

/* What has not happened is unknown; what is sums of nothing is not. */
static const struct {
    const char *name, *rest, *verdicts;
} rows[] = {
    {"an action that never began",
     "  - {when: bob.state == frozen, live-migrate: {vm: web, to: node2}, as: move}\n"
     "  - {when: bob.state == frozen, ping: {from: alice, to: bob}, as: ping}\n"
     "  - {when: bob.state == frozen, fault: {link: alice/lan, loss: 1%}, as: noise}\n"
     "end: {at: 1s}\n"
     "expect: [move.downtime < 1s, move.step == waiting, ping.lost == 0, noise.hits == 0, "
     "move.start, not move.end, not (move.downtime > 0s and web.node == node2)]\n",
     "uuuuuup"},
    {"at the end, not before",
     "  - {at: 1s, power: {machine: bob, do: freeze}}\n"
     "  - {at: 2s, power: {machine: bob, do: thaw}}\n"
     "end: {at: 3s}\n"
     "expect: [bob.state == running, bob.state == frozen, {that: alice.state == running}]\n",
     "pfp"},
    {"never and always at every change",
     "  - {at: 1s, power: {machine: bob, do: freeze}}\n"
     "  - {at: 1s, power: {machine: bob, do: thaw}}\n"
     "  - {when: alice.state == frozen, ping: {from: alice, to: bob}, as: ping}\n"
     "end: {at: 3s}\n"
     "expect:\n"
     "  - {never: bob.state == frozen}\n"
     "  - {always: bob.state == running}\n"
     "  - {never: bob.state == powered-down}\n"
     "  - {always: alice.state == running}\n"
     "  - {never: ping.lost > 0}\n"
     "  - {always: ping.lost == 0}\n",
     "ffppuu"},
    {"within: its last instant is in time, the next is not",
     "  - {at: 1s, power: {machine: bob, do: freeze}, as: a}\n"
     "  - {at: 2s, power: {machine: bob, do: thaw}, as: b}\n"
     "  - {when: alice.state == frozen, power: {machine: bob, do: thaw}, as: c}\n"
     "end: {at: 3s}\n"
     "expect:\n"
     "  - {within: 1s, after: a.start, holds: bob.state == running}\n"
     "  - {within: 1s, after: a.end, holds: bob.state == running}\n"
     "  - {within: 999999999ns, after: a.end, holds: bob.state == running}\n"
     "  - {within: 0s, after: b.end, holds: bob.state == running}\n"
     "  - {within: 1s, after: b.end, holds: bob.state == frozen}\n"
     "  - {within: 999ms, after: b.end, holds: bob.state == frozen}\n"
     "  - {within: 2s, after: b.end, holds: bob.state == frozen}\n"
     "  - {within: 1s, after: c.start, holds: bob.state == running}\n"
     "  - {within: 500ms, after: bob.state == frozen, holds: alice.state == running}\n",
     "ppfpufuup"},
    {"paused-for grows between records, and is seen to the nanosecond",
     "  - {at: 1s, power: {machine: web, do: pause}}\n"
     "  - {at: 2s, power: {machine: web, do: resume}}\n"
     "end: {at: 3s}\n"
     "expect:\n"
     "  - {never: web.paused-for > 1s}\n"
     "  - {never: web.paused-for >= 1s}\n"
     "  - {never: web.paused-for > 999999999ns}\n"
     "  - {never: web.paused-for == 500ms}\n"
     "  - {always: web.paused-for != 123456789ns}\n"
     "  - {always: web.longest-pause <= 1s}\n"
     "  - {always: web.longest-pause < 1s}\n"
     "  - web.paused-for == 0s\n"
     "  - web.longest-pause == 1s\n",
     "pffffpfpp"},
    {"a VM that stands still at the end",
     "  - {at: 1s, power: {machine: web, do: pause}}\n"
     "end: {at: 3s}\n"
     "expect: [web.paused-for == 2s, web.longest-pause >= 2s, web.longest-pause > 2s, web.state == "
     "paused, "
     "{within: 1500ms, after: web.state == paused, holds: web.paused-for >= 1500ms}, "
     "{within: 1499ms, after: web.state == paused, holds: web.paused-for >= 1500ms}]\n",
     "ppfppf"},
    {"several bulk transfers to one machine get ports of their own, around those that are named",
     "  - {at: 0s, tcp-bulk: {from: alice, to: bob, bytes: 1MiB}, as: a}\n"
     "  - {at: 0s, tcp-bulk: {from: alice, to: bob, bytes: 1MiB, port: 5002}, as: b}\n"
     "  - {at: 0s, every: 1ms, times: 3, tcp-bulk: {from: alice, to: bob, bytes: 1MiB}, as: c}\n"
     "  - {at: 1s, tcp-bulk: {from: bob, to: alice, bytes: 1MiB, port: 5001}, as: d}\n"
     "expect: [a.outcome == succeeded, b.outcome == succeeded, each(c.outcome == succeeded), "
     "d.outcome == succeeded]\n",
     "pppp"},
    {"pings lost in a row: by their numbers, though later ones are answered first",
     "  - {at: 0s, ping: {from: alice, to: web, every: 10ms, timeout: 500ms, count: 300}, as: "
     "ping}\n"
     "  - {at: 995ms, power: {machine: web, do: pause}, as: a}\n"
     "  - {at: 1025ms, power: {machine: web, do: resume}}\n"
     "  - {at: 1095ms, fault: {link: alice/lan, down: true, for: 50ms}, as: b}\n"
     "  - {at: 1195ms, fault: {link: alice/lan, down: true, for: 20ms}, as: c}\n"
     "end: {at: 5s}\n"
     "expect: [ping.lost == 7, ping.lost-in-a-row == 5, {never: ping.lost-in-a-row > 5}]\n",
     "ppp"},
    {"a request that waits when the run ends",
     "  - {at: 0s, request: {from: alice, to: web, every: 10ms}, as: shop}\n"
     "  - {at: 1s, power: {machine: web, do: pause}}\n"
     "end: {at: 3s}\n"
     "expect: [shop.longest-gap > 1990ms, shop.longest-gap <= 2010ms, shop.failed == 0]\n",
     "puu"},
    {"a video that has been paused once, one that does so when the run ends, one that never played",
     "  - {at: 0s, video: {from: web, to: alice, buffer: 200ms}, as: film}\n"
     "  - {at: 0s, video: {from: web, to: bob, buffer: 1s, port: 555}, as: other}\n"
     "  - {at: 1500ms, power: {machine: web, do: pause}}\n"
     "  - {at: 2s, power: {machine: web, do: resume}}\n"
     "  - {at: 3s, stop: film}\n"
     "  - {at: 3s, power: {machine: web, do: pause}}\n"
     "  - {at: 4s, video: {from: web, to: alice, port: 556}, as: late}\n"
     "end: {at: 6s}\n"
     "expect: [film.stalls == 1, film.longest-stall >= 250ms, film.longest-stall < 350ms, "
     "film.stalled-for == film.longest-stall, film.buffer-low == 0s, other.stalls == 1, "
     "other.stalled-for >= 1900ms, {never: film.stalls > 1}, late.stalls == 0, "
     "late.reconnects == 0, film.frames >= 60]\n",
     "ppppppppupp"},
    {"processor time: none without a load, and nothing stolen",
     "end: {at: 1s}\n"
     "expect: [web.processor-time == 0s, web.stolen-time == 0s, web.pages-read == 0]\n",
     "ppp"},
    {"a when that waits for a pause to last",
     "  - {at: 1s, power: {machine: web, do: pause}, as: a}\n"
     "  - {when: web.paused-for >= 250ms, power: {machine: web, do: resume}, as: b}\n"
     "end: {at: 3s}\n"
     "expect: [web.longest-pause == 250ms, b.start - a.start == 250ms, web.state == running]\n",
     "ppp"},
    {"what came of bulk transfers and requests to nobody",
     "  - {at: 0s, power: {machine: bob, do: power-off}}\n"
     "  - {at: 0s, power: {machine: web, do: power-off}}\n"
     "  - {at: 1s, request: {from: alice, to: web, port: 81, every: 1s, timeout: 500ms}, as: ask}\n"
     "  - {at: 1s, ping: {from: alice, to: bob, over: lan, count: 3, every: 1s, timeout: 500ms}, "
     "as: ping}\n"
     "end: {at: 10s}\n"
     "expect: [ask.answered == 0, ask.failed > 0, ping.lost == 3, ping.received == 0, "
     "ping.rtt.max < 1s, bob.state == powered-down]\n",
     "ppppup"},
    {"a port that only a request names is served",
     "  - {at: 1s, request: {from: alice, to: web, port: 81, every: 1s}, as: ask}\n"
     "  - {at: 1s, request: {from: bob, to: web, every: 1s}, as: too}\n"
     "end: {at: 9500ms}\n"
     "expect: [ask.answered == 9, ask.failed == 0, too.answered == 9]\n",
     "ppp"},
};

/* How long a guest waited for its disks while nothing came back: once, and until the end of the run. */
Test(judge_value, stalls_of_disks)
{
    static const struct {
        const char *name, *rest, *verdicts;
    } stalls[] = {
        {"a disk that is stuck for a while",
         "  - {at: 1s, fault: {disk: node1/disk1, stuck: true, for: 500ms}}\n"
         "end: {at: 3s}\n"
         "expect: [db.io.longest-stall >= 499ms, db.io.longest-stall <= 501ms]\n",
         "pp"},
        {"one that never does anything again",
         "  - {at: 1s, fault: {disk: node1/disk1, stuck: true}}\n"
         "end: {at: 3s}\n"
         "expect: [db.io.longest-stall >= 1999ms, db.io.longest-stall <= 2001ms, "
         "db.io.latency.max >= 1999ms]\n",
         "pup"},
    };
    for (size_t row = 0; row < sizeof stalls / sizeof *stalls; row++) {
        struct scenario_run run;
        scenario_run_open(&run, stalls[row].name, disks_base, stalls[row].rest);
        scenario_run_verdicts(&run, stalls[row].name, stalls[row].verdicts);
        scenario_run_close(&run);
    }
}

Test(judge_value, rows)
{
    for (size_t row = 0; row < sizeof rows / sizeof *rows; row++) {
        struct scenario_run run;
        scenario_run_open(&run, rows[row].name, scenario_run_base, rows[row].rest);
        scenario_run_verdicts(&run, rows[row].name, rows[row].verdicts);
        scenario_run_close(&run);
    }
}
