#!/usr/bin/env bash
# Tests that an import guesses the times of a cluster, or takes them from the task logs of Proxmox VE.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

mkdir -p pve/nodes/{a,b,c}/qemu-server
printf 'nfs: nas\n\tcontent images\n' >pve/storage.cfg
printf 'vzdump: one\n\tschedule daily\n\tall 1\n' >pve/jobs.cfg
id=100
for node in a b c; do
    printf 'memory: 16\nscsi0: nas:d.raw,size=1G\n' >"pve/nodes/$node/qemu-server/$id.conf"
    id=$((id + 1))
done

import() { # FILE...
    expect_exit 0 "$orrery" import pve "$@" -o site.yaml
    ! grep -l 'SECRET\|192\.0\.2' out site*.yaml || fail "a word of a log has got out"
}
has() { # FILE TEXT...
    local text
    for text in "${@:2}"; do
        tr -s ' \n' ' ' <"$1" | grep -qF -- "$text" || fail "line ${BASH_LINENO[0]}: $1 lacks: $text"
    done
}
guesses() { # 'NAME...' OPTION...
    local found
    expect_exit 0 "$orrery" run site-patch-night.yaml --json night.json "${@:2}"
    found=$(grep -oE '"(guess|left-out)/(reboot|updates|migration-speed)"' night.json | tr -d '"' | sort -u | paste -sd' ')
    [[ $found == "$1" ]] || fail "line ${BASH_LINENO[0]}: the night rests on '$found'"
}

# ---- without logs ----
import
guesses 'guess/migration-speed guess/reboot'
guesses '' --set clusters.pve.reboot=1min --set clusters.pve.policy.bandwidth=100MiB/s
printf 'migration: insecure\n' >pve/datacenter.cfg
import
guesses guess/reboot
guesses '' --set timeline.0.patch.reboot=1min
rm pve/datacenter.cfg

# ---- migrations ----
epoch=1800000000
upid() { # NODE TYPE START [TICKS]
    printf 'UPID:%s:00001234:%08X:%08X:%s::SECRET@pam:' "$1" "${4:-500000}" $((epoch + $3)) "$2"
}
stamp() { date -u -d "2027-03-09 23:59:55 UTC + $2 seconds" "+$1 %T"; }

new_log() { # SETUP CLEAN-UP SPEED [LINE]
    echo "$(stamp %F 0) starting migration of VM 100 to node 'b' (192.0.2.2)"
    echo "$(stamp %F 1) ${4:-start remote tunnel SECRET}"
    echo "$(stamp %F "$1") starting online/live migration on unix:/run/qemu-server/100.migrate"
    echo "$(stamp %F "$1") start migrate command to unix:/run/qemu-server/100.migrate"
    echo "$(stamp %F $(($1 + 10))) average migration speed: $3 - downtime 40 ms"
    echo "$(stamp %F $(($1 + 10))) migration status: completed"
    printf '%s migration finished successfully (duration 00:00:%02d)\nTASK OK\n' "$(stamp %F $(($1 + 10 + $2)))" $(($1 + 10 + $2))
}
old_log() { # SETUP CLEAN-UP SPEED
    echo "$(stamp '%b %d' 0) starting migration of VM 100 to node 'b' (192.0.2.2)"
    echo "$(stamp '%b %d' 0) copying disk images"
    echo "$(stamp '%b %d' "$1") starting online/live migration on 192.0.2.2:60000"
    echo "$(stamp '%b %d' $(($1 + 10))) migration speed: $3 - downtime 40 ms"
    printf '%s migration finished successfuly (duration 00:00:%02d)\r\nTASK OK\r\n' "$(stamp '%b %d' $(($1 + 10 + $2)))" $(($1 + 10 + $2))
}

mkdir -p logs/{a,b}/{0,1}
new_log 5 2 '90.0 MiB/s' >"logs/a/0/$(upid a qmigrate 0)"
old_log 7 6 '110.00 MB/s' >"logs/a/1/$(upid a qmigrate 1)"
import logs
has out 'migration.setup needs 3 live migrations, and the logs have 2'

new_log 30 9 '1.0 GiB/s' >"logs/b/0/$(upid b qmigrate 2)"
# None of these counts: a second copy, a copied disk, a failure, a log that breaks off, noise, and another cluster's node.
cp "logs/b/0/$(upid b qmigrate 2)" logs/b/1
new_log 40 1 '1.0 MiB/s' 'starting storage migration' >"logs/b/0/$(upid b qmigrate 3)"
new_log 40 1 '1.0 MiB/s' | sed 's/finished successfully/finished with problems/' >"logs/b/0/$(upid b qmigrate 4)"
new_log 40 1 '1.0 MiB/s' | head -c 330 >"logs/b/0/$(upid b qmigrate 5)"
head -c 20000 "$orrery" >"logs/b/0/$(upid b qmigrate 6)"
new_log 40 1 '1.0 MiB/s' >"logs/b/0/$(upid SECRET qmigrate 7)"
import logs
has site-imported.yaml 'setup: 7s' 'clean-up: 6s' 'bandwidth: 110MiB/s' 'reboot: 5min' 'time-per-vm: 2min'
has out 'migration.setup is 7s, the median of 3 live migrations' 'in no imported cluster'
guesses guess/reboot
expect_exit 0 "$orrery" run site.yaml --set 'timeline=[{at: 5s, live-migrate: {vm: vm100, to: b}, as: move}]' --set 'end={at: 30s}' \
    --set 'expect=[move.total-time > 13s and move.total-time < 14s]'

# ---- reboots and backups ----
task() { # NODE TYPE START END TICKS [STATUS]
    printf '%s %08X %s\n' "$(upid "$1" "$2" "$3" "$5")" $((epoch + $4)) "${6:-OK}"
}
# The index is rotated in the middle of a reboot.
{ task a stopall 1000 1030 900000 && task a startall 1150 1160 3000 && task a stopall 5000 5030 388000; } >logs/a/index.1
{ task a startall 5210 5220 3000 && printf 'UPID:a:SECRET\n\0\0\0\0' && task a vzdump 6000 6100 82000 'SECRET failed'; } >logs/a/index
{
    task b stopall 1000 1030 900000 && task b startall 1430 1440 3000
    # None of these is a reboot: the node runs on, it is off for a day, and it crashes.
    task b stopall 2000 2010 60000 && task b startall 2020 2030 62000
    task b stopall 3000 3010 160000 && task b startall 90000 90010 3000
    task b startall 90100 90110 3000
} >logs/b/index
printf 'INFO: Finished Backup of VM 100 (%s)\nINFO: SECRET\n' 00:00:20 01:00:00 00:00:50 00:99:00 >"logs/a/0/$(upid a vzdump 6000)"
import logs
has site-imported.yaml 'reboot: 3min' 'time-per-vm: 50s'
has out 'the median of 3 reboots' '1 damaged line'
guesses left-out/updates

# The logs may lie in the copy of /etc/pve.
mv logs pve/tasks
import
has site-imported.yaml 'reboot: 3min' 'setup: 7s'
