#!/bin/sh
# Runs on the master of ganeti.yaml, and does what Ganeti leaves to its operator. It starts the instance, fails it over when
# its host is silent, and repairs the mirror. /run/mirrored exists while both hosts are believed to have all data.
set -u

instance_answers() {
    [ "$(echo echo ok | nc -w 2 10.0.1.200 7000 2>/dev/null)" = ok ]
}

# The default key exchange of SSH takes many times as many instructions as this one.
mirror_is_whole() {
    ssh -o HostKeyAlias=cluster -o UserKnownHostsFile=/var/lib/ganeti/known_hosts -o ConnectTimeout=5 -o ServerAliveInterval=5 \
        -o KexAlgorithms=curve25519-sha256 host1 grep -qE "'Connected ro:(Primary/Secondary|Secondary/Primary) ds:UpToDate/UpToDate'" /proc/drbd
}

# Takes failed hosts back, and has Ganeti find out where the instance runs, in case a migration was interrupted.
clean_up() {
    xargs -r -n 1 gnt-node modify --force --offline no </var/lib/ganeti/ssconf_offline_nodes
    ! grep -qs OP_INSTANCE_MIGRATE /var/lib/ganeti/queue/job-* || gnt-instance migrate --force --cleanup guest
}

# Connects the mirror again. It does not resolve a split brain, since that discards the data of one side.
repair_mirror() {
    clean_up
    gnt-instance activate-disks --wait-for-sync guest
}

# Fences a host, and starts the instance on the other one. Ganeti marks the host as offline only after a
# migration that is in progress has ended, so the primary is asked for after that.
fail_over() { # HOST
    fence_orrery -o reboot -n "$1" && rm /run/mirrored && gnt-node modify --force --offline yes "$1" &&
        [ "$(gnt-instance list --no-headers --output pnode guest)" = "$1" ] && gnt-instance failover --force guest
}

misses=2
while sleep 2; do
    silent=$(fping --unreach --retry 1 host1 host2)
    if instance_answers; then
        misses=0
        if [ "$silent" ]; then
            rm -f /run/mirrored
        elif [ ! -e /run/mirrored ]; then
            if mirror_is_whole || repair_mirror; then touch /run/mirrored; else sleep 60; fi
        fi
    elif [ $((misses += 1)) -ge 3 ]; then
        # If both hosts are silent, or the other one may lack data, it is safer to wait.
        case $silent in
        '')
            clean_up
            if gnt-instance startup guest; then misses=0; else sleep 20; fi
            ;;
        host1 | host2) [ -e /run/mirrored ] && fail_over "$silent" && misses=0 ;;
        esac
    fi
done
