#!/usr/bin/env bash
# `orrery flaky`: it finds a lost update, names the pause, repeats the failure, and leaves the project as it is.
# It also finds a dependence on the time, the date or the addresses, and names only what the failure needs.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
mkdir -p "$scratch/project/.git" && cd "$scratch/project" || exit 1
source=$root/tests/data/software/lost_update.c
gcc -O1 -g -static -pthread -o counts "$source" 2>/dev/null || skip 'gcc links no static programs'
touch a.key .git/HEAD

echo '{nodes: {host: {memory: 1GiB}}, images: {it: {debian: [coreutils]}}, vms: {box: {node: host, memory: 256MiB, guest: {image: it}}}}' >../plain.yaml
build_images ../plain.yaml
expect_exit 2 "$orrery" flaky ../plain.yaml && expect_said 'judged: true'

flaky() { # EXIT-CODE OPTION...
    expect_exit "$1" "$orrery" flaky --jobs 1 --exclude '*.key' --neighbours 4 "${@:2}"
}

# The test that always fails does not end the search.
flaky 5 --runs 100 --fail-fast --build 'rm -f a.key && touch built' -- ./counts "it's \$0 {name}"
expect_said 'a copy of 1 file'
expect_said "'it's \$0 {name} passes' was false"
expect_said "'counts passes' was false"
expect_said 'it needs one pause'
if has_program gdb; then
    expect_said "in serve at"
    expect_said "lost_update.c:$(grep -n 'volatile int step' "$source" | cut -d: -f1)"
fi
[[ $(echo *) == 'a.key counts findings' ]] || fail "the project now has: $(echo *)"

finding=$(echo findings/*/minimal.yaml)
expect_exit 5 "$orrery" run "$finding" && expect_said "'counts passes' was false"

gcc -O1 -static -pthread -DFIXED -o counts "$source"
flaky 0 --runs 30 -- ./counts
flaky 1 --build false -- ./counts

# Nor does it hide a flaky test that shows only in the exit status.
flaky 5 --runs 100 --fail-fast --neighbours 0 -- sh -c 'echo 1..1; echo not ok 1 broken; (echo hi >/tmp/x) & sleep 0.05; test -s /tmp/x'
expect_said 'has 1 failed test and exits with status 0'
expect_said "'broken passes' was false"
expect_said "'tests exits with status 0' was false"

# Several pauses add up to miss this deadline, in simulated time. The finding joins them.
# shellcheck disable=SC2016 # the guest expands it
flaky 5 --runs 100 --fail-fast --neighbours 0 -- sh -c 'start=$(date +%s%N); ls /; [ $(($(date +%s%N) - start)) -lt 990000000 ]'
expect_said 'it needs one pause'

expect_need() { # TEXT CONDITION
    flaky 5 --runs 100 --fail-fast --neighbours 0 -- \
        sh -c "echo 1..1; if $2; then echo not ok 1 - usual; echo '# it is unusual'; else echo ok 1 - usual; fi"
    expect_said 'the test says: it is unusual'
    grep -qE "^ *it needs $1\$" "$scratch/out" || fail "the finding does not need '$1': $(<"$scratch/out")"
}
# shellcheck disable=SC2016 # the guest expands these
{
    expect_need 'the time 23:00 \(UTC\)' '[ $(date +%H) = 23 ]'
    expect_need 'the date 20..-..-31 \([A-Za-z]+\)' '[ $(date +%d) = 31 ]'
    expect_need 'the date 20..-12-31 \([A-Za-z]+\) and the time 23:59:59 \(UTC\)' 'year=$(date +%Y) && sleep 0.5 && [ $(date +%Y) != $year ]'
    expect_need 'random addresses \(ASLR\)' '! grep -q "^7ffff.*stack" /proc/self/maps'
}
