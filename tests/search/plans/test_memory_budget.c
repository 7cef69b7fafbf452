/* tests/search/plans/test_memory_budget.c - the memory that parked forks share. */
#include "base/child_process.h"
#include "search/fuzz/trials/machine_memory.h"
#include "search/fuzz/trials/memory_budget.h"

#include <criterion/criterion.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* Returns a stopped fork that has taken these bytes. */
static pid_t start_holder(struct memory_budget *budget, int64_t bytes)
{
    int status = 0;
    const pid_t pid = child_process_start(SIGKILL);
    if (pid == 0) {
        _exit(memory_budget_take(budget, bytes) ? raise(SIGSTOP) : 1);
    }
    cr_assert(pid > 0 && waitpid(pid, &status, WUNTRACED) == pid && WIFSTOPPED(status));
    return pid;
}

static void kill_holder(pid_t pid)
{
    cr_assert_eq(kill(pid, SIGKILL), 0);
    (void)child_process_wait(pid);
}

Test(memory_budget, gets_back_the_share_of_a_killed_fork_and_no_other)
{
    struct memory_budget budget;
    cr_assert(memory_budget_open(&budget, 100));
    cr_assert(memory_budget_take(&budget, 30));
    kill_holder(start_holder(&budget, 50));
    const pid_t stays = start_holder(&budget, 70);
    cr_expect_not(memory_budget_is_exceeded(&budget));

    const pid_t surplus = start_holder(&budget, 1);
    cr_expect(memory_budget_is_exceeded(&budget));
    kill_holder(surplus);
    cr_expect_not(memory_budget_is_exceeded(&budget));

    cr_assert(memory_budget_take(&budget, 1));
    cr_expect(memory_budget_is_exceeded(&budget));
    memory_budget_give_back(&budget);
    cr_expect_not(memory_budget_is_exceeded(&budget));
    kill_holder(stays);
}

/* Writes a file below `root`, and makes the folders that lead to it. */
static void put_file(const char *root, const char *name, const char *text)
{
    char path[256];
    snprintf(path, sizeof path, "%s/%s", root, name);
    for (char *slash = path + strlen(root); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(path, 0700);
        *slash = '/';
    }

    FILE *file = fopen(path, "w");
    cr_assert_not_null(file);
    fputs(text, file);
    fclose(file);
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *place)
{
    (void)status;
    (void)type;
    (void)place;
    return remove(path);
}

Test(machine_memory, is_limited_by_each_control_group_above_the_process)
{
    char root[] = "/tmp/orrery-memory-XXXXXX";
    cr_assert_not_null(mkdtemp(root));
    cr_expect_eq(machine_memory_available(root), 0);

    put_file(root, "proc/meminfo", "MemTotal: 99 kB\nMemAvailable:   10 kB\n");
    put_file(root, "proc/self/cgroup", "4:memory:/hidden\n0::/jobs/one\n");
    put_file(root, "sys/fs/cgroup/jobs/one/memory.max", "max\n");
    cr_expect_eq(machine_memory_available(root), 10240);

    put_file(root, "sys/fs/cgroup/jobs/memory.max", "8000\n");
    put_file(root, "sys/fs/cgroup/jobs/memory.stat", "anon 3000\nfile 4000\nanon_thp 7\n");
    cr_expect_eq(machine_memory_available(root), 5000);

    /* In a container, version 1 shows the process's own group at the top of its mount. */
    put_file(root, "sys/fs/cgroup/memory/memory.limit_in_bytes", "2000\n");
    cr_expect_eq(machine_memory_available(root), 2000);
    cr_expect_eq(nftw(root, remove_entry, 8, FTW_DEPTH | FTW_PHYS), 0);
}
