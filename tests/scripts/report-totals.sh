#!/usr/bin/env bash
# Tests that headlines, tiles and the first line of a PASS come from the facts of the whole run.
# shellcheck disable=SC2016 # backquotes are the report's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

ask() { # FILE TIMELINE OPTION...
    "$orrery" run "$1" --set "timeline=[$2]" --html page.html "${@:3}" 2>&1 | tr -s ' \n' ' ' >out
    sed 's/&#160;/ /g' page.html >page
}
says() { grep -qE -- "$1" out || fail "does not say '$1' but: $(head -c 700 out)"; }
denies() { ! grep -qE -- "$1" out || fail "says '$1' in: $(head -c 700 out)"; }
page_has() { grep -qE -- "$1" page || fail "the page lacks '$1': $(grep -E 'class="(lead|word)"|<dt>' page)"; }
page_lacks() { ! grep -qE -- "$1" page || fail "the page has '$(grep -m 1 -oE -- "$1" page)'"; }
headline_is() { page_has "<p class=\"lead\">$1\\.</p>"; }

# ---- a label may hold any words ----
cat >labels.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1: {memory: 1GiB, nics: [lan], label: 'the rack; top'}, hv2: {memory: 1GiB, nics: [lan]}}
vms:
  mail: {node: hv1, memory: 1MiB, label: 'at Mt. Hood: mail'}
  web: {node: hv1, memory: 1MiB, label: 'Old web'}
  shop: {node: hv1, memory: 1MiB, label: 'Old shop'}
  db: {node: hv2, memory: 1MiB, label: Old}
end: {at: 10s}
END
ask labels.yaml '{at: 1s, live-migrate: {vm: mail, to: hv2}}'
headline_is 'at Mt\. Hood: mail moved the rack; top → hv2 in [^<]* of downtime'
ask labels.yaml '{at: 1s, drain: hv1}'
headline_is 'the rack; top was drained in [0-9.]+ m?s'
ask labels.yaml '{at: 1s, fault: {machine: hv1, crash: true}}'
says '^PASS although Old shop, Old web and at Mt. Hood: mail have been down since 1.000 s because the rack; top lost power'
headline_is '3 VMs were still down at the end'
page_lacks 'class="unasked".*`'
# The sentence about "Old web" is no cause for the VM "Old".
ask labels.yaml '{at: 1s, fault: {machine: hv1, crash: true}}' --set 'expect=[db.state == off]'
page_lacks '<h3>Cause'

# A VM's earlier outage is not told without the one that never ended, whatever reads its last state.
twice='{at: 1s, fault: {machine: hv2, freeze: true, for: 2s}}, {at: 5s, fault: {machine: hv2, crash: true}}'
ask labels.yaml "$twice" --set 'expect=[db.state != paused]'
says '^PASS although Old has been down since .* it also was down for 2'
for both in 'db.state == lost, db.longest-pause > 1s' 'db.longest-pause > 1s, db.state == lost'; do
    ask labels.yaml "$twice" --set "expect=[$both]"
    says '^PASS' && denies 'although'
done

# ---- several incidents, and several orders ----
cat >office.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv5: {memory: 1GiB, nics: [lan]}}
clusters: {hq: {nodes: hv*}}
vms:
  a1..a2: {cluster: hq, node: hv1, memory: 1MiB, failover: {possible-owners: [hv1, hv4]}}
  b1..b3: {cluster: hq, node: hv2, memory: 1MiB}
  spare: {cluster: hq, node: hv3, memory: 1MiB, running: false}
end: {at: 100s}
END
ask office.yaml '{at: 5s, fault: {machine: hv1, crash: true}}, {at: 40s, fault: {machine: hv2, freeze: true}}'
says '^PASS although b1, b2 and b3 were down for up to .* a1 and a2 were down for up to'
headline_is '5 VMs were down for up to [0-9.]+ s'
ask office.yaml '{at: 5s, fault: {machine: hv1, crash: true}}' --set 'expect=[each(a*.away < 1h)]'
denies 'although'
ask office.yaml '{at: 5s, drain: hv2, as: out}, {at: 20s, shut-down: {machine: hv2, for: 30s}}, {at: 65s, return: out}'
headline_is '3 steps of maintenance took 6[0-9.]+ s from first to last'
page_has '<dt>for 3 steps of maintenance, from first to last</dt><dd>6'
ask office.yaml '{at: 5s, drain: hv3}'
page_has '5 VMs run[^<]*; 1 more is meant to be off' && page_lacks 'of 6 VMs run'
says 'gave away 1 VM that was off the drain moved spare, which was off, from hv3 to hv'
ask office.yaml '{at: 5s, patch: {cluster: hq, nodes: [hv3], reboot: 5s}}'
says 'the patch moved spare, which was off, from hv3 to hv'

