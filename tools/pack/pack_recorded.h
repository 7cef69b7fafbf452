/* tools/pack/pack_recorded.h - tells `orrery pack` which images and files a recorded run used. With the
 * digests in the recording, the command can notice that a file, such as a server's configuration, has
 * changed since the run. */
#ifndef ORRERY_TOOLS_PACK_RECORDED_H
#define ORRERY_TOOLS_PACK_RECORDED_H

#include "testbed/run/run_input.h"

struct pack_recorded {
    struct run_input input;     /* Its `recording` is NULL if there is none to compare with. */
    const char **image_digests; /* The digest of each image, or NULL if no guest booted it. */
};

enum pack_match { PACK_SAME, PACK_CHANGED, PACK_NOT_RECORDED };

/* Opens the recording at `path`, if there is one. The caller closes `input`. */
void pack_recorded_open(struct pack_recorded *recorded, struct arena *arena, const char *path);
/* Returns the digest with which the recorded run booted the image of this name, or NULL. */
const char *pack_recorded_image(const struct pack_recorded *recorded, const char *name);
/* Compares a file's digest with that recorded for its path. A moved file is found by its digest. */
enum pack_match pack_recorded_file(const struct pack_recorded *recorded, const char *path,
                                   uint64_t digest);
/* Returns why no run of this version can be compared with the recorded hash, or NULL if a run can. */
const char *pack_recorded_why_no_hash(const struct pack_recorded *recorded, const char *version);

#endif
