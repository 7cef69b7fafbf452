/* The bugs, by where the set is kept. Names that begin with "none" are the controls.
 *
 *     a log            no-fsync            it answers without a sync
 *                      torn                it trusts a record of which only the start was written
 *                      fsyncgate           it repeats a sync that has failed, and trusts the second
 *                      twice               it applies a request again that a client has repeated
 *     one file         rename-no-fsync     the new file is renamed before it is synced
 *                      rename-no-dirsync   the rename is not synced
 *                      truncate            the file is rewritten in place
 *                      disk-full           it overlooks a write that found no room
 *     a file for each  create-no-dirsync   the file is synced, and its folder is not
 *     memory           race                zoo.c takes no lock */
#include "store.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PREPARED_RECORDS = 128, IN_USE = 0x5a5a5a5a };

/* It spans four pages. */
struct record {
    int mark, complement;
    int payload[4093];
    int value;
};

int store_values[STORE_VALUES_MAX];
volatile int store_count;

static const char *chosen_bug;
static void (*persist)(int value);
static int folder, log_file;
static off_t log_end;

void require(bool holds, const char *what)
{
    if (!holds) {
        perror(what);
        exit(1);
    }
}

bool store_has_bug(const char *bug)
{
    return strcmp(chosen_bug, bug) == 0;
}

/* ---- a log ---- */

static void append_record(int value)
{
    const struct record record = {IN_USE, ~value, .value = value};
    require(pwrite(log_file, &record, sizeof record, log_end) == sizeof record, "write");
    log_end += (off_t)sizeof record;
    if (!store_has_bug("no-fsync") && fdatasync(log_file) != 0) {
        require(store_has_bug("fsyncgate") && fdatasync(log_file) == 0, "sync");
        puts("the second sync has succeeded");
    }
}

/* After a failed sync, the cache may hold a record that the disk lacks. So each is written again. */
static void read_log(void)
{
    static struct record record;
    const off_t size = sizeof record;
    log_file = open("log", O_RDWR | O_CREAT, 0600);
    for (off_t at = 0; at < PREPARED_RECORDS * size || at == log_end; at += size) {
        ssize_t length = pread(log_file, &record, sizeof record, at);
        require(length >= 0, "read");
        if (length < size) {
            record = (struct record){.value = -1};
        } else if (record.mark == IN_USE &&
                   (record.complement == ~record.value || store_has_bug("torn"))) {
            store_values[store_count++] = record.value;
            log_end = at + size;
        } else {
            continue;
        }
        require(pwrite(log_file, &record, sizeof record, at) == size, "write");
    }
    require(fsync(log_file) == 0, "sync");
}

/* ---- one file ---- */

static void rewrite_file(int value)
{
    const char *name = store_has_bug("truncate") ? "set" : "set.new";
    size_t bytes = (size_t)(store_count + 1) * sizeof value;
    int file = open(name, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    require(file >= 0, "open");
    store_values[store_count] = value;
    require(write(file, store_values, bytes) == (ssize_t)bytes ||
                (store_has_bug("disk-full") && errno == ENOSPC),
            "write");
    require(store_has_bug("rename-no-fsync") || fsync(file) == 0, "sync");
    close(file);
    require(store_has_bug("truncate") || rename(name, "set") == 0, "rename");
    require(store_has_bug("rename-no-dirsync") || fsync(folder) == 0, "sync of the folder");
}

static void read_file(void)
{
    int file = open("set", O_RDONLY | O_CREAT, 0600);
    require(file >= 0, "open");
    ssize_t length = read(file, store_values, sizeof store_values);
    require(length >= 0, "read");
    store_count = (int)((size_t)length / sizeof *store_values);
    close(file);
}

/* ---- a file for each ---- */

static void create_file(int value)
{
    char name[16];
    snprintf(name, sizeof name, "%d", value);
    int file = open(name, O_WRONLY | O_CREAT, 0600);
    require(file >= 0 && fsync(file) == 0, "create");
    close(file);
}

static void read_folder(void)
{
    DIR *all = opendir(".");
    require(all != NULL, "open");
    errno = 0;
    for (const struct dirent *each; (each = readdir(all)) != NULL;) {
        if (each->d_type == DT_REG) {
            store_values[store_count++] = (int)strtol(each->d_name, NULL, 10);
        }
    }
    require(errno == 0, "read");
    closedir(all);
}

/* ---- memory ---- */

/* Some hundred instructions. */
static void note_value(int value)
{
    static char latest[16];
    snprintf(latest, sizeof latest, "%d", value);
}

void store_open(const char *bug)
{
    chosen_bug = bug;
    folder = open(".", O_RDONLY);
    if (store_has_bug("race") || store_has_bug("none-in-memory")) {
        persist = note_value;
    } else if (store_has_bug("create-no-dirsync")) {
        persist = create_file;
        read_folder();
    } else if (strstr(bug, "rename") != NULL || store_has_bug("truncate") ||
               store_has_bug("disk-full")) {
        persist = rewrite_file;
        read_file();
    } else {
        persist = append_record;
        read_log();
    }
    require(fsync(folder) == 0, "sync of the folder");
    printf("the store has %d values\n", store_count);
}

bool store_add(int value)
{
    for (int i = store_has_bug("twice") ? 0 : store_count; i-- > 0;) {
        if (store_values[i] == value) {
            return true;
        }
    }
    int place = store_count;
    if (place == STORE_VALUES_MAX) {
        return false;
    }
    persist(value);
    store_values[place] = value;
    store_count = place + 1;
    return true;
}
