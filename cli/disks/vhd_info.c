/* cli/disks/vhd_info.c - `orrery vhd info`, `check` and `map`: what a disk is, whether it is sound, and what lies where. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/json_output.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/host_node.h"
#include "cli/disks/vhd_command.h"
#include "sim/assert.h"

struct look_arguments {
    const char *path;
    bool json, repairs;
};

enum { OPTION_JSON = 256, OPTION_REPAIR };

#define LOG_WAITS                                                                                  \
    "has changes that are not in their places yet; Orrery reads them there, and 'orrery vhd "      \
    "check --repair' replays them for other tools"

#define JSON_OPTION                                                                                \
    {                                                                                              \
        "json", OPTION_JSON, NULL, 0, "print it as JSON", 0                                        \
    }

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct look_arguments *a = state->input;
    switch (key) {
    case OPTION_JSON:
        a->json = true;
        return 0;
    case OPTION_REPAIR:
        a->repairs = true;
        return 0;
    case ARGP_KEY_ARG:
        if (a->path != NULL) {
            argp_error(state, "one disk at a time; '%s' is a second", arg);
        }
        a->path = arg;
        return 0;
    case ARGP_KEY_END:
        if (a->path == NULL) {
            argp_error(state, "which disk?");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static int run_parser(const struct argp *parser, int argc, char **argv,
                      int (*body)(struct rt *, const struct posix_stop *, void *))
{
    struct look_arguments a = {0};
    return command_parse(parser, argc, argv, &a) == 0 ? host_node_run(body, &a)
                                                      : COMMAND_WRONG_INPUT;
}

/* Takes the document. */
static void print_json(json_t *document)
{
    SIM_ASSERT(document != NULL);
    json_output_dump(document, stdout, JSON_INDENT(2));
    putchar('\n');
    json_decref(document);
}

/* ---- info ------------------------------------------------------------------------------------------------------------------------------------ */

static const char *kind_name(enum vhd_kind kind)
{
    return kind == VHD_FIXED ? "fixed" : kind == VHD_DYNAMIC ? "dynamic" : "differencing";
}

/* "cf3a7b4e-..." */
static const char *print_identifier(const uint8_t identifier[16], char out[40])
{
    uint32_t length = 0;
    for (uint32_t i = 0; i < 16; i++) {
        const char *dash = i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "";
        length += (uint32_t)snprintf(out + length, 40 - length, "%s%02x", dash, identifier[i]);
    }
    return out;
}

static const char *print_time(uint32_t seconds, char out[32])
{
    time_t time = (time_t)seconds + VHD_EPOCH_S;
    struct tm parts;
    gmtime_r(&time, &parts);
    strftime(out, 32, "%Y-%m-%dT%H:%M:%SZ", &parts);
    return out;
}

/* Creators may be filled with spaces. `out` is as long as `tag`. What is no character is not shown. */
static const char *print_tag(const char *tag, char *out)
{
    uint32_t length = 0;
    for (uint32_t i = 0; tag[i] != 0; i++) {
        out[length++] = tag[i] >= ' ' && tag[i] <= '~' ? tag[i] : '?';
    }
    while (length > 0 && out[length - 1] == ' ') {
        length--;
    }
    out[length] = 0;
    return out;
}

struct described {
    struct vhd_info info;
    char identifier[40], parent_identifier[40], disk_identifier[40], created[32];
    char creator[sizeof(struct vhd_info){0}.creator], host[5], parent[4096];
};

static void describe(struct rt *rt, const struct vhd *vhd, struct described *out)
{
    bool relative;
    vhd_info(vhd, &out->info);
    print_identifier(out->info.identifier, out->identifier);
    print_identifier(out->info.parent_identifier, out->parent_identifier);
    print_identifier(out->info.disk_identifier, out->disk_identifier);
    print_time(out->info.created, out->created);
    print_tag(out->info.creator, out->creator);
    print_tag(out->info.creator_host, out->host);
    if (vhd_parent_path(rt, vhd, 0, out->parent, sizeof out->parent, &relative, RT_FOREVER) !=
        RT_OK) {
        out->parent[0] = 0;
    }
}

