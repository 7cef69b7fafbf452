/* report/service_error.h - finds the line in a service's output that tells why it failed.
 *
 *  S1. Only the output since the service's last start counts.
 *  S2. Among the lines of the last second before its end, the gravest wins; then one that tells of
 *      damage; then the latest. Without such a line, the latest earlier error is taken. */
#ifndef ORRERY_REPORT_SERVICE_ERROR_H
#define ORRERY_REPORT_SERVICE_ERROR_H

#include "base/report_text.h"
#include "checks/judge/judge_services.h"
#include "records/log_lines.h"

struct service_error {
    enum log_gravity gravity; /* Below LOG_COMPLAINT if the service has written no error. */
    bool is_final;            /* The line is from the last second before the service's end. */
    sim_time at;
    char message[LOG_LINE_BYTES];
};

/* Returns the latest end of the service up to `until` that no fault ordered, or NULL. */
const struct judge_happening *service_last_end(const struct judge *judge, uint32_t vm,
                                               uint32_t service, sim_time until);
/* Returns the error before this end of a service. */
struct service_error service_error_before(const struct judge_happening *end);
/* Returns the latest error, up to `until`, of a service that was running then. */
struct service_error service_error_until(const struct judge *judge, uint32_t vm, uint32_t service,
                                         sim_time until);
/* Appends the message in quotation marks, shortened if it is long. */
void service_error_add_quoted(struct report_text *text, const char *message);

#endif
