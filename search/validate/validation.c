/* search/validate/validation.c - the table of checks, and their results. */
#include "language/scale/scale.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/checks.h"

#include "checks/verdict/assumption_caveats.h"
#include "checks/verdict/caveat.h"
#include "search/validate/since.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* The precondition of a check. */
enum precondition {
    NEEDS_NOTHING,
    NEEDS_HOSTS,
    NEEDS_PEERS,
    NEEDS_STORAGE,
    NEEDS_LUNS,
    NEEDS_CLUSTER,
    NEEDS_A_QUORUM,
    NEEDS_VMS,
    NEEDS_REPLICAS /* The check is omitted if the file has no replicas. */
};

struct check_row {
    const char *name;
    void (*run)(struct validator *v);
    enum precondition precondition;
    const char *summary; /* The default summary, which a check may replace with its figures. */
};

/* The first FILE_CHECK_COUNT rows check the whole file; the other rows run once for each
 * cluster. */
#define FILE_CHECK_COUNT 8u
static const struct check_row checks[] = {
    {"setup.steps", check_steps, NEEDS_NOTHING, "set up hosts, storage, cluster and VMs in turn"},
    {"state.today", check_state, NEEDS_NOTHING, "looked for parts that are faulty today"},
    {"setup.order", check_order, NEEDS_HOSTS, "looked for steps that came too early"},
    {"inventory.unused", check_unused_networks, NEEDS_HOSTS,
     "looked for networks that nobody uses"},
    {"replica.memory", check_replica_memory, NEEDS_REPLICAS, "placed all replicas at their sites"},
    {"replica.space", check_replica_space, NEEDS_REPLICAS,
     "added up disks, changes and recovery points"},
    {"replica.line", check_replica_line, NEEDS_REPLICAS,
     "compared the changes with what carries them"},
    {"replica.plan", check_recovery_plans, NEEDS_REPLICAS,
     "followed the groups of each recovery plan"},
    {"failures.single", check_single_failures, NEEDS_HOSTS, "let each part fail and come back"},
    {"inventory.nics", check_nics, NEEDS_HOSTS, "compared the NICs of the nodes"},
    {"network.reach", check_reachability, NEEDS_PEERS, ""},
    {"network.mtu", check_mtu, NEEDS_HOSTS, "sent full-size frames to all nodes and portals"},
    {"network.heartbeats", check_formation, NEEDS_CLUSTER, "formed the cluster"},
    {"network.redundancy", check_redundancy, NEEDS_A_QUORUM, "took each network down in turn"},
    {"network.switches", check_switches, NEEDS_A_QUORUM, "looked at what hangs on each switch"},
    {"network.choice", check_network_choice, NEEDS_CLUSTER,
     "compared the networks that the cluster prefers"},
    {"network.migration", check_migration, NEEDS_A_QUORUM,
     "tried to live-migrate a test VM from each node"},
    {"storage.disks", check_disks, NEEDS_STORAGE, "logged in to each LUN from each node"},
    {"storage.latency", check_latency, NEEDS_LUNS, ""},
    {"storage.reservations", check_reservations, NEEDS_LUNS,
     "reserved, preempted, and cut the array's power"},
    {"storage.arbitration", check_arbitration, NEEDS_LUNS, "let all nodes compete for each LUN"},
    {"storage.failover", check_disk_failover, NEEDS_LUNS,
     "crashed each LUN's owner and read its data"},
    {"storage.multipath", check_multipath, NEEDS_LUNS, "failed each path and each controller"},
    {"storage.volumes", check_volumes, NEEDS_A_QUORUM, "mounted each shared volume"},
    {"storage.pool", check_pool, NEEDS_A_QUORUM, ""},
    {"storage.shares", check_shares, NEEDS_A_QUORUM,
     "failed each path and controller of file servers"},
    {"system.processors", check_processors, NEEDS_A_QUORUM,
     "migrated between all kinds of processors"},
    {"system.clocks", check_clocks, NEEDS_HOSTS, "compared the clocks over 100 s"},
    {"system.quorum", check_quorum, NEEDS_A_QUORUM, "crashed each node, and the witness if any"},
    {"system.witness", check_witness, NEEDS_CLUSTER, "looked at what the witness fails with"},
    {"system.sites", check_sites, NEEDS_A_QUORUM, "took each site and each line down in turn"},
    {"system.placement", check_placement, NEEDS_VMS, "matched each VM with each node"},
    {"system.spare-memory", check_spare_memory, NEEDS_VMS, "crashed each node that runs VMs"},
};
#define CHECK_COUNT ARRAY_LENGTH(checks)

