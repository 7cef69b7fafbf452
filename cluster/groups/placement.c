/* cluster/groups/placement.c - the rules P1 to P7, and preemption. */
#include "cluster/groups/placement.h"

#include "cluster/base/format.h"
#include "cluster/base/format_size.h"
#include "rt/basics.h"
#include "rt/require.h"

#include <string.h>

#define LARGE_PAGE_PAGES 512u
#define NAMED_MAX        3 /* if more members share an obstacle, a message only counts them */
#define RANKS            8u

static const struct {
    const char *text, *remedy, *of_many;
} obstacles[] = {
    [OBSTACLE_NOT_POSSIBLE] = {"is not a possible owner", "add it to `possible-owners`",
                               "are not possible owners"},
    [OBSTACLE_NETWORK] = {"is not on all of the VM's networks", "give it a NIC on each",
                          "are not on all of the VM's networks"},
    [OBSTACLE_STORAGE] = {"does not reach the VM's disks",
                          "put them on a LUN or volume that it reaches",
                          "do not reach the VM's disks"},
    [OBSTACLE_PROCESSOR] = {"has an incompatible processor",
                            "boot the VM on the oldest processor of one maker",
                            "have incompatible processors"},
    [OBSTACLE_ABSENT] = {"is not a member", "let it join the cluster", "are not members"},
    [OBSTACLE_DOWN] = {"is down", "wait until it has rejoined the cluster", "are down"},
    [OBSTACLE_STOPPING] = {"is shutting down", "wait until it is back", "are shutting down"},
    [OBSTACLE_QUARANTINED] = {"is in quarantine", "end that with `join`", "are in quarantine"},
    [OBSTACLE_PAUSED] = {"is paused", "end its drain with `return`", "are paused"},
    [OBSTACLE_ANTI_AFFINITY] = {"runs a VM of the same anti-affinity class", "move that VM first",
                                "run VMs of the same anti-affinity class"},
    [OBSTACLE_RIVAL] = {"has a VM in negative affinity with it", "move that VM first",
                        "have VMs in negative affinity with it"},
    [OBSTACLE_STRICT_RULE] = {"is not in its strict HA rule", "add it to the rule's `nodes`",
                              "are not in its strict HA rule"},
    [OBSTACLE_DEVICES] = {"lacks the VM's devices or local files",
                          "remove them from the VM, or add the node to `devices-on`",
                          "lack the VM's devices or local files"},
    [OBSTACLE_MEMORY] = {"has too little free memory", "move or stop other VMs there",
                         "have too little free memory"},
};

static const char more[] = ", and so on";

int64_t placement_footprint(uint64_t pages)
{
    uint64_t large_pages = (pages + LARGE_PAGE_PAGES - 1) / LARGE_PAGE_PAGES;
    return (int64_t)(large_pages * LARGE_PAGE_PAGES + large_pages / LARGE_PAGE_PAGES + 3);
}

int64_t placement_charge(const struct groups_settings *settings, uint64_t pages)
{
    return settings->scale > 1 ? (int64_t)pages : placement_footprint(pages);
}

uint64_t placement_unusable(const struct groups_settings *settings, uint64_t pages,
                            uint64_t withheld_pages)
{
    if (settings->scale > 1) {
        return withheld_pages + 1; /* for all page tables */
    }
    return withheld_pages +
           (pages > withheld_pages ? (pages - withheld_pages) % LARGE_PAGE_PAGES : 0);
}

static const struct group_settings *settings_of(const struct placement *placement, uint32_t group)
{
    return &placement->settings->groups[group];
}

/* Returns the host memory that the group takes with `pages` pages, where 0 stands for its
 * startup memory. An offline group takes none. */
static int64_t footprint_of(const struct placement *placement, uint32_t group, uint64_t pages)
{
    return placement->groups[group].online
               ? placement_charge(placement->settings,
                                  pages > 0 ? pages : settings_of(placement, group)->pages)
               : 0;
}

int64_t placement_holds(const struct placement *placement, uint32_t group)
{
    return footprint_of(placement, group, placement->groups[group].committed_pages);
}

int64_t placement_brings(const struct placement *placement, uint32_t group)
{
    return footprint_of(placement, group, placement->groups[group].assigned_pages);
}

