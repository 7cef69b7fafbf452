/* language/vms/scenario_replay.h - the trace of page writes that a guest replays.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_REPLAY_H
#define ORRERY_LANGUAGE_SCENARIO_REPLAY_H

#include "language/scenario.h"
#include "language/vms/scenario_vms.h"

/* What a guest replays, by `trace` or by `like`. */
struct scenario_replay {
    /* The value of `trace`, or "like: NAME". Recordings use it as the name of the input. */
    const char *file;
    enum scenario_like like; /* SCENARIO_LIKE_NONE: `file` is relative to the scenario */
    int64_t speed_ppb, start_ns, offset_bytes;
    int64_t copies; /* The number of copies of the trace, side by side from `offset_bytes` on. */
    enum scenario_page_class page_class;
};
/* Describes the trace that the guest replays. Returns false if the guest replays none. */
bool scenario_guest_replay(const struct scenario_guest *guest, struct scenario_replay *out);
/* Writes the path of the trace file to `out` (PATH_MAX). Returns false if the path is too long,
 * or a shipped trace is missing. */
SIM_CHECKED bool scenario_replay_path(const struct scenario *scenario,
                                      const struct scenario_replay *replay, char *out,
                                      size_t capacity);

#endif