static void print_info(const char *path, const struct described *d)
{
    char size[REPORT_FIGURE_BYTES], block[REPORT_FIGURE_BYTES], used[REPORT_FIGURE_BYTES],
        count[REPORT_FIGURE_BYTES], all[REPORT_FIGURE_BYTES];
    const struct vhd_info *info = &d->info;
    bool is_vhdx = info->format == VHD_FORMAT_VHDX;
    terminal_print(stdout, "%s: %s%s, %s (%s bytes)\n", path, kind_name(info->kind),
                   is_vhdx ? " VHDX" : "", report_size(info->bytes, size),
                   report_count(info->bytes, count));
    printf("  identifier  %s\n", d->identifier);
    if (is_vhdx) {
        printf("  disk ID     %s\n", d->disk_identifier);
        terminal_print(stdout, "  made        by '%s'\n", d->creator);
        printf("  sectors     %u bytes, physical %u\n", info->sector_bytes,
               info->physical_sector_bytes);
    } else {
        terminal_print(stdout, "  made        %s by '%s' %u.%u on '%s'\n", d->created, d->creator,
                       info->creator_version >> 16, info->creator_version & 0xffff, d->host);
    }
    if (info->has_saved_state) {
        puts("  state       saved: a saved VM depends on this disk");
    }
    if (info->log_entries > 0) {
        printf("  log         " LOG_WAITS "\n");
    }
    if (info->block_bytes != 0) {
        printf("  blocks      %s of %s are allocated, each of %s: %s\n",
               report_count(info->allocated_blocks, count), report_count(info->block_count, all),
               report_size(info->block_bytes, block),
               report_size((uint64_t)info->allocated_blocks * info->block_bytes, used));
        printf("  alignment   data on boundaries of %s bytes\n",
               report_count(info->data_alignment, count));
    }
    if (info->kind == VHD_DIFFERENCING) {
        terminal_print(stdout, "  parent      %s, %s\n", d->parent, d->parent_identifier);
    }
}

static json_t *info_document(const char *path, const struct described *d)
{
    const struct vhd_info *info = &d->info;
    json_t *document = json_pack("{s:i, s:o, s:s, s:I, s:s, s:s, s:s, s:s, s:I}", "schema", 1,
                                 "file", json_output_text(path), "kind", kind_name(info->kind),
                                 "bytes", (json_int_t)info->bytes, "identifier", d->identifier,
                                 "created", d->created, "creator", d->creator, "creator_host",
                                 d->host, "creator_version", (json_int_t)info->creator_version);
    json_object_update_new(document, json_pack("{s:s, s:I}", "format",
                                               info->format == VHD_FORMAT_VHDX ? "vhdx" : "vhd",
                                               "sector_bytes", (json_int_t)info->sector_bytes));
    if (info->format == VHD_FORMAT_VHDX) { /* which records no time, host or version */
        json_object_del(document, "created");
        json_object_del(document, "creator_host");
        json_object_del(document, "creator_version");
        json_object_update_new(document, json_pack("{s:s, s:I, s:I}", "disk_identifier",
                                                   d->disk_identifier, "physical_sector_bytes",
                                                   (json_int_t)info->physical_sector_bytes,
                                                   "log_entries", (json_int_t)info->log_entries));
    }
    json_object_set_new(document, "saved_state", json_boolean(info->has_saved_state));
    if (document != NULL && info->block_bytes != 0) {
        json_object_update_new(document,
                               json_pack("{s:I, s:I, s:I, s:I}", "block_bytes",
                                         (json_int_t)info->block_bytes, "blocks",
                                         (json_int_t)info->block_count, "allocated_blocks",
                                         (json_int_t)info->allocated_blocks, "data_alignment_bytes",
                                         (json_int_t)info->data_alignment));
    }
    if (document != NULL && info->kind == VHD_DIFFERENCING) {
        json_object_update_new(document, json_pack("{s:s, s:s}", "parent", d->parent,
                                                   "parent_identifier", d->parent_identifier));
    }
    return document;
}

