#!/usr/bin/env bash
# Each failed assertion of a guest is a finding of its own, and hides nothing else.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml

holds() { expect_exit 0 jq -e ".scenarios[0].findings | $1" r.json; }

# Writes it.yaml, in which these assertions are false when the condition comes true.
write() { # CONDITION MESSAGE...
    echo 'extends: world.yaml
end: {when: w.end, at-most: 20s}
expect: [w.lost == 0]
timeline:
  - {when: db.ready and other.ready, as: w, workload: {vm: db, servers: db, every: 100ms, for: 1s, add: "add {value}", list: list}}' >it.yaml
    for message in "${@:2}"; do
        echo "  - {when: $1, exec: {vm: other, run: 'say {\"antithesis_assert\": {\"assert_type\": \"always\", \"condition\": false, \"message\": \"$message\"}}'}}"
    done >>it.yaml
}
fuzz=("$orrery" fuzz it.yaml --jobs 1 --faults machine --runs 20 --json r.json)

# The stand-in keeps its values in memory, so the fault that trips the assertion also loses them.
write 'w.acknowledged > 0 and not db.ready' 'the store is up'
expect_exit 5 "${fuzz[@]}"
holds 'any(.signature == "assertions in the store is up was false" and .minimal)'
holds 'any(.signature == "w.lost == 0" and .type == "expectation" and .minimal and .after[0].count > 0)'
# A search that has left out plans, because they kept tripping the assertion, can be merged.
expect_exit 0 jq -e '.scenarios[0] | .tried[0].plans > .plans' r.json
expect_exit 5 "$orrery" merge r.json

# The story of a finding is about its own failure, with or without a recording.
folder_of() { dirname "$(jq -r --arg part "$1" 'first(.scenarios[0].findings[] | select(.signature | contains($part))).file' r.json)"; }
grep -q '^FAIL  expected .w.lost == 0' "$(folder_of w.lost)/report.txt" || fail "the report begins with another failure"
for _ in recorded bare; do
    expect_exit 0 "$orrery" explain --story "$(folder_of w.lost)"
    expect_said "FAIL  The expectation 'w.lost == 0' failed"
    expect_said 'add 1 on db, acknowledged'
    rm -f "$(folder_of w.lost)/run.orr"
done
write 'w.acknowledged > 0 and not db.ready' 'rule 1 holds' 'rule 2 holds'
expect_exit 5 "${fuzz[@]}" --no-shrink
for rule in 'rule 1' 'rule 2'; do
    expect_exit 0 "$orrery" explain "$(folder_of "$rule")"
    grep -q "WRONG.*$rule" out || fail "the story is not about $rule: $(<out)"
    head -n 2 "$(folder_of "$rule")/report.txt" | tr -s '\n ' ' ' | grep -q "$rule" || fail "the report does not begin with $rule"
done

# Assertions that differ only in a number are two findings.
write w.start 'rule 1 holds' 'rule 2 holds'
expect_exit 5 "${fuzz[@]}" --write-baseline both.json
holds 'length == 2'
jq 'del(.findings[1])' both.json >one.json
expect_exit 5 "${fuzz[@]}" --baseline one.json
expect_exit 5 "$orrery" test it.yaml --baseline one.json
expect_said "'rule 2 holds' was false"

# Once both are known, the search goes on. An older baseline has one entry for both.
for known in both.json "$root/tests/data/released/assertion-baseline-0.5.0.json"; do
    expect_exit 0 "$orrery" test it.yaml --baseline "$known"
    expect_exit 1 "${fuzz[@]}" --no-shrink --baseline "$known"
    holds 'map(select(.known | not).signature) | unique == ["w.lost == 0"]'
done

# A value in each message does not flood the report.
write w.start 'value '{1..12}' is kept'
expect_exit 5 "${fuzz[@]}"
holds 'length == 9'
