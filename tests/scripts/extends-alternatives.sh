#!/usr/bin/env bash
# Tests that a key in an extending file replaces a mutually exclusive key of its base.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

printf '%s\n' 'nodes: {node1: {memory: 1GiB}}' 'end: {at: 1s}' >first.yaml
printf '%s\n' 'extends: first.yaml' 'timeline: [{at: 2s, fault: {machine: node1, crash: true}, as: crash}]' \
    'end: {when: crash.start, then: 1s, at-most: 1min}' >second.yaml
printf '%s\n' 'extends: second.yaml' 'end: {at: 5s}' >third.yaml
printf '%s\n' 'extends: second.yaml' 'end: {then: 2s}' >longer.yaml
printf '%s\n' 'extends: [second.yaml, first.yaml]' >list.yaml
# The last run ends before its fault, so it is UNKNOWN.
for row in second:3:0 third:5:0 longer:4:0 list:1:4; do
    IFS=: read -r name seconds status <<<"$row"
    expect_exit "$status" "$orrery" run "$name.yaml" --json run.json
    expect_exit 0 jq -e "(.simulated_ns / 1e9 | round) == $seconds" run.json
done

printf '%s\n' 'extends: first.yaml' 'end: {at: 2s, after-last: 1s}' >both.yaml
expect_exit 2 "$orrery" check both.yaml
expect_said "both.yaml:2"
expect_said "is given twice"
