/* report/caveats/report_differences.h - tells the known differences from Windows and Proxmox VE that a
 * run has met. */
#ifndef ORRERY_REPORT_DIFFERENCES_H
#define ORRERY_REPORT_DIFFERENCES_H

#include "report/report.h"

/* Calls `line` with a sentence for each of them. `is_proxmox` says that it affected only nodes of
 * Proxmox VE. */
void differences_tell(const struct run_result *result,
                      void (*line)(void *context, bool is_proxmox, const char *text),
                      void *context);

#endif
