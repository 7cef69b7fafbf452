#!/usr/bin/env bash
# A guest boots Debian's systemd, and its units are services.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/guest-caveats.sh
. tests/lib/tools/guest-caveats.sh
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/systemd-guest.sh
. "$root/tests/lib/tools/systemd-guest.sh"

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
expect_exit 4 "$orrery" run network.yaml --json run.json
expect_all_caveats 'early-network/hasty empty-unit/hollow' network.yaml
expect_said 'had its software paused'
expect_exit 4 "$orrery" run network.yaml --set timeline.pause.fault.service=hollow
expect_said 'pause hit no process of the service hollow on db'
