#!/usr/bin/env bash
# With `as-installed`, systemd alone starts the units of a guest. Without, the runs after a preparation have its caveats.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/guest-root.sh
. "$root/tests/lib/tools/guest-root.sh"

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
# The first kill strikes all services, and these two have no process.
accept: [empty-unit/nfs-server, empty-unit/wall]
expect: [back.start > brief.start + 2s, held.status == 0, starts.value == 3, last.value == 7]
END
build_images units.yaml
expect_run 0 units.yaml
expect_guest_caveats 'empty-unit/nfs-server empty-unit/wall'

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