/* What the bundle needs on a member beyond what it has there. */
static int64_t bundle_need(const struct placement *placement, uint32_t first, uint32_t member,
                           bool migrates)
{
    int64_t pages = 0;
    uint32_t group = first;
    do {
        if (placement->groups[group].member != member) {
            pages +=
                migrates ? placement_brings(placement, group) : footprint_of(placement, group, 0);
        }
        group = settings_of(placement, group)->next_in_bundle;
    } while (group != first);
    return pages;
}

/* Other VMs on a member that share a class with one of the bundle. */
struct classmates {
    int64_t apart, together;
    int64_t conflicts; /* the part of `apart` that concerns online VMs of the bundle */
};

/* Counts the online VMs on `member` that share an anti-affinity class (`apart`) or an affinity
 * class (`together`) with a VM, summed over the LUN group of `first`. */
static struct classmates classmates_on(const struct placement *placement, uint32_t first,
                                       uint32_t member)
{
    struct classmates mates = {0};
    uint32_t group = first;
    do {
        const struct group_settings *own = settings_of(placement, group);
        bool has_class = own->anti_affinity != 0 || own->affinity != 0;
        for (uint32_t i = 0; has_class && i < placement->settings->count; i++) {
            if (i != group && placement->groups[i].member == member &&
                placement->groups[i].online) {
                const struct group_settings *other = settings_of(placement, i);
                bool is_apart =
                    own->anti_affinity != 0 && other->anti_affinity == own->anti_affinity;
                mates.apart += is_apart;
                mates.conflicts += is_apart && placement->groups[group].online;
                mates.together += own->affinity != 0 && other->affinity == own->affinity;
            }
        }
        group = own->next_in_bundle;
    } while (group != first);
    return mates;
}

/* Returns a VM of the bundle that the request would migrate although it cannot, or NULL. */
static const struct group_settings *find_unmovable(const struct placement *placement,
                                                   const struct placement_request *request)
{
    uint32_t group = request->group;
    do {
        const struct group_settings *own = settings_of(placement, group);
        if (request->migrates && own->never_migrates && placement->groups[group].online) {
            return own;
        }
        group = own->next_in_bundle;
    } while (group != request->group);
    return NULL;
}

/* Returns whether the HA manager learns of the VM's obstacle on the member only by a failed start. */
static bool is_unnoticed(const struct placement *placement, const struct placement_request *request,
                         const struct group_settings *own, uint32_t member)
{
    if (!placement->settings->ha.is_on || request->migrates) {
        return false;
    }
    const bool lacks_copy = own->obstacles[member] == OBSTACLE_STORAGE && own->ha.is_replicated;
    return own->obstacles[member] == OBSTACLE_PROCESSOR ||
           (lacks_copy && request->recovers); /* H7 */
}

enum obstacle placement_obstacle(const struct placement *placement,
                                 const struct placement_request *request, uint32_t member)
{
    uint32_t group = request->group;
    if (find_unmovable(placement, request) != NULL) {
        return OBSTACLE_NO_MIGRATION;
    }

    do {
        const struct group_settings *own = settings_of(placement, group);
        uint32_t booted_on = placement->groups[group].booted_on;
        member_set compatible = own->any_generation ? placement->settings->same_maker[booted_on]
                                                    : placement->settings->compatible[booted_on];
        if (own->obstacles[member] != OBSTACLE_NONE &&
            !is_unnoticed(placement, request, own, member)) {
            return own->obstacles[member];
        }
        if (request->migrates && placement->groups[group].online && !own->any_processor &&
            (compatible >> member & 1) == 0) {
            return OBSTACLE_PROCESSOR;
        }
        group = own->next_in_bundle;
    } while (group != request->group);

    if (placement->members[member].unavailable != OBSTACLE_NONE) {
        return placement->members[member].unavailable;
    }
    if (placement->settings->strict_anti_affinity &&
        classmates_on(placement, group, member).conflicts > 0) {
        return OBSTACLE_ANTI_AFFINITY;
    }
    if (placement->settings->ha.is_on &&
        (placement_ha_rivals(placement, group) >> member & 1) != 0) {
        return OBSTACLE_RIVAL;
    }

    int64_t need = bundle_need(placement, group, member, request->migrates);
    return need > 0 && need > placement->members[member].free_pages ? OBSTACLE_MEMORY
                                                                    : OBSTACLE_NONE;
}

