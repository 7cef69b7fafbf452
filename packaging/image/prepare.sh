# shellcheck shell=dash disable=SC2154,SC1091,SC2016
# The steps of a preparation within its guests (tools/prepare/prepare.h). prepare_scenario.c writes the settings.
#
# usage: steps serve       is a service of each host, which lets the controlling guest log in
#        steps control     runs the script or playbook in the controlling guest
#        steps shut_down   removes what only the preparation needs, and powers the host off
set -e
own=/run/orrery-prepare key=/root/.ssh/orrery key_port=2221
python_hook=/usr/lib/python3/dist-packages/orrery-prepare.pth
name_server='nameserver 127.79.82.1' bundle=/etc/ssl/certs/ca-certificates.crt
authority=/usr/local/share/ca-certificates/orrery-prepare.crt
export HOME=/root USER=root LOGNAME=root
. $own/settings
exec 2>&1

fail() { # MESSAGE
    echo "$1"
    exit 1
}

has_systemd() {
    [ -d /run/systemd/system ]
}

# ---- the hosts ----

# Stands in for apt in an image without it. It installs nothing, and succeeds if nothing is missing.
apt_get() { # ARGUMENT...
    local verb=
    while [ $# -gt 0 ]; do
        case $verb:$1 in
        *:-[otc]) shift ;;
        *:-*) ;;
        :install | :update | :*upgrade | :*clean | :autoremove) verb=$1 ;;
        install:*)
            dpkg-query -Wf '${Package}\n${Package}=${Version}\n${Provides}\n' | tr ', ' '\n' | grep -Fqx -- "${1%/*}" ||
                fail "E: Unable to locate package $1"
            ;;
        *) fail "E: '$1' needs the package apt in the image" ;;
        esac
        shift
    done
}

# Puts the script on standard input before apt and apt-get in the search path.
replace_apt() {
    cat >$own/apt
    chmod 755 $own/apt
    for name in apt apt-get; do
        [ -e /usr/local/bin/$name ] || ln -s $own/apt /usr/local/bin/$name
    done
}

provide_apt() {
    if [ -x /usr/bin/apt-get ]; then
        mkdir -p /etc/apt/apt.conf.d /etc/apt/preferences.d /etc/apt/sources.list.d /etc/apt/trusted.gpg.d /etc/apt/keyrings
        touch /etc/apt/sources.list
    elif [ -x /usr/bin/dpkg-query ]; then
        printf '#!/bin/sh\nexec /.orrery/busybox sh %s apt_get "$@"\n' $own/steps | replace_apt
    fi
}

# Lets apt read the repositories of the stand-in, and learn of `prepare.packages` when a command names them.
# A repository may have been signed after the guest's date, or long before it.
lead_apt_to_stand_in() {
    printf '%s;\n' 'Acquire::Check-Date false' 'Acquire::By-Hash no' 'Acquire::PDiffs false' 'Acquire::Languages none' \
        'Acquire::Retries 0' 'Acquire::IndexTargets::deb-src::Sources::DefaultEnabled false' >/etc/apt/apt.conf.d/99orrery-prepare
    ln -sf /usr/share/keyrings/debian-archive-keyring.gpg /etc/apt/trusted.gpg.d/orrery-prepare.gpg
    if [ -x /usr/bin/sqv ] && [ -x /usr/bin/gpgv ]; then # Debian 13's sqv refuses any signature from the future.
        echo 'APT::Key::GPGVCommand gpgv;' >>/etc/apt/apt.conf.d/99orrery-prepare
    fi
    replace_apt <<END
#!/bin/sh
case " \$* " in
*' install '*.deb*) /usr/bin/python3 -S $own/offer_packages.py '*' ;;
*' install '*) /usr/bin/python3 -S $own/offer_packages.py "\$@" ;;
esac
exec "/usr/bin/\${0##*/}" "\$@"
END
}

