#!/usr/bin/env bash
# With `as-installed`, a guest has a plain root and all modules, and systemd alone starts its units. Without, runs have caveats.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/guest-caveats.sh
. tests/lib/tools/guest-caveats.sh
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/{usr,etc} || exit 1

expect_run() { # STATUS ARGUMENT...
    expect_exit "$1" "$orrery" run "${@:2}" --json run.json
    tr -s ' \n' ' ' <out >flat && mv flat out
}

# ---- the root and the modules ----
echo image | tee root/usr/file root/etc/file >root/etc/untouched
cat >root/uses <<'END'
# Prints how many of three uses work below the folder $1.
mkdir -p $1/lower $1/upper $1/work $1/merged && cd $1
dd if=/dev/zero of=swap bs=4096 count=64 status=none && mkswap swap >/dev/null
{
    mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work layers merged && echo
    swapon swap && echo
    ip link add b type bond && echo
} | wc -l
END
cat >layered.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images: {it: {folder: root}}
vms: {db: {node: node1, memory: 128MiB, disks: [64MiB], guest: {image: it}}}
timeline: [{when: db.ready, as: uses, exec: {vm: db, run: sh /uses /var/lib/it}}]
end: {after-last: 0s, at-most: 1min}
END
build_images layered.yaml
expect_run 0 layered.yaml --set 'expect=[uses.value == 0]'
expect_guest_caveats 'missing-module/rtnl-link-bond overlay-root/layers overlay-root/swap'
expect_run 0 layered.yaml --set 'expect=[uses.value == 2]' --set 'timeline.uses.exec.run=sh /uses /data/it'
expect_guest_caveats missing-module/rtnl-link-bond
# At a shutdown, systemd remounts the root with the options that it has. That adds no layers.
expect_run 0 layered.yaml --set 'timeline.uses.exec.run=mount -t overlay -o remount,upperdir=/var/lib overlay /; ip link add b type bond'
expect_guest_caveats missing-module/rtnl-link-bond

cat >plain.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images: {it: {folder: root, as-installed: true}}
vms: {db: {node: node1, memory: 128MiB, disks: [64MiB], guest: {image: it}}}
timeline:
  - {when: db.ready, as: uses, exec: {vm: db, run: sh /uses /var/lib/it}}
  - {when: uses.end, as: edit, exec: {vm: db, run: ': </dev/net/tun && echo own | tee /usr/file /etc/file && sync && mkdir /early && sleep 7 && mkdir /late'}}
  - {when: edit.end, as: cut, fault: {machine: db, reboot: true, for: 100ms}}
  - {when: cut.end and db.ready, as: kept, exec: {vm: db, run: 'grep "^/dev/vda / ext4" /proc/mounts && ls /early && ! ls /late && grep own /usr/file && grep own /etc/file'}}
  - {when: kept.end, as: harm, fault: {machine: db, damage: "/etc/[fu]*", for: 1s}}
  - {when: harm.end, as: resets, exec: {vm: db, run: reboot -f}}
  - {when: resets.end and db.ready, as: harmed, exec: {vm: db, run: 'grep image /etc/untouched && ! echo own | cmp /etc/file'}}
end: {when: harmed.end, at-most: 1min}
expect: [uses.value == 3, edit.status == 0, kept.status == 0, harmed.status == 0]
END
expect_exit 2 "$orrery" check plain.yaml --set 'vms.db.guest.services={a: {command: [z]}}'
expect_said 'has no containers'
build_images plain.yaml
expect_run 0 plain.yaml
expect_guest_caveats ''

# ---- a loop of restarts does not pass, at whichever moment the run ends ----
cat >loop.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images: {it: {folder: root}}
vms:
  db:
    node: node1
    memory: 128MiB
    guest:
      image: it
      services: {it: {run: "echo >>/run/n; [ $$(wc -l </run/n) -gt $$LAST ] && sleep 99; sleep 2; exit 1", env: {LAST: 99}}}
END
expect_loop() { # STATUS FAILURES END [ITEM]
    expect_run "$1" loop.yaml --strict --set "vms.db.guest.services.it.env.LAST=$2" --set "end={at: $3}" --set "timeline=[${4-}]" \
        --set "expect=[node1.state == running]"
}
expect_loop 0 3 20s
for end in 12s 13s 14s; do
    expect_loop 4 99 $end
    expect_said 'without any fault'
