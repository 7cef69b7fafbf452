/* tests/lib/tools/full-disk.c - a statvfs for LD_PRELOAD that shows a disk of DISK_MIB, of which FREE_MIB are free. */
#include <stdlib.h>
#include <sys/statvfs.h>

static unsigned long number_in(const char *variable)
{
    const char *text = getenv(variable);
    return text != NULL ? strtoul(text, NULL, 10) : 0;
}

int statvfs(const char *file, struct statvfs *buf)
{
    (void)file;
    *buf = (struct statvfs){
        .f_frsize = 1 << 20, .f_blocks = number_in("DISK_MIB"), .f_bavail = number_in("FREE_MIB")};
    return 0;
}
