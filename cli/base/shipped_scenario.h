/* cli/base/shipped_scenario.h - the manual calls shipped scenarios by their paths in the source tree. */
#ifndef ORRERY_CLI_SHIPPED_SCENARIO_H
#define ORRERY_CLI_SHIPPED_SCENARIO_H

/* For an argument that names a scenario to read. Where there is no folder `scenarios`, one of the
 * form scenarios/NAME.yaml becomes the path of the installed file, which is good until the program
 * ends. */
char *shipped_scenario(char *argument);
/* The same, and also for a folder below scenarios/. That folder itself is not looked up:
 * `orrery test scenarios/` in the wrong place must not pass. */
char *shipped_scenario_or_folder(char *argument);
/* The same for any file or folder in a folder of scenarios/, such as one to import. */
char *shipped_example(char *argument);

#endif