/* ---- words ---- */

const char *time_words(struct validator *v, sim_time ns)
{
    char figure[REPORT_FIGURE_BYTES];
    return WORDS(v, "%s", report_time(ns, figure));
}

const char *size_words(struct validator *v, int64_t bytes)
{
    char figure[REPORT_FIGURE_BYTES];
    return WORDS(v, "%s", report_size((uint64_t)bytes, figure));
}

const char *member_name(const struct validator *v, uint32_t member)
{
    return scenario_part_name(v->written, v->nodes.items[member]);
}

const char *member_names(struct validator *v, member_set set)
{
    struct report_text text = {0};
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (member_set_has(set, i)) {
            const char *separator = set >> i > 1 ? ", " : " and ";
            report_add(&text, "%s%s", text.length > 0 ? separator : "", member_name(v, i));
        }
    }
    return WORDS(v, "%s", set != 0 ? text.bytes : "no node");
}

/* ---- results ---- */

struct finding *add_finding(struct validator *v, enum check_result result, const char *part,
                            const char *problem, const char *remedy)
{
    struct arena *arena = &v->validation->arena;
    struct finding **at = &v->check->findings;
    if (is_interrupted(v)) {
        return arena_alloc(arena, sizeof **at);
    }
    while (*at != NULL && ((*at)->result != result || strcmp((*at)->problem, problem) != 0 ||
                           strcmp((*at)->remedy, remedy) != 0)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = arena_alloc(arena, sizeof **at);
        **at = (struct finding){.result = result, .problem = problem, .remedy = remedy};
    }
    struct finding_part **last = &(*at)->parts;
    while (part != NULL && *last != NULL && strcmp((*last)->name, part) != 0) {
        last = &(*last)->next;
    }
    if (part != NULL && *last == NULL) {
        *last = arena_alloc(arena, sizeof **last);
        (*last)->name = WORDS(v, "%s", part);
    }
    if (result > v->check->result) {
        v->check->result = result;
    }
    return *at;
}

void add_worst_finding(struct validator *v, enum check_result result, const char *part,
                       int64_t size, const char *problem, const char *remedy)
{
    struct finding *similar = v->check->findings;
    while (similar != NULL && (similar->result != result || strcmp(similar->remedy, remedy) != 0)) {
        similar = similar->next;
    }
    similar = add_finding(v, result, part, similar != NULL ? similar->problem : problem, remedy);
    if (size > similar->size) {
        similar->size = size;
        similar->problem = problem;
    }
}

void add_headroom(struct validator *v, struct headroom found)
{
    struct headroom **at = &v->validation->headrooms;
    if (is_interrupted(v)) {
        return;
    }
    while (*at != NULL && ((*at)->kind <= found.kind || (*at)->kind <= HEADROOM_MEMORY)) {
        at = &(*at)->next;
    }
    struct headroom *headroom = arena_alloc(&v->validation->arena, sizeof *headroom);
    *headroom = found;
    headroom->next = *at;
    headroom->part = WORDS(v, "%s", found.part);
    headroom->sentence = WORDS(v, "%s.", found.sentence);
    *at = headroom;
}

void check_skip(struct validator *v, const char *why)
{
    if (v->check->findings == NULL) {
        v->check->result = CHECK_SKIPPED;
        v->check->summary = why;
    }
}

struct report_table *listing_table(struct validator *v, const char *const *headings)
{
    char alignment[REPORT_TABLE_COLUMNS] = "";
    for (size_t i = 0; headings[i] != NULL; i++) {
        alignment[i] = 'l';
    }
    struct report_table *table = report_table_new(WORDS(v, "%s", alignment));
    for (size_t i = 0; headings[i] != NULL; i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    return table;
}

struct report_table *add_listing(struct validator *v, const char *name, const char *const *headings)
{
    struct report_table *table = listing_table(v, headings);
    struct listing **at = &v->validation->listings;
    while (*at != NULL) {
        at = &(*at)->next;
    }
    *at = arena_alloc(&v->validation->arena, sizeof **at);
    **at = (struct listing){.name = name, .cluster = v->check->cluster, .table = table};
    return table;
}

/* ---- running the checks ---- */

static bool has_open_lun(const struct validator *v)
{
    for (uint32_t i = 0; i < v->scenario->lun_count; i++) {
        if (v->lun_members[i] != 0) {
            return true;
        }
    }
    return false;
}

static bool has_vm(const struct validator *v)
{
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        if (v->scenario->vms[i].cluster == v->cluster) {
            return true;
        }
    }
    return false;
}

