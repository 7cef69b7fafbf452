#include "tools/session/aftermath.h"

#include "checks/judge/expectations/unrest.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"

#define LOOK_NS SIM_S

/* Returns whether timeline item `index` must still be waited for. That holds for an order of the
 * session that is due later, and for an order or `when` item that is in progress and can end. */
static bool is_awaited(const struct session *session, uint32_t index)
{
    const struct scenario_item *item = &session_scenario(session)->timeline[index];
    const struct action *action = action_of(item);
    const char *how = NULL;
    if (item->of_drain || item->of_plan ||
        judge_action_end(session_judge(session), index, &how) != SIM_NEVER) {
        return false;
    }
    bool is_order = index >= session_first_order(session);
    if (judge_action_start(session_judge(session), index) == SIM_NEVER) {
        return is_order && item->trigger == SCENARIO_AT && item->at_ns > session_now(session);
    }
    return (is_order || item->trigger == SCENARIO_WHEN) &&
           (action->is_endless == NULL || !action->is_endless(item));
}

static bool find_open_item(const struct session *session, struct report_text *open)
{
    const struct scenario *scenario = session_scenario(session);
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (is_awaited(session, i)) {
            report_add(open, "%s had not ended", scenario->timeline[i].name);
            return true;
        }
    }
    return false;
}

enum session_stop aftermath_run(struct session *session, sim_time at_most, struct report_text *open)
{
    const struct scenario *scenario = session_scenario(session);
    struct unrest_wait wait = {session_now(session), session_now(session)};

    while (scenario->item_count > session_first_order(session)) {
        sim_time now = session_now(session);
        *open = (struct report_text){0};
        if (find_open_item(session, open)) {
            wait = (struct unrest_wait){now, now};
        } else if (unrest_wait_is_over(&wait, session_judge(session), now, UNREST_ALL, open)) {
            break;
        }

        if (now >= at_most) {
            return SESSION_REACHED;
        }

        const struct session_goal goal = {.at_most =
                                              at_most - now > LOOK_NS ? now + LOOK_NS : at_most};
        enum session_stop stop = session_run(session, &goal);
        if (stop != SESSION_REACHED) {
            return stop;
        }
    }

    *open = (struct report_text){0};
    return SESSION_MET;
}