/* Returns a member's position in the list of P4. The positions may have gaps. */
static uint32_t position_of(const struct preferred_owners *own, uint32_t member)
{
    const uint8_t *found = memchr(own->members, (int)member, own->count);
    return found != NULL ? (uint32_t)(found - own->members) : MEMBERS_MAX + member;
}

static uint32_t preference(const struct preferred_owners *own, uint32_t member)
{
    uint32_t position = position_of(own, member);
    return position < MEMBERS_MAX ? position : MEMBERS_MAX;
}

static int64_t count_groups(const struct placement *placement, uint32_t member)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < placement->settings->count; i++) {
        count += placement->groups[i].member == member;
    }
    return count;
}

/* Computes a member's scores under P1 to P6. Lower is better, and the first difference decides. */
static void rank(const struct placement *placement, const struct placement_request *request,
                 uint32_t member, int64_t out[RANKS])
{
    const struct preferred_owners *own = placement->groups[request->group].preferred;
    struct classmates mates = classmates_on(placement, request->group, member);
    bool walks = request->walks && request->from != MEMBER_NONE;
    uint32_t last =
        request->from != MEMBER_NONE ? request->from : placement->groups[request->group].member;
    out[0] = member != request->favourite;
    out[1] = member == request->from;
    out[2] = mates.apart;
    out[3] = -mates.together;
    out[4] = walks
                 ? (position_of(own, member) + 2 * MEMBERS_MAX - position_of(own, request->from)) %
                       (2 * MEMBERS_MAX)
                 : preference(own, member);
    RT_REQUIRE(!walks || (out[4] == 0) == (member == request->from)); /* P4 */
    bool leaves_site = last != MEMBER_NONE &&
                       placement->settings->sites[member] != placement->settings->sites[last];
    out[5] = request->volume_site != 0 ? (request->volume_site >> member & 1) == 0 : leaves_site;
    out[6] = placement->settings->elsewhere >> member & 1;
    out[7] = placement->settings->place_by == PLACE_BY_FEWEST_VMS
                 ? count_groups(placement, member)
                 : -placement->members[member].free_pages;
}

static bool is_better(const int64_t a[RANKS], const int64_t b[RANKS])
{
    uint32_t i = 0;
    while (i + 1 < RANKS && a[i] == b[i]) {
        i++;
    }
    return a[i] < b[i];
}

static bool is_excluded(const struct placement_request *request, uint32_t member)
{
    return (request->excluded >> member & 1) != 0;
}

/* Returns the best candidate by P1 to P6 or by H1 to H6, or MEMBER_NONE. */
static uint32_t best_candidate(const struct placement *placement,
                               const struct placement_request *request)
{
    if (placement->settings->ha.is_on) {
        return placement_ha_choose(placement, request);
    }
    uint32_t best = MEMBER_NONE;
    int64_t ranks[RANKS], best_ranks[RANKS] = {0};
    for (uint32_t member = 0; member < placement->member_count; member++) {
        if (is_excluded(request, member) ||
            placement_obstacle(placement, request, member) != OBSTACLE_NONE) {
            continue;
        }
        rank(placement, request, member, ranks);
        if (best == MEMBER_NONE || is_better(ranks, best_ranks)) {
            RT_REQUIRE(best == MEMBER_NONE || best != request->favourite); /* P1 */
            RT_REQUIRE(best == MEMBER_NONE || member != request->from ||
                       member == request->favourite); /* P2 */
            RT_REQUIRE(best == MEMBER_NONE || member == request->favourite ||
                       best == request->from || ranks[2] <= best_ranks[2]); /* P3 */
            RT_REQUIRE(best == MEMBER_NONE ||
                       memcmp(ranks, best_ranks, sizeof ranks) != 0); /* P6 */
            best = member;
            memcpy(best_ranks, ranks, sizeof ranks);
        }
        RT_REQUIRE(member != request->favourite || best == member); /* P1 */
    }
    return best;
}

