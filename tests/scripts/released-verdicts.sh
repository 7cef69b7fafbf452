#!/usr/bin/env bash
# Tests scripts/released-scenarios.py on a small history of its own.
. "${0%/*}/../lib/tools/script-test.sh"
has_program git || skip 'there is no git'
mkdir -p "$scratch"/{data,clone/scenarios} && cd "$scratch/clone" || exit 1
world='nodes: {n1: {memory: 1GiB}}\nvms: {web: {node: n1, memory: 1MiB}}\nend: {at: 1s}\nexpect: [web.state == %s]\n'
# shellcheck disable=SC2059 # the format is the scenario
printf "$world" running >scenarios/same.yaml && printf "$world" paused >scenarios/changed.yaml
cp scenarios/{same,slow}.yaml
git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm release || exit 1
release=$(git rev-parse --short=8 HEAD)
cp scenarios/{same,changed}.yaml # An edit in the tree hides nothing.
printf '%s\n' 'scenarios/ pass' 'scenarios/slow.yaml pass minutes' >"../data/verdicts-$release.txt"

compare() { # STATUS TEXT DIFFERENCE [ARGUMENT...]
    echo "${3:+$release $3}" >../data/differences.txt
    expect_exit "$1" "$PYTHON" -B "$root/scripts/released-scenarios.py" --orrery "$orrery" --jobs 1 --data ../data --repository . "${@:4}"
    expect_said "$2"
}
compare 1 'changed.yaml: pass then, fail now, and differences.txt has no reason' ''
expect_said 'slow.yaml: it needs --with minutes'
compare 0 'pass then, fail now. It was wrong.' 'scenarios/changed.yaml fail It was wrong.' --with minutes
expect_said '3 passed, 0 failed'
compare 1 'but differences.txt explains unknown' 'scenarios/changed.yaml unknown It cannot tell.'
compare 1 'is stale' 'scenarios/same.yaml fail It was wrong.' scenarios/same.yaml
compare 1 'the release has no such file' 'scenarios/gone.yaml fail It was wrong.' scenarios/same.yaml
compare 1 'no release has such a file' '' scenarios/typo.yaml

# A scenario is run once for each content, which includes what it extends.
for state in running paused; do
    # shellcheck disable=SC2059 # the format is the scenario
    printf "$world" $state >base.yaml
    echo 'extends: ../base.yaml' >scenarios/child.yaml
    git add . && git -c user.name=test -c user.email=test@example.org commit -qm $state || exit 1
    later+=(--release "$(git rev-parse --short=8 HEAD)")
    echo 'scenarios/ pass' >"../data/verdicts-${later[-1]}.txt"
done
compare 1 "${later[-1]} scenarios/child.yaml: pass then, fail now" '' "${later[@]}"
expect_said '3 of 4 scenarios have run for another release'
expect_said '7 passed, 1 failed'

rm -rf .git && git init -q
compare 0 'the history of git lacks this commit' ''