static int info(struct rt *rt, const struct posix_stop *stop, void *context)
{
    static struct described described;
    static struct disk_image image;
    const struct look_arguments *a = context;
    (void)stop;
    if (!disk_image_open(rt, a->path,
                         &(struct disk_image_options){.kind = DISK_IMAGE_VHD, .is_survey = true},
                         &image)) {
        return COMMAND_WRONG_INPUT;
    }
    json_t *document = NULL, *parents = json_array();
    for (uint32_t i = 0; i < image.count; i++) {
        describe(rt, image.files[i].vhd, &described);
        if (!a->json) {
            print_info(image.files[i].path, &described);
        } else if (i == 0) {
            document = info_document(a->path, &described);
        } else {
            json_array_append_new(parents, info_document(image.files[i].path, &described));
        }
    }
    bool is_complete = image.broken[0] == 0;
    if (a->json) {
        json_object_update_new(
            document, json_pack("{s:O, s:b}", "parents", parents, "chain_complete", is_complete));
        print_json(document);
    }
    if (!is_complete) {
        fflush(stdout);
        terminal_complain("%s: %s", image.files[image.count - 1].path, image.broken);
    }
    json_decref(parents);
    disk_image_close(rt, &image);
    return is_complete ? COMMAND_HELD : COMMAND_FAILED;
}

