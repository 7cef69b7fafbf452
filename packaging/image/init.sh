#!/.orrery/busybox sh
# shellcheck shell=dash disable=SC2154,SC1091
# The start of a guest with an image: drivers, the root, the network and /data. Then the agent takes
# over (scenarios/guests/agent). testbed/agents/agent_settings.c writes the settings.
#
# The root has three layers: the image, what that lacks, and on the VM's disk what programs write.
# Paths of the image are touched only from within, so that none of its links leads astray.
#
# All that comes before the settings is the same in every VM, and is saved (vm/pc/saved_boot.h).
set -e
export PATH=/.orrery/bin
trap 'echo "the guest cannot boot" && poweroff -f' EXIT
disk=/.orrery/disk kept=/.orrery/disk/.orrery

# ---- before the settings ----

load() { # MODULE...
    for module in "$@"; do
        [ ! -e "/.orrery/modules/$module.ko" ] || insmod "/.orrery/modules/$module.ko"
    done
}

mount_system() {
    /.orrery/busybox mkdir -p /.orrery/bin /dev /etc /proc /sys /new $disk
    /.orrery/busybox mount -t proc proc /proc
    /.orrery/busybox --install -s /.orrery/bin
    mount -t sysfs sys /sys
    mount -t cgroup2 cgroup /sys/fs/cgroup
    mount -t devtmpfs dev /dev
    mkdir /dev/pts /dev/mqueue
    mount -t devpts -o gid=5,mode=620,ptmxmode=666 pts /dev/pts
    mount -t mqueue mqueue /dev/mqueue
    for folder in /dev/shm /.orrery/added /.orrery/tmp /.orrery/run /.orrery/sdk; do
        mkdir $folder
        mount -t tmpfs memory $folder
    done
    ln -s /proc/self/fd /dev/fd
    ln -s fd/0 /dev/stdin
    ln -s fd/1 /dev/stdout
    ln -s fd/2 /dev/stderr
    mkfifo -m 666 /.orrery/sdk/sdk.jsonl
}

mount_image() { # DEVICE FOLDER
    mkdir "/.orrery/$2"
    mount -t ext4 -o ro,noatime "$1" "/.orrery/$2"
}

mount_overlay() { # LOWER FOLDER-FOR-CHANGES TARGET
    [ -d "$2/work" ] || mkdir -p "$2/root" "$2/work" || return
    mount -t overlay -o "lowerdir=$1,upperdir=$2/root,workdir=$2/work" overlay "$3"
}

# Within the image: adds what it lacks, and prints the mounts of every guest as an fstab.
complete_image() {
    mkdir -p /proc /sys /dev /run /etc /bin /usr/lib
    for folder in /tmp /data; do
        [ -e $folder ] || mkdir -m 1777 "$(readlink -f $folder)"
    done
    rm -f /etc/hosts /etc/hostname /etc/resolv.conf /usr/lib/libvoidstar.so
    touch /etc/hosts /etc/hostname /etc/resolv.conf
    [ -e /etc/passwd ] || echo root:x:0:0::/:/bin/sh >/etc/passwd
    [ -e /bin/sh ] || ln -sf /.orrery/busybox /bin/sh
    ln -sf /proc/mounts /etc/mtab
    ln -s /.orrery/libvoidstar.so /usr/lib/
    cp -a /run/. /.orrery/run
    for path in /proc /sys /dev /.orrery /etc/hosts /etc/hostname; do
        echo "$path /new$(realpath $path) none rbind"
    done
    trap - EXIT
}

