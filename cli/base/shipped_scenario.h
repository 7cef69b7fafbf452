/* cli/base/shipped_scenario.h - maps the source-tree paths that the manual uses for shipped
 * scenarios to the installed files. */
#ifndef ORRERY_CLI_SHIPPED_SCENARIO_H
#define ORRERY_CLI_SHIPPED_SCENARIO_H

/* For an argument that names a scenario to read. Where there is no folder `scenarios`, one of the
 * form scenarios/NAME.yaml becomes the path of the installed file, which is good until the program
 * ends. */
char *shipped_scenario(char *argument);
/* The same, and also for a folder below scenarios/. That folder itself is not looked up:
 * `orrery test scenarios/` in the wrong place must not pass. The first argument that is replaced
 * is stored in `*replaced`, so that the command can say whose files it runs. */
char *shipped_scenario_or_folder(char *argument, const char **replaced);
/* Works like shipped_scenario, but for any file or folder in a subfolder of scenarios/, such as
 * an example to import. */
char *shipped_example(char *argument);

#endif
