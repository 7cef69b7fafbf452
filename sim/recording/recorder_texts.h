/* sim/recording/recorder_texts.h - what recorder_magnify does for fields, for the sizes in texts. */
#ifndef ORRERY_SIM_RECORDER_TEXTS_H
#define ORRERY_SIM_RECORDER_TEXTS_H

#include "sim/recording/recorder.h"

typedef void recorder_text_magnifier(const char *text, int64_t factor,
                                     char out[RECORD_TEXT_MAX + 1]);

/* From now on the recording and recorder_magnified have the text of this kind as `magnify` writes
 * it. Such a text is good until the next record. `factor` is that of recorder_magnify. */
void recorder_magnify_text(struct recorder *recorder, uint32_t kind, int64_t factor,
                           recorder_text_magnifier *magnify);

#endif
