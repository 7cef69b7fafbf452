/* rt/probes.c - the linker section of coverage marks, and their listeners. */
#include "rt/probes.h"

/* ELF linkers define these bounds. Both are null in a program without coverage marks. */
extern const struct rt_probe probes_begin[] __asm__("__start_rt_probes") __attribute__((weak));
extern const struct rt_probe probes_end[] __asm__("__stop_rt_probes") __attribute__((weak));

static struct rt_probe_listener *listeners;

static size_t index_of(const struct rt_probe *probe)
{
    return ((uintptr_t)probe - (uintptr_t)probes_begin) / sizeof *probe;
}

const struct rt_probe *rt_probes_list(size_t *count)
{
    *count = index_of(probes_end);
    return probes_begin;
}

void rt_probes_listen(struct rt_probe_listener *listener)
{
    listener->next = listeners;
    listeners = listener;
}

void rt_probes_leave(const struct rt_probe_listener *listener)
{
    for (struct rt_probe_listener **link = &listeners; *link != NULL; link = &(*link)->next) {
        if (*link == listener) {
            *link = listener->next;
            return;
        }
    }
}

void rt_probe_reached(const struct rt_probe *probe)
{
    /* Marks in shared libraries are outside the section, and are ignored. */
    for (const struct rt_probe_listener *each = listeners;
         each != NULL && index_of(probe) < index_of(probes_end); each = each->next) {
        each->reached(each->context, index_of(probe));
    }
}
