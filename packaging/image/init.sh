#!/.orrery/busybox sh
# shellcheck shell=dash disable=SC2154,SC1091
# The start of a guest with an image: drivers, the root, the network and /data. Then the agent takes
# over (scenarios/guests/agent). testbed/agents/agent_settings.c writes the settings.
#
# What the root lacks is added in an overlay, from within, so that no link of an image leads astray.
#
# All that comes before the settings is the same in every VM, and is saved (vm/pc/saved_boot.h).
set -e
export PATH=/.orrery/bin
trap 'echo "the guest cannot boot" && poweroff -f' EXIT

load() { # MODULE...
    for module in "$@"; do
        [ ! -e "/.orrery/modules/$module.ko" ] || insmod "/.orrery/modules/$module.ko"
    done
}

mount_image() { # DEVICE FOLDER
    mkdir "/.orrery/$2"
    mount -t ext4 -o ro,noatime "$1" "/.orrery/$2"
}

# Only a disk without a superblock is formatted: a damaged one is evidence. Names and sizes that
# nobody syncs stay in memory for as long as data do, so that a power cut shows a missing fsync.
mount_data() { # DEVICE
    [ -e "$1" ] || return
    if [ "$(od -An -j 1080 -N 2 -t x2 "$1")" = ' 0000' ]; then
        MKE2FS_CONFIG=/.orrery/e2fs/mke2fs.conf /.orrery/e2fs/ld-linux-x86-64.so.2 --library-path /.orrery/e2fs /.orrery/e2fs/mke2fs \
            -qF -t ext4 -b 4096 -E lazy_itable_init,lazy_journal_init,nodiscard "$1" || return
    fi
    mount -t ext4 -o noinit_itable,commit=30 "$1" /data
}

place_file() { # NUMBER PATH
    if [ -d "/.orrery/files/$1" ]; then
        mkdir -p "$2"
    else
        mkdir -p "${2%/*}/"
        rm -f "$2"
        : >"$2"
    fi
    mount --bind "/.orrery/files/$1" "$2"
}

make_writable() { # NUMBER PATH
    local kept=/data/.orrery/$1
    mkdir -p "$2"
    if [ ! -d "$kept" ]; then
        rm -rf "$kept.new"
        cp -a "$2/." "$kept.new"
        [ -n "$(ls -A "$2")" ] || [ "$(stat -Lc %u "$2")" != 0 ] || chmod 1777 "$kept.new"
        sync
        mv "$kept.new" "$kept"
        sync
    fi
    mount --bind "$kept" "$2"
}

# The image of a container names the folders that its program writes to.
add_volumes() {
    local number=0 volume
    while read -r volume; do
        case $volume/ in
        /data/* | /tmp/* | /run/* | /dev/*) mkdir -p "$volume" ;;
        *) make_writable "volume-$((number += 1))" "$volume" ;;
        esac
    done </.orrery/image/volumes
}

enter_root() {
    /.orrery/busybox mkdir -p /.orrery/bin /.orrery/changes /dev /proc /new
    /.orrery/busybox mount -t proc proc /proc
    /.orrery/busybox --install -s /.orrery/bin
    mount -t devtmpfs dev /dev
    load virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk overlay button evdev failover net_failover virtio_net
    # The image has the last disk, or the last two.
    set -- /dev/vd?
    shift $(($# - 1 - ${has_files:-0}))
    mount_image "$1" image
    [ $# = 1 ] || mount_image "$2" files
    unset has_files
    mount -t tmpfs changes /.orrery/changes
    mkdir /.orrery/changes/upper /.orrery/changes/work
    mount -t overlay -o lowerdir=/.orrery/image/root,upperdir=/.orrery/changes/upper,workdir=/.orrery/changes/work root /new
    mkdir /new/.orrery
    mv /init /.orrery/init
    mount --rbind /.orrery /new/.orrery
    cd /new
    mount --move . /
    exec chroot . /.orrery/busybox sh /.orrery/init within
}

mount_system() {
    mkdir -p /proc /sys /dev /tmp /run /data /etc /bin /usr/lib
    mount -t proc proc /proc
    mount -t sysfs sys /sys
    mount -t cgroup2 cgroup /sys/fs/cgroup
    mount -t devtmpfs dev /dev
    mkdir /dev/shm /dev/pts
    mount -t devpts pts /dev/pts
    for folder in /tmp /run /dev/shm; do
        mount -t tmpfs memory "$folder"
    done
    [ ! -d /.orrery/image/root/run ] || cp -a /.orrery/image/root/run/. /run
    chmod 1777 /run
    ln -s /proc/self/fd /dev/fd
    ln -s fd/0 /dev/stdin
    ln -s fd/1 /dev/stdout
    ln -s fd/2 /dev/stderr
}

add_disks() {
    # shellcheck disable=SC2086
    load $modules
    for disk in $further_disks; do
        blockdev --rereadpt "$disk" || :
    done
    if [ -z "$data_disk" ]; then
        mount -t tmpfs memory /data
    else
        until mount_data "/dev/$data_disk"; do sleep 0.2; done
    fi
    rm -r /.orrery/e2fs /.orrery/modules
    if [ ! -k /data/.orrery ]; then
        mkdir -p /data/.orrery
        chmod 1777 /data /data/.orrery
        sync
    fi
}

add_files() {
    rm -f /etc/hosts /etc/hostname /etc/resolv.conf /usr/lib/libvoidstar.so
    : >/etc/resolv.conf
    [ -e /etc/passwd ] || echo root:x:0:0::/tmp:/bin/sh >/etc/passwd
    [ -e /bin/sh ] || ln -sf /.orrery/busybox /bin/sh
    ln -s /.orrery/libvoidstar.so /usr/lib/
    ln -s /.orrery/agent /.orrery/bin/orrery-report
    if [ -e /.orrery/image/entrypoint ]; then
        cp /.orrery/image/entrypoint /.orrery/bin/
        chmod 755 /.orrery/bin/entrypoint
    fi
    mkdir /run/orrery
    mkfifo -m 666 /run/orrery/sdk.jsonl
}

[ "${1:-}" = within ] || enter_root
mount_system
add_files
ip link set lo up
stty -F /dev/ttyS1 raw -echo

/.orrery/agent settings >/.orrery/settings
. /.orrery/settings
echo "$hosts" >/etc/hosts
echo "$name" >/etc/hostname
add_disks
[ ! -e /.orrery/image/volumes ] || add_volumes
add_own_files
mount -o remount,bind,ro /
mount -o remount,bind,ro /.orrery
hostname "$name"
set_up_network
# shellcheck disable=SC3045
ulimit -n 65536

directory=/data
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
[ ! -e /.orrery/image/environment ] || . /.orrery/image/environment
export PATH="$PATH:/.orrery/bin" ANTITHESIS_OUTPUT_DIR=/run/orrery
cd "$directory" || cd /
unset HOME USER OLDPWD TERM
exec /.orrery/agent </dev/null
