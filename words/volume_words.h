/* words/volume_words.h - why a node has no direct access to a shared volume, or has paused a VM. */
#ifndef ORRERY_WORDS_VOLUME_WORDS_H
#define ORRERY_WORDS_VOLUME_WORDS_H

#define VOLUME_REASONS 12u

/* By the `reason` of the records `volume.access` and `volume.vm-paused`. */
extern const struct volume_reason {
    const char *present; /* for the window and the reference */
    const char *past;    /* for reports */
} volume_reasons[VOLUME_REASONS];

#endif
