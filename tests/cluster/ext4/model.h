/* tests/cluster/ext4/model.h - a model of a file system as a list of paths, and steps that apply
 * to both the model and a real volume. */
#ifndef ORRERY_TESTS_EXT4_MODEL_H
#define ORRERY_TESTS_EXT4_MODEL_H

#include "tests/lib/ext4/volume.h"

#define MODEL_FILES      32u
#define MODEL_PATH_BYTES 1024u

struct model_file {
    char path[MODEL_PATH_BYTES];
    enum ext4_type type;
    uint64_t bytes;
    /* The number of leading bytes that hold the pattern `tag`. The rest is zero. */
    uint64_t written;
    uint32_t tag;
};
struct model {
    struct model_file files[MODEL_FILES];
    uint32_t count, tags;
};

/* The operations that a step can perform. RECOVER mounts the volume again without unmounting it
 * first. */
enum step_kind { CREATE, MKDIR, ALLOCATE, TRUNCATE, RENAME, DELETE, GROW, REMOUNT, RECOVER };
struct step {
    enum step_kind kind;
    const char *path;
    uint64_t bytes;
    const char *to;
};

/* Returns a random step. The step's paths are valid until the next call. */
struct step step_draw(const struct model *model);
/* Applies the step to the model. Returns the result that a real file system must give. */
enum rt_error step_in_model(struct model *model, const struct step *step);
/* Applies the step to the real file system, and returns the result. */
enum rt_error step_on_volume(struct volume *volume, const struct step *step);
/* After an ALLOCATE step, checks that the new blocks are zero and writes the file's pattern.
 * Does nothing after other steps. */
void step_write(struct model *model, struct volume *volume, const struct step *step);
/* Compares names, sizes and content of the model and the volume. Returns a description of the
 * first difference, or NULL if there is none. */
const char *model_difference(const struct model *model, struct volume *volume);

#endif