static bool has_replica(const struct scenario *written)
{
    for (uint32_t i = 0; i < written->vm_count; i++) {
        if (written->vms[i].replica.second.to != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns why the precondition is not met, or NULL if it is met. */
static const char *unmet_precondition(const struct validator *v, enum precondition precondition)
{
    static const enum setup_step steps[] = {[NEEDS_STORAGE] = STEP_STORAGE,
                                            [NEEDS_LUNS] = STEP_STORAGE,
                                            [NEEDS_CLUSTER] = STEP_CLUSTER,
                                            [NEEDS_A_QUORUM] = STEP_CLUSTER,
                                            [NEEDS_VMS] = STEP_VMS};
    if (precondition == NEEDS_REPLICAS) {
        if (v->replicated != NULL) {
            return NULL;
        }
        return has_replica(v->written) ? "the set-up did not get this far" : "no VM has a replica";
    }
    if (precondition != NEEDS_NOTHING && v->failed_step <= steps[precondition]) {
        return "the set-up did not get this far";
    }
    if (precondition == NEEDS_PEERS && v->nodes.count < 2) {
        return "there is only one node";
    }
    if (precondition == NEEDS_LUNS && !has_open_lun(v)) {
        return "there is no LUN to test";
    }
    if (precondition >= NEEDS_A_QUORUM && !v->has_formed) {
        return "the cluster did not form completely";
    }
    return precondition == NEEDS_VMS && !has_vm(v) ? "the cluster has no VMs" : NULL;
}

/* Returns whether `only` names the check or its group. */
static bool is_named(const char *check, const char *only)
{
    size_t length = strlen(only);
    return strncmp(check, only, length) == 0 && (check[length] == 0 || check[length] == '.');
}

/* Returns the set of preconditions of the checks that `only` names, or 0 if it names no check. */
static uint32_t selected_preconditions(const char *only)
{
    uint32_t preconditions = 0;
    for (size_t i = 0; i < CHECK_COUNT; i++) {
        if (is_named(checks[i].name, only)) {
            preconditions |= 1U << checks[i].precondition;
        }
    }
    return preconditions;
}

static bool has_precondition(uint32_t set, enum precondition precondition)
{
    return (set >> precondition & 1U) != 0;
}

/* Returns whether `only` selects the check, or a check that depends on its results. */
static bool is_selected(const struct check_row *row, const char *only)
{
    if (only == NULL || row->run == check_steps || is_named(row->name, only)) {
        return true;
    }
    uint32_t preconditions = selected_preconditions(only);
    if (row->run == check_disks || row->run == check_formation) {
        return has_precondition(preconditions, NEEDS_VMS) ||
               has_precondition(preconditions,
                                row->run == check_disks ? NEEDS_LUNS : NEEDS_A_QUORUM);
    }
    return has_precondition(preconditions, NEEDS_VMS) &&
           (row->run == check_quorum || row->run == check_placement);
}

void show_progress(const struct validator *v)
{
    if (v->on_progress != NULL) {
        v->on_progress(v->progress_context, &v->progress);
    }
}

/* Returns whether the check runs without the file's other clusters, which would only slow its
 * trials down. */
static bool runs_isolated(const struct check_row *row)
{
    return row->run == check_redundancy || row->run == check_migration ||
           row->run == check_quorum || row->run == check_volumes || row->run == check_placement ||
           row->run == check_spare_memory;
}

/* Calls the check's function, without the file's other clusters if both the check and the cluster
 * allow that. */
static void run_trials(struct validator *v, const struct check_row *row)
{
    struct validator isolated;
    v->sees_state = row->run == check_single_failures || row->run == check_quorum ||
                    row->run == check_spare_memory;
    if (runs_isolated(row) && setup_isolate_cluster(v, &isolated)) {
        row->run(&isolated);
        setup_close_isolated(v, &isolated);
    } else {
        row->run(v);
    }
}

/* Marks a check as interrupted (V5). Only the check of single failures keeps its summary, which
 * says how far it got. */
static void mark_interrupted(struct validation *validation, struct check *check)
{
    const bool has_rows = check == validation->failures.check && validation->failures.table != NULL;
    validation->was_interrupted = true;
    check->result = check->result == CHECK_FAIL ? CHECK_FAIL : CHECK_UNKNOWN;
    check->summary = has_rows ? arena_print(&validation->arena, "interrupted: %s", check->summary)
                              : "interrupted";
}

/* Returns false for a check of state, replicas, a witness, shares or a pool if there are none to check. */
static bool is_applicable(const struct validator *v, const struct check_row *row)
{
    if (row->run == check_recovery_plans) {
        return has_recovery_plan(v->written);
    }
    if (row->precondition == NEEDS_REPLICAS) {
        return has_replica(v->written);
    }
    if (row->run == check_state) {
        return state_is_checked(v);
    }
    if (row->run == check_witness) {
        return has_known_disk_witness(v);
    }
    if (row->run == check_shares) {
        return uses_shares(v);
    }
    return row->run != check_pool || uses_pool(v);
}

/* Runs a check and adds its result to the validation, or marks it as skipped if a precondition is
 * unmet. Omits a check that is not selected, or that neither applies nor was asked for. */
static void run_check(struct validator *v, const struct check_row *row, const char *cluster)
{
    v->progress.step++;
    if (!is_selected(row, v->only) || (!is_applicable(v, row) && v->only == NULL)) {
        return;
    }

    struct validation *validation = v->validation;
    struct check *check = arena_alloc(&validation->arena, sizeof *check);
    *check = (struct check){
        .name = row->name, .cluster = cluster, .result = CHECK_PASS, .summary = row->summary};
    if (v->check != NULL) {
        v->check->next = check;
    } else {
        validation->checks = check;
    }
    v->check = check;

    const char *why = is_interrupted(v) ? "" : unmet_precondition(v, row->precondition);
    if (why != NULL) {
        check_skip(v, why);
    } else {
        v->progress.check = row->name;
        v->progress.cluster = cluster;
        v->progress.trial = v->progress.trial_count = 0;
        v->progress.is_finding_headroom = false;
        show_progress(v);
        run_trials(v, row);
    }

    if (is_interrupted(v)) {
        mark_interrupted(validation, check);
    }
    if (check->result > validation->result) {
        validation->result = check->result;
    }
}

/* Makes cluster `index` the one under test, and runs the checks of a cluster on it. Does nothing if
 * it has no nodes or too many. */
static void check_cluster(struct validator *v, uint32_t index)
{
    const struct scenario_cluster *cluster = &v->written->clusters[index];
    const char *name = WORDS(v, "%s", cluster->name);
    struct arena *arena = &v->validation->arena;
    if (cluster->nodes.count == 0 || cluster->nodes.count > MEMBERS_MAX) {
        return; /* The check setup.steps has reported this error. */
    }
    v->cluster = index;
    v->nodes = cluster->nodes;
    v->is_proposed = v->proposed_nodes != NULL && strcmp(name, PROPOSED_CLUSTER) == 0;
    v->has_formed = false;
    v->critical_members = 0;
    v->lun_members = arena_alloc(arena, v->scenario->lun_count * sizeof *v->lun_members);
    v->vm_members = arena_alloc(arena, v->scenario->vm_count * sizeof *v->vm_members);
    for (size_t i = FILE_CHECK_COUNT; i < CHECK_COUNT; i++) {
        run_check(v, &checks[i], name);
    }
}

/* Appends the result of a check that applies. Its reason is its worst finding. */
static void add_result(struct validation *validation, const struct check *check)
{
    struct verdict_result result = {.kind = VERDICT_CHECKUP,
                                    .state = VERDICT_HELD,
                                    .is_required = true,
                                    .is_evidence = true,
                                    .seen = check->result != CHECK_UNKNOWN};
    struct report_text name = {0}, reason = {0};
    if (check->result == CHECK_FAIL) {
        result.state = VERDICT_FAILED;
    } else if (check->result == CHECK_UNKNOWN) {
        result.state = VERDICT_NOT_JUDGED;
    }
    report_add(&name, "%s%s%s", check->name, check->cluster != NULL ? " of " : "",
               check->cluster != NULL ? check->cluster : "");
    for (const struct finding *each = check->findings; each != NULL; each = each->next) {
        if (each->result == check->result && reason.length == 0) {
            finding_add_sentence(&reason, each);
        }
    }
    if (reason.length == 0 && result.state != VERDICT_HELD) {
        report_add(&reason, "%s", check->summary);
    }
    verdict_add(&validation->results, result, name.bytes, reason.bytes);
}

/* Keeps the validation from passing if all checks that `only` names were skipped (V3). The checks
 * that they depend on are no answer to the user's question. */
static void require_selected(struct validator *v)
{
    struct validation *validation = v->validation;
    const char *why = "there is no cluster to test";
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        if (is_named(check->name, v->only)) {
            if (check->result != CHECK_SKIPPED) {
                return;
            }
            why = check->summary;
        }
    }

    const struct verdict_result result = {
        .kind = VERDICT_CHECKUP, .state = VERDICT_NOT_JUDGED, .is_required = true};
    verdict_add(&validation->results, result, v->only, why);
    if (validation->result < CHECK_UNKNOWN) {
        validation->result = CHECK_UNKNOWN;
        validation->nothing_checked = WORDS(v, "Nothing of '%s' was checked: %s.", v->only, why);
    }
}

static void add_cell_caveat(struct validator *v, const struct validation_options *options)
{
    const struct yaml_vary *vary = &v->file.tree.vary;
    const uint32_t count = options->chosen_cells > 0 ? options->chosen_cells : vary->cell_count;
    if (count < 2) {
        return;
    }

    struct report_text clause = {0};
    report_add(&clause, "only the first of %u cells was tested (--cell", count);
    for (uint32_t i = 0; i < vary->name_count; i++) {
        report_add(&clause, "%s%s=%s", i > 0 ? "," : " ", vary->names[i].name,
                   yaml_vary_value(vary, options->cell, i)->label);
    }
    report_add(&clause, ")");
    caveat_add(&v->validation->caveats, CAVEAT_OTHER_CELLS, "", clause.bytes);
}

/* Gives the validation its results: those of the checks, and then the caveats. */
static void conclude(struct validator *v, const struct validation_options *options)
{
    struct validation *validation = v->validation;
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        if (check->result != CHECK_SKIPPED) {
            add_result(validation, check);
        }
    }
    if (v->only != NULL) {
        require_selected(v);
    }

    add_cell_caveat(v, options);
    if (v->whole != NULL) {
        assumption_caveats_add(&validation->caveats, v->whole, NULL);
    }
    caveats_weigh(&validation->caveats, v->written, false);
    for (uint32_t i = 0; i < validation->caveats.count; i++) {
        struct verdict_result *caveat = &validation->caveats.items[i];
        caveat->is_required = false; /* The key `strict` is about runs and searches. */
        verdict_add(&validation->results, *caveat, caveat->name, caveat->reason);
    }
}

struct validation *validation_run(const struct validation_options *options, FILE *errors)
{
    if (options->only != NULL && selected_preconditions(options->only) == 0) {
        (void)fputs("orrery: there is no such check; name one of these, or its group:\n", errors);
        for (size_t i = 0; i < CHECK_COUNT; i++) {
            (void)fprintf(errors, "  %s\n", checks[i].name);
        }
        return NULL;
    }

    volatile sig_atomic_t local_signal = 0;
    struct validator v = {.only = options->only,
                          .jobs = options->jobs,
                          .signal = options->signal != NULL ? options->signal : &local_signal,
                          .on_progress = options->on_progress,
                          .progress_context = options->progress_context,
                          .validation = checked_calloc(1, sizeof *v.validation)};
    arena_init(&v.validation->arena);
    v.validation->file = WORDS(&v, "%s", options->file);
    if (!setup_open(&v, options, errors)) {
        setup_close(&v);
        validation_free(v.validation);
        return NULL;
    }

    v.progress.vm_count = v.written->vm_count;
    v.progress.step_count =
        FILE_CHECK_COUNT + v.written->cluster_count * (uint32_t)(CHECK_COUNT - FILE_CHECK_COUNT);
    v.validation->scale = scale_of(v.written);
    state_survey(&v);
    if (has_replica(v.written)) {
        setup_load_replicas(&v);
    }

    for (size_t i = 0; i < FILE_CHECK_COUNT; i++) {
        run_check(&v, &checks[i], NULL);
    }
    for (uint32_t i = 0; v.scenario != NULL && i < v.written->cluster_count; i++) {
        check_cluster(&v, i);
    }

    report_critical_parts(&v);
    conclude(&v, options);
    v.validation->state = since_state_json(&v);
    if (options->since != NULL) {
        since_compare(&v, options->since);
    }
    setup_close(&v);
    return v.validation;
}

void validation_free(struct validation *validation)
{
    for (struct listing *listing = validation->listings; listing != NULL; listing = listing->next) {
        report_table_free(listing->table);
    }
    if (validation->failures.short_table != NULL) {
        report_table_free(validation->failures.short_table);
    }
    json_decref(validation->state);
    verdict_list_close(&validation->results);
    verdict_list_close(&validation->caveats);
    arena_close(&validation->arena);
    free(validation);
}
