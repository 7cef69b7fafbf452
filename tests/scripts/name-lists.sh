#!/usr/bin/env bash
# Tests that a list in a timeline item works like a range, wherever a key takes one name.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1
cat >world.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 1GiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms: {sql: &vm {cluster: c, node: n1, memory: 1MiB}, web1..web3: *vm}
end: {at: 10s}
END
with_items() { printf 'extends: world.yaml\ntimeline:\n' && printf '  - {at: 5s, %s}\n' "$@"; }

# Requires that the first item gives the same run as the others together, and fits the JSON Schema.
expect_same() { # ITEM ITEM...
    with_items "$1" >list.yaml && with_items "${@:2}" >each.yaml
    expect_exit 0 "$orrery" run list.yaml --json list.json
    expect_exit 0 "$orrery" run each.yaml --json each.json
    [[ $(jq .run_hash list.json) == "$(jq .run_hash each.json)" ]] || fail "another run: $1"
    expect_exit 0 "$PYTHON" "$root/tests/lib/tools/check-schema.py" "$root/docs/orrery.schema.json" list.yaml
}
expect_same 'restart: [sql, web2]' 'restart: sql' 'restart: web2'
expect_same 'live-migrate: {vm: [sql, web2..web3], to: [n2, n3]}, as: m1..m3' \
    'live-migrate: {vm: sql, to: n2}, as: m1' 'live-migrate: {vm: web2, to: n3}, as: m2' 'live-migrate: {vm: web3, to: n2}, as: m3'

while IFS='|' read -r item message; do
    with_items "$item" >wrong.yaml
    expect_exit 2 "$orrery" check wrong.yaml
    expect_said "$message"
done <<'END'
restart: [sql, web1], as: x|the list makes 2 items, and 'x' names one
restart: [sql, web1..web3], as: x1..x2|the list makes 4 items, and `as` names only 2
restart: [sql, nobody]|nothing is named 'nobody'
restart: [sql, web1..x]|is not a range
restart: {vm: [sql, [web1]]}|vm: found a list
restart: {vm: []}|vm: found a list
END
