#!/usr/bin/env bash
# The story of a failed order has the step at which it gave up, and that step's subject.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

# The many migrations that succeed compete for the story's lines.
while IFS='|' read -r order expectation said; do
    cat >order.yaml <<END
networks: {lan: 10Gbit/s}
nodes: {h1..h3: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
clusters: {all: {nodes: h*}}
vms:
  a-token: {cluster: all, node: h2, memory: 4MiB, migration: none}
  web1..web12: {cluster: all, node: h1..h3, memory: 4MiB}
timeline:
  - {at: 5s, drain: h3}
  - {at: 5s, $order, as: order}
end: {when: order.end, then: 1s, at-most: 10min}
expect: [$expectation]
END
    expect_exit 0 "$orrery" explain order.yaml
    tr -s ' \n' ' ' <out >flat
    grep -qE "$said" flat || fail "$order: no '$said' in $(<out)"
done <<'CASES'
patch: {cluster: all, reboot: 10s}|order.outcome == succeeded|gives up on h2: a-token could not move
patch: {cluster: all, reboot: 10s}|a-token.node == h1|gives up on h2: a-token could not move
drain: h2|order.outcome == succeeded|a-token .*migration: none
drain: h2|order.failed == 0|a-token .*migration: none
live-migrate: {vm: a-token, to: h1}|order.outcome == succeeded|live-migrate a-token .*migration: none
CASES
