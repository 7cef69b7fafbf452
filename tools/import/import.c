#include "tools/import/import.h"

#include <iconv.h>
#include <stdlib.h>
#include <string.h>

#include "base/diagnostics.h"
#include "base/text_file.h"
#include "base/utf8.h"
#include "language/scenario_load.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "tools/import/assumptions.h"
#include "tools/import/columns.h"
#include "tools/import/earlier_import.h"
#include "tools/import/inventory.h"
#include "tools/import/inventory_times.h"
#include "tools/import/proxmox.h"
#include "tools/import/proxmox_ceph.h"
#include "tools/import/questions.h"
#include "tools/import/table.h"
#include "tools/import/workbook.h"

/* A file, and the site that it describes if it is an export of Hyper-V. */
struct source {
    const struct import_file *file;
    const struct inventory_site *site;
};

static bool is_utf8(const char *text, size_t length)
{
    for (size_t at = 0, taken; at < length; at += taken) {
        if (utf8_decode(text + at, length - at, &taken) == UTF8_INVALID) {
            return false;
        }
    }
    return true;
}

/* Converts text from Windows-1252 to UTF-8, which the caller frees. Excel saves plain "CSV" in
 * the system's code page, so Windows-1252 is a guess; a wrong guess affects only names. */
static char *from_code_page(struct inventory *inventory, const char *file, char *text,
                            size_t length)
{
    size_t room = 3 * length;
    char *converted = checked_malloc(room + 1), *end = converted;
    iconv_t converter = iconv_open("UTF-8", "WINDOWS-1252");
    bool opened = (intptr_t)converter != -1;
    if (!opened || iconv(converter, &text, &length, &end, &room) == (size_t)-1) {
        inventory_fail(inventory, "%s: it is neither Unicode nor Windows-1252; save it as UTF-8",
                       file);
    }
    if (opened) {
        iconv_close(converter);
    }
    inventory_note(inventory, &inventory->whole, TOPIC_SPELLING,
                   "%s is in the code page Windows-1252", file);
    *end = '\0';
    return converted;
}

/* Replaces the zero bytes that separate the variables of a container's `env` by blanks. */
static void join_variables(char *text, size_t length)
{
    bool is_env = false;
    for (size_t at = 0; at < length; at++) {
        if (at == 0 || text[at - 1] == '\n') {
            is_env = strncmp(text + at, "env:", 4) == 0;
        }
        if (is_env && text[at] == '\0') {
            text[at] = ' ';
        }
    }
}

/* Returns the file's text as UTF-8. The caller frees the text, even after an error. */
static char *decode(struct inventory *inventory, const struct import_file *file)
{
    struct text_error error;
    size_t length = file->length;
    char *text = text_decode(file->bytes, &length, TEXT_LENIENT, &error);
    if (file->inner != NULL) {
        join_variables(text, length);
    }
    if (error.cause[0] != '\0') {
        text_file_explain(file->name, &error, inventory->error, sizeof inventory->error);
    } else if (strlen(text) < length) {
        uint32_t line = 1;
        for (const char *at = text; *at != '\0'; at++) {
            line += *at == '\n';
        }
        inventory_fail(inventory, "%s: it is not text: it has a zero byte in line %u", file->name,
                       line);
    } else if (!is_utf8(text, length)) {
        char *converted = from_code_page(inventory, file->name, text, length);
        free(text);
        return converted;
    }
    return text;
}

static bool is_json(const char *text)
{
    text += strspn(text, " \t\n");
    return text[0] == '{' ||
           (text[0] == '[' && strspn(text + 1 + strspn(text + 1, " \t\n"), "{]") > 0);
}

static bool begins_with(const struct import_file *file, const char signature[4])
{
    return file->length >= 4 && memcmp(file->bytes, signature, 4) == 0;
}

/* Reads a JSON file into the inventory, or keeps it in `proxmox` if pvesh wrote it. */
static void read_json(struct inventory *inventory, struct source *source, const char *text,
                      struct proxmox_sources *proxmox)
{
    const char *file = source->file->name;
    json_t *document = inventory_parse_json(inventory, file, text);
    json_t *resources = proxmox_resources_in(document);
    if (resources != NULL && proxmox->resources != NULL) {
        inventory_fail(inventory, "%s: an import reads one output of pvesh", file);
    } else if (resources != NULL) {
        proxmox->json_file = file;
        proxmox->resources = json_incref(resources);
    } else if (document != NULL && !proxmox_ceph_keep(inventory, file, document, proxmox) &&
               !proxmox_state_keep(document, proxmox)) {
        source->site = inventory_read_export(inventory, file, document);
    }
    json_decref(document);
}

