#!/usr/bin/env bash
# Tests that a run notices three things in a real Linux guest: a client whose answers have the wrong form, a kernel module
# that the image lacks, and a unit that runs only because Orrery's agent has started it.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/guest-caveats.sh
. tests/lib/tools/guest-caveats.sh
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1

# ---- answers of the wrong form ----

# The client's argument names a case. In each case, one function returns something that the module `orrery` has to refuse.
cat >client.py <<'END'
import sys

import orrery


def succeed(*_):
    return None


def answer(value):
    return lambda *_: value


last_accounts = iter([4, 9])


def changing_accounts(*_):
    """The second answer has account 9 in place of account 4."""
    return dict.fromkeys([0, 1, 2, 3, next(last_accounts, 4)], 100)


CASES = {
    "read-text": dict(write=succeed, read=answer("text")),
    "read-empty-text": dict(write=succeed, read=answer("")),
    "list-number": dict(add=succeed, list=answer(7)),
    "dequeue-list": dict(enqueue=succeed, dequeue=answer([1])),
    "count-infinity": dict(increment=succeed, count=answer(float("inf"))),
    "balance-none": dict(transfer=succeed, balances=answer([None])),
    "balances-text": dict(transfer=succeed, balances=answer("text")),
    "too-many-results": dict(transact=answer([[]] * 9)),
    "changing-accounts": dict(transfer=succeed, balances=changing_accounts),
}
orrery.run(succeed, **CASES[sys.argv[1]])
END
cat >answers.yaml <<'END'
nodes: {node1: {memory: 1GiB}}
images: {python: {debian: [python3], files: [{from: client.py, to: /client.py}]}}
vms: {db: {node: node1, memory: 128MiB, guest: {image: python}}}
end: {after-last: 0s, at-most: 1min}
timeline:
END
# Each case is a workload, which begins when the previous one has ended.
after=db.ready count=0
while read -r name; do
    echo "  - {when: $after, as: $name, workload: {vm: db, servers: db, for: 200ms, every: 20ms, checkup-timeout: 1s, python: /client.py $name}}"
    after=$name.end count=$((count + 1))
done < <(sed -n 's/^ *"\(.*\)": dict(.*/\1/p' client.py) >>answers.yaml
build_images answers.yaml
expect_exit 4 "$orrery" run answers.yaml --json run.json
[[ $(jq '[.results[] | select(.kind == "workload" and (.reason | test("damaged answer")))] | length' run.json) == "$count" ]] ||
    fail "not each workload has a damaged answer: $(<out)"

# ---- missing modules ----

is_long 'the caveats of modules and units' || exit 0
cat >links.yaml <<'END'
networks: {lan: {rate: 1Gbit/s, subnet: 10.9.0.0/24}}
nodes: {node1: {memory: 1GiB, nics: [lan]}}
images: {it: {folder: root, modules: [8021q, ipip]}}
vms: {db: {node: node1, memory: 128MiB, nics: [lan], guest: {image: it}}}
timeline: [{when: db.ready, as: it, exec: {vm: db, run: "true"}}]
end: {at: 5s}
expect: [it.end]
END
build_images links.yaml
vlan='ip link add link eth0 name v type vlan id 5; ip addr add 10.5.0.1/24 dev v; ip link set v up'
# Each line has a command, and after the bar the caveats that it must give. The first command needs no module that the image lacks.
while IFS='|' read -r command caveats; do
    expect_exit 0 "$orrery" run links.yaml --json run.json --set "timeline.it.exec.run=$command; true"
    expect_guest_caveats "$caveats"
done <<END
$vlan; ifconfig none0; /sbin/modprobe ipip; /sbin/modprobe -qr loop|
ip link add b type bond; /sbin/modprobe -q loop; modprobe fuse|missing-module/fuse missing-module/loop missing-module/rtnl-link-bond
END

# ---- units that only the agent starts ----

# `forgotten` is never enabled, and `fragile` has no Restart=, so each gets a caveat. The other two must get none: `redis` is an
# alias of an enabled unit, and `pulled` is wanted by `fragile` and restarted by systemd.
cat >units.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images:
  it:
    debian: [systemd, redis-server]
    files:
      - {to: /etc/systemd/system/forgotten.service, text: "[Service]\nExecStart=sleep 999\nRestart=always\n[Install]\nWantedBy=multi-user.target\n"}
      - {to: /etc/systemd/system/fragile.service, text: "[Unit]\nWants=a.service pulled.service\n[Service]\nExecStart=sleep 999\n[Install]\nWantedBy=multi-user.target\n"}
      - {to: /etc/systemd/system/pulled.service, text: "[Service]\nExecStart=sleep 999\nRestart=always\nRestartSec=1\n"}
vms:
  db:
    node: node1
    memory: 192MiB
    disks: [1GiB]
    guest: {image: it, services: {alias: {unit: redis}, forgotten: {unit: forgotten}, fragile: {unit: fragile}, pulled: {unit: pulled}}}
timeline:
  - {when: db.ready, as: dies, exec: {vm: db, run: systemctl enable fragile && sync && systemctl kill -s KILL pulled && sleep 2}}
  - {when: dies.end, as: killed, fault: {machine: db, kill: true, for: 2s}}
  - {when: killed.end and db.ready, as: cut, fault: {machine: db, reboot: true, for: 100ms}}
end: {when: cut.end and db.ready, at-most: 1min}
END
build_images units.yaml
expect_exit 0 "$orrery" run units.yaml --json run.json
expect_guest_caveats 'disabled-unit/forgotten revived-unit/fragile'