done
expect_loop 4 99 13s '{at: 1s, fault: {machine: db, stutter: 1us, for: 100ms}}'
expect_said still-down

is_long 'units that systemd alone starts, and preparations' || exit 0

# ---- the runs after a preparation have its caveats ----
echo 'ssh db "PATH=/.orrery/bin sh /uses /srv"' >lacks.sh
cat >lacks.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 1GiB, nics: [lan], disks: [4GiB]}}
images: {it: {debian: [openssh-server], files: [{from: root/uses, to: /uses}]}}
vms: {db: {node: node1, memory: 192MiB, nics: [lan], disks: [256MiB], guest: {image: it}}}
prepare: {from: db, script: lacks.sh}
end: {when: db.ready, at-most: 1min}
expect: [db.ready]
END
build_images lacks.yaml
expect_run 0 lacks.yaml
expect_guest_caveats 'missing-module/rtnl-link-bond overlay-root/layers overlay-root/swap'
expect_said 'in its preparation'

# ---- units ----
cat >units.sh <<'END'
unit() { # NAME TARGET LINE...
    name=$1 target=$2 && shift 2
    printf '%s\n' '[Install]' "WantedBy=$target.target" '[Service]' "$@" >/etc/systemd/system/$name.service
}
unit forgotten multi-user 'ExecStart=sleep 999'
unit fragile multi-user 'ExecStart=sleep 999'
unit slow multi-user 'ExecStart=sleep 999' Restart=always RestartSec=2
unit user multi-user 'ExecStart=sh -c "echo >>/run/starts; sleep 999"' '[Unit]' Requires=slow.service After=slow.service
unit limited multi-user 'ExecStart=sleep 999' Restart=always '[Unit]' StartLimitBurst=1
unit wall sysinit Type=oneshot RemainAfterExit=yes 'ExecStart=nft add table inet wall' '[Unit]' DefaultDependencies=no Before=sysinit.target
systemctl enable fragile slow user limited wall
systemctl start forgotten
mkdir /var/lib/share && echo 7 >/var/lib/share/file && echo '/var/lib/share *(ro,no_subtree_check)' >/etc/exports
END
cat >host.yaml <<'END'
extends: lacks.yaml
images: {it: {debian: [nftables, nfs-kernel-server, rsyslog], as-installed: true}}
vms: {db: {memory: 256MiB}}
prepare: {script: units.sh}
END
cat >units.yaml <<'END'
extends: host.yaml
vms: {db: {guest: {services: {slow: {unit: slow, setup: sleep 1}, wall: {unit: wall, setup: "true"}, nfs: {unit: nfs-server}, log: {unit: rsyslog}}}}}
timeline:
  - {when: db.ready, delay: 1s, as: brief, fault: {machine: db, kill: true, for: 100ms}}
  - {when: brief.end and db.ready, as: back, exec: {vm: db, run: sleep 1}}
  - {when: back.end, as: long, fault: {machine: db, service: slow, kill: true, for: 4s}}
  - {when: long.start, delay: 3s, as: held, exec: {vm: db, run: "! systemctl is-active slow user"}}
  - {when: long.end and db.ready, as: starts, exec: {vm: db, run: sleep 1; wc -l </run/starts}}
  - {when: starts.end, as: cut, fault: {machine: db, reboot: true, for: 100ms}}
  - {when: cut.end and db.ready, as: last, exec: {vm: db, run: "logger -p auth.info probe && sleep 1 && grep -q probe /var/log/auth.log && nft list table inet wall >&2 && mount -o vers=3,nolock db:/var/lib/share /mnt && cat /mnt/file"}}
end: {when: last.end}
expect: [back.start > brief.start + 2s, held.status == 0, starts.value == 3, last.value == 7]
END
build_images units.yaml
expect_run 0 units.yaml
expect_guest_caveats ''

while IFS='|' read -r unit said; do
    printf '%s\n' 'extends: host.yaml' "vms: {db: {guest: {services: {it: {unit: $unit}}}}}" 'end: {when: null, at-most: null, at: 12s}' \
        'timeline: [{when: db.ready, fault: {machine: db, kill: true, for: 100ms}}]' >down.yaml
    expect_run 5 down.yaml
    expect_said "$said"
done <<'END'
forgotten|the unit is not enabled
fragile|has Restart=no
limited|its start limit
END
