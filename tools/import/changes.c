#include "tools/import/changes.h"

#include <fnmatch.h>
#include <string.h>

#include "base/terminal.h"
#include "language/scenario_load.h"
#include "language/state_changes.h"
#include "language/yaml/yaml_flow.h"
#include "sim/basics.h"

#define NAMES_SHOWN 8U /* A line names this many parts, and counts the rest. */

static bool is_map(const struct yaml_node *node)
{
    return node != NULL && node->kind == YAML_NODE_MAPPING;
}

static const char *join(struct arena *arena, const char *path, const char *key)
{
    return arena_print(arena, "%s%s%s", path, path[0] != '\0' ? "." : "", key);
}

static const char *text_of(struct arena *arena, const struct yaml_node *node)
{
    return node != NULL ? yaml_flow_text(arena, node) : "not set";
}

static bool is_same(struct arena *arena, const struct yaml_node *a, const struct yaml_node *b)
{
    return strcmp(text_of(arena, a), text_of(arena, b)) == 0;
}

static const struct yaml_node *first_of(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *value = yaml_tree_get(map, key);
    return value != NULL ? value->first_child : NULL;
}

/* ---- the list of changes ---- */

/* The lines are printed in this order, after those about states. */
enum rank { RANK_HARDWARE, RANK_VM_LIST, RANK_VM_KEYS, RANKS };

/* The values that differ in each export without anybody changing them. */
static const struct {
    const char *pattern; /* The pattern of the value's path. */
    const char *words, *noun;
} readings[] = {
    {"vms.*.guest.load", "load", "VM"},
    {"vms.*.guest.demand.size", "memory demand", "VM"},
    {"vms.*.used-memory", "used memory", "VM"},
    {"vms.*.disks.*.used", "used space", "disk"},
    {"nodes.*.reserve", "own memory", "host"},
    {"vms.*.guest.io", "disk load", "VM"},
    {"vms.*.replica.changes", "traffic", "replica"},
    {"@(clusters.*.volumes|file-servers.*.shares).*.free?(.*)", "free space", "volume"},
    {"nodes.*.stores", "free space", "host"},
};

/* The keys whose changes list_blemishes tells, or that only follow from a state. */
#define STATE_KEYS \
    "@(exported|*.known-as|nodes.*.@(state|down-links)|clusters.*.@(witness-state|witness-on|loses-ties|redirected-by|direct-io)|" \
    "vms.+([!.]).@(state|lock|snapshots?(.existing)|replica.@(state|age|pending|job)))"

struct names {
    const char *text;
    uint32_t count;
};

struct listing {
    struct arena *arena;
    const struct yaml_node *after;
    enum rank rank; /* A pass prints the lines of this rank. The first also counts the rest. */
    uint32_t line_count;
    struct names moves;
    uint32_t drifts[ARRAY_LENGTH(readings)];
};

static void add_name(struct arena *arena, struct names *names, const char *name)
{
    if (names->count < NAMES_SHOWN) {
        names->text = names->count > 0 ? arena_print(arena, "%s, %s", names->text, name) : name;
    }
    names->count++;
}

static const char *names_text(struct arena *arena, struct names names)
{
    return names.count > NAMES_SHOWN
               ? arena_print(arena, "%s and %u more", names.text, names.count - NAMES_SHOWN)
               : names.text;
}

static void print_line(struct listing *listing, const char *line)
{
    terminal_print(stdout, "%s\n", line);
    listing->line_count++;
}

static bool matches(const char *pattern, const char *path)
{
    return fnmatch(pattern, path, FNM_EXTMATCH) == 0;
}

