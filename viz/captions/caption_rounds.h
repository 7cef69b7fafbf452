/* viz/captions/caption_rounds.h - the words beside the chart of rounds. */
#ifndef ORRERY_VIZ_CAPTIONS_CAPTION_ROUNDS_H
#define ORRERY_VIZ_CAPTIONS_CAPTION_ROUNDS_H

#include "base/report_text.h"
#include "viz/history/move_rounds.h"

/* Appends a sentence on why the migration's rounds end, and returns the instant of that. Returns
 * SIM_NEVER if they have not ended. */
sim_time caption_add_rounds_end(struct report_text *text, const struct history_move *move);
/* Appends all figures of a round, in several lines. */
void caption_add_round_figures(struct report_text *text, const struct history_move *move,
                               const struct history_round *round);

#endif
