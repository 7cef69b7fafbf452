/* A library that plants a bug of live migration in Xen's tools, between libxenguest and the hypercall
 * that reads the log of dirty pages. The file /run/bug names the bug, and the tools work as usual
 * without one of these names:
 *
 *     empty-log    The log never has a page.
 *     last-page    The log never has the last page of the guest's RAM.
 *     last-log     The log has no page once the guest is suspended.
 *
 * The declarations follow Xen 4.17's xenctrl.h and xen/include/public/domctl.h. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define RAM_PAGES  2048U /* The guest of the template has 8 MiB. */
#define FINAL_MODE 1U

struct hypercall_buffer {
    uint8_t *bytes;
    struct hypercall_buffer *shadow; /* If it is not NULL, that buffer has the bytes. */
};

struct log_counts {
    uint32_t faults, dirty_pages;
};

typedef long long log_control(void *xen, uint32_t domain, unsigned operation,
                              struct hypercall_buffer *bitmap, unsigned long pages, unsigned mode,
                              struct log_counts *counts);
log_control xc_logdirty_control;

static bool is_bug(const char *name)
{
    char bug[32] = "";
    FILE *file = fopen("/run/bug", "r");
    if (file != NULL) {
        (void)!fscanf(file, "%31s", bug);
        fclose(file);
    }
    return strcmp(bug, name) == 0;
}

long long xc_logdirty_control(void *xen, uint32_t domain, unsigned operation,
                              struct hypercall_buffer *bitmap, unsigned long pages, unsigned mode,
                              struct log_counts *counts)
{
    log_control *real = NULL;
    *(void **)&real = dlsym(RTLD_NEXT, "xc_logdirty_control");
    const long long result = real(xen, domain, operation, bitmap, pages, mode, counts);
    if (result < 0 || bitmap == NULL) {
        return result;
    }

    uint8_t *bits = bitmap->shadow != NULL ? bitmap->shadow->bytes : bitmap->bytes;
    if (is_bug("empty-log") || (is_bug("last-log") && (mode & FINAL_MODE) != 0)) {
        memset(bits, 0, RAM_PAGES / 8);
    } else if (is_bug("last-page")) {
        bits[(RAM_PAGES / 8) - 1] &= 0x7f;
    }
    return result;
}
