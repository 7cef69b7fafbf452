#!/usr/bin/env bash
# Resets, the watchdog and the fence agent, under Debian's Linux.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin || exit 1
# The cloud kernel has no driver. In the fast mode, the initial counts last 2.013 s.
cat >root/bin/start-watchdog <<'END'
#!/bin/sh
device=$(grep -l 0x25ab /sys/bus/pci/devices/*/device)
printf '\4\0\0\0\0\0\0\0\2' | dd of="${device%/*}/config" bs=1 seek=96 status=none
END
chmod +x root/bin/start-watchdog
cat >world.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
images: {small: {folder: root}}
vms:
  a1..a2:
    node: node1..node2
    memory: 96MiB
    starts-with-node: true
    guest: {image: small, watchdog: i6300esb, fence-agent: {delay: 200ms}, services: {idle: {run: sleep 1000}}}
end: {at: 8s}
END

while IFS='|' read -r keys complaint; do
    echo "{extends: world.yaml, vms: {b: {node: node1, memory: 96MiB, guest: $keys}" >bad.yaml
    expect_exit 2 "$orrery" check bad.yaml
    expect_said "$complaint"
done <<'END'
{image: small, reset: rebot}}}|'reboot'
{image: small, fence-agent: {targets: node1}}}}|node1
{watchdog: i6300esb}}}|machine
{image: small}}}, timeline: [{at: 1s, fault: {machine: b, watchdog-fails: true}}]|has no watchdog
{machine: pc, boot: {program: work}}}}, timeline: [{at: 1s, fault: {machine: b, fence-fails: true}}]|not a target
END
build_images world.yaml

# Runs the world with the keys on standard input. The report has to contain all the texts.
passes() { # TEXT...
    { echo 'extends: world.yaml' && cat; } >it.yaml
    "$orrery" run it.yaml --verbose >out 2>&1 || fail "$(<out)"
    for text in "$@"; do
        tr -s ' \n' ' ' <out | grep -qF "$text" || fail "the report lacks '$text': $(<out)"
    done
}

# A power cut of the node during the reboot time only delays the boot.
passes 'a1 reset itself at 1.0' 'Kernel panic' 'boot at 2.0' 'boot at 4.0' <<'END'
timeline:
  - {at: 1s, exec: {vm: a1, run: echo c >/proc/sysrq-trigger}, outcome: failed}
  - {at: 1s, exec: {vm: a2, run: reboot -f}, outcome: failed}
  - {at: 1.5s, fault: {machine: node2, crash: true, for: 2s}}
expect: [each(a*.resets == 1), each(a*.ready), a1.watchdog-resets == 0]
END

# Only --verbose has the consoles and the registers of these reboots.
grep -q '^console of a2' out || fail '--verbose lacks a console'
expect_exit 0 "$orrery" run it.yaml
! grep -qE '^console of|ended at' out || fail "a run that passes has consoles: $(<out)"

# The watchdog moves with its VM, and fires in a frozen guest and in a halted one.
passes 'a1 was reset by its watchdog at 3.' 'a2 was reset by its watchdog at 3.0' <<'END'
timeline:
  - {at: 1s, exec: {vm: a1, run: start-watchdog}}
  - {at: 1s, exec: {vm: a2, run: start-watchdog; halt -f}, outcome: failed}
  - {at: 1.1s, live-migrate: {vm: a1, to: node2}, as: move}
  - {when: move.end, power: {machine: a1, do: freeze}}
expect: [each(a*.watchdog-resets == 1), each(a*.ready), a1.node == node2]
END

# A pause and the fault postpone the reset.
passes <<'END'
timeline:
  - {at: 1s, exec: {vm: a1, run: start-watchdog}}
  - {at: 1s, exec: {vm: a2, run: start-watchdog}}
  - {at: 2s, fault: {machine: a1, watchdog-fails: true, for: 3s}}
  - {at: 2s, power: {machine: a2, do: pause}}
  - {at: 4s, power: {machine: a2, do: resume}}
expect: [a1.stopped == 5s, a2.stopped > 5s, a2.stopped < 5.1s]
END

# A VM that is fenced while its node is off stays off when the node returns.
passes 'a2 was fenced by a1' 'boot at 4.1' 'failed to switch a2' 'without switching a2' 'none of its targets' <<'END'
timeline:
  - {at: 1s, fault: {machine: node2, crash: true, for: 1s}}
  - at: 1s
    as: actions
    exec:
      vm: a1
      run: |
        exits() { wanted=$$1; shift; fence_orrery "$$@"; [ $$? = $$wanted ] || exit 1; }
        printf '# remark\nagent=x\nnodename=a1\nport=a2\naction=OFF' | /usr/sbin/fence_orrery || exit
        exits 1 -o off -n a3; exits 1 -o of -n a2; exits 1 -o off; exits 1 --plgu a2; exits 0 -o monitor
        fence_orrery -o list | grep a2, && fence_orrery -o metadata | grep -q '"reboot"' || exit
        sleep 1.5
        exits 2 -o status -n a2; exits 0 --action=on --plug=a2; exits 0 -ostatus -na2
  - {at: 6s, fault: {machine: a2, fence-fails: true, for: 500ms}}
  - {at: 6s, exec: {vm: a1, run: fence_orrery -n a2}, as: fails}
  - {at: 7s, fault: {machine: a2, fence-lies: true, fence-delay: 300ms}}
  - {at: 7s, exec: {vm: a1, run: fence_orrery -n a2}, as: lies}
expect:
  - actions.status == 0 and a2.fenced == 1 and a1.fenced == 0 and a2.ready
  - fails.status == 1 and a2.fence-failures == 1
  - lies.status == 0 and lies.end - lies.start == 500ms +- 10%
END

# Only requests that overlap are mutual, and an agent that still waits dies with its VM.
passes 'a1 and a2 fenced each other' <<'END'
timeline:
  - {at: 1s, exec: {vm: a1, run: fence_orrery -n a2}}
  - {at: 1.1s, exec: {vm: a2, run: fence_orrery -n a1}, outcome: failed}
  - {at: 4s, exec: {vm: a1, run: fence_orrery -n a2}}
  - {at: 4s, exec: {vm: a2, run: fence_orrery -n a1 --delay 1}, outcome: failed}
  - {at: 7s, exec: {vm: a2, run: fence_orrery -n a1}}
end: {at: 11s}
expect: [each(a*.fenced == 2), each(a*.fenced-mutually == 1)]
END

# A VM that is fenced off stays off. One that is rebooted is on its way until its service is ready again.
while IFS='|' read -r action end status words; do
    echo "{extends: world.yaml, timeline: [{at: 1s, exec: {vm: a1, run: fence_orrery -o $action -n a2}}], end: {at: $end}}" >late.yaml
    expect_exit "$status" "$orrery" run late.yaml
    tr -s ' \n' ' ' <out | grep -qF "$words" || fail "the report lacks '$words': $(<out)"
done <<'END'
off|2s|1|a2 was still down at the end, which no expectation allows
reboot|2s|4|a2 was still down at the end, and may yet have recovered
reboot|2.5s|4|the service idle of a2 was not ready at the end, and may yet have recovered
END

# The checkup waits for a rebooted server, and does not blame one that was switched off.
while IFS='|' read -r action words expectation; do
    passes "$words" <<END
timeline:
  - {at: 1s, workload: {vm: a1, for: 500ms, add: 'echo {value} >>set', list: cat set, checkup: full}}
  - {at: 1.2s, exec: {vm: a1, run: fence_orrery -o $action -n a2}}
expect: [$expectation]
END
done <<'END'
reboot|orders, services|a2.ready
off|a fence agent has switched a2 off|a2.state != running
END