# Starts stand_in.py, and makes the host ask it for names and trust its certificates.
start_stand_in() {
    [ -e $own/stand_in.py ] && [ ! -s $own/authority ] || return 0
    /usr/bin/python3 -S $own/stand_in.py >$own/authority || { echo "this host gets no downloads, which need Python 3.8" && return; }
    grep -qx "$name_server" /etc/resolv.conf || printf '%s\n' "$name_server" 'options use-vc' >>/etc/resolv.conf || :
    if [ ! -e $authority ]; then
        mkdir -p ${authority%/*} ${bundle%/*}
        tee $authority <$own/authority >>$bundle
    fi
    [ ! -x /usr/bin/apt-get ] || lead_apt_to_stand_in
}

remove_stand_in() {
    [ -s $own/authority ] || return 0
    ! grep -qx "$name_server" /etc/resolv.conf || sed -i "/^$name_server\$/d; /^options use-vc\$/d" "$(realpath /etc/resolv.conf)" || :
    # A certificate is known by its second line, which has its serial number.
    line=$(grep -Fnx -m 1 -- "$(sed -n 2p $own/authority)" $bundle | cut -d : -f 1)
    [ -z "$line" ] || sed -i "$((line - 1)),/^-----END/d" $bundle
    [ -s $bundle ] || rm -f $bundle
    [ ! -L ${bundle%/*}/orrery-prepare.pem ] || /usr/bin/find ${bundle%/*} -lname '*orrery-prepare.*' -delete
    rm -rf $authority /etc/apt/*.d/*orrery-prepare* /var/lib/orrery-prepare /var/lib/apt/lists/packages.orrery.invalid_*
}

serve() {
    [ -x /usr/sbin/sshd ] || fail "the image has no /usr/sbin/sshd"
    provide_apt
    start_stand_in
    if [ "$kind" = playbook ] && [ -d ${python_hook%/*} ]; then
        mkdir -p $own/code
        chmod 1777 $own/code
        printf '%s\n' $own "import os; os.path.isdir('$own/code') and __import__('orrery_compile_once')" >$python_hook
    fi
    mkdir -p /root/.ssh /run/sshd
    chmod 700 /root/.ssh
    until grep -qs ' orrery$' /root/.ssh/authorized_keys; do
        nc "$controller" $key_port >>/root/.ssh/authorized_keys 2>/dev/null || usleep 200000
    done
    if ! has_systemd; then
        ls /etc/ssh/ssh_host_*_key >/dev/null 2>&1 || ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
        /usr/sbin/sshd
    fi
    has_systemd || trap '' TERM # Otherwise the service would start again during the shutdown.
    exec sleep 1000000
}

# sync alone sends no flush to a disk without a file system, and a growing VHD would then lack its new blocks.
flush_disks() {
    sync
    for device in /dev/[sv]d?; do
        dd if=/dev/null of="$device" conv=notrunc,fsync 2>/dev/null || :
    done
}

shut_down() {
    rm -f $python_hook
    remove_stand_in
    for name in apt apt-get; do
        [ "$(readlink /usr/local/bin/$name)" != $own/apt ] || rm /usr/local/bin/$name
    done
    flush_disks
    ! has_systemd || exec systemctl start --no-block --job-mode=replace-irreversibly poweroff.target
    kill -TERM -1
    sleep 10
    flush_disks
    poweroff -f
}

# ---- the controlling guest ----

reach_hosts() {
    local host deadline=$(($(date +%s) + 180))
    mkdir -p /root/.ssh
    ssh-keygen -q -t ed25519 -N '' -C orrery -f $key
    mkdir -p /etc/ssh
    cat >>/etc/ssh/ssh_config <<END
Host *
    IdentityFile $key
    IdentityFile ~/.ssh/id_ed25519
    IdentityFile ~/.ssh/id_rsa
    StrictHostKeyChecking no
    UserKnownHostsFile /dev/null
    LogLevel ERROR
    KexAlgorithms curve25519-sha256
    ServerAliveInterval 10
Match localuser root exec "test -d $own"
    ControlMaster auto
    ControlPath $own/%C
    ControlPersist yes
END
    setsid nc -ll -p $key_port -e cat $key.pub >/dev/null 2>&1 &
    for host in $hosts; do
        until ssh -n -o BatchMode=yes "$host" : 2>$own/error; do
            [ "$(date +%s)" -lt $deadline ] || fail "$host does not answer SSH on port 22: $(cat $own/error)"
            sleep 1
        done
    done
}

# bash runs each script for a shell, because it can trace commands with their lines, and apart from their output.
run_script() {
    local first
    read -r first <"$program" || :
    case $first in
    *"$(printf '\r')") fail "${program##*/} has the line ends of Windows" ;;
    "$(printf '\357\273\277')"* | "$(printf '\377\376')"*) fail "${program##*/} begins with a byte order mark" ;;
    ?ELF*) launch "$program" ;;
    '#!'*) ;;
    *) first='#!/bin/sh -e' ;;
    esac
    # shellcheck disable=SC2086
    set -- ${first#??}
    [ "${1##*/}" != env ] || shift
    [ "$1" != -S ] || shift
    case ${1##*/} in
    bash) shift ;;
    sh | dash) shift && { [ -x /bin/bash ] || launch /bin/sh -x "$@" "$program"; } && set -- -O xpg_echo "$@" ;;
    *) launch PYTHONUNBUFFERED=1 "$@" "$program" ;;
    esac
    printf '%s\n' 'unset BASH_ENV' 'exec 19>&1' "BASH_XTRACEFD=19 PS4='+ \${0##*/}:\$LINENO: '" 'set -x' >$own/trace
    launch BASH_ENV=$own/trace /bin/bash "$@" "$program"
}

