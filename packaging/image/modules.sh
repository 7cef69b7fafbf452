#!/.orrery/busybox sh
# shellcheck shell=dash
# Loads modules in a guest whose image has `modules` or `kernel: generic`. They are in /.orrery/lib/modules.
#
# As /.orrery/first it is the first process: it loads the drivers of the boot, and then becomes init.sh.
# Under any other name it is modprobe, for the kernel's requests and for images without kmod.
busybox=/.orrery/busybox

boot() {
    $busybox mkdir -p /proc /lib /.orrery/bin
    $busybox mount -t proc proc /proc
    ln -s /.orrery/lib/modules /lib/modules
    ln -s /.orrery/first /.orrery/bin/modprobe
    echo /.orrery/bin/modprobe >/proc/sys/kernel/modprobe
    load -a virtio_pci virtio_blk overlay button evdev virtio_net ext4
    [ ! -e /.orrery/e2fs/mkfs.xfs ] || load xfs
    umount /proc
    exec /init
}

# Loads the soft dependencies of one kind for the modules in $missing. They may fail, as a driver for another processor does.
load_soft() { # pre:|post:
    local module words word kind
    while read -r _ module words; do
        case $missing in *" $module "*) ;; *) continue ;; esac
        kind=
        for word in $words; do
            case $word in
            *:) kind=$word ;;
            *) [ "$kind" != "$1" ] || load -q "$word" 2>&- ;;
            esac
        done
    done <"/lib/modules/$release/modules.softdep"
    return 0
}

# Runs BusyBox's modprobe, and adds the soft dependencies, which that ignores.
load() { # ARGUMENT...
    local missing=' ' word release
    read -r release </proc/sys/kernel/osrelease
    for word in $($busybox modprobe -D "$@" 2>&-); do
        case $word in *.ko) word=${word##*/} && word=${word%.ko} ;; *) continue ;; esac
        # shellcheck disable=SC3060 # BusyBox has this
        word=${word//-/_}
        case ${loading:-} in *" $word "*) ;; *) [ -e "/sys/module/$word/initstate" ] || missing="$missing$word " ;; esac
    done
    local loading="${loading:-}$missing"
    load_soft pre:
    $busybox modprobe "$@" && load_soft post:
}

[ "$0" != /.orrery/first ] || boot
[ ! /sbin/modprobe -ef /bin/kmod ] || exec /sbin/modprobe "$@"
for word; do
    case $word in -*[rlD]*) exec $busybox modprobe "$@" ;; esac
done
load "$@"