# ---- an order that fails ----
failing='{at: 5s, live-migrate: {vm: b1, to: hv3}}, {at: 9s, restart: spare, as: wake}'
ask office.yaml "$failing"
says '^UNKNOWN no check failed, but the restart of spare was refused the restart of spare, ordered at 9 s, was refused'
page_has 'class="verdict unknown"' && headline_is 'No check failed, but the restart of spare was refused'
ask office.yaml "$failing, {at: 20s, fault: {machine: hv1, crash: true}}"
says '^UNKNOWN .* was refused, also without the faults a1 and a2 were down for up to .* the restart of spare, .* was refused: '
ask office.yaml "$failing" --set 'expect=[wake.outcome != succeeded]'
denies 'although' && page_has 'class="verdict pass"'

# ---- a second attempt ----
cat >retry.yaml <<'END'
networks: {lan: 100Mbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {hq: {nodes: hv*}}
vms: {db: {cluster: hq, node: hv1, memory: 32MiB}}
end: {at: 60s}
END
retry='{at: 5s, drain: hv1, as: out}, {at: 6s, fault: {machine: hv2, crash: true}}'
ask retry.yaml "$retry" --set 'expect=[out.longest-pause > 0s]'
says '^PASS hv1 was drained .* the first attempt to move db to hv2 failed: .*; it was tried again, and moved to hv3'
denies 'did not move|by itself'

# ---- what limits a copy ----
cat >copy.yaml <<'END'
networks: {lan: 1Gbit/s, far: 1Gbit/s}
lines: {radio: {between: [lan, far], rate: 4Mbit/s, delay: 1ms}}
nodes: {hv1: {memory: 1GiB, nics: [lan], disks: [1GiB]}, hv2: {memory: 1GiB, nics: [far], disks: [1GiB]}}
vms: {db: {node: hv1, memory: 1MiB, disks: [{size: 64MiB, used: 20MiB}], replica: {to: hv2, every: 5min, compress: false}}}
end: {at: 2min}
END
ask copy.yaml '{at: 60s, export: {vm: db, rate: 4Mbit/s}}'
says 'the export of db was limited by its `rate`' && says 'the first copy of db was limited by the line radio'
page_has 'limited by its <code>rate</code>'

# ---- a chart has no row for a share that the host does not use, or for a disk that is idle ----
cat >shares.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1: {memory: 1GiB, nics: [lan]}}
file-servers: {nas: {portals: [lan], disks: [{size: 1TiB, model: nvme}], shares: {used: 10GiB, unused: 10GiB}}}
vms: {db: {node: hv1, memory: 1MiB, disks: [{size: 8MiB, place: nas/used}], guest: {io: [{rate: 1/s}]}}}
end: {at: 2min}
END
ask shares.yaml '{at: 10s, fault: {machine: nas, crash: true, for: 1min}}'
page_has '>nas/used on hv1<' && page_lacks '>nas/unused on hv1<' && page_lacks 'busy, of 100%'

# ---- a VM that an order has stopped was not lost with its node ----
cat >revert.yaml <<'END'
nodes: {n1: {memory: 1GiB, disks: [100GiB]}}
vms: {db: {node: n1, memory: 64MiB, disks: [64MiB], guest: {writers: [{pages: 48MiB, touch: 100000/s}]}}}
timeline:
  - {at: 1s, snapshot: db, as: before}
  - {at: 3s, apply-snapshot: {vm: db, name: before}, as: back}
end: {at: 3020ms}
END
expect_exit 4 "$orrery" run revert.yaml
expect_said 'db was stopped at 3.000 s for back'
