# shellcheck shell=dash disable=SC2154
# The steps of init.sh for a guest with systemd (guests/agent/units.h).

# Prints the lines that make a unit wait for as long as the agent holds a number.
print_wait() { # NUMBER
    printf '%s\n' '[Unit]' "Wants=orrery-hold@$1.service" "After=orrery-hold@$1.service"
}

# Adds the units for which others wait, and lets the boot wait until the agent has its orders.
add_holds() { # NUMBER-OF-THE-BOOT
    cat >/run/systemd/system/orrery-hold@.service <<END
[Unit]
DefaultDependencies=no
ConditionPathExists=/.orrery/held-%i
StartLimitIntervalSec=0
[Service]
Type=oneshot
Slice=system.slice
ExecStart=/.orrery/bin/orrery-unit waits %i %N
END
    mkdir /run/systemd/system/basic.target.d
    print_wait "$1" >/run/systemd/system/basic.target.d/orrery.conf
}

add_unit() { # NUMBER NAME
    local file="/run/systemd/system/$2.service.d/zz-orrery.conf"
    mkdir -p "${file%/*}"
    if [ -n "$as_installed" ]; then
        print_wait "$1"
    else
        printf '%s\n' '[Unit]' "ConditionPathExists=/.orrery/allowed-$1" StartLimitIntervalSec=0
    fi >"$file"
    cat >>"$file" <<END
[Service]
Slice=service$1.slice
SyslogIdentifier=$2
ExecCondition=+/.orrery/bin/orrery-unit starts $1 %N
ExecStartPost=+/.orrery/bin/orrery-unit active $1 %N
ExecStopPost=+/.orrery/bin/orrery-unit ends $1 %N
END
}

# A client that calls while a unit is held back makes its socket fail, so this starts such sockets first.
# shellcheck disable=SC2086
start_unit() { # start|restart UNIT
    for trigger in $(systemctl show -P TriggeredBy "$2"); do
        case $trigger in *.socket) sockets="${sockets:-} $trigger" ;; esac
    done
    if [ -n "${sockets:-}" ] && systemctl -q is-failed $sockets; then
        for socket in $sockets; do
            ! systemctl -q is-failed $socket || systemctl start $socket
        done
    fi
    exec systemctl "$@"
}

# For a unit that does not run: succeeds if systemd may still start it. Otherwise prints why not, and ends with status 3.
# shellcheck disable=SC2086
explain_unit() { # UNIT
    facts=$(systemctl show -p LoadState,ActiveState,Job,Result,Restart,UnitFileState,TriggeredBy,ConditionResult,ConditionTimestamp "$1") || return
    while read -r fact; do
        export "${fact?}"
    done <<END
$facts
END
    case $Job$ActiveState in [0-9]* | *ing) return 0 ;; esac
    [ -z "$TriggeredBy" ] || ! systemctl -q is-active $TriggeredBy || return 0

    case $LoadState:$ActiveState:$ConditionResult:$ConditionTimestamp in
    not-found:*) echo "there is no such unit" ;;
    loaded:active:*) echo "the unit counts as active, although its processes were killed" ;;
    loaded:failed:*)
        case $Result:$Restart in
        start-limit-hit:* | *:always | *:on-failure) echo "the unit has failed, and its start limit or RestartPreventExitStatus= keeps it down" ;;
        *) echo "the unit has failed, and has Restart=$Restart" ;;
        esac
        ;;
    loaded:*:no:?*) echo "a condition of the unit is not met" ;;
    loaded:*:yes:*) echo "the unit has stopped, and has Restart=$Restart" ;;
    loaded:*)
        case $UnitFileState in
        enabled*) echo "the unit is enabled, but a dependency or a condition has kept it from starting" ;;
        *) echo "the unit is not enabled" ;;
        esac
        ;;
    *) echo "the unit cannot be loaded ($LoadState)" ;;
    esac
    return 3
}