/* Keeps the text of a file of /etc/pve. */
static void keep_proxmox_file(struct inventory *inventory, const struct import_file *file,
                              struct proxmox_sources *proxmox)
{
    struct inventory_text *kept = arena_alloc(&inventory->arena, sizeof *kept);
    char *text = decode(inventory, file);
    *kept = (struct inventory_text){file->name, file->inner,
                                    arena_copy(&inventory->arena, text, strlen(text))};
    free(text);
    inventory_append(inventory, &proxmox->files, kept);
}

/* Reads a JSON file into the inventory, or keeps a file for later in `tables` or `proxmox`. */
static void read_file(struct inventory *inventory, struct source *source,
                      struct inventory_list *tables, struct proxmox_sources *proxmox)
{
    const struct import_file *file = source->file;
    if (file->inner != NULL) {
        keep_proxmox_file(inventory, file, proxmox);
        return;
    }

    if (begins_with(file, "PK\3\4")) {
        workbook_read(inventory, file->name, file->bytes, file->length, table_is_without_bearing,
                      tables);
        return;
    }
    if (begins_with(file, "\xd0\xcf\x11\xe0")) {
        inventory_fail(
            inventory,
            "%s: it is an .xls workbook, or one with a password; save it as .xlsx without one",
            file->name);
        return;
    }

    char *text = decode(inventory, file);
    if (!inventory_failed(inventory) && proxmox_is_interfaces(text)) {
        struct import_file named = *file;
        named.inner = "interfaces";
        keep_proxmox_file(inventory, &named, proxmox);
        free(text);
        return;
    }
    if (!inventory_failed(inventory) && !is_json(text)) {
        const char *slash = strrchr(file->name, '/');
        struct inventory_table *table = arena_alloc(&inventory->arena, sizeof *table);
        *table = (struct inventory_table){
            .file = file->name, .name = slash != NULL ? slash + 1 : file->name, .text = text};
        inventory_append(inventory, tables, table);
        return;
    }

    if (!inventory_failed(inventory)) {
        read_json(inventory, source, text, proxmox);
    }
    free(text);
}

/* Reads the files into the inventory, except for task logs, which it returns. */
static struct task_logs read_files(struct inventory *inventory, struct source *sources,
                                   uint32_t count)
{
    struct task_logs logs = {0};
    struct inventory_list tables = {0};
    struct proxmox_sources proxmox = {0};
    bool has_known_table = false;
    for (uint32_t i = 0; i < count && !inventory_failed(inventory); i++) {
        if (!task_logs_read(inventory, &logs, sources[i].file)) {
            read_file(inventory, &sources[i], &tables, &proxmox);
        }
    }
    table_read_all(inventory, tables);
    INVENTORY_EACH(table, table, tables) {
        has_known_table |= table->kind != NULL;
        if (table->kind == hyperv_objects) {
            inventory_note(
                inventory, &inventory->whole, TOPIC_UNASKED_MOVES,
                "DVDs, devices, and the settings of hosts and clusters; a table of Get-VM "
                "lacks them, and Export-OrreryInventory.ps1 reads them");
        }
        free(table->text);
    }
    if (!inventory_failed(inventory)) {
        inventory_match_hosts(inventory);
        inventory_compare_rows(inventory);
        proxmox_read(inventory, &proxmox);
    }
    json_decref(proxmox.resources);
    json_decref(proxmox.jobs);
    for (int i = 0; i < PROXMOX_CEPH_KINDS; i++) {
        json_decref(proxmox.ceph[i].json);
    }
    if (inventory->parts[INVENTORY_VMS].count + inventory->parts[INVENTORY_HOSTS].count == 0) {
        inventory_fail(inventory, "%s: %s%s", sources[0].file->name,
                       tables.count > 0 && !has_known_table ? INVENTORY_NO_HEADER
                                                            : "there is no VM and no host",
                       count > 1 ? ", nor in the other files" : "");
    }
    return logs;
}

/* Sorts the exports by the ranks of their sites, and keeps the order of equal ones. The other files
 * stay where they are. Returns whether a file has moved. */
