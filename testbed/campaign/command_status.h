/* testbed/campaign/command_status.h - what a command or a job exits with, and the version that
 * its documents name. */
#ifndef ORRERY_TESTBED_COMMAND_STATUS_H
#define ORRERY_TESTBED_COMMAND_STATUS_H

/* Where several apply, the earlier in: stopped by a signal, defect, oracle, failed, wrong input, unknown. */
enum command_status {
    COMMAND_HELD = 0,        /* all held                                    */
    COMMAND_FAILED = 1,      /* an expectation failed                       */
    COMMAND_WRONG_INPUT = 2, /* wrong input or usage                        */
    COMMAND_DEFECT = 3,      /* a defect of Orrery                          */
    COMMAND_UNKNOWN = 4,     /* nothing to judge, or a limit on wall time   */
    COMMAND_ORACLE = 5,      /* an oracle failed                            */
};

/* The stronger of two in that order; 128 + number of a signal is the strongest. */
int command_worse(int a, int b);

#define ORRERY_VERSION "0.5.0"

#endif