/* Returns the set of members that are cut off from the storage of any group in the bundle. */
static member_set cut_off_members(const struct placement *placement, uint32_t first)
{
    member_set members = 0;
    uint32_t group = first;
    do {
        members |= placement->groups[group].cut_off;
        group = settings_of(placement, group)->next_in_bundle;
    } while (group != first);
    return members;
}

uint32_t placement_choose(const struct placement *placement,
                          const struct placement_request *request)
{
    const uint32_t best = best_candidate(placement, request);
    if (placement->settings->ha.is_on && !request->migrates) {
        return best; /* The HA manager learns of missing storage only by a failed start. */
    }

    const uint32_t member = placement->groups[request->group].member;
    const bool may_stay = request->may_stay && member != MEMBER_NONE;
    const member_set present =
        may_stay && !RT_PLANTED(ha_flees_lost_storage) ? member_set_of(member) : 0;
    const member_set cut_off = cut_off_members(placement, request->group) & ~present;
    if (best == MEMBER_NONE || best == request->favourite || (cut_off >> best & 1) == 0) {
        return best;
    }
    struct placement_request narrowed = *request; /* P7 */
    narrowed.excluded |= cut_off;
    const uint32_t other = best_candidate(placement, &narrowed);
    return other != MEMBER_NONE ? other : best;
}

/* A summary of the members that a request allows and that share one obstacle. */
struct barred {
    uint32_t first, count;
    int64_t free_pages; /* the most free pages on any of these members */
};

/* Returns how many members `obstacle` rules out for the request, the first of them, and the most
 * free pages that one has. Excluded members do not count. */
static struct barred barred_by(const struct placement *placement,
                               const struct placement_request *request, enum obstacle obstacle)
{
    struct barred barred = {0};
    for (uint32_t member = 0; member < placement->member_count; member++) {
        int64_t free_pages = placement->members[member].free_pages;
        if (!is_excluded(request, member) &&
            placement_obstacle(placement, request, member) == obstacle) {
            barred.first = barred.count++ == 0 ? member : barred.first;
            barred.free_pages = free_pages > barred.free_pages ? free_pages : barred.free_pages;
        }
    }
    return barred;
}

/* Writes the clause that explains a member's obstacle. Returns false if an earlier member's
 * clause has counted this member already. */
static bool describe(const struct placement *placement, const struct placement_request *request,
                     uint32_t member, enum obstacle obstacle, char out[PLACEMENT_WHY_BYTES])
{
    const struct placement_member *node = &placement->members[member];
    const struct barred barred = barred_by(placement, request, obstacle);
    bool is_counted = barred.count > NAMED_MAX;
    int64_t pages = is_counted ? barred.free_pages : node->free_pages > 0 ? node->free_pages : 0;
    char size[FORMAT_SIZE_BYTES];
    format_size(size, (uint64_t)pages * RT_PAGE_BYTES, placement->settings->scale);
    if (is_counted && obstacle == OBSTACLE_MEMORY) {
        format_text(out, PLACEMENT_WHY_BYTES, "%u nodes have at most %s free", barred.count, size);
    } else if (is_counted) {
        format_text(out, PLACEMENT_WHY_BYTES, "%u nodes %s", barred.count,
                    obstacles[obstacle].of_many);
    } else if (obstacle == OBSTACLE_MEMORY) {
        format_text(out, PLACEMENT_WHY_BYTES, "%s has only %s free", node->name, size);
    } else {
        format_text(out, PLACEMENT_WHY_BYTES, "%s %s", node->name, obstacles[obstacle].text);
    }
    return !is_counted || member == barred.first;
}

void placement_explain(const struct placement *placement, const struct placement_request *request,
                       char why[PLACEMENT_WHY_BYTES])
{
    size_t length = 0;
    const struct group_settings *unmovable = find_unmovable(placement, request);
    if (unmovable != NULL) {
        format_text(why, PLACEMENT_WHY_BYTES,
                    "%s has `migration: none`; switch it off or fail it over first",
                    unmovable->name);
        return;
    }

    format_text(why, PLACEMENT_WHY_BYTES, "there is no other node");
    for (uint32_t member = 0; member < placement->member_count; member++) {
        enum obstacle obstacle = placement_obstacle(placement, request, member);
        char clause[PLACEMENT_WHY_BYTES];
        if (is_excluded(request, member) || obstacle == OBSTACLE_NONE ||
            !describe(placement, request, member, obstacle, clause)) {
            continue;
        }

        if (length + strlen(clause) + 2 + sizeof more > PLACEMENT_WHY_BYTES) {
            memcpy(why + length, more, sizeof more);
            return;
        }
        length += strlen(format_text(why + length, PLACEMENT_WHY_BYTES - length, "%s%s",
                                     length > 0 ? ", " : "", clause));
        if (request->excluded == ~member_set_of(member)) {
            format_text(why + length, PLACEMENT_WHY_BYTES - length, "; %s",
                        obstacles[obstacle].remedy);
        }
    }
}

