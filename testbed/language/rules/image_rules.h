/* testbed/language/rules/image_rules.h - images, the guests that have one, and what names their services. */
#ifndef ORRERY_TESTBED_IMAGE_RULES_H
#define ORRERY_TESTBED_IMAGE_RULES_H

#include "testbed/language/scenario_images.h"

/* Before all other rules: makes PCs of the guests that have an image. */
void image_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* The key `vm` of an action has to name a guest with an image. */
void image_rules_check_vm(const struct scenario *scenario, const struct yaml_node *source,
                          uint32_t vm, struct diagnostics *diagnostics);
/* The command under `key`, if there is one, is neither empty nor too long. */
void image_rules_check_command(const struct yaml_node *source, const char *key,
                               struct diagnostics *diagnostics);
/* Of a fault that strikes services, or a PC's processors. */
void image_rules_check_fault(const struct scenario *scenario, const struct scenario_fault *fault,
                             struct diagnostics *diagnostics);

#endif
