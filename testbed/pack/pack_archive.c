#include "testbed/pack/pack_archive.h"

#include "sim/durable_name.h"
#include "words/host_folder.h"
#include "words/terminal.h"
#include "words/whole_file.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <jansson.h>
#include <minizip/unzip.h>
#include <minizip/zip.h>
#include <sha2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FORMAT         "orrery-pack"
#define VERSION        1
#define CHUNK_BYTES    65536U
#define LIST_BYTES_MAX (4U << 20)
#define NAME_BYTES     2048U

/* ---- writing ---- */

/* Returns its entry of the list; NULL and errno. */
static json_t *add_stream(zipFile zip, const char *name, FILE *in)
{
    static const zip_fileinfo undated = {.tmz_date = {.tm_mday = 1, .tm_year = 1980}};
    uint8_t chunk[CHUNK_BYTES];
    char sum[SHA256_DIGEST_STRING_LENGTH];
    json_int_t bytes = 0;
    SHA2_CTX hash;
    SHA256Init(&hash);
    bool good = zipOpenNewFileInZip64(zip, name, &undated, NULL, 0, NULL, 0, NULL, Z_DEFLATED,
                                      Z_BEST_SPEED, 1) == ZIP_OK;
    for (size_t count = 0; good && (count = fread(chunk, 1, sizeof chunk, in)) > 0;) {
        SHA256Update(&hash, chunk, count);
        good = zipWriteInFileInZip(zip, chunk, (unsigned)count) == ZIP_OK;
        bytes += (json_int_t)count;
    }
    good = good && !ferror(in) && zipCloseFileInZip(zip) == ZIP_OK;
    return good ? json_pack("{sI ss}", "bytes", bytes, "sha256", SHA256End(&hash, sum)) : NULL;
}

static bool add_member(zipFile zip, const struct pack_member *member, json_t *files)
{
    FILE *in = member->path != NULL ? fopen(member->path, "rbe")
                                    : fmemopen((void *)member->text, strlen(member->text), "r");
    json_t *entry = in != NULL ? add_stream(zip, member->name, in) : NULL;
    const char *cause = entry == NULL ? strerror(errno) : "its name is not UTF-8";
    bool good = json_object_set_new(files, member->name, entry) == 0;
    if (!good) {
        terminal_complain("cannot pack %s: %s", member->path != NULL ? member->path : member->name,
                          cause);
    }
    if (in != NULL) {
        fclose(in);
    }
    return good;
}

static bool add_all(zipFile zip, const struct pack_label *label, const struct pack_member *members)
{
    json_t *files = json_object();
    bool good = true;
    for (; members != NULL && good; members = members->next) {
        good = json_object_get(files, members->name) != NULL || add_member(zip, members, files);
    }
    json_t *list =
        json_pack("{ss si ss ss ss so}", "format", FORMAT, "version", VERSION, "orrery",
                  label->orrery, "scenario", label->scenario, "hash", label->hash, "files", files);
    char *text = json_dumps(list, JSON_INDENT(1));
    good = good && add_member(zip, &(struct pack_member){.name = PACK_LIST, .text = text}, files);
    free(text);
    json_decref(list);
    return good;
}

static bool sync_file(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool good = fd >= 0 && fsync(fd) == 0;
    return (fd < 0 || close(fd) == 0) && good;
}

bool pack_archive_write(const char *path, bool replaces, const struct pack_label *label,
                        const struct pack_member *members)
{
    struct whole_file file;
    if (!whole_file_begin(&file, path, replaces)) {
        return false;
    }
    zipFile zip = zipOpen64(file.temporary, APPEND_STATUS_CREATE);
    bool good = zip != NULL ? add_all(zip, label, members) : whole_file_complain(path, errno);
    bool is_closed = zipClose(zip, NULL) == ZIP_OK;
    if (good && ((is_closed && sync_file(file.temporary)) || whole_file_complain(path, errno))) {
        return whole_file_end(&file);
    }
    whole_file_drop(&file);
    return false;
}

/* ---- reading ---- */

struct reader {
    struct arena *arena;
    const char *path, *draft;
    unzFile zip;
    json_t *list, *files; /* that have yet to come */
};

static bool refuse(const struct reader *reader, const char *name, const char *what)
{
    terminal_complain("%s is damaged, or no pack: %s %s", reader->path, name, what);
    return false;
}

static const char *text_in(const struct reader *reader, const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return arena_print(reader->arena, "%s", text != NULL ? text : "");
}

