#!/usr/bin/env bash
# A service starts only when its killed processes have ended, and the report names those that never do
# (guests/agent/services.h, R1 to R3).
# shellcheck source=tests/lib/tools/script-test.sh disable=SC2016
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/systemd-guest.sh
. "$root/tests/lib/tools/systemd-guest.sh"

# The server holds a lock, as a real one holds its port. While /data is frozen, not even SIGKILL ends its write.
cat >server <<'END'
exec 9>/dev/shm/lock
flock -n 9 || { echo the lock is taken; exit 98; }
echo serves
while :; do
    echo line >>"${1:-/data}/log"
    /.orrery/busybox usleep 50000
done
END
cat >world.yaml <<'END'
extends: base.yaml
images:
  it:
    files:
      - {to: /server, from: server}
      - {to: /etc/systemd/system/loose.service, text: "[Service]\nKillMode=process\nExecStart=sh -c 'sh /server; exit 1'\n"}
vms: {db: {disks: [64MiB, 16MiB]}}
accept: [missing-input/db/ready] # The tests are about the start of the service itself.
end: {at: 6s}
END
build_images world.yaml

busybox=/.orrery/busybox
freeze="{when: db.ready, delay: 200ms, as: freeze, exec: {vm: db, run: $busybox fsfreeze --freeze /data}}"
kill='{when: freeze.end, delay: 200ms, as: kill, fault: {machine: db, service: store, kill: true}}'
thaw="{at: 5s, as: thaw, exec: {vm: db, run: $busybox fsfreeze --unfreeze /data}}"
shell='{run: sh /server; exit 1}'
crash='{run: "sh /server & until [ -e /dev/shm/crash ]; do sleep 0.05; done; rm /dev/shm/crash; exit 1"}'

run_with() { # EXIT-STATUS SERVICE EXPECTATIONS ITEM...
    printf '%s\n' 'extends: world.yaml' "vms: {db: {guest: {services: {store: $2}}}}" "expect: [$3]" timeline: >it.yaml
    printf '  - %s\n' "${@:4}" >>it.yaml
    expect_exit "$1" "$orrery" run it.yaml --verbose
}

# The service is not ready while the old server is left, and starts once more after the thaw.
expect_wait() { # SERVICE ITEM...
    run_with 0 "$1" '{after: thaw.end, holds: db.ready, within: 800ms}, down.start < thaw.start' "${@:2}" "$thaw" \
        '{when: thaw.start or (freeze.end and not db.ready), as: down, exec: {vm: db, run: "true"}}'
    [[ $(grep -c ': serves' db.log) == 2 && $(grep -c 'lock is taken' db.log) == 0 ]] ||
        fail "$1 has not waited for its old server: $(grep 'db/store' db.log | tail -n 5)"
    ! grep -q 'killed processes' "$scratch/out" || fail "$1: the report names processes that have ended"
}

# ---- processes that end late ----
expect_wait "$shell" "$freeze" "$kill"
expect_wait "$shell" "$freeze" "${kill/true/true, for: 1s}"
expect_wait '{run: exec sh /server}' "$freeze" "$kill"
# A container's /data lies in its overlay, which cannot be frozen. The disk below it can.
thaw=${thaw/data/.orrery/disk} expect_wait '{command: [sh, -c, sh /server; exit 1]}' "${freeze/data/.orrery/disk}" "$kill"
expect_wait "$crash" "$freeze" '{when: freeze.end, delay: 200ms, exec: {vm: db, run: touch /dev/shm/crash}}'
expect_wait '{unit: loose}' "$freeze" "$kill"

# A setup leaves the server behind. It uses the second disk, because its success is noted on the first.
setup="$busybox mke2fs /dev/vdb && $busybox mount -t ext4 /dev/vdb /mnt && { sh /server /mnt & }"
setup="{setup: '$setup; sleep 0.2; $busybox fsfreeze --freeze /mnt; sleep 0.2', run: exec sh /server}"
thaw=${thaw/data/mnt} expect_wait "$setup" '{at: 4s, as: freeze, exec: {vm: db, run: "true"}}'

# ---- processes that never end ----
for service in "$shell" '{run: exec sh /server}'; do
    run_with 0 "$service" 'not db.ready' "$freeze" "$kill"
    expect_said 'the service store of db could not start again, because its killed processes had not ended'
done
expect_exit 5 "$orrery" run it.yaml --set end.at=2min
expect_said 'did not become ready again, because its killed processes have not ended'
run_with 4 "$setup" '' '{at: 1s, exec: {vm: db, run: "true"}}'
expect_said 'it could not start, because its killed processes had not ended'

# They end while the fault still holds the service down, so they are not the reason.
run_with 0 "$shell" 'not db.ready' "$freeze" "${kill/true/true, for: 1min}" "$thaw"
! grep -q 'killed processes' "$scratch/out" || fail "the report names processes that have ended"
