#!/usr/bin/env bash
# docs/guides/cluster/answers.md says what its scenarios show: each of scenarios/answers/ asks a question, stands in the page, and expects what is said there.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
for file in scenarios/answers/*.yaml; do
    sed -n 2p "$file" | grep -qE '^# .*\?$' || fail "$file asks nothing in its second line"
    grep -qF "\$ orrery run $file" docs/guides/cluster/answers.md || fail "docs/guides/cluster/answers.md does not show $file"
done
expect_exit 0 "$orrery" test scenarios/answers
