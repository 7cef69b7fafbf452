/* guests/observer/monitor.c - a library that gives each QEMU with a `-name` one more monitor.
 *
 * /etc/ld.so.preload names it. So no domain has to be edited, and libvirt's cache of capabilities
 * stays valid, which a wrapper of the program would outdate at each boot. */
#include "guests/agent/system.h"
#include "guests/observer/observer.h"

#define MONITOR    "chardev=orrery,mode=control"
#define PATH_BYTES 4096U

static bool is_qemu(const char *path)
{
    const char *name = path;
    for (; *path != '\0'; path++) {
        name = *path == '/' ? path + 1 : name;
    }
    return text_begins(name, "qemu-system-") || text_is(name, "qemu-kvm") || text_is(name, "kvm");
}

static bool has_word(char **words, const char *word)
{
    while (*words != NULL && !text_is(*words, word)) {
        words++;
    }
    return *words != NULL;
}

/* Executes QEMU again with the monitor. If that fails, QEMU must not run unobserved. */
__attribute__((constructor)) static void add_monitor(int count, char **arguments, char **variables)
{
    static char program[PATH_BYTES];
    if (count < 1 || !is_qemu(arguments[0]) ||
        !(has_word(arguments, "-name") || has_word(arguments, "--name")) ||
        has_word(arguments, MONITOR)) {
        return;
    }
    const char **longer = (const char **)__builtin_alloca(((size_t)count + 5) * sizeof *longer);
    for (int i = 0; i < count; i++) {
        longer[i] = arguments[i];
    }
    longer[count++] = "-chardev";
    longer[count++] = "socket,id=orrery,path=" OBSERVER_SOCKET;
    longer[count++] = "-mon";
    longer[count++] = MONITOR;
    longer[count] = NULL;
    SYSTEM(SYS_READLINK, "/proc/self/exe", program, sizeof program - 1);
    SYSTEM(SYS_EXECVE, program, longer, variables);
    exit_with(126);
}