# Makes a mounted file of /etc an ordinary one, which set-up scripts can replace. Their changes last for as
# long as the scenario gives the same text. On a disk that takes no writes, the file stays a mount.
unmount_file() { # NAME
    cp "/etc/$1" "/.orrery/$1"
    umount "/etc/$1"
    cmp -s "/.orrery/$1" "$kept/given-$1" ||
        { cat "/.orrery/$1" >"/etc/$1" && sync && cp "/.orrery/$1" "$kept/given-$1" && sync; } ||
        mount --bind "/.orrery/$1" "/etc/$1"
}

# Prints how many nanoseconds the wall clock is ahead of the monotonic one.
print_clock_offset() {
    awk '$0 == " clock 1:" { is_wall = 1 } is_wall && $1 == ".offset:" { print $2; exit }' /proc/timer_list
}

# Runs as a generator, just after systemd has set the clock, and undoes that. It removes itself, because a reload would run it again.
restore_clock() { # OFFSET
    rm "$0"
    step=$(($1 - $(print_clock_offset)))
    [ $step = 0 ] || /bin/date -s "$(awk "BEGIN { printf \"%+.6f\", $step / 1e9 }") seconds" >/dev/null
}

# systemd and its timesyncd would set the clock to the day on which they were built, and so turn it back at each reboot.
# Debian 12's systemd takes the time of clock-epoch instead. Newer ones, which have an executor, take the later of the two.
keep_clock() {
    : >/.orrery/clock-epoch
    [ -L /usr/lib/clock-epoch ] || ln -sf /.orrery/clock-epoch /usr/lib/ || :
    if [ -e /usr/lib/systemd/systemd-executor ]; then
        set -- /run/systemd/system-environment-generators/00-orrery-clock
        mkdir -p "${1%/*}"
        printf '%s\n' '#!/.orrery/busybox sh' '. /.orrery/systemd' "PATH=/.orrery/bin restore_clock $(print_clock_offset)" >"$1"
        chmod 755 "$1"
    fi

    set -- /run/systemd/system/systemd-timesyncd.service.d
    mkdir -p "$1"
    printf '%s\n' '[Unit]' 'ConditionPathExists=!/.orrery' >"$1/orrery.conf"
}

# Gives the agent the journal's lines, and a syslog daemon of an installed host their copies (U5).
# rsyslog accepts only a socket that was bound to the usual path, so systemd binds it there before it is moved.
divert_syslog() {
    set -- /run/systemd/journal/syslog /run/systemd/system/syslog.socket
    ln -s /run/orrery-journal "$1"
    if [ -z "$as_installed" ]; then
        ln -sf /dev/null "$2"
    else
        mkdir -p "$2.d"
        printf '%s\n' '[Socket]' "ExecStartPost=/.orrery/busybox sh -c 'PATH=/.orrery/bin; mv $1 /run/orrery-syslog && ln -s /run/orrery-journal $1'" >"$2.d/orrery.conf"
    fi
}

systemd_prepare() {
    if [ ! -x /lib/systemd/systemd ]; then
        echo "the guest is to boot systemd, but the image lacks the package systemd"
        return 1
    fi
    keep_clock
    unmount_file hosts
    unmount_file hostname
    chmod 755 /run
    mkdir -p /run/systemd/system /run/systemd/journal /run/systemd/journald.conf.d /run/systemd/network
    divert_syslog
    # Nobody logs in at the console, and the NICs keep their names.
    for file in system/getty.target network/99-default.link; do
        ln -sf /dev/null /run/systemd/$file
    done
    printf '%s\n' '[Journal]' Storage=volatile ForwardToSyslog=yes ReadKMsg=no RateLimitBurst=0 >/run/systemd/journald.conf.d/orrery.conf
    echo 16384 >/proc/sys/net/unix/max_dgram_qlen # The journal drops what does not fit.
    ln -s /.orrery/agent /.orrery/bin/orrery-unit
    add_units
}

systemd_await() {
    until [ -S /run/systemd/private ]; do usleep 20000; done
    [ -z "$as_installed" ] || PATH=$usual_path exec systemctl start sysinit.target sockets.target
    PATH=$usual_path systemctl start basic.target
}

systemd_start_rest() {
    PATH=$usual_path exec systemctl start --no-block default.target
}
