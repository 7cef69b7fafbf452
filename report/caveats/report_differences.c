#include "report/caveats/report_differences.h"

#include "checks/verdict/caveats/differences.h"
#include "report/sections.h"

#include <jansson.h>

struct listener {
    void (*line)(void *context, bool is_proxmox, const char *text);
    void *context;
};

static void tell_one(void *context, const struct difference *difference, bool is_proxmox)
{
    const struct listener *listener = context;
    struct report_text text = {0};
    report_add(&text, "%s; %s", difference->what, difference->error);
    listener->line(listener->context, is_proxmox, text.bytes);
}

void differences_tell(const struct run_result *result,
                      void (*line)(void *context, bool is_proxmox, const char *text), void *context)
{
    differences_each(result->judge, tell_one, &(struct listener){line, context});
}

static void list_one(void *list, const struct difference *difference, bool is_proxmox)
{
    (void)is_proxmox;
    json_array_append_new(list, json_pack("{s:s, s:s, s:s}", "name", difference->name, "text",
                                          difference->what, "error", difference->error));
}

static void add_json(json_t *document, const struct run_result *result)
{
    json_t *list = json_array();
    differences_each(result->judge, list_one, list);
    if (json_array_size(list) > 0) {
        json_object_set(document, "differences", list);
    }
    json_decref(list);
}

static const struct report_field difference_fields[] = {
    {"name", FIELD_TEXT, .meaning = "Its name in [the table](hyper-v-differences.md)."},
    {"text", FIELD_TEXT, .meaning = "What differs."},
    {"error", FIELD_TEXT, .meaning = "In which direction a real cluster departs from the result."},
    {0},
};

static const struct report_field fields[] = {
    {"differences", FIELD_OBJECTS,
     "With a `version`: the differences from Windows or Proxmox VE that the run met.",
     difference_fields, true},
    {0},
};

const struct report_section report_section_differences = {
    .title = "Differences from Windows", .json = add_json, .fields = fields};