run_playbook() {
    local plugins=
    if [ -n "$configuration" ]; then
        cd "${configuration%/*}"
        plugins=$(sed -n 's/\r//; s/[[:space:]][[:space:]]*;.*//; s/^vars_plugins_enabled *[=:] *//p' "$configuration")
    fi
    # Ansible finds the plugin of ansible_hosts.py on Python's path. Cached facts would be those of the real hosts.
    export PYTHONPATH=$own:$own/python${PYTHONPATH:+:$PYTHONPATH} ANSIBLE_COLLECTIONS_SCAN_SYS_PATH=1 ORRERY_HOSTS="$hosts" \
        ANSIBLE_VARS_ENABLED="${plugins:-host_group_vars},orrery.prepare.hosts" ANSIBLE_RUN_VARS_PLUGINS=demand \
        ANSIBLE_CACHE_PLUGIN=memory ANSIBLE_ASK_PASS=0 ANSIBLE_BECOME_ASK_PASS=0
    export LC_ALL=C.UTF-8 PYTHONUNBUFFERED=1 ANSIBLE_STDOUT_CALLBACK=default ANSIBLE_CALLBACK_RESULT_FORMAT=yaml ANSIBLE_NOCOWS=1 \
        ANSIBLE_DISPLAY_OK_HOSTS=1 ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=1 ANSIBLE_PIPELINING=1 ANSIBLE_SSH_TRANSFER_METHOD=piped \
        ANSIBLE_SSH_ARGS='-o BatchMode=yes' ANSIBLE_HOST_KEY_CHECKING=0 ANSIBLE_TIMEOUT=60 ANSIBLE_LOCAL_TEMP=$own/ansible \
        ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3 ANSIBLE_REMOTE_USER=root
    export ANSIBLE_DEPRECATION_WARNINGS=0
    launch ansible-playbook ${inventory:+-i "$inventory"} -i $own/groups -e @$own/vars.yml "$program"
}

control() {
    if [ -d $own/given ]; then # A playbook may write among its inputs, whose disk is read-only.
        mkdir $own/inputs $own/written $own/work
        mount -t overlay -o lowerdir=$own/given,upperdir=$own/written,workdir=$own/work overlay $own/inputs
    fi
    [ -f "$program" ] || fail "${program##*/} is no file"
    reach_hosts
    cd "${program%/*}"
    "run_$kind"
}

"$@"
