#!/usr/bin/env bash
# A guest boots Debian's systemd, and its units are services.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/guest-caveats.sh
. tests/lib/tools/guest-caveats.sh
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir empty || exit 1

cat >base.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images:
  it:
    debian: [systemd, redis-server]
    files:
      - {to: /etc/systemd/system/job.service, text: "[Service]\nType=oneshot\nExecStart=sh -c 'echo done >>/data/job; sync'\n"}
      - {to: /etc/systemd/system/bad.service, text: "[Service]\nExecStart=sh -c 'echo no-licence; exit 3'\n"}
      - {to: /etc/systemd/system/lenient.service, text: "[Service]\nExecStart=-sleep 1000\n"}
      - {to: /etc/systemd/system/skip.service, text: "[Unit]\nConditionPathExists=/none\n[Service]\nExecStart=true\n"}
      - {to: /etc/systemd/system/tick@.service, text: "[Service]\nType=forking\nExecStart=sh -c 'echo tick-%i; sleep 1000 &'\n"}
vms: {db: {node: node1, stop-action: shut-down, starts-with-node: true, memory: 192MiB, disks: [1GiB], guest: {image: it, console: db.log}}}
end: {at: 4s}
END
with_services() { # SERVICES
    printf 'extends: base.yaml\nvms: {db: {guest: {services: {%s}}}}\n' "$1" >it.yaml
}
while IFS='|' read -r services said; do
    with_services "$services"
    expect_exit 2 "$orrery" check it.yaml
    expect_said "$said"
done <<'END'
a: {unit: "x; y"}|the name of a service unit
a: {unit: x.socket}|the name of a service unit
a: {unit: x@.service}|the name of a service unit
a: {unit: x, run: z}|its file gives its command
a: {unit: x}, b: {command: [z]}|has no containers
a: {unit: x}, b: {unit: x.service}|is this unit too
END

# ---- starts, kills, pauses, stops, a power cut and a shutdown ----
with_services 'job: {unit: job, restart: on-failure}, tick: {unit: "tick@{name}.service"}, plain: sleep 1000,
  redis: {unit: redis-server, waits-for: [{vm: db, service: job, until: finished}], ready: redis-cli ping}'
cat >>it.yaml <<'END'
end: {at: null, when: last.end, at-most: 1min}
timeline:
  - {when: db.ready, as: up, exec: {vm: db, run: 'grep -x systemd /proc/1/comm && systemctl is-system-running --wait && sed -i s/localhost/edited/ /etc/hosts && sync && redis-cli save'}}
  - {call: {machine: db, service: redis, name: fsync}, as: called, exec: {vm: db, run: "true"}}
  - {when: up.end, as: killed, fault: {machine: db, service: redis, kill: true, for: 2s}}
  - {when: killed.start, delay: 1s, as: down, exec: {vm: db, run: 'systemctl start redis-server; ! redis-cli ping && systemctl is-active tick@db'}}
  - {when: killed.end and db.ready, as: paused, fault: {machine: db, service: redis, pause: true, for: 1s}}
  - {when: paused.start, delay: 100ms, as: waits, exec: {vm: db, run: redis-cli ping}}
  - {when: waits.end, as: all, fault: {machine: db, kill: true, for: 100ms}}
  - {when: all.end and db.ready, as: stop, exec: {vm: db, run: 'systemctl stop tick@db && sleep 2 && ! systemctl is-active tick@db'}}
  - {when: stop.end and not db.ready, as: again, exec: {vm: db, run: systemctl start tick@db}}
  - {when: again.end and db.ready, as: cut, fault: {machine: db, reboot: true, for: 100ms}}
  - {when: cut.end and db.ready, as: put, exec: {vm: db, run: redis-cli set key 7}}
  - {when: put.end, as: shut, shut-down: {machine: node1, for: 1s}}
  - {when: shut.end and db.ready, as: last, exec: {vm: db, run: '[ "$$(cat /data/job)" = done ] && [ $$(date +%j) = 001 ] && grep -q edited /etc/hosts && redis-cli get key'}}
expect: [up.status == 0, called.end, down.status == 0, waits.end > paused.end, stop.status == 0, last.value == 7]
END
build_images it.yaml
expect_exit 0 "$orrery" run it.yaml
for line in 'db/tick: tick-db' 'db: systemd[1]: Reached target multi-user.target'; do
    grep -qF "$line" db.log || fail "the log lacks '$line'"
done

