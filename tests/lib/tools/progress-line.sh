# shellcheck shell=bash disable=SC2034 # Those who source this file use the variable.
# Matches the lines of progress on standard error. Whether Orrery prints them depends on the speed of the machine.
PROGRESS_LINE='^orrery: ([0-9]+%: |(.* )?[0-9.]+ s simulated|at this pace |this run will fail: |.*: running it |.* findings? after [0-9]+ s)'
