#include "search/validate/since.h"

#include "base/json_output.h"
#include "language/hosts/scenario_machines.h"
#include "language/state_changes.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

#define NAMES_MAX 8U

struct comparison {
    struct validator *v;
    const json_t *earlier;
    struct names lines[STATE_CHANGE_KINDS];
    uint32_t unchanged_count;
};

bool since_is_validation(const json_t *document)
{
    return json_is_array(json_object_get(document, "checks")) &&
           json_integer_value(json_object_get(document, "schema")) == 1;
}

static json_t *blemish_json(const struct blemish *blemish)
{
    return json_pack("{ss so so sI so so so so}", "kind", state_kind_word(blemish->kind), "part",
                     json_output_text(blemish->part_name), "key", json_output_text(blemish->key),
                     "figure", (json_int_t)blemish->figure, "brief",
                     json_output_text(blemish->brief), "mended", json_output_text(blemish->mended),
                     "override", json_output_text(blemish->override), "command",
                     blemish->command != NULL ? json_output_text(blemish->command) : json_null());
}

json_t *since_state_json(const struct validator *v)
{
    const struct scenario *scenario = v->whole;
    if (scenario == NULL) {
        return json_null();
    }
    json_t *blemishes = json_array(), *hosts = json_object(), *vms = json_object();
    for (uint32_t i = 0; i < v->validation->blemishes.count; i++) {
        json_array_append_new(blemishes, blemish_json(&v->validation->blemishes.items[i]));
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        json_object_set_new(hosts, scenario->nodes[i].name, json_true());
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        json_object_set_new(vms, scenario->vms[i].name,
                            json_output_text(scenario->nodes[scenario->vms[i].node].name));
    }
    return json_pack("{ss? so so so}", "exported", scenario->exported, "blemishes", blemishes,
                     "hosts", hosts, "vms", vms);
}

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static void add_line(struct comparison *c, enum state_change_kind kind, const char *text)
{
    struct validation *validation = c->v->validation;
    names_add(validation, &c->lines[kind],
              state_change_line(&validation->arena, (struct state_change){kind, text}));
}

/* ---- blemishes ---- */

static void compare_blemishes(struct comparison *c)
{
    struct arena *arena = &c->v->validation->arena;
    const json_t *state = json_object_get(c->earlier, "state");
    const json_t *list = json_object_get(state, "blemishes");
    struct earlier_state earlier = {
        .blemishes = {arena_alloc(arena, (json_array_size(list) + 1) * sizeof(struct blemish)), 0},
        .exported = json_string_value(json_object_get(state, "exported"))};
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *each = json_array_get(list, i);
        const int64_t figure = json_integer_value(json_object_get(each, "figure"));
        earlier.blemishes.items[earlier.blemishes.count++] =
            (struct blemish){.part_name = text_of(each, "part"),
                             .key = text_of(each, "key"),
                             .figure = figure > 0 ? figure : 0,
                             .brief = text_of(each, "brief"),
                             .mended = text_of(each, "mended")};
    }

    const struct state_changes changes =
        state_changes_of(arena, earlier, c->v->whole, c->v->validation->blemishes);
    for (uint32_t i = 0; i < changes.count; i++) {
        add_line(c, changes.items[i].kind, changes.items[i].text);
    }
    c->unchanged_count += changes.unchanged_count;
}

/* ---- other findings ---- */

/* Returns the findings that a check had in the earlier validation, or NULL if it did not run. */
static const json_t *earlier_findings(const struct comparison *c, const struct check *check)
{
    const json_t *checks = json_object_get(c->earlier, "checks");
    for (size_t i = 0; i < json_array_size(checks); i++) {
        const json_t *each = json_array_get(checks, i);
        if (strcmp(text_of(each, "name"), check->name) == 0 &&
            strcmp(text_of(each, "cluster"), check->cluster != NULL ? check->cluster : "") == 0) {
            return json_object_get(each, "findings");
        }
    }
    return NULL;
}

static bool is_blemish(const json_t *finding)
{
    return json_is_string(json_object_get(finding, "blemish"));
}

static bool had_part(const json_t *finding, const char *name)
{
    const json_t *parts = json_object_get(finding, "parts");
    for (size_t i = 0; i < json_array_size(parts); i++) {
        const char *each = json_string_value(json_array_get(parts, i));
        if (each != NULL && strcmp(each, name) == 0) {
            return true;
        }
    }
    return false;
}

static const char *sentence_of(struct validator *v, const struct finding *finding)
{
    struct report_text text = {0};
    finding_add_sentence(&text, finding);
    return WORDS(v, "%s", text.bytes);
}

