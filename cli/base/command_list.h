/* cli/base/command_list.h - all subcommands, in the order of `orrery --help`.
 *
 * ROW(GROUP, name, meaning) stands for the function cmd_name (command.h). A browser lacks the commands
 * of the rows NATIVE, whose last column names what it lacks. */
#ifndef ORRERY_CLI_COMMAND_LIST_H
#define ORRERY_CLI_COMMAND_LIST_H

/* clang-format off */
#define COMMANDS(ROW, NATIVE) \
    ROW(EVERYDAY, assess, "tell what will break in a cluster, and what mends it") \
    ROW(EVERYDAY, new, "write a commented scenario to start from") \
    ROW(EVERYDAY, import, "write a scenario from a real cluster's inventory or a Compose file") \
    ROW(EVERYDAY, check, "check a scenario without running it") \
    NATIVE(EVERYDAY, image, "build the images in which guests run your software", "this command") \
    ROW(EVERYDAY, run, "run a scenario and report what happened") \
    NATIVE(EVERYDAY, test, "run a folder of scenarios, for CI", "searches and suites") \
    NATIVE(EVERYDAY, fuzz, "search for faults that break a scenario, and shrink them", "searches and suites") \
    NATIVE(EVERYDAY, flaky, "make a flaky test fail, in a way that repeats", "searches and suites") \
    ROW(EVERYDAY, validate, "test whether a configuration is fit for a failover cluster") \
    NATIVE(INSPECT, viz, "show a run in a window", "this command") \
    ROW(INSPECT, explain, "tell how a run came to fail, beside one that passes") \
    NATIVE(INSPECT, debug, "look inside a run: a shell in a guest, or GDB that steps backwards", "this command") \
    NATIVE(INSPECT, diff, "show the first difference between two runs", "this command") \
    ROW(INSPECT, export, "write a recording for Perfetto, as JSON lines or as a table") \
    NATIVE(INSPECT, walk, "show how an address of a VM is translated, reference by reference", "this command") \
    NATIVE(SHARE, pack, "pack a finding with its images and files, to send it", "this command") \
    NATIVE(SHARE, unpack, "check and unpack such a file", "this command") \
    NATIVE(SHARE, merge, "merge the results of fuzzing from several shards or nights", "this command") \
    NATIVE(CONTROL, script, "run a PowerShell script against a scenario", "this command") \
    NATIVE(CONTROL, session, "run a scenario under remote control, by JSON-RPC", "servers") \
    NATIVE(CONTROL, ctl, "send a request to a session", "servers") \
    NATIVE(PARTS, boot, "boot one x86 guest, its console on the terminal", "this command") \
    NATIVE(PARTS, vhd, "make, check, convert and compare virtual hard disks", "this command") \
    NATIVE(PARTS, serve, "serve disks by iSCSI, or a folder by SMB or NFS", "servers") \
    NATIVE(PARTS, node, "run node software of your own on this host", "servers") \
    ROW(ABOUT, schema, "print the JSON Schema of scenarios, or the reference") \
    NATIVE(ABOUT, docs, "explain a key of scenarios, or print a generated page", "this command") \
    NATIVE(ABOUT, bench, "measure Orrery's speed and memory", "this command") \
    /* end of the table */
/* clang-format on */

#endif
