/* search/assess/commands.h - the words of the commands that remedies print. Orrery never runs them.
 *
 * Each name is one quoted word that matches only itself. What the scenario does not know, such as the
 * address of a new witness, stands in capitals. */
#ifndef ORRERY_SEARCH_ASSESS_COMMANDS_H
#define ORRERY_SEARCH_ASSESS_COMMANDS_H

#include "language/product.h"
#include "search/assess/assessment.h"

/* Returns the product of the finding's first VM, or else that of its part. */
enum product product_of(const struct assessment *a, const struct assess_finding *finding);

/* Returns the real name of a part as a word of PowerShell. */
const char *command_name(const struct assessment *a, struct scenario_part part);
/* Returns the parameters of a Hyper-V cmdlet that select the VM on its host. */
const char *command_vm(const struct assessment *a, uint32_t vm);
/* Returns a text as a word of a POSIX shell. */
const char *command_word(const struct assessment *a, const char *text);

/* A guest of Proxmox VE. Its texts are words of a shell. */
struct proxmox_guest {
    bool is_container;
    const char *sid, *id; /* Such as "vm:100" and "100". */
};
struct proxmox_guest command_guest(const struct assessment *a, uint32_t vm);

#endif
