# shellcheck shell=dash disable=SC2154
# The steps of init.sh for a guest with systemd (guests/agent/units.h).

add_unit() { # NUMBER NAME
    mkdir -p "/run/systemd/system/$2.service.d"
    cat >"/run/systemd/system/$2.service.d/zz-orrery.conf" <<END
[Unit]
ConditionPathExists=/.orrery/allowed-$1
StartLimitIntervalSec=0
[Service]
Slice=service$1.slice
SyslogIdentifier=$2
ExecCondition=+/.orrery/bin/orrery-unit starts $1
ExecStartPost=+/.orrery/bin/orrery-unit active $1
ExecStopPost=+/.orrery/bin/orrery-unit ends $1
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

# Makes a mounted file of /etc an ordinary one, which set-up scripts can replace. Their changes last for as
# long as the scenario gives the same text. On a disk that takes no writes, the file stays a mount.
unmount_file() { # NAME
    cp "/etc/$1" "/.orrery/$1"
    umount "/etc/$1"
    cmp -s "/.orrery/$1" "$kept/given-$1" ||
        { cat "/.orrery/$1" >"/etc/$1" && sync && cp "/.orrery/$1" "$kept/given-$1" && sync; } ||
        mount --bind "/.orrery/$1" "/etc/$1"
}

# systemd and its timesyncd would set the clock to the day on which they were built, and so turn it back at each reboot.
keep_clock() {
    : >/.orrery/clock-epoch
    [ -L /usr/lib/clock-epoch ] || ln -sf /.orrery/clock-epoch /usr/lib/ || :
    set -- /run/systemd/system/systemd-timesyncd.service.d
    mkdir -p "$1"
    printf '%s\n' '[Unit]' 'ConditionPathExists=!/.orrery' >"$1/orrery.conf"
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
    # Nobody logs in at the console, the agent has the socket of syslog, and the NICs keep their names.
    for file in system/getty.target system/syslog.socket network/99-default.link; do
        ln -sf /dev/null /run/systemd/$file
    done
    printf '%s\n' '[Journal]' Storage=volatile ForwardToSyslog=yes ReadKMsg=no RateLimitBurst=0 >/run/systemd/journald.conf.d/orrery.conf
    echo 16384 >/proc/sys/net/unix/max_dgram_qlen # The journal drops what does not fit.
    ln -s /.orrery/agent /.orrery/bin/orrery-unit
    add_units
}

systemd_await() {
    until [ -S /run/systemd/private ]; do usleep 20000; done
    PATH=$usual_path systemctl start basic.target
}

systemd_start_rest() {
    PATH=$usual_path exec systemctl start --no-block default.target
}