static bool sort_exports(struct source *sources, uint32_t count)
{
    bool has_moved = false;
    for (uint32_t i = 1; i < count; i++) {
        uint32_t at = i;
        for (uint32_t k = i; k-- > 0 && sources[at].site != NULL;) {
            if (sources[k].site != NULL && sources[k].site->rank > sources[at].site->rank) {
                const struct source later = sources[k];
                sources[k] = sources[at];
                sources[at] = later;
                at = k;
                has_moved = true;
            }
        }
    }
    return has_moved;
}

/* Reads the files again if the earlier import has laid them out in another way (earlier_import.h). */
static void follow_earlier(struct inventory *inventory, struct source *sources, uint32_t count,
                           const char *earlier, struct task_logs *logs)
{
    const bool has_one_site = earlier_import_rank_sites(inventory, earlier);
    if (!sort_exports(sources, count) && !has_one_site) {
        return;
    }

    inventory_close(inventory);
    inventory_init(inventory);
    inventory->has_one_site = has_one_site;
    if (has_one_site) {
        inventory_warn(inventory, TOPIC_NETWORK_LAYOUT,
                       "all hosts are at one site, as in the earlier import; they share their "
                       "networks, and a Replica Broker is a host. An import under a new name "
                       "makes a site of each export");
    }
    *logs = read_files(inventory, sources, count);
}

/* Returns the scenario of a text, which the caller frees. Fails the import if it does not load. */
static struct scenario *load(struct inventory *inventory, const char *text)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_load_text("imported", text, strlen(text), NULL, diagnostics);
    if (scenario == NULL) {
        inventory_fail(inventory, "Orrery cannot simulate this inventory: %s%s",
                       diagnostics_first_message(diagnostics),
                       inventory->parts[INVENTORY_CLUSTERS].count > 1
                           ? "; --cluster imports one cluster at a time"
                           : "");
    }
    diagnostics_free(diagnostics);
    return scenario;
}

/* Prints the inventory as a scenario and stores the text, counts and warnings in `result`. */
static void write_scenario(struct inventory *inventory, struct import_result *result)
{
    char *text = inventory_print(inventory);
    struct scenario *scenario = load(inventory, text);
    if (scenario != NULL) {
        result->scenario = arena_print(&inventory->arena, "%s%s%s", text,
                                       assumptions_write(inventory, scenario, result),
                                       earlier_import_marks(inventory));
        result->host_count = inventory->parts[INVENTORY_HOSTS].count;
        result->vm_count = inventory->parts[INVENTORY_VMS].count;
        scenario_free(scenario);
        scenario_free(load(inventory, result->scenario)); /* M1 */
    }
    free(text);
}

struct import_result import_scenario(const struct import_file *files, uint32_t count,
                                     const char *cluster, const char *earlier)
{
    SIM_ASSERT(count > 0);
    struct inventory *inventory = checked_malloc(sizeof *inventory);
    struct import_result result = {.inventory = inventory};
    struct source *sources = checked_malloc(count * sizeof *sources);
    for (uint32_t i = 0; i < count; i++) {
        sources[i] = (struct source){.file = &files[i]};
    }

    inventory_init(inventory);
    struct task_logs logs = read_files(inventory, sources, count);
    if (earlier != NULL && !inventory_failed(inventory)) {
        follow_earlier(inventory, sources, count, earlier, &logs);
    }
    free(sources);

    if (cluster != NULL && !inventory_failed(inventory)) {
        inventory_keep_cluster(inventory, cluster);
    }
    if (!inventory_failed(inventory)) {
        inventory_complete(inventory);
    }
    if (!inventory_failed(inventory)) {
        inventory_complete_times(inventory, &logs);
        inventory_name_parts(inventory);
        write_scenario(inventory, &result);
    }
    if (inventory_failed(inventory)) {
        return (struct import_result){.error = inventory->error, .inventory = inventory};
    }
    questions_write(inventory, &result);
    return result;
}

void import_omit_corrected(struct import_result *result, const char *path)
{
    struct diagnostics *unheard = diagnostics_new();
    struct scenario *corrected = scenario_load_file(path, NULL, unheard);
    diagnostics_free(unheard);
    if (corrected != NULL) {
        struct scenario *imported = load(result->inventory, result->scenario);
        SIM_ASSERT(imported != NULL); /* M1 */
        assumptions_omit_corrected(result, imported, corrected);
        scenario_free(imported);
        scenario_free(corrected);
    }
}

void import_close(struct import_result *result)
{
    inventory_close(result->inventory);
    free(result->inventory);
}
