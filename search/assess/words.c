#include "search/assess/words.h"

#include "base/report_text.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <inttypes.h>

#define NAMED_VMS_MAX 3U
#define MINUTE_NS     (60 * SIM_S)
#define HOUR_NS       (60 * MINUTE_NS)
#define DAY_NS        (24 * HOUR_NS)

const struct event_kind_row event_kinds[EVENT_KINDS] = {
    [EVENT_NOTHING] = {"nothing", "nothing fails"},
    [EVENT_PATCH] = {"patch", "patch night"},
    [EVENT_HOST] = {"host", "a host dies"},
    [EVENT_CUT_OFF] = {"cut-off", "a host is cut off for 45 s"},
    [EVENT_SWITCH] = {"switch", "a switch dies"},
    [EVENT_CABLE] = {"cable", "a cable is cut"},
    [EVENT_CONTROLLER] = {"controller", "a controller dies"},
    [EVENT_DRIVE] = {"drive", "a drive dies"},
    [EVENT_WITNESS] = {"witness", "a witness dies"},
    [EVENT_LINE] = {"line", "a line is cut"},
    [EVENT_ARRAY] = {"array", "an array dies"},
    [EVENT_SITE] = {"site", "a site is lost"},
    [EVENT_HALF_OF_HOSTS] = {"half-of-hosts", "half of the hosts die together"},
    [EVENT_NARROW_DRAIN] = {"narrow-drain", "a host is drained while another is paused"},
    [EVENT_BUSY_PATCH] = {"busy-patch", "patch night meets a backup"},
};

const char *const effect_names[EFFECTS] = {
    [EFFECT_STOPS_REPLICA] = "stops-replica",
    [EFFECT_RETURNS] = "returns",
    [EFFECT_UNPROTECTED] = "unprotected",
    [EFFECT_LOSES_WRITES] = "loses-writes",
    [EFFECT_STARVES] = "lacks-memory",
    [EFFECT_DISK_ERRORS] = "disk-errors",
    [EFFECT_LOSES_DATA] = "loses-data",
    [EFFECT_LOSES_DISK] = "loses-disk",
    [EFFECT_BLOCKS] = "blocks",
    [EFFECT_CUT_OFF] = "cut-off",
    [EFFECT_STOPS] = "stops",
    [EFFECT_STAYS_DOWN] = "stays-down",
};

/* ---- sums ---- */

void tally_add(const struct assessment *a, struct effect_tally *sum, const struct assess_harm *harm)
{
    if (harm->vm != SIM_NONE) {
        index_list_add_once(a->arena, &sum->vms, harm->vm);
    }
    sum->most = max_i64(sum->most, harm->amount);
}

static void add_event(const struct assessment *a, struct tally *tally,
                      const struct assess_event *event, struct harm_filter filter)
{
    uint32_t counts[EFFECTS] = {};
    EACH_HARM(harm, event) {
        if ((filter.finding == NULL || harm->finding == filter.finding) &&
            (filter.vms == NULL || index_list_has(*filter.vms, harm->vm))) {
            tally_add(a, &tally->of[harm->effect], harm);
            counts[harm->effect]++;
        }
    }
    for (enum assess_effect effect = 0; effect < EFFECTS; effect++) {
        struct effect_tally *sum = &tally->of[effect];
        sum->events += counts[effect] > 0;
        if (counts[effect] > sum->at_once) {
            sum->at_once = counts[effect];
            sum->worst = event;
        }
    }
}

struct tally tally_of(const struct assessment *a, const struct variant *variant,
                      struct harm_filter filter)
{
    struct tally tally = {};
    EACH_EVENT(event, variant) {
        if ((filter.kinds == 0 || (filter.kinds & EVENTS_OF(event->family.kind)) != 0) &&
            (filter.families == NULL || family_list_has(*filter.families, event->family))) {
            add_event(a, &tally, event, filter);
        }
    }
    return tally;
}

/* ---- words ---- */

const char *words_time(const struct assessment *a, sim_time ns)
{
    const int64_t seconds = (ns + (SIM_S / 2)) / SIM_S;
    const int64_t minutes = (ns + (MINUTE_NS / 2)) / MINUTE_NS;
    if (ns >= 2 * DAY_NS) {
        return SAY(a, "%" PRId64 " days", ns / DAY_NS);
    }
    if (ns >= 2 * HOUR_NS) {
        return SAY(a, "%" PRId64 " h %" PRId64 " min", minutes / 60, minutes % 60);
    }
    if (ns >= 10 * MINUTE_NS || (seconds > 0 && seconds % 60 == 0)) {
        return SAY(a, "%" PRId64 " min", minutes);
    }
    return seconds > 60 ? SAY(a, "%" PRId64 " min %" PRId64 " s", seconds / 60, seconds % 60)
                        : SAY(a, "%" PRId64 " s", max_i64(seconds, ns > 0 ? 1 : 0));
}

static const char *names_of(const struct assessment *a, index_list vms, const char *last_separator)
{
    const char *text = "";
    for (uint32_t i = 0; i < vms.count; i++) {
        const char *separator = i + 1 == vms.count ? last_separator : ", ";
        text = SAY(a, "%s%s%s", text, i > 0 ? separator : "",
                   a->base->scenario->vms[vms.items[i]].label.shown);
    }
    return text;
}

