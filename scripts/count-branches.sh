#!/usr/bin/env bash
# Runs the training scenarios for profile-guided optimisation, which take a few seconds.
#
# usage: scripts/count-branches.sh PROGRAM      one that was compiled with -fprofile-generate
#
# A run that breaks gives only a warning, because the profile affects nothing but speed.
set -u
program=$1
unset GCOV_PREFIX GCOV_PREFIX_STRIP

while read -ra arguments; do
    timeout 300 "$program" run "${arguments[@]}" </dev/null &>/dev/null
    status=$?
    # Whether the expectations hold does not matter here.
    [[ $status == [014] ]] || echo "warning: orrery run ${arguments[*]} ended with status $status" >&2
done <<'RUNS'
scenarios/bench/busy-ledgers.yaml --until 8s
scenarios/bench/company-drain.yaml --scale 32
scenarios/bench/san-read-4k.yaml
scenarios/bench/cluster-failover.yaml
scenarios/bench/migrate-busy-1g.yaml
scenarios/bench/post-copy-busy-1g.yaml
scenarios/bench/twenty-at-once.yaml
scenarios/bench/tcp-1g.yaml
scenarios/bench/tcp-1g-ppp.yaml
scenarios/bench/tcp-1g-bytes.yaml
tests/data/golden/compressed.yaml
tests/data/golden/far-away.yaml
tests/data/golden/lossy-link.yaml
tests/data/golden/rough-weather.yaml
tests/data/golden/two-into-one-port.yaml
tests/data/golden/disks.yaml
tests/data/golden/vm-to-vm.yaml
RUNS