/* Returns whether two values differ in nothing but readings, and counts those in `drifts`. */
static bool has_only_drifted(struct arena *arena, const char *path, const struct yaml_node *before,
                             const struct yaml_node *after, uint32_t drifts[])
{
    if (is_same(arena, before, after)) {
        return true;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(readings); i++) {
        if (matches(readings[i].pattern, path)) {
            drifts[i]++;
            return true;
        }
    }
    if (before == NULL || after == NULL || before->kind != after->kind ||
        before->kind == YAML_NODE_SCALAR || before->child_count != after->child_count) {
        return false;
    }

    for (before = before->first_child, after = after->first_child; before != NULL && after != NULL;
         before = before->next, after = after->next) {
        const char *key = before->key != NULL ? before->key : "item";
        if ((after->key != NULL && strcmp(key, after->key) != 0) ||
            !has_only_drifted(arena, join(arena, path, key), before, after, drifts)) {
            return false;
        }
    }
    return true;
}

/* Returns whether a change is a move or a drift, which have one line each, and counts it there. */
static bool sum_up(struct listing *listing, const char *path, const struct yaml_node *before,
                   const struct yaml_node *after)
{
    struct arena *arena = listing->arena;
    uint32_t drifts[ARRAY_LENGTH(readings)] = {};
    const bool is_move =
        before != NULL && after != NULL &&
        (matches("vms.*.node", path) || matches("clusters.*.volumes.*.coordinator", path));
    if (!is_move && !has_only_drifted(arena, path, before, after, drifts)) {
        return false;
    }
    if (listing->rank != RANK_HARDWARE) {
        return true;
    }

    if (is_move) {
        const char *part = arena_copy(arena, path, (size_t)(strrchr(path, '.') - path));
        add_name(arena, &listing->moves,
                 arena_print(arena, "%s to %s", strrchr(part, '.') + 1, text_of(arena, after)));
    }
    for (size_t i = 0; i < ARRAY_LENGTH(readings); i++) {
        listing->drifts[i] += drifts[i];
    }
    return true;
}

static void list_map(struct listing *listing, const char *path, const struct yaml_node *before,
                     const struct yaml_node *after, uint32_t depth);

/* Lists the changes of one key, whose value may be NULL on one side. The keys at depth 0 are the
 * sections and single settings of a scenario, and those at depth 1 its parts. */
static void list_key(struct listing *listing, const char *path, const struct yaml_node *before,
                     const struct yaml_node *after, uint32_t depth)
{
    struct arena *arena = listing->arena;
    if (strcmp(path, "assumptions") == 0 || matches(STATE_KEYS, path)) {
        return;
    }
    if (depth == 0 ? is_map(before) || is_map(after) : is_map(before) && is_map(after)) {
        list_map(listing, path, before, after, depth + 1);
        return;
    }
    if (is_same(arena, before, after) || sum_up(listing, path, before, after)) {
        return;
    }

    enum rank rank = RANK_HARDWARE;
    if (matches("vms.*", path)) {
        rank = depth == 1 ? RANK_VM_LIST : RANK_VM_KEYS;
    }
    if (rank == listing->rank && depth == 1) {
        print_line(listing,
                   arena_print(arena, "%s %s", before == NULL ? "added" : "removed", path));
    } else if (rank == listing->rank) {
        print_line(listing, arena_print(arena, "changed %s: %s -> %s", path, text_of(arena, before),
                                        text_of(arena, after)));
    }
}

static void list_map(struct listing *listing, const char *path, const struct yaml_node *before,
                     const struct yaml_node *after, uint32_t depth)
{
    for (const struct yaml_node *each = is_map(before) ? before->first_child : NULL; each != NULL;
         each = each->next) {
        list_key(listing, join(listing->arena, path, each->key), each,
                 yaml_tree_get(after, each->key), depth);
    }
    for (const struct yaml_node *each = is_map(after) ? after->first_child : NULL; each != NULL;
         each = each->next) {
        if (yaml_tree_get(before, each->key) == NULL) {
            list_key(listing, join(listing->arena, path, each->key), NULL, each, depth);
        }
    }
}

