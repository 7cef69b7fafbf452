#!/usr/bin/env bash
# Follows the tutorial that takes Debian's Redis from its package to a finding in CI.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/tutorial.sh
. tests/lib/tools/tutorial.sh
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
follow_tutorial test-a-server.md
expect_files 'findings/*/'{minimal.yaml,report.html,guests.log} failed/tests/power-cut.yaml/report.html search.xml
! grep -q '<failure' results.xml search.xml || fail 'the results have a failure after the fix'

commands=$(grep -oE '\borrery (image|test|fuzz) .*' servers.yml) || fail 'the workflow runs nothing'
while read -r command; do
    grep -qF "$command" "$scratch/followed" || fail "only the workflow has: $command"
done <<<"$commands"

# The tutorial has run the action's own commands too.
PATH=$PATH:$root/build/actionlint/bin
! has_program actionlint || expect_exit 0 actionlint servers.yml

# The shipped example uses the same image.
mkdir "$scratch/example" && cd "$scratch/example" || exit 1
expect_exit 1 "$orrery" fuzz "$root/scenarios/software/redis.yaml" --cell sync=everysec --fail-fast --neighbours 0

# That search says what it could not find out, and its story what the figures are.
! grep -q 'not known whether .* unsynced data$' "$scratch/out" || fail 'a doubt has no reason'
expect_exit 0 "$orrery" explain findings/*
expect_said 'writes.lost is '
expect_said 'not counting any boot'
