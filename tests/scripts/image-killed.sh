#!/usr/bin/env bash
# A killed `orrery image` leaves no process, no mount and no temporary folder.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" && mkdir bin tmp || exit 1
echo 'images: {it: {debian: [db]}}' >it.yaml
cat >bin/apt-get <<'END'
#!/bin/sh
case $* in *--simulate*) echo 'Inst libc6 (1)' ;; *indextargets*) echo 'file:/none bookworm main Debian' ;; esac
END
# It stands in for an installation that mounts, starts a daemon, and ignores signals.
cat >bin/mmdebstrap <<END
#!/bin/sh
[ "\$1" != --version ] || exit 0
trap '' INT TERM HUP
mkdir "\$TMPDIR/chroot" && mount -t tmpfs none "\$TMPDIR/chroot" 2>/dev/null
(setsid sleep 1000 & echo \$! >"$scratch/daemon")
echo \$\$ >"$scratch/installer"
exec sleep 1000
END
chmod +x bin/*

has_ended() { # PROCESS
    [[ $(ps -o stat= -p "$1") == @(|Z*) ]]
}
# A minus sends the signal to the command's process group.
for target in INT: TERM: HUP: KILL: INT:- KILL:-; do
    signal=${target%:*}
    rm -f daemon installer
    PATH=$scratch/bin:$PATH TMPDIR=$scratch/tmp ORRERY_IMAGES=images ORRERY_OFFLINE=0 env --default-signal setsid "$orrery" image it.yaml >said 2>&1 &
    command=$!
    await test -s installer || break
    keeper=$(pgrep -P $command)
    ! grep -qF "$scratch" /proc/self/mounts || fail 'the host sees a mount of the build'
    { kill -s "$signal" -- "${target#*:}$command" && wait $command; } 2>/dev/null
    status=$?
    ((status == 128 + $(kill -l "$signal"))) || fail "SIG$signal ends the command with $status: $(<said)"
    [[ $signal != KILL ]] || await has_ended "$keeper"
    for process in "$keeper" "$(<daemon)" "$(<installer)"; do
        has_ended "$process" || { fail "$target leaves $(ps -o args= -p "$process")" && kill -KILL "$process"; }
    done
    left=$(find tmp images -mindepth 1 ! -name names ! -name parts ! -name orrery-cache)
    [[ -z $left ]] || fail "$target leaves $left"
done