const char *words_vms(const struct assessment *a, index_list vms)
{
    char figure[REPORT_FIGURE_BYTES];
    return vms.count <= NAMED_VMS_MAX ? names_of(a, vms, " and ")
                                      : SAY(a, "%s VMs", report_count(vms.count, figure));
}

static const char *verb_of(const struct assessment *a, enum assess_effect effect,
                           const struct effect_tally *sum, bool is_plural)
{
    static const char *const verbs[EFFECTS][2] = {
        [EFFECT_STOPS_REPLICA] = {"is not replicated meanwhile", "are not replicated meanwhile"},
        [EFFECT_RETURNS] = {"is down for", "are down for up to"},
        [EFFECT_UNPROTECTED] = {"waits for a resynchronisation", "wait for a resynchronisation"},
        [EFFECT_LOSES_WRITES] = {"loses", "lose up to"},
        [EFFECT_STARVES] = {"runs short of memory", "run short of memory"},
        [EFFECT_DISK_ERRORS] = {"gets disk errors", "get disk errors"},
        [EFFECT_LOSES_DATA] = {"loses", "lose up to"},
        [EFFECT_LOSES_DISK] = {"starts without one of its disks", "start without some disks"},
        [EFFECT_BLOCKS] = {"blocks patch night", "block patch night"},
        [EFFECT_CUT_OFF] = {"is cut off", "are cut off"},
        [EFFECT_STOPS] = {"stops", "stop"},
        [EFFECT_STAYS_DOWN] = {"stays down", "stay down"},
    };
    const char *verb = verbs[effect][is_plural];
    if (effect == EFFECT_BLOCKS && sum->worst->family.kind != EVENT_PATCH) {
        return "cannot move";
    }
    if (effect == EFFECT_LOSES_DATA && sum->most == 0) {
        return is_plural ? "lose data" : "loses data";
    }
    if (effect == EFFECT_LOSES_DATA || effect == EFFECT_LOSES_WRITES) {
        return SAY(a, "%s %s of writes", verb, words_time(a, sum->most));
    }
    return effect == EFFECT_RETURNS ? SAY(a, "%s %s", verb, words_time(a, sum->most)) : verb;
}

const char *words_verb(const struct assessment *a, enum assess_effect effect,
                       const struct effect_tally *sum)
{
    return verb_of(a, effect, sum, sum->vms.count > 1);
}

const char *words_when(const struct assessment *a, enum assess_effect effect,
                       const struct effect_tally *sum)
{
    const enum event_kind kind = sum->worst->family.kind;
    if (kind == EVENT_NOTHING) {
        return " even without a failure";
    }
    if (kind == EVENT_PATCH) {
        return effect == EFFECT_BLOCKS && sum->vms.count > 0 ? "" : " in patch night";
    }
    if (sum->events == 1 && sum->worst->stands_for == 1) {
        return SAY(a, " if %s", sum->worst->title);
    }
    const bool is_summed =
        sum->vms.count > NAMED_VMS_MAX && sum->at_once > 0 && sum->at_once < sum->vms.count;
    return is_summed ? SAY(a, " if %s (at most %u at once)", event_kinds[kind].clause, sum->at_once)
                     : SAY(a, " if %s", event_kinds[kind].clause);
}

const char *words_clause(const struct assessment *a, enum assess_effect effect,
                         const struct effect_tally *sum)
{
    return sum->vms.count == 0
               ? "a host is left out"
               : SAY(a, "%s %s", words_vms(a, sum->vms), words_verb(a, effect, sum));
}

/* Returns the clause for events of which only one happens. */
static const char *clause_of_any(const struct assessment *a, enum assess_effect effect,
                                 const struct effect_tally *sum)
{
    /* The run ends before the replicas with long intervals have missed a cycle. */
    if (effect == EFFECT_STOPS_REPLICA) {
        return "replication stops meanwhile";
    }
    if (sum->vms.count <= sum->at_once) {
        return words_clause(a, effect, sum);
    }
    if (sum->at_once == 1) {
        return SAY(a, "%s %s",
                   sum->vms.count <= NAMED_VMS_MAX ? names_of(a, sum->vms, " or ") : "one VM",
                   verb_of(a, effect, sum, false));
    }
    return SAY(a, "up to %u VMs %s", sum->at_once, verb_of(a, effect, sum, true));
}

const char *words_tally(const struct assessment *a, const struct tally *tally, uint32_t most)
{
    const char *text = NULL;
    for (enum assess_effect effect = EFFECTS; effect-- > 0 && most > 0;) {
        if (tally->of[effect].events > 0) {
            const char *clause = clause_of_any(a, effect, &tally->of[effect]);
            text = text != NULL ? SAY(a, "%s; %s", text, clause) : clause;
            most--;
        }
    }
    return text;
}

const char *words_patch(const struct assessment *a, const struct outcome_head *head)
{
    return SAY(a, "%u of %u hosts %s patched in %s", head->patched, head->hosts,
               head->patched == 1 ? "is" : "are", words_time(a, head->took));
}