static const char *scalar_of(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *value = yaml_tree_get(map, key);
    return value != NULL && value->kind == YAML_NODE_SCALAR ? value->text : "";
}

/* Returns the note of a case. Its fact ends at a semicolon, where what is simulated instead begins. */
static const char *note_of(const struct yaml_node *the_case)
{
    const char *note = scalar_of(the_case, "note");
    return strncmp(note, "that ", strlen("that ")) == 0 ? note + strlen("that ") : note;
}

/* Returns the parts of which an assumption states a fact, each between blanks. The whole is "". */
static const char *parts_with(struct arena *arena, const struct yaml_node *assumption,
                              const char *fact)
{
    const char *parts = "";
    for (const struct yaml_node *one = first_of(assumption, "cases"); one != NULL;
         one = one->next) {
        const char *note = note_of(one);
        if (strcspn(note, ";") == strlen(fact) && strncmp(note, fact, strlen(fact)) == 0) {
            parts = arena_print(arena, "%s %s ", parts, scalar_of(one, "of"));
        }
    }
    return parts;
}

/* Returns whether a scenario has a part, or the cluster or server of a name such as "hv/data". */
static bool has_part(struct arena *arena, const struct yaml_node *root, const char *name)
{
    name = arena_copy(arena, name, strcspn(name, "/"));
    for (const struct yaml_node *section = root->first_child; section != NULL;
         section = section->next) {
        if (yaml_tree_get(section, name) != NULL) {
            return true;
        }
    }
    return false;
}

/* Prints a case of one import, with those of its parts that still exist and that lack the case in the
 * other import's `assumption`. */
static void list_case(struct listing *listing, const char *word, const struct yaml_node *the_case,
                      const struct yaml_node *assumption)
{
    struct arena *arena = listing->arena;
    const char *fact = arena_copy(arena, note_of(the_case), strcspn(note_of(the_case), ";"));
    const char *known = parts_with(arena, assumption, fact);
    char *rest = arena_print(arena, "%s", scalar_of(the_case, "of"));
    if (rest[0] == '\0') {
        if (known[0] == '\0') {
            print_line(listing, arena_print(arena, "%s: %s", word, fact));
        }
        return;
    }

    struct names parts = {};
    while (rest != NULL) {
        const char *name = strsep(&rest, " ");
        if (strstr(known, arena_print(arena, " %s ", name)) == NULL &&
            has_part(arena, listing->after, name)) {
            add_name(arena, &parts, name);
        }
    }
    if (parts.count > 0) {
        print_line(listing,
                   arena_print(arena, "%s for %s: %s", word, names_text(arena, parts), fact));
    }
}

/* Prints what one import leaves out and the other does not. That is a state or setting of the real
 * cluster for which the scenario has no key, unless the export has merely not asked. */
static void list_states(struct listing *listing, const char *word, const struct yaml_node *root,
                        const struct yaml_node *other_root)
{
    const struct yaml_node *others = yaml_tree_get(other_root, "assumptions");
    for (const struct yaml_node *each = others != NULL ? first_of(root, "assumptions") : NULL;
         each != NULL && each->key != NULL; each = each->next) {
        if (yaml_tree_get(each, "left-out") == NULL || matches("unasked-*", each->key) ||
            strcmp(scalar_of(each, "affects"), "nothing") == 0) {
            continue;
        }
        for (const struct yaml_node *one = first_of(each, "cases"); one != NULL; one = one->next) {
            list_case(listing, word, one, yaml_tree_get(others, each->key));
        }
    }
}

static void list_sums(struct listing *listing)
{
    struct arena *arena = listing->arena;
    if (listing->moves.count > 0) {
        print_line(listing, arena_print(arena, "moved %s", names_text(arena, listing->moves)));
    }

    struct names drifts = {};
    for (size_t i = 0; i < ARRAY_LENGTH(readings); i++) {
        const uint32_t count = listing->drifts[i];
        if (count > 0) {
            add_name(arena, &drifts,
                     arena_print(arena, "the %s of %u %s%s", readings[i].words, count,
                                 readings[i].noun, count == 1 ? "" : "s"));
        }
    }
    if (drifts.count > 0) {
        print_line(listing, arena_print(arena, "readings have drifted: %s", drifts.text));
    }
}