int vhd_command_info(int argc, char **argv)
{
    static const struct argp_option options[] = {JSON_OPTION, {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "FILE.vhd",
        .doc = "Describe a disk: its type, size, creator, allocation and parents.\vExit status: 0 "
               "described, 1 a parent is missing or wrong, 2 not a valid VHD or VHDX.",
    };
    return run_parser(&parser, argc, argv, info);
}

/* ---- check ------------------------------------------------------------------------------------------------------------------------------------ */

struct findings {
    const char *path;
    json_t *list;     /* NULL: they are printed */
    json_t *warnings; /* likewise */
    uint64_t count, left;
};
#define FINDINGS_SHOWN 100u /* a table full of nonsense has a million */

#define REPAIR_PASSES 4u

static void add_finding(struct findings *findings, const struct vhd_damage *damage,
                        const char *what)
{
    findings->count++;
    findings->left += !damage->repaired;
    if (findings->list != NULL) {
        json_array_append_new(
            findings->list,
            json_pack("{s:o, s:I, s:o, s:b, s:b}", "file", json_output_text(findings->path),
                      "offset", (json_int_t)damage->offset, "what", json_output_text(what),
                      "repairable", damage->repairable, "repaired", damage->repaired));
        return;
    }
    if (findings->count > FINDINGS_SHOWN) {
        return;
    }
    terminal_print(stdout, "%s: ", findings->path);
    if (what == damage->what) { /* a fault of the chain has no offset */
        printf("offset %llu: ", (unsigned long long)damage->offset);
    }
    printf("%s%s\n", what,
           damage->repaired     ? "; repaired"
           : damage->repairable ? "; --repair mends it"
                                : "");
}

static void found(void *context, const struct vhd_damage *damage)
{
    add_finding(context, damage, damage->what);
}

/* NOT_FOUND: the file cannot be opened, and a message has said why. */
static enum rt_error check_file(struct rt *rt, struct findings *findings, bool repairs)
{
    struct rt_disk *disk;
    struct vhd_file file;
    if (!disk_image_is_readable(findings->path, NULL) ||
        !disk_file_open(rt, findings->path, repairs ? DISK_WRITES : DISK_READS, &disk, &file)) {
        return RT_NOT_FOUND;
    }
    enum rt_error err = vhd_check(rt, &file, repairs, found, findings, RT_FOREVER);
    rt_disk_close(rt, disk);
    return err;
}

/* One repair can uncover the next. Success is reported only after a pass that finds nothing. */
static enum rt_error repair_file(struct rt *rt, struct findings *findings)
{
    struct timespec modified = vhd_command_modified(findings->path);
    enum rt_error err;
    uint64_t before;
    uint32_t pass = 0;
    do {
        before = findings->count;
        err = check_file(rt, findings, pass++ < REPAIR_PASSES);
    } while (err == RT_OK && findings->left == 0 && findings->count > before);
    if (findings->count > findings->left) {
        vhd_command_set_modified(findings->path, modified);
    }
    return err;
}

static void warn(struct findings *findings, const char *what)
{
    if (findings->warnings != NULL) {
        json_array_append_new(findings->warnings,
                              json_pack("{s:o, s:o}", "file", json_output_text(findings->path),
                                        "what", json_output_text(what)));
    } else {
        terminal_print(stdout, "%s: warning: %s\n", findings->path, what);
    }
}

/* Parents are only read, because other disks may be open on them. */
static enum rt_error check_parents(struct rt *rt, struct findings *findings)
{
    static const struct vhd_damage of_chain;
    static struct disk_image image;
    enum rt_error err = RT_OK;
    const struct disk_image_options options = {
        .kind = DISK_IMAGE_VHD, .is_survey = true, .is_quiet = true};
    if (!disk_image_open(rt, findings->path, &options, &image)) {
        return findings->left > 0 ? RT_OK : RT_INVALID;
    }
    for (uint32_t i = 0; err == RT_OK && i < image.count; i++) {
        findings->path = image.files[i].path;
        err = i > 0 ? check_file(rt, findings, false) : RT_OK;
        /* A time stamp cannot tell a parent that was written from one that was copied. */
        if (image.files[i].parent_changed) {
            char what[PATH_MAX + sizeof DISK_PARENT_CHANGED];
            snprintf(what, sizeof what, DISK_PARENT_CHANGED, image.files[i + 1].path);
            warn(findings, what);
        }
        struct vhd_info about;
        vhd_info(image.files[i].vhd, &about);
        if (about.log_entries > 0) {
            warn(findings, "its log " LOG_WAITS);
        }
    }
    if (image.broken[0] != 0) {
        add_finding(findings, &of_chain, image.broken);
    }
    findings->path = NULL;
    disk_image_close(rt, &image);
    return err;
}

static int check(struct rt *rt, const struct posix_stop *stop, void *context)
{
    const struct look_arguments *a = context;
    struct findings findings = {.path = a->path,
                                .list = a->json ? json_array() : NULL,
                                .warnings = a->json ? json_array() : NULL};
    (void)stop;
    enum rt_error err = a->repairs ? repair_file(rt, &findings) : check_file(rt, &findings, false);
    if (err == RT_NOT_FOUND) {
        json_decref(findings.list);
        json_decref(findings.warnings);
        return COMMAND_WRONG_INPUT;
    }
    if (err == RT_OK) {
        err = check_parents(rt, &findings);
    }
    if (findings.list != NULL) {
        print_json(json_pack("{s:i, s:o, s:b, s:o, s:o}", "schema", 1, "file",
                             json_output_text(a->path), "sound", err == RT_OK && findings.left == 0,
                             "damage", findings.list, "warnings", findings.warnings));
    } else if (err == RT_OK && findings.count == 0) {
        terminal_print(stdout, "%s: no damage\n", a->path);
    } else if (findings.count > FINDINGS_SHOWN) {
        terminal_print(stdout, "%s: and %llu more\n", a->path,
                       (unsigned long long)(findings.count - FINDINGS_SHOWN));
    }
    if (err != RT_OK) {
        terminal_complain("%s: the check did not end: %s", a->path, host_node_error(err));
        return COMMAND_WRONG_INPUT;
    }
    return findings.left == 0 ? COMMAND_HELD : COMMAND_FAILED;
}

int vhd_command_check(int argc, char **argv)
{
    static const struct argp_option options[] = {
        {"repair", OPTION_REPAIR, NULL, 0, "repair what can be repaired without guessing", 0},
        JSON_OPTION,
        {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "FILE.vhd",
        .doc = "Look for damage in all structures of a disk and its parents, and name each with "
               "its offset. The "
               "file is not changed without --repair, and its parents never are.\v"
               "Exit status: 0 there is no damage, or none is left; 1 there is; 2 the file could "
               "not be read.",
    };
    return run_parser(&parser, argc, argv, check);
}

/* ---- map ------------------------------------------------------------------------------------------------------------------------------------------ */

static void map_row(const struct disk_image *image, const struct vhd_extent *extent,
                    struct report_table *table, json_t *list)
{
    const char *file = extent->allocated ? image->files[extent->level].path : NULL;
    char length[REPORT_FIGURE_BYTES];
    if (list != NULL) {
        json_t *row = json_pack("{s:I, s:I, s:b}", "offset", (json_int_t)extent->offset, "bytes",
                                (json_int_t)extent->bytes, "allocated", extent->allocated);
        if (row != NULL && extent->allocated) {
            json_object_update_new(row, json_pack("{s:i, s:o, s:I}", "level", (int)extent->level,
                                                  "file", json_output_text(file), "file_offset",
                                                  (json_int_t)extent->file_offset));
        }
        json_array_append_new(list, row);
        return;
    }
    report_cell(table, "%llu", (unsigned long long)extent->offset);
    report_cell(table, "%llu", (unsigned long long)extent->bytes);
    report_cell(table, "%s", report_size(extent->bytes, length));
    if (extent->allocated) {
        report_cell(table, "%llu", (unsigned long long)extent->file_offset);
        report_cell(table, "%s", file);
    } else {
        report_cell(table, "-");
        report_cell(table, "nowhere: zeroes");
    }
    report_row(table, NULL);
}

static enum rt_error map_all(struct rt *rt, const struct posix_stop *stop,
                             const struct disk_image *image, struct report_table *table,
                             json_t *list)
{
    struct vhd_extent extent;
    for (uint64_t at = 0; at < image->bytes && stop->number == 0; at += extent.bytes) {
        enum rt_error err = vhd_extent(rt, image->files[0].vhd, at, &extent, RT_FOREVER);
        if (err != RT_OK) {
            return err;
        }
        map_row(image, &extent, table, list);
    }
    return RT_OK;
}

static int map(struct rt *rt, const struct posix_stop *stop, void *context)
{
    static struct disk_image image;
    const struct look_arguments *a = context;
    if (!disk_image_open(rt, a->path, &(struct disk_image_options){.kind = DISK_IMAGE_VHD},
                         &image)) {
        return COMMAND_WRONG_INPUT;
    }
    struct report_table *table = report_table_new("rrrrl");
    json_t *list = a->json ? json_array() : NULL;
    report_cell(table, "offset");
    report_cell(table, "bytes");
    report_cell(table, " ");
    report_cell(table, "at");
    report_cell(table, "in file");
    report_row(table, NULL);
    enum rt_error err = map_all(rt, stop, &image, table, list);
    if (err != RT_OK) {
        terminal_complain("%s: %s", a->path, host_node_error(err));
        json_decref(list);
    } else if (list != NULL) {
        print_json(json_pack("{s:i, s:o, s:I, s:o}", "schema", 1, "file", json_output_text(a->path),
                             "bytes", (json_int_t)image.bytes, "extents", list));
    } else {
        report_table_print(stdout, table);
    }
    report_table_free(table);
    disk_image_close(rt, &image);
    return err == RT_OK ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}

int vhd_command_map(int argc, char **argv)
{
    static const struct argp_option options[] = {JSON_OPTION, {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "FILE.vhd",
        .doc = "List the extents of a disk, with the file and offset of each. Unallocated ranges "
               "read as zero.\vExit status: 0 listed, 2 not a valid VHD or VHDX.",
    };
    return run_parser(&parser, argc, argv, map);
}