# ---- units that need the network before it is online, and one that a kill cannot strike ----
cat >network.yaml <<'END'
extends: base.yaml
networks: {lan: {rate: 1Gbit/s, subnet: 10.9.0.0/24}}
nodes: {node1: {nics: [lan]}}
images:
  it:
    files:
      - {to: /etc/systemd/system/hasty.service, text: "[Unit]\nAfter=network.target\n[Service]\nExecStart=/.orrery/busybox httpd -f -p 10.9.0.2:81\n"}
      - {to: /etc/systemd/system/wide.service, text: "[Service]\nExecStart=/.orrery/busybox httpd -f -p 82\n"}
      - {to: /etc/systemd/system/patient.service, text: "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/.orrery/busybox httpd -f -p 10.9.0.2:83\n"}
      - {to: /etc/systemd/system/next@.service, text: "[Unit]\nAfter=patient.service\n[Service]\nExecStart=/.orrery/busybox httpd -f -p 10.9.0.2:84\n"}
      - {to: /etc/systemd/system/hollow.service, text: "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=true\n"}
vms:
  db:
    nics: [lan]
    guest:
      services:
        hasty: {unit: hasty, waits-for: [{vm: db, service: patient}]}
        next: {unit: next@1}
        wide: {unit: wide, ready: "/.orrery/busybox nc 10.9.0.2 82 </dev/null"}
        patient: {unit: patient}
        hollow: {unit: hollow}
timeline: [{when: db.ready, as: pause, fault: {machine: db, pause: true, for: 10ms}}]
end: {at: null, when: pause.end, at-most: 1min}
END
build_images network.yaml
expect_exit 0 "$orrery" run network.yaml --json run.json
expect_all_caveats 'early-network/hasty empty-unit/hollow' network.yaml
expect_said 'had its software paused'
expect_exit 0 "$orrery" run network.yaml --set timeline.pause.fault.service=hollow
expect_said 'pause hit no process of the service hollow on db'

is_long 'units that fail, and searches of the example with systemd' || exit 0

# ---- units that do not come up, and one that crashes although systemd starts it again ----
with_services 'bad: {unit: bad}, skip: {unit: skip}, typo: {unit: redis-sever}'
expect_exit 4 "$orrery" run it.yaml
tr -s ' \n' ' ' <out >flat && mv flat out
for said in 'status 3' no-licence 'skipped the unit' 'redis-sever.service not found'; do
    expect_said "$said"
done
with_services 'redis: {unit: redis-server}'
echo 'timeline: [{when: db.ready, exec: {vm: db, run: systemctl kill -s SYS redis-server}}]' >>it.yaml
expect_exit 5 "$orrery" run it.yaml
expect_said SIGSYS

# ---- a crash that systemd calls a success, and one of a unit that the scenario knows by an alias ----
while read -r status unit keys; do
    with_services "it: {unit: $unit, $keys}"
    echo "timeline: [{when: db.ready, exec: {vm: db, run: systemctl kill -s SYS $unit}}]" >>it.yaml
    expect_exit "$status" "$orrery" run it.yaml
    expect_said SIGSYS
done <<'END'
5 lenient
0 redis may-crash: true
END

# ---- units that are no services: only a crash fails the run ----
while IFS='|' read -r status keys command said; do
    printf '%s\n' 'extends: base.yaml' "vms: {db: {guest: {systemd: true, $keys}}}" \
        "timeline: [{when: db.ready, exec: {vm: db, run: \"systemd-run -u own $command\"}}]" >it.yaml
    expect_exit "$status" "$orrery" run it.yaml
    tr -s ' \n' ' ' <out >flat && mv flat out
    expect_said "$said"
done <<'END'
5||sh -c 'kill -SEGV 0'|unit own of db died of SIGSEGV
0|units-may-crash: true|sh -c 'kill -SEGV 0'|status 139 (SIGSEGV)
0||-p WatchdogSec=200ms sleep 9|status 134 (SIGABRT)
END

echo 'images: {it: {debian: null, folder: empty}}' >>it.yaml
build_images it.yaml
"$orrery" run it.yaml | tr -s ' \n' ' ' >out
expect_said 'lacks the package systemd'

search=("$orrery" fuzz "$root/scenarios/software/redis-systemd.yaml" --jobs 1 --runs 30 --fail-fast --no-shrink)
expect_exit 1 "${search[@]}" --cell log=no
expect_exit 0 "${search[@]}" --cell log=yes