static struct scenario *load(const char *text)
{
    struct diagnostics *unheard = diagnostics_new();
    struct scenario *scenario = scenario_load_text("imported", text, strlen(text), NULL, unheard);
    diagnostics_free(unheard);
    return scenario;
}

/* Prints the blemishes that are new, worse or mended. An earlier import that no longer loads counts as
 * one without any. */
static void list_blemishes(struct listing *listing, const char *earlier_text, const char *text)
{
    struct arena *arena = listing->arena;
    struct scenario *before = load(earlier_text), *after = load(text);
    struct earlier_state earlier = {0};
    if (before != NULL) {
        earlier = (struct earlier_state){state_blemishes(arena, before), before->exported};
    }
    if (after != NULL) {
        const struct state_changes changes =
            state_changes_of(arena, earlier, after, state_blemishes(arena, after));
        for (uint32_t i = 0; i < changes.count; i++) {
            print_line(listing, state_change_line(arena, changes.items[i]));
        }
    }
    scenario_free(before);
    scenario_free(after);
}

uint32_t changes_print(struct arena *arena, struct changes_side earlier, struct changes_side later)
{
    const struct yaml_node *before = earlier.root, *after = later.root;
    struct listing listing = {.arena = arena, .after = after};
    list_blemishes(&listing, earlier.text, later.text);
    list_states(&listing, "new", after, before);
    list_states(&listing, "ended", before, after);
    for (listing.rank = RANK_HARDWARE; listing.rank < RANKS; listing.rank++) {
        list_map(&listing, "", before, after, 0);
    }
    list_sums(&listing);
    return listing.line_count;
}

/* ---- corrections ---- */

/* Returns whether a correction differs from the new import in something that the import has changed.
 * Lists of equal length are compared item by item, and mappings key by key. */
static bool hides_change(struct arena *arena, const struct yaml_node *correction,
                         const struct yaml_node *before, const struct yaml_node *after)
{
    if (is_same(arena, before, after) || is_same(arena, correction, after)) {
        return false;
    }
    if (correction == NULL || before == NULL || after == NULL || after->first_child == NULL ||
        before->kind != after->kind || correction->kind != after->kind) {
        return true;
    }

    bool hides = false;
    if (is_map(after)) {
        const struct yaml_node *const imports[] = {before, after};
        for (size_t i = 0; i < 2; i++) {
            for (const struct yaml_node *at = imports[i]->first_child; at != NULL; at = at->next) {
                hides |=
                    hides_change(arena, yaml_tree_get(correction, at->key),
                                 yaml_tree_get(before, at->key), yaml_tree_get(after, at->key));
            }
        }
        return hides;
    }

    correction = correction->first_child;
    before = before->first_child;
    after = after->first_child;
    while (correction != NULL && before != NULL && after != NULL) {
        hides |= hides_change(arena, correction, before, after);
        correction = correction->next;
        before = before->next;
        after = after->next;
    }
    return hides || correction != NULL || before != NULL || after != NULL;
}