static bool read_list(struct reader *reader, struct pack_label *label)
{
    unz_file_info64 info;
    if (unzLocateFile(reader->zip, PACK_LIST, 1) != UNZ_OK ||
        unzGetCurrentFileInfo64(reader->zip, &info, NULL, 0, NULL, 0, NULL, 0) != UNZ_OK ||
        info.uncompressed_size > LIST_BYTES_MAX || unzOpenCurrentFile(reader->zip) != UNZ_OK) {
        return refuse(reader, PACK_LIST, "cannot be found in it");
    }
    char *text = arena_alloc(reader->arena, info.uncompressed_size + 1);
    int count = unzReadCurrentFile(reader->zip, text, (unsigned)info.uncompressed_size);
    bool is_whole =
        unzCloseCurrentFile(reader->zip) == UNZ_OK && count == (int)info.uncompressed_size;
    reader->list = is_whole ? json_loads(text, JSON_REJECT_DUPLICATES, NULL) : NULL;
    reader->files = json_object_get(reader->list, "files");
    *label = (struct pack_label){text_in(reader, reader->list, "orrery"),
                                 text_in(reader, reader->list, "scenario"),
                                 text_in(reader, reader->list, "hash")};
    json_int_t version = strcmp(text_in(reader, reader->list, "format"), FORMAT) == 0
                             ? json_integer_value(json_object_get(reader->list, "version"))
                             : 0;
    if (version > VERSION) {
        terminal_complain("%s has a newer format than this Orrery reads; it was packed by %s",
                          reader->path, label->orrery);
        return false;
    }
    return (version == VERSION && json_object_get(reader->files, label->scenario) != NULL &&
            fnmatch("*.yaml", label->scenario, FNM_PATHNAME | FNM_PERIOD) == 0) ||
           refuse(reader, PACK_LIST, "cannot be read");
}

/* Zeros become holes. */
static bool copy_member(const struct reader *reader, const char *name, const json_t *entry,
                        FILE *out)
{
    uint8_t chunk[CHUNK_BYTES];
    char sum[SHA256_DIGEST_STRING_LENGTH];
    json_int_t bytes = json_integer_value(json_object_get(entry, "bytes")), done = 0;
    int count = unzOpenCurrentFile(reader->zip);
    SHA2_CTX hash;
    SHA256Init(&hash);
    while (count >= 0 && (count = unzReadCurrentFile(reader->zip, chunk, sizeof chunk)) > 0 &&
           (done += count) <= bytes) {
        bool is_zero = chunk[0] == 0 && memcmp(chunk, chunk + 1, (size_t)count - 1) == 0;
        SHA256Update(&hash, chunk, (size_t)count);
        if (is_zero ? fseek(out, count, SEEK_CUR) != 0
                    : fwrite(chunk, (size_t)count, 1, out) != 1) {
            return whole_file_complain(name, errno);
        }
    }
    if (unzCloseCurrentFile(reader->zip) != UNZ_OK || count != 0 || done != bytes ||
        strcmp(SHA256End(&hash, sum), text_in(reader, entry, "sha256")) != 0) {
        return refuse(reader, name, "is not what was packed");
    }
    return (fflush(out) == 0 && ftruncate(fileno(out), bytes) == 0 && fsync(fileno(out)) == 0) ||
           whole_file_complain(name, errno);
}

static bool unpack_member(const struct reader *reader, const char *name)
{
    const json_t *entry = json_object_get(reader->files, name);
    if (strcmp(host_folder_join(reader->arena, "/", name) + 1, name) != 0) { /* Z2 */
        return refuse(reader, name, "is no path within its folder");
    }
    if (entry == NULL) {
        return refuse(reader, name, "is not in its list");
    }
    const char *path = arena_print(reader->arena, "%s/%s", reader->draft, name);
    errno = durable_name_make_folder(
        arena_copy(reader->arena, path, (size_t)(strrchr(path, '/') - path)), 0777);
    FILE *out = errno == 0 ? fopen(path, "wbxe") : NULL;
    if (out == NULL) {
        terminal_complain("cannot unpack %s: %s", name, strerror(errno));
        return false;
    }
    bool good = copy_member(reader, name, entry, out);
    fclose(out);
    json_object_del(reader->files, name);
    return good && ((errno = durable_name_sync(path)) == 0 || whole_file_complain(name, errno));
}

static bool unpack_all(const struct reader *reader)
{
    for (int at = unzGoToFirstFile(reader->zip); at == UNZ_OK; at = unzGoToNextFile(reader->zip)) {
        char name[NAME_BYTES] = "";
        (void)unzGetCurrentFileInfo64(reader->zip, NULL, name, sizeof name - 1, NULL, 0, NULL, 0);
        if (strcmp(name, PACK_LIST) != 0 && !unpack_member(reader, name)) {
            return false;
        }
    }
    const char *missing = json_object_iter_key(json_object_iter(reader->files));
    return missing == NULL || refuse(reader, missing, "is missing");
}

bool pack_archive_unpack(struct arena *arena, const char *path, const char *folder,
                         bool (*accepts)(struct arena *arena, const char *draft),
                         struct pack_label *label)
{
    struct stat status;
    if (access(path, R_OK) != 0) {
        return whole_file_complain(path, errno);
    }
    if (lstat(folder, &status) == 0) {
        terminal_complain("%s exists; name a new folder with -o", folder);
        return false;
    }
    struct reader reader = {.arena = arena, .path = path, .zip = unzOpen64(path)};
    bool good = reader.zip != NULL ? read_list(&reader, label)
                                   : refuse(&reader, "it", "is no whole ZIP archive");
    reader.draft = good ? mkdtemp(arena_print(arena, "%s.XXXXXX", folder)) : NULL;
    good = good && (reader.draft != NULL || whole_file_complain(folder, errno)) &&
           unpack_all(&reader) && accepts(arena, reader.draft) &&
           ((rename(reader.draft, folder) == 0 && (errno = durable_name_sync(folder)) == 0) ||
            whole_file_complain(folder, errno));
    if (!good && reader.draft != NULL) {
        (void)host_folder_remove(reader.draft);
    }
    json_decref(reader.list);
    unzClose(reader.zip);
    return good;
}
