/* For software-findings.sh: changes files in many ways, and after a power cut prints which changes
 * are gone. The files below "early" are changed before the last sync, and those below "late" after it.
 *
 *     unsynced change     in the first boot, as a service
 *     unsynced check      prints "gone PATH" for each file that is not as `change` left it */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static const char old_text[] = "old", new_text[] = "new";
enum { BYTES = sizeof new_text };

static void require(bool holds, const char *what)
{
    if (!holds) {
        perror(what);
        exit(1);
    }
}

static int put(const char *path, int flags, const char *text)
{
    int file = open(path, O_RDWR | O_CREAT | flags, 0600);
    require(file >= 0 && write(file, text, BYTES) == BYTES, path);
    return file;
}

static char *map(const char *path)
{
    char *bytes = mmap(NULL, BYTES, PROT_WRITE, MAP_SHARED, open(path, O_RDWR), 0);
    require(bytes != MAP_FAILED, path);
    return memcpy(bytes, new_text, BYTES);
}

/* Returns a copy of a path in a page that the program has not touched. */
static const char *untouched(const char *path)
{
    const int file = memfd_create("path", 0);
    require(write(file, path, strlen(path) + 1) > 0, "memfd_create");
    const char *copy = mmap(NULL, strlen(path) + 1, PROT_READ, MAP_PRIVATE, file, 0);
    require(copy != MAP_FAILED, "mmap");
    return copy;
}

static void change(void)
{
    static const char *const older[] = {"late/overwritten", "late/mapped", "late/removed",
                                        "late/replaced",    "early/msync", "early/removed"};
    require(mkdir("early", 0700) == 0 && mkdir("late", 0700) == 0, "mkdir");
    for (size_t i = 0; i < sizeof older / sizeof *older; i++) {
        put(older[i], 0, old_text);
    }
    put("early/sync", 0, new_text);
    sync();

    put("early/data", 0, new_text); /* The next syncs save its name, but not its data. */
    put("early/o_dsync", O_DSYNC, new_text);
    require(msync(map("early/msync"), BYTES, MS_SYNC) == 0, "msync");
    require(fdatasync(dup(put("early/fdatasync", 0, new_text))) == 0, "fdatasync");
    require(fsync(put("early/temporary", 0, new_text)) == 0, "fsync");
    require(rename("early/temporary", "early/renamed") == 0 && unlink("early/removed") == 0,
            "rename");
    require(fsync(put("late/temporary", 0, new_text)) == 0, "fsync");
    require(fsync(open("early", O_RDONLY)) == 0, "fsync");

    put("late/overwritten", 0, new_text);
    map("late/mapped");
    put("./late//../late/created", 0, new_text);
    require(rename("late/temporary", "late/replaced") == 0 &&
                unlink(untouched("late/removed")) == 0,
            "rename");
    put("late/fleeting", 0, new_text);
    require(unlink("late/fleeting") == 0 && mkdir("late/folder", 0700) == 0, "unlink");
    require(mkdir("early", 0700) != 0 && unlink("late/absent") != 0, "a call that must fail");
    put("/tmp/in-memory", 0, new_text);
    put("/etc/on-the-root", 0, new_text);
    puts("changed");
}

static void check(void)
{
    static const char *const written[] = {
        "/data/early/sync",       "/data/early/data",      "/data/early/o_dsync",
        "/data/early/msync",      "/data/early/fdatasync", "/data/early/renamed",
        "/data/late/overwritten", "/data/late/mapped",     "/data/late/created",
        "/data/late/replaced",    "/etc/on-the-root"};
    static const char *const removed[] = {"/data/early/removed", "/data/late/removed",
                                          "/data/late/fleeting"};
    /* Neither call shows that the present folder is missing. */
    require(chdir("/data") == 0 && access("", F_OK) != 0 && access(untouched("absent"), F_OK) != 0,
            "a call that must fail");
    for (size_t i = 0; i < sizeof written / sizeof *written; i++) {
        char text[BYTES] = "";
        if (read(open(written[i], O_RDONLY), text, BYTES) != BYTES || strcmp(text, new_text) != 0) {
            printf("gone %s\n", written[i]);
        }
    }
    for (size_t i = 0; i < sizeof removed / sizeof *removed; i++) {
        if (access(removed[i], F_OK) == 0) {
            printf("gone %s\n", removed[i]);
        }
    }
    if (access("/data/late/folder", F_OK) != 0) {
        puts("gone /data/late/folder");
    }
}

int main(int argc, char **argv)
{
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (argc == 2 && strcmp(argv[1], "check") == 0) {
        check();
        return 0;
    }
    if (access("early", F_OK) != 0) {
        change();
    }
    return pause();
}