/* Reviews the correction of one key. `before` and `after` are the imported values, or NULL. */
static void review_key(struct changes_review *review, const char *path,
                       const struct yaml_node *correction, const struct yaml_node *before,
                       const struct yaml_node *after)
{
    struct arena *arena = review->arena;
    if (is_map(correction) && (is_map(after) || (after == NULL && is_map(before)))) {
        for (const struct yaml_node *each = correction->first_child; each != NULL;
             each = each->next) {
            review_key(review, join(arena, path, each->key), each, yaml_tree_get(before, each->key),
                       yaml_tree_get(after, each->key));
        }
    } else if (is_same(arena, before, after) || yaml_tree_is_null(correction)) {
        return;
    } else if (is_same(arena, correction, after)) {
        diagnostics_warning(review->diagnostics, correction->key_place,
                            "this correction is no longer needed: the inventory now agrees on %s",
                            path);
    } else if (hides_change(arena, correction, before, after)) {
        diagnostics_warning(review->diagnostics, correction->key_place,
                            "this correction hides a change of %s: %s -> %s", path,
                            text_of(arena, before), text_of(arena, after));
    }
}

void changes_review(struct changes_review *review, struct yaml_node *corrections,
                    const struct yaml_node *before, const struct yaml_node *after)
{
    /* The loader reports a wildcard that matches nothing, and repeats these warnings. */
    struct diagnostics *unheard = diagnostics_new();
    (void)diagnostics_adopt(unheard, review->diagnostics);
    (void)lost_parts_set_aside(review->arena, unheard, review->lost, after, corrections);
    diagnostics_free(unheard);

    for (const struct yaml_node *each = corrections->first_child; each != NULL && before != NULL;
         each = each->next) {
        review_key(review, each->key, each, yaml_tree_get(before, each->key),
                   yaml_tree_get(after, each->key));
    }
}

/* Adds the paths in a map of the earlier import that the new import `root` lacks. `after` is what
 * `root` has in place of that map, or NULL. */
static void find_lost_in(struct changes_review *review, const struct yaml_node *root,
                         const char *path, const struct yaml_node *before,
                         const struct yaml_node *after)
{
    for (const struct yaml_node *each = is_map(before) ? before->first_child : NULL; each != NULL;
         each = each->next) {
        const char *inner = join(review->arena, path, each->key);
        const struct yaml_node *present = yaml_tree_get(after, each->key);
        if (strcmp(inner, "assumptions") == 0) {
            continue;
        }
        if (present == NULL) {
            lost_parts_add(review->arena, &review->lost, root, inner);
        }
        find_lost_in(review, root, inner, each, present);
    }
}

void changes_find_lost(struct changes_review *review, const char *text,
                       const struct yaml_node *before, const struct yaml_node *after)
{
    /* An import of release 0.8.0 or earlier lists the lost paths in comments. */
    static const char comment[] = "\n# no longer in the inventory: ";
    while ((text = strstr(text, comment)) != NULL) {
        text += strlen(comment);
        lost_parts_add(review->arena, &review->lost, after,
                       arena_copy(review->arena, text, strcspn(text, "\r\n")));
    }

    lost_parts_add_listed(review->arena, &review->lost, after, before);
    find_lost_in(review, after, "", before, after);
}

const char *changes_set_aside(const struct changes_review *review)
{
    const char *cases = "";
    for (const struct lost_part *part = review->lost; part != NULL; part = part->next) {
        /* A path with a quote or a line break comes from an edit, and not from an import. */
        if (part->is_corrected && strpbrk(part->path, "'\n") == NULL) {
            cases = arena_print(review->arena, "      - note: '%s'\n%s", part->path, cases);
        }
    }
    if (cases[0] == '\0') {
        return "";
    }
    return arena_print(review->arena,
                       "  " LOST_PARTS_ASSUMPTION ":\n"
                       "    left-out: the corrections of what the inventory has lost\n"
                       "    affects: nothing\n    cases:\n%s",
                       cases);
}

/* ---- names that change their meaning ---- */

static bool lists(const struct yaml_node *part, const char *key, const char *name)
{
    for (const struct yaml_node *item = first_of(part, key); item != NULL; item = item->next) {
        if (item->kind == YAML_NODE_SCALAR && strcmp(item->text, name) == 0) {
            return true;
        }
    }
    return false;
}

