/* report/caveats/differences.h - the known differences from Windows and Proxmox VE that can change a result. */
#ifndef ORRERY_REPORT_DIFFERENCES_H
#define ORRERY_REPORT_DIFFERENCES_H

#include "checks/judge/expectations/covers.h"
#include "report/report.h"

/* Calls `line` with a sentence for each difference that affected a node or cluster with a
 * `version` in this run. `is_proxmox` says that it affected only those of Proxmox VE. */
void differences_tell(const struct run_result *result,
                      void (*line)(void *context, bool is_proxmox, const char *text),
                      void *context);
/* Adds a caveat for each of them that could break an expectation on a real cluster. */
void differences_add_caveats(struct run_result *result, const struct covers *covers);
/* Prints all differences, as the content of docs/reference/hyper-v-differences.md. */
void differences_print(FILE *out);

#endif
