#!/usr/bin/env bash
# Tests what the report says of a VM that cannot be reached, and of one that is kept off.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

cat >"$scratch/world.yaml" <<'END'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {n1..n3: {memory: 64MiB, nics: [lan]}}
clients: {desk: {nics: [lan]}, till: {nics: [lan]}}
clusters: {c: {nodes: n*, isolation: 20s, on-shutdown: wait, volumes: {V: array/vms}}}
vms:
  shop: {cluster: c, node: n2, memory: 1MiB, nics: [lan]}
  books: {cluster: c, node: n3, memory: 1MiB, disks: [{size: 8MiB, used: 4MiB, as: vhdx, place: c/V}]}
end: {at: 70s}
END

run() { # TIMELINE [OPTION...]
    "$orrery" run "$scratch/world.yaml" --set "timeline=[$1]" --json "$scratch/report.json" "${@:2}" 2>&1 | tr -s ' \n' ' ' >"$scratch/out"
}
holds() { # JQ-CONDITION
    jq -e "$1" "$scratch/report.json" >/dev/null || fail "not $1: $(cat "$scratch/out")"
}

run '{at: 5s, fault: {link: n2/lan, stall: true, for: 12s}}'
expect_said 'shop could not be reached for 12.0 s from 5 s; it kept running'
holds '.metrics["shop.away_ns"] == 0'

# The cut counts as downtime only if no client is left.
run '{at: 5s, fault: {between: n2, and: [n1, n3, desk], partition: true}}'
expect_said 'shop could not be reached by desk for 25.'
holds '.metrics["shop.away_ns"] < 2e9'
for stop in pause turn-off reset; do
    run '{at: 5s, fault: {between: n2, and: [n1, n3, desk, till], partition: true}}' --set clusters.c.without-quorum=$stop
    holds '.metrics["shop.away_ns"] > 25e9 and .gaps == null'
done
run '{at: 5s, fault: {between: n2, and: [n1, n3], partition: true}}' --set 'clients={}'
holds '.metrics["shop.away_ns"] > 25e9'

# Two downtimes are one gap if nobody could reach the VM between them.
run '{at: 5s, power: {machine: shop, do: pause}}, {at: 14s, fault: {link: n2/lan, hang: true}}, {at: 15s, power: {machine: shop, do: resume}}'
expect_said 'its longest downtime in that time is only'

run '{at: 5s, fault: {link: desk/lan, down: true}}'
holds '.gaps == null'

for timeline in \
    '{at: 5s, power: {machine: books, do: power-off}}, {at: 8s, shut-down: {machine: n3, for: 9s}}, {at: 30s, power: {machine: books, do: power-on}}' \
    '{at: 5s, shut-down: {machine: n3, for: 20s}}' \
    '{at: 5s, backup: {volume: c/V}, as: copy}, {when: copy.end, restore: {vm: books, from: copy, rate: 2Mbit/s}}'; do
    run "$timeline"
    expect_said 'kept off'
    holds '.outages[0] | .parts.kept_off_ns > 0.9 * .downtime_ns and (.parts | add) == .downtime_ns'
done

# A VM that has failed over to another site has a new address, and no neighbours with power.
cat >"$scratch/world.yaml" <<'END'
sites: {main: [n1], far: [n2]}
networks: {lan: 1Gbit/s, far-lan: 1Gbit/s}
lines: {wan: {between: [lan, far-lan], rate: 50Mbit/s, delay: 10ms}}
nodes:
  n1: {memory: 64MiB, nics: [lan], disks: [1GiB]}
  n2: {memory: 64MiB, nics: [far-lan], disks: [1GiB]}
vms:
  shop: {node: n1, memory: 1MiB, nics: [lan], disks: [8MiB], replica: {to: n2, first-copy: done, nics: {lan: far-lan}}}
end: {at: 70s}
END
rescue='{at: 5s, fault: {site: main, crash: true}}, {at: 10s, fail-over: {vm: shop, to: replica, how: unplanned}}'
run "$rescue"
holds '.gaps == null and .metrics["shop.away_ns"] > 5e9'
run "$rescue, {at: 50s, fault: {link: n2/far-lan, down: true, for: 12s}}"
expect_said 'shop could not be reached for 12.0 s from 50 s'

ping='from: desk, to: shop, every: 1s, count: 5'
run "$rescue, {at: 50s, ping: {$ping}, as: new}, {at: 50s, ping: {$ping, over: lan}, as: old},
    {at: 50s, request: {from: desk, to: shop, every: 1s}, as: asked}" --set 'clients={desk: {nics: [far-lan]}}' --set 'sites.far=[n2, desk]'
holds '.metrics | .["new.received"] == 5 and .["old.received"] == 0 and .["asked.answered"] > 15'
