/* A workload's command that appends all that it can see of its process to /data/log, for
 * tests/scripts/software-spares.sh. Lines that begin with "random" differ in each process.
 *
 * usage: client VALUE ... */
#include <fcntl.h>
#include <setjmp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <unistd.h>

static FILE *out;

/* Prints the lines of a file of /proc/self that begin with one of `starts`, which are between bars. */
static void show_file(const char *name, const char *starts)
{
    char path[64], line[4096], start[64];
    snprintf(path, sizeof path, "/proc/self/%s", name);
    FILE *file = fopen(path, "r");
    for (char *rest = line; file != NULL && fgets(line, sizeof line, file) != NULL;) {
        snprintf(start, sizeof start, "|%.*s|", (int)strcspn(line, ":"), line);
        if (starts == NULL || strstr(starts, start) != NULL) {
            fprintf(out, "%s %s\n", name, strtok_r(line, "\n", &rest));
        }
    }
    if (file != NULL) {
        fclose(file);
    }
}

static void show_texts(const char *name)
{
    char path[64], bytes[4096];
    snprintf(path, sizeof path, "/proc/self/%s", name);
    int fd = open(path, O_RDONLY);
    ssize_t length = read(fd, bytes, sizeof bytes);
    close(fd);
    for (ssize_t at = 0; at < length; at += (ssize_t)strlen(bytes + at) + 1) {
        fprintf(out, "%s '%s'\n", name, bytes + at);
    }
}

static void show_link(const char *name)
{
    char path[64], target[256] = "";
    snprintf(path, sizeof path, "/proc/self/%s", name);
    (void)!readlink(path, target, sizeof target - 1);
    fprintf(out, "%s %s\n", name, target);
}

/* Shows the strings at their addresses, and the auxiliary vector that follows them. */
static void show_stack(char **texts)
{
    for (int ends = 0; ends < 2; ends += *texts++ == NULL) {
        fprintf(out, "stack %p %s\n", (void *)*texts, *texts != NULL ? *texts : "");
    }
    for (const Elf64_auxv_t *each = (const void *)texts; each->a_type != AT_NULL; each++) {
        fprintf(out, "auxv %lu %lx %lx\n", each->a_type, each->a_un.a_val, getauxval(each->a_type));
    }
}

/* NOLINTBEGIN(performance-no-int-to-ptr): getauxval returns addresses as numbers. */
static void show_random(void)
{
    uint64_t bytes[2], protector, guard;
    memcpy(bytes, (const void *)getauxval(AT_RANDOM), sizeof bytes);
    __asm__("mov %%fs:0x28, %0\n mov %%fs:0x30, %1" : "=r"(protector), "=r"(guard));
    fprintf(out, "random %lx\nrandom %lx\n", bytes[0], bytes[1]);
    fprintf(out, "guards %d %d\n", protector == (bytes[0] & ~0xffUL), guard == bytes[1]);
    fprintf(out, "execfn %s\n", (const char *)getauxval(AT_EXECFN));
}
/* NOLINTEND(performance-no-int-to-ptr) */

static void show_descriptors(void)
{
    for (int fd = 0; fd < 64; fd++) {
        struct stat file;
        if (fstat(fd, &file) == 0) {
            fprintf(out, "descriptor %d %o %u %x %x\n", fd, file.st_mode, file.st_uid,
                    fcntl(fd, F_GETFL), fcntl(fd, F_GETFD));
        }
    }
}

static void say_end(void)
{
    fputs("ended\n", out);
}

int main(int count, char **arguments)
{
    static const char *const files[] = {"comm", "limits", "cgroup", "oom_score_adj", "personality"};
    static jmp_buf back;
    out = fopen("/data/log", "a");
    setvbuf(out, NULL, _IOFBF, 1 << 16);
    /* These two store pointers under the pointer guard. */
    atexit(say_end);
    if (setjmp(back) == 0) {
        longjmp(back, 1);
    }
    show_stack(arguments);
    show_random();
    show_descriptors();
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        show_file(files[i], NULL);
    }
    show_file("status",
              "|Umask|PPid|Uid|Gid|FDSize|Groups|Threads|SigPnd|ShdPnd|SigBlk|SigIgn|SigCgt|"
              "CapEff|CapPrm|NoNewPrivs|Cpus_allowed|");
    show_texts("cmdline");
    show_texts("environ");
    show_link("exe");
    show_link("cwd");
    fprintf(out, "%d words, leads %d %d, alarm %u, nice %d\n", count, getsid(0) == getpid(),
            getpgrp() == getpid(), alarm(0), nice(0));
    return 0;
}