prepare_image() {
    # The image has the last disk, or the last two.
    set -- /dev/vd?
    shift $(($# - 1 - ${has_files:-0}))
    mount_image "$1" image
    [ $# = 1 ] || mount_image "$2" files
    mount_overlay /.orrery/image/root /.orrery/added /new
    mkdir /new/.orrery
    mv /init /.orrery/init
    mount --rbind /.orrery /new/.orrery
    chroot /new /.orrery/busybox sh /.orrery/init complete_image >/etc/fstab
    umount -l /new
    set -- /.orrery/image/root/tmp
    [ -L "$1" ] || [ ! -d "$1" ] || [ -z "$(ls -A "$1")" ] || mount_overlay "$1" /.orrery/tmp /.orrery/tmp
    chmod 1777 /.orrery/tmp /.orrery/run
    ln -s /.orrery/agent /.orrery/bin/orrery-report
    if [ -e /.orrery/image/settings ]; then
        ln -s /.orrery/agent /.orrery/bin/entrypoint
    elif [ -e /.orrery/image/entrypoint ]; then # an archive of format 1
        cp /.orrery/image/entrypoint /.orrery/bin/
        chmod 755 /.orrery/bin/entrypoint
    fi
}

# ---- the disk ----

run_tool() { # NAME ARGUMENT...
    local tools=/.orrery/e2fs tool="$1"
    shift
    MKE2FS_CONFIG=$tools/mke2fs.conf $tools/ld-linux-x86-64.so.2 --library-path $tools "$tools/$tool" "$@"
}

has_word() { # DEVICE OFFSET HEX
    [ "$(od -An -j "$2" -N 2 -t x2 "$1")" = " $3" ]
}

# Only a disk without a superblock is formatted: a damaged one is evidence. Names and sizes that
# nobody syncs stay in memory for as long as data do, so that a power cut shows a missing fsync.
mount_ext4() { # DEVICE
    if has_word "$1" 1080 0000; then
        run_tool mke2fs -qF -t ext4 -b 4096 -E lazy_itable_init,lazy_journal_init,nodiscard "$1" || return
    fi
    mount -t ext4 -o noinit_itable,commit=30 "$1" $disk
}

# mkfs.xfs writes its superblock first, with a byte that says that it has not finished.
mount_xfs() { # DEVICE
    if { has_word "$1" 0 0000 && ! has_word "$1" 1080 ef53; } || { has_word "$1" 0 4658 && has_word "$1" 125 0100; }; then
        run_tool mkfs.xfs -qfK "$1" || return
    fi
    mount -t xfs "$1" $disk
}

mount_root() {
    if [ -z "$data_disk" ]; then
        mount -t tmpfs memory $disk
    else
        [ -e "/dev/$data_disk" ] && "mount_$file_system" "/dev/$data_disk" || return
    fi
    mount_overlay /.orrery/added/root:/.orrery/image/root $kept /new && return
    umount $disk
    return 1
}

boot() {
    mount_system
    load virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk overlay button evdev \
        failover net_failover virtio_net libcrc32c xfs
    prepare_image
    ip link set lo up
    echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
    echo 0 2147483647 >/proc/sys/net/ipv4/ping_group_range
    echo 32768 >/proc/sys/kernel/threads-max
    stty -F /dev/ttyS1 raw -echo
    # shellcheck disable=SC3045
    ulimit -n 65536 && ulimit -u unlimited && ulimit -i 65536

    /.orrery/agent settings >/.orrery/settings
    . /.orrery/settings
    echo "$hosts" >/etc/hosts
    echo "$name" >/etc/hostname
    echo "$name" >/proc/sys/kernel/hostname
    # shellcheck disable=SC2086
    load $modules
    for device in $further_disks; do
        blockdev --rereadpt "$device" || :
    done
    until mount_root; do sleep 0.2; done
    rm -r /.orrery/e2fs /.orrery/modules
    mount -a
    cd /new
    mount --move . /
    exec chroot . /.orrery/busybox sh /.orrery/init start_agent
}

# ---- within the root ----

# At the first boot, copies a file or folder to the disk.
keep() { # NAME PATH [OWNER MODE]
    local new="$kept/$1.new"
    [ ! -e "$kept/$1" ] || return 0
    [ -e "$2" ] || mkdir -p "$2"
    rm -rf "$new"
    cp -a "$(realpath "$2")" "$new"
    [ -n "$has_container" ] || [ -n "$(ls -A "$new")" ] || [ "$(stat -c %u "$new")" != 0 ] || chmod 1777 "$new"
    [ -z "${3:-}" ] || chown -Rh "$3" "$new"
    [ -z "${4:-}" ] || chmod "$4" "$new"
    sync
    mv "$new" "$kept/$1"
    sync
}

place() { # rw|ro|memory SOURCE PATH
    if [ -d "$2" ]; then
        [ -d "$3" ] || mkdir -p "$3"
    elif [ -L "$3" ] || [ ! -f "$3" ]; then
        mkdir -p "${3%/*}/"
        rm -f "$3"
        : >"$3"
    fi
    if [ "$1" = memory ]; then
        mount -t tmpfs memory "$3"
    else
        mount --bind "$2" "$3"
    fi
    [ "$1" = rw ] || [ "$1" = memory ] || [ "${2%/*}" = /.orrery/files ] || mount -o remount,bind,ro "$3"
}

# A container has /data, /tmp and /run in its root, as any other folder.
add_data() {
    if [ ! -k $kept ]; then
        if [ -z "$has_container" ] && [ ! -d /.orrery/added/root/data ]; then
            cp -a /data/. $disk
            sync
        fi
        chmod 1777 $disk $kept
        sync
    fi
    if [ -z "$has_container" ]; then
        mount --bind $disk /data
        mount --bind /.orrery/tmp /tmp
        mount --bind /.orrery/run /run
    fi
}

# The image of a container names the folders that its program writes to.
add_volumes() {
    local number=0 volume
    while read -r volume; do
        case $has_container$volume/ in
        /data/* | /tmp/* | /run/* | "$has_container"/dev/*) [ -d "$volume" ] || { mkdir -p "$volume" && chmod 1777 "$volume"; } ;;
        "$has_container"/sys/* | "$has_container"/proc/*) ;;
        *)
            keep "volume-$((number += 1))" "$volume"
            place rw "$kept/volume-$number" "$volume"
            ;;
        esac
    done </.orrery/image/volumes
}

start_agent() {
    . /.orrery/settings
    add_data
    [ ! -e /.orrery/image/volumes ] || add_volumes
    add_own_files
    set_up_network
    unset HOME TERM has_files
    export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOSTNAME="$name"
    directory=/data
    [ ! -e /.orrery/image/environment ] || . /.orrery/image/environment # an archive of format 1
    cd "$directory" || cd /
    unset OLDPWD PWD SHLVL
    exec /.orrery/agent </dev/null
}

# Linux passes on the words of its command line that it does not know.
case ${1:-} in
complete_image) complete_image ;;
start_agent) start_agent ;;
*) boot ;;
esac
