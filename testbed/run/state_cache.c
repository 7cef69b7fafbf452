#include "testbed/run/state_cache.h"

#include "base/terminal.h"
#include "language/files/derived_store.h"
#include "language/files/sealed_store.h"
#include "language/load/resolved.h"
#include "testbed/agents/agents.h"
#include "testbed/world/world.h"
#include "vm/hypervisor/vm_instance.h"
#include "vm/pc/memo.h"
#include "vm/pc/pc_channel.h"
#include "vm/vm_records.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static enum state_cache_mode chosen;

void state_cache_choose(enum state_cache_mode mode)
{
    chosen = mode;
}

static bool begins_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Works out the keys from the lines of the resolved scenario. They leave out what a finding's
 * files have in place of the original: its name and expectations, the paths of an image's sources,
 * and its digest. Since no result depends on a key, it need not be exact. */
static void find_keys(const struct scenario *scenario, struct memo_store *store)
{
    char *text = resolved_text(scenario, NULL), *rest = NULL;
    const char *section = "";
    for (const char *line = strtok_r(text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        section = line[0] != ' ' ? line : section;
        const bool is_source = begins_with(section, "images:") &&
                               (strchr(line, '/') != NULL || strstr(line, " digest: ") != NULL);
        if (is_source || begins_with(section, "name:") || begins_with(section, "expect:")) {
            continue;
        }
        const struct chance of_line = {page_digest(line, strlen(line))};
        store->scenario_key = chance_identifier(of_line, store->scenario_key);
        if (!begins_with(section, "timeline:") && !begins_with(section, "end:")) {
            store->world_key = chance_identifier(of_line, store->world_key);
        }
    }
    free(text);
}

void state_cache_use(struct run *run, bool is_examined)
{
    struct world *world = run_world(run);
    /* A replay has no TLB misses to show. */
    const bool shows_walks =
        recorder_wants(world->recorder, world->vms.record_base + VM_WALK_BEGINS);
    if (chosen == STATE_CACHE_OFF || world->agents == NULL || shows_walks) {
        return;
    }
    struct memo_store *store = arena_alloc(&world->arena, sizeof *store);
    *store =
        (struct memo_store){derived_store_get_state, sealed_store_release, derived_store_put_state,
                            .keeps = is_examined ? MEMO_KEEPS_ALL : MEMO_KEEPS_STARTS,
                            .counts = chosen == STATE_CACHE_VERBOSE};
    find_keys(world->scenario, store);
    *agents_memo_store(world->agents) = store;
}

bool state_cache_is_finding(const char *path)
{
    static const char *const names[] = {"minimal.yaml", "plan.yaml", "passing.yaml", "run.orr",
                                        "passing.orr"};
    bool is_finding = false;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        is_finding |= strcmp(basename(path), names[i]) == 0;
    }
    return is_finding;
}

static struct memo_store *store_of(struct run *run)
{
    struct agents *agents = run_world(run)->agents;
    return agents != NULL ? *agents_memo_store(agents) : NULL;
}

static void for_each_pc(struct run *run, void (*visit)(struct pc *pc))
{
    struct world *world = run_world(run);
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        struct vm_instance *instance = vm_world_current(&world->vms, &world->vms.specs[i]);
        if (instance != NULL && vm_instance_pc(instance) != NULL) {
            visit(vm_instance_pc(instance));
        }
    }
}

void state_cache_mark(struct run *run)
{
    const struct memo_store *store = store_of(run);
    if (store != NULL && store->keeps == MEMO_KEEPS_ALL) {
        for_each_pc(run, pc_mark);
    }
}

static void catch_up(struct pc *pc)
{
    (void)pc_board(pc);
}

void state_cache_catch_up(struct run *run)
{
    for_each_pc(run, catch_up);
}

void state_cache_keep_nothing(struct run *run)
{
    struct memo_store *store = store_of(run);
    if (store != NULL) {
        store->keeps = MEMO_KEEPS_NOTHING;
    }
}

void state_cache_report(struct run *run)
{
    const struct memo_store *store = store_of(run);
    if (store != NULL && store->counts) {
        terminal_print(stderr, "The guests have executed %" PRIu64 " instructions on this host.\n",
                       store->executed);
    }
}