/* Returns whether an earlier finding and a present one share a part, or both name none and are of one
 * check. Their figures may differ. */
static bool is_alike(const json_t *was, const struct finding *now)
{
    for (const struct finding_part *part = now->parts; part != NULL; part = part->next) {
        if (had_part(was, part->name)) {
            return true;
        }
    }
    return now->parts == NULL && json_array_size(json_object_get(was, "parts")) == 0 &&
           strcmp(text_of(was, "remedy"), now->remedy) == 0;
}

static void compare_finding(struct comparison *c, const json_t *earlier, const struct finding *now)
{
    bool is_known = false;
    bool has_grown = false;
    for (size_t i = 0; i < json_array_size(earlier); i++) {
        is_known |=
            !is_blemish(json_array_get(earlier, i)) && is_alike(json_array_get(earlier, i), now);
    }
    for (const struct finding_part *part = now->parts; part != NULL; part = part->next) {
        bool was_named = false;
        for (size_t i = 0; i < json_array_size(earlier); i++) {
            was_named |= had_part(json_array_get(earlier, i), part->name);
        }
        has_grown |= !was_named;
    }

    if (is_known && !has_grown) {
        c->unchanged_count++;
    } else {
        add_line(c, is_known ? STATE_WORSE : STATE_NEW, sentence_of(c->v, now));
    }
}

static void compare_check(struct comparison *c, const struct check *check)
{
    const json_t *earlier = earlier_findings(c, check);
    for (const struct finding *now = check->findings; now != NULL; now = now->next) {
        if (now->blemish == NULL) {
            compare_finding(c, earlier, now);
        }
    }

    const bool has_run = check->result != CHECK_SKIPPED && check->result != CHECK_UNKNOWN;
    for (size_t i = 0; has_run && i < json_array_size(earlier); i++) {
        const json_t *was = json_array_get(earlier, i);
        bool remains = is_blemish(was);
        for (const struct finding *now = check->findings; now != NULL; now = now->next) {
            remains |= now->blemish == NULL && is_alike(was, now);
        }
        if (!remains) {
            add_line(c, STATE_MENDED, WORDS(c->v, "no longer: %s", text_of(was, "problem")));
        }
    }
}

/* ---- parts ---- */

/* Appends to `names` the keys of `map` that `other` lacks. */
static void add_missing(struct validator *v, struct names *names, json_t *map, const json_t *other)
{
    const char *key;
    json_t *value;
    json_object_foreach(map, key, value)
    {
        if (json_object_get(other, key) == NULL) {
            names_add(v->validation, names, WORDS(v, "%s", key));
        }
    }
}

static void add_parts_line(struct validator *v, const char *word, const json_t *state,
                           const json_t *other)
{
    struct names names = {0};
    add_missing(v, &names, json_object_get(state, "hosts"), json_object_get(other, "hosts"));
    add_missing(v, &names, json_object_get(state, "vms"), json_object_get(other, "vms"));
    if (names.count > 0) {
        names_add(v->validation, &v->validation->changes,
                  WORDS(v, "%-9s %s", word, names_words(v->validation, names, NAMES_MAX)));
    }
}

static uint32_t count_moves(const json_t *was, const json_t *now)
{
    const char *key;
    json_t *host;
    uint32_t count = 0;
    json_object_foreach(json_object_get(now, "vms"), key, host)
    {
        const json_t *before = json_object_get(json_object_get(was, "vms"), key);
        count += before != NULL && !json_equal(before, host);
    }
    return count;
}

void since_compare(struct validator *v, const json_t *earlier)
{
    struct validation *validation = v->validation;
    struct comparison c = {.v = v, .earlier = earlier};
    if (v->whole != NULL) {
        compare_blemishes(&c);
    }
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        compare_check(&c, check);
    }
    for (enum state_change_kind kind = STATE_NEW; kind < STATE_CHANGE_KINDS; kind++) {
        for (uint32_t i = 0; i < c.lines[kind].count; i++) {
            names_add(validation, &validation->changes, c.lines[kind].items[i]);
        }
    }

    const json_t *was = json_object_get(earlier, "state"), *now = validation->state;
    uint32_t moves = 0;
    if (json_is_object(was) && json_is_object(now)) {
        add_parts_line(v, "added", now, was);
        add_parts_line(v, "removed", was, now);
        moves = count_moves(was, now);
    }
    char findings[REPORT_FIGURE_BYTES], vms[REPORT_FIGURE_BYTES];
    names_add(validation, &validation->changes,
              WORDS(v, "%s unchanged; %s moved",
                    report_plural(c.unchanged_count, "finding is", "findings are", findings),
                    report_plural(moves, "VM", "VMs", vms)));
}