const struct yaml_node *changes_cluster_of(const struct yaml_node *root, const char *node)
{
    const struct yaml_node *cluster = first_of(root, "clusters");
    while (cluster != NULL && (cluster->key == NULL || !lists(cluster, "nodes", node))) {
        cluster = cluster->next;
    }
    return cluster;
}

/* Returns the name of the node that stands for a part: a VM's host, or the first node on a network or
 * on the first network of a server. Returns NULL for other parts. */
static const char *node_of(const struct yaml_node *root, const char *section, const char *name)
{
    const struct yaml_node *part = yaml_tree_get(yaml_tree_get(root, section), name);
    if (part == NULL || strcmp(section, "nodes") == 0) {
        return part != NULL ? name : NULL;
    }
    if (strcmp(section, "vms") == 0) {
        const struct yaml_node *host = yaml_tree_get(part, "node");
        return host != NULL ? host->text : NULL;
    }

    const struct yaml_node *way =
        first_of(part, strcmp(section, "clients") == 0 ? "nics" : "portals");
    const char *network = strcmp(section, "networks") == 0 ? name : NULL;
    if (way != NULL) {
        network = way->text;
    }
    for (const struct yaml_node *node = first_of(root, "nodes"); node != NULL && network != NULL;
         node = node->next) {
        if (lists(node, "nics", network)) {
            return node->key;
        }
    }
    return NULL;
}

/* Returns the name of the cluster or standalone host to which a part belongs, or NULL. */
static const char *owner_of(const struct yaml_node *root, const char *section, const char *name)
{
    const char *node = node_of(root, section, name);
    const struct yaml_node *cluster = node != NULL ? changes_cluster_of(root, node) : NULL;
    return cluster != NULL ? cluster->key : node;
}

/* Returns whether a second VM has the name of the VM `name`, and so has got a number. */
static bool has_second_vm(struct arena *arena, const struct yaml_node *root, const char *name)
{
    return yaml_tree_get(yaml_tree_get(root, "vms"), arena_print(arena, "%s-2", name)) != NULL;
}

static void check_part(struct changes_review *review, const char *section,
                       const struct yaml_node *correction, const struct yaml_node *before,
                       const struct yaml_node *after)
{
    const char *name = correction->key;
    const char *from = owner_of(before, section, name);
    const char *to = owner_of(after, section, name);
    /* A VM whose name is unique has really moved. */
    const bool has_moved = strcmp(section, "vms") == 0 &&
                           !has_second_vm(review->arena, before, name) &&
                           !has_second_vm(review->arena, after, name);
    const bool gains_sites = yaml_tree_get(before, "sites") == NULL;

    if (from != NULL && to != NULL && strcmp(from, to) != 0 && !has_moved) {
        diagnostics_error(review->diagnostics, correction->key_place,
                          "this corrects a part of %s, but %s.%s would now be a part of %s", from,
                          section, name, to);
    } else if (gains_sites && strcmp(section, "sites") == 0 &&
               yaml_tree_get(yaml_tree_get(after, section), name) == NULL) {
        diagnostics_error(review->diagnostics, correction->key_place,
                          "the import would now write the sites and their lines itself");
    } else if (gains_sites && strcmp(section, "nodes") == 0 && from != NULL && to == NULL) {
        diagnostics_error(review->diagnostics, correction->key_place,
                          "the import would now have several sites, and no node %s", name);
    }
}

void changes_check_sites(struct changes_review *review, const struct yaml_node *corrections,
                         const struct yaml_node *before, const struct yaml_node *after)
{
    if (yaml_tree_get(before, "sites") == NULL && yaml_tree_get(after, "sites") == NULL) {
        return;
    }
    for (const struct yaml_node *section = corrections->first_child; section != NULL;
         section = section->next) {
        for (const struct yaml_node *part = is_map(section) ? section->first_child : NULL;
             part != NULL; part = part->next) {
            check_part(review, section->key, part, before, after);
        }
    }
}
