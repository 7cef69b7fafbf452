/* checks/checks_plug.h - what the judge and the verdict ask of real software. The rules of
 * language/language_plug.h apply. */
#ifndef ORRERY_CHECKS_CHECKS_PLUG_H
#define ORRERY_CHECKS_CHECKS_PLUG_H

#include "rt/reason.h"
#include "sim/types.h"

struct cover;
struct judge;
struct lack_interval;
struct lack_record;
struct lack_state;
struct missing_value;
struct outage;
struct property_row;
struct report_text;
struct run_evidence;
struct uncovered;
struct verdict_list;

/* What guests have reported of one of the scenario's `resources`. */
struct resource_state {
    bool was_held, is_held;
    bool has_overdue_copy;
    bool has_migrated; /* The members below describe its last migration. */
    sim_time began_at, paused_at, ended_at;
    enum order_outcome outcome;
};

struct checks_plug {
    /* ---- facts ---- */
    struct resource_state (*resource)(const struct judge *judge, uint32_t resource);
    /* Returns the status with which an item's command has exited, or 0. */
    int64_t (*exit_status)(const struct judge *judge, uint32_t item);
    /* Returns whether the item is a workload whose changes had no success when it ended. */
    bool (*is_workload_silent)(const struct judge *judge, uint32_t item);
    /* Returns whether the item is a workload that had a change acknowledged in this period. */
    bool (*has_acknowledged)(const struct judge *judge, uint32_t item, sim_time from,
                             sim_time until);

    /* ---- the record of service: servers/services/services.h ---- */
    struct lack_state (*services_state)(const struct judge *judge, uint32_t vm);
    void (*add_lacks)(struct lack_record *record, const struct judge *judge);
    void (*find_causes)(struct lack_record *record, const struct judge *judge);
    bool (*has_returned_quickly)(const struct judge *judge, const struct lack_interval *lack,
                                 sim_time from);
    /* Returns whether a reset or a fence agent has left the VM off. */
    bool (*is_left_fenced)(const struct judge *judge, const struct outage *outage);
    /* Returns whether a VM that a reset or a fence agent has stopped will boot by itself. */
    bool (*is_rebooting)(const struct judge *judge, uint32_t vm);

    /* ---- results: servers/services/service_results.h ---- */
    void (*add_results)(struct verdict_list *list, const struct run_evidence *run);
    void (*add_health)(struct verdict_list *list, const struct run_evidence *run);
    void (*add_suite)(struct verdict_list *list, const struct run_evidence *run, uint32_t item);
    void (*add_workload)(struct verdict_list *list, const struct run_evidence *run, uint32_t item);
    /* Explains a value that a workload lacks because it tests another kind of data. Returns whether that is so. */
    bool (*explain_missing)(struct missing_value *out, const struct judge *judge, uint32_t item,
                            const struct property_row *property);

    /* ---- caveats: servers/workloads/workload_limits.h ---- */
    void (*add_caveats)(struct verdict_list *list, const struct uncovered *uncovered);
    const char *(*describe_miss)(struct report_text *clause, const struct uncovered *uncovered);
    bool (*has_ended_in_outage)(const struct uncovered *uncovered, const struct cover *limit);
    bool (*limits_are_missed_by)(const struct run_evidence *run, uint32_t item);
};

const struct checks_plug *checks_plug(void);

#endif
