#!/usr/bin/env bash
# The reports and the window of a finding begin with its own failure, also if its run has an earlier one.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

cat >it.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {early: {memory: 64MiB, nics: [lan]}, n2: {memory: 64MiB, nics: [lan]}}
vms: {late: {node: n2, memory: 1MiB}}
timeline:
  - {when: early.state != running, delay: 2s, power: {machine: late, do: power-off}, as: stop}
end: {at: 5s}
expect: [{always: early.state == running}, {never: stop.start}]
END
expect_exit 1 "$orrery" fuzz it.yaml --runs 10 --jobs 1 --faults machine
for part in early stop; do
    folder=$(dirname "$(grep -l "^# Failure: expected .*$part" findings/*/minimal.yaml)")
    grep -q "^FAIL  expected .*$part" "$folder/report.txt" || fail "the report of $part begins with $(head -n 1 "$folder/report.txt")"
    grep -m 1 'class="judged fail"' "$folder/report.html" | grep -q $part || fail "the page of $part begins with another failure"
done

if has_program "$orrery-viz"; then
    rm -f "$folder/passing.orr"
    at=$(sed -n 's/^debug .* --at //p' "$folder/report.txt")
    expect_exit 0 "$orrery" viz "$folder" --at failure --png failure.png
    expect_exit 0 "$orrery" viz "$folder" --at "$at" --png own.png
    expect_exit 0 "$orrery" viz "$folder/run.orr" --at "$at" --png first.png
    cmp -s failure.png own.png || fail 'the window opens at another failure'
    ! cmp -s first.png own.png || fail 'the window tells the story of the first failure'
fi
