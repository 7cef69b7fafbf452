/* language/user_services.c - the list of a user's services. */
#include "language/user_services.h"

#include "language/record_names.h"
#include "sim/basics.h"

#include <stdio.h>
#include <string.h>

#define NAME_LETTERS    "abcdefghijklmnopqrstuvwxyz0123456789-_"
#define NAME_LENGTH_MAX 31u

static const struct rt_service *registered;
static uint32_t registered_count;

static bool is_name(const char *text)
{
    size_t length = text != NULL ? strspn(text, NAME_LETTERS) : 0;
    return length > 0 && length <= NAME_LENGTH_MAX && text[0] >= 'a' && text[length] == '\0';
}

/* Returns what is wrong with one of the service's record kinds, or NULL if the kind is valid. */
static const char *fault_of_record(const struct rt_service *service, uint32_t index)
{
    const struct rt_record_kind *kind = &service->records[index];
    size_t prefix = strlen(service->name);
    struct record_name known;
    if (kind->name == NULL || strncmp(kind->name, service->name, prefix) != 0 ||
        kind->name[prefix] != '.' || !is_name(kind->name + prefix + 1)) {
        return "its name must be the service's, a dot, and a word in lower case";
    }
    bool taken = record_names_find(kind->name, &known);
    for (uint32_t i = 0; i < index; i++) {
        taken = taken || strcmp(service->records[i].name, kind->name) == 0;
    }
    if (taken) {
        return "another record has that name";
    }
    for (size_t i = 0; i < ARRAY_LENGTH(kind->fields); i++) {
        if (kind->fields[i].unit != RT_UNIT_END && !is_name(kind->fields[i].name)) {
            return "the name of a field must be a word in lower case";
        }
    }
    return kind->meaning == NULL ? "it needs a meaning" : NULL;
}

bool user_services_register(const struct rt_service *services, uint32_t count, char *why,
                            size_t capacity)
{
    uint32_t records = 0;
    registered = services;
    for (; registered_count < count; registered_count++) {
        const struct rt_service *service = &services[registered_count];
        if (!is_name(service->name) || user_service_named(service->name) != NULL ||
            service->run == NULL) {
            snprintf(why, capacity,
                     "service %u needs a function, and a name of its own in lower case",
                     registered_count + 1);
            return false;
        }
        for (uint32_t i = 0; i < service->record_count; i++) {
            records++;
            const char *fault = records > RT_SERVICE_RECORDS_MAX
                                    ? "there are more than RT_SERVICE_RECORDS_MAX"
                                    : fault_of_record(service, i);
            if (fault != NULL) {
                snprintf(why, capacity, "record %u of the service '%s': %s", i + 1, service->name,
                         fault);
                return false;
            }
        }
    }
    return true;
}

const struct rt_service *user_service_at(uint32_t index)
{
    return index < registered_count ? &registered[index] : NULL;
}

const struct rt_service *user_service_named(const char *name)
{
    for (uint32_t i = 0; i < registered_count; i++) {
        if (strcmp(registered[i].name, name) == 0) {
            return &registered[i];
        }
    }
    return NULL;
}

uint32_t all_service_records_count(void)
{
    return service_records_count + registered_count;
}

struct service_records all_service_records_at(uint32_t index)
{
    if (index < service_records_count) {
        return service_records[index];
    }
    const struct rt_service *service = &registered[index - service_records_count];
    return (struct service_records){service->records, service->record_count};
}