uint32_t placement_obstacles(const struct placement *placement,
                             const struct placement_request *request)
{
    uint32_t set = 0;
    for (uint32_t member = 0; member < placement->member_count; member++) {
        if (!is_excluded(request, member)) {
            set |= 1U << placement_obstacle(placement, request, member);
        }
    }
    return set & ~(1U << OBSTACLE_NONE);
}

bool placement_lacks_memory(const struct placement *placement,
                            const struct placement_request *request)
{
    return barred_by(placement, request, OBSTACLE_MEMORY).count > 0;
}

bool placement_suits(const struct placement *placement, uint32_t group, uint32_t member)
{
    const struct preferred_owners *own = placement->groups[group].preferred;
    uint32_t present = placement->groups[group].member;
    struct classmates here = classmates_on(placement, group, present);
    struct classmates there = classmates_on(placement, group, member);
    if ((cut_off_members(placement, group) >> member & 1) != 0) {
        return false;
    }
    return there.apart <= here.apart && there.together >= here.together &&
           placement->settings->sites[member] == placement->settings->sites[present] &&
           preference(own, member) <= preference(own, present);
}

void placement_assign(struct placement *placement, uint32_t group, uint32_t member)
{
    uint32_t first = group;
    do {
        uint32_t before = placement->groups[group].member;
        if (before != MEMBER_NONE) {
            placement->members[before].free_pages += placement_holds(placement, group);
        }
        placement->groups[group].committed_pages = placement->groups[group].assigned_pages;
        if (member != MEMBER_NONE) {
            placement->members[member].free_pages -= placement_brings(placement, group);
        }
        placement->groups[group].member = member;
        placement->groups[group].was_assigned = true;
        group = settings_of(placement, group)->next_in_bundle;
    } while (group != first);
}

/* Picks victims on `plan->member` until the bundle fits, and returns whether it does. Only
 * bundles of one group are preempted, since a larger bundle may hold VMs of any priority. */
static bool make_room(const struct placement *placement, uint32_t group, struct preemption *plan)
{
    const uint32_t victims_max = ARRAY_LENGTH(plan->victims);
    int64_t missing = bundle_need(placement, group, plan->member, false) -
                      placement->members[plan->member].free_pages;
    for (uint32_t priority = 0; priority < settings_of(placement, group)->priority; priority++) {
        for (uint32_t i = 0;
             i < placement->settings->count && missing > 0 && plan->count < victims_max; i++) {
            const struct group_settings *other = settings_of(placement, i);
            if (placement->groups[i].member == plan->member && placement->groups[i].online &&
                other->priority == priority && other->next_in_bundle == i && !other->is_needed) {
                plan->victims[plan->count++] = i;
                plan->highest = other->priority;
                missing -= placement_holds(placement, i);
            }
        }
    }
    return missing <= 0;
}

bool placement_preempt(const struct placement *placement, const struct placement_request *request,
                       struct preemption *out)
{
    const member_set cut_off = cut_off_members(placement, request->group);
    bool found = false;
    for (uint32_t member = 0; member < placement->member_count; member++) {
        if ((cut_off >> member & 1) != 0) {
            continue; /* no VM is stopped for one that could not run there */
        }
        struct preemption plan = {.member = member};
        if (placement_obstacle(placement, request, member) == OBSTACLE_MEMORY &&
            make_room(placement, request->group, &plan) &&
            (!found || plan.highest < out->highest ||
             (plan.highest == out->highest && plan.count < out->count))) {
            *out = plan;
            found = true;
        }
    }
    return found;
}
