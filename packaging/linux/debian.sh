# shellcheck shell=bash
# Functions that fetch Debian 12's packages for i386 or amd64, and make a guest's kernel and initrd of them.
# Neither the system's architectures nor its package lists change, and no special rights are needed.

architecture=i386 # a caller may change it

fail() { # MESSAGE
    local name=${0##*/}
    echo "${name%.sh}: $*" >&2
    exit 1
}

apt_in() { # FOLDER PROGRAM [ARGUMENT...]
    local folder=$1 program=$2 sources=()
    shift 2
    [[ ! -e $folder/sources.list ]] || sources=(-o Dir::Etc::SourceList="$folder/sources.list" -o Dir::Etc::SourceParts=/dev/null)
    "$program" -qq -o APT::Architecture="$architecture" -o APT::Architectures="$architecture" -o APT::Sandbox::User=root -o Acquire::Languages=none \
        -o Acquire::Retries=3 -o Dir::State="$folder/state" -o Dir::State::Lists="$folder/lists" -o Dir::State::status="$folder/status" \
        -o Dir::Cache="$folder/cache" "${sources[@]}" "$@"
}

apt_sources() { # FIELD FIELD
    apt-get indextargets --format "\$($1) \$($2)" 'Created-By: Packages' 2>/dev/null
}

# Unpacks the packages into FOLDER/root, and prints the name of the kernel's. FOLDER is an absolute path.
fetch_packages() { # FOLDER FLAVOUR PACKAGE...
    local folder flavour=$2 program kernel package mirror
    folder=$(realpath -ms -- "$1") # apt takes other paths as relative to its own folders
    shift 2
    for program in apt-get dpkg-deb xz cpio; do
        type -P "$program" >/dev/null || fail "there is no $program; this needs Debian's apt, dpkg, xz-utils and cpio"
    done
    rm -rf "$folder"
    mkdir -p "$folder"/{state,lists/partial,cache/archives/partial,files,root} || exit 1
    : >"$folder/status"
    # The system's own sources serve where it is a Debian 12 itself. Another Debian's mirror has Debian 12, too.
    if ! apt_sources RELEASE COMPONENT | grep -x 'bookworm main' >/dev/null; then
        mirror=$(apt_sources LABEL REPO_URI | sed -n 's/^Debian //p' | head -n 1)
        echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:-http://deb.debian.org/debian} bookworm main" >"$folder/sources.list"
    fi
    apt_in "$folder" apt-get update >&2 || echo "some package lists could not be fetched" >&2
    kernel=$(apt_in "$folder" apt-cache depends --important "linux-image-$flavour" | sed -n 's/.*Depends: \(linux-image-[^ ]*\)$/\1/p' | head -n 1)
    [[ -n $kernel ]] || fail "apt does not find linux-image-$flavour of Debian 12"
    (cd "$folder/files" && apt_in "$folder" apt-get download "$kernel" "$@" >&2) || fail "apt could not fetch $kernel $*"
    for package in "$folder"/files/*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x -C "$folder/root" --no-same-owner || fail "cannot unpack $package"
    done
    echo "$kernel"
}

copy_modules() { # ROOT FOLDER MODULE...
    local root=$1 folder=$2 module
    shift 2
    mkdir -p "$folder" || exit 1
    for module in "$@"; do
        find "$root/lib/modules" -name "$module.ko" -exec cp {} "$folder/" \;
        [[ -e $folder/$module.ko ]] || grep -qs "/$module.ko\$" "$root"/lib/modules/*/modules.builtin || fail "the kernel has no module $module"
    done
}

header_number() { # VMLINUZ OFFSET BYTES; see Linux's Documentation/x86/boot.rst
    od -An -v -t "u$3" -j "$2" -N "$3" "$1" | tr -d ' '
}

# The kernel lies compressed in its own loader, from payload_offset behind the real-mode sectors on.
unpack_kernel() { # VMLINUZ VMLINUX
    local at=$((($(header_number "$1" 0x1f1 1) + 1) * 512 + $(header_number "$1" 0x248 4)))
    if [[ $(header_number "$1" "$at" 4) == $((0x184c2102)) ]]; then # its last four bytes are the unpacked size
        type -P lz4 >/dev/null || fail "there is no lz4, which the kernel is packed with"
        lz4 -dc < <(tail -c "+$((at + 1))" "$1" | head -c "$(($(header_number "$1" 0x24c 4) - 4))") >"$2" || fail "cannot unpack $1"
    else
        xz -dc --single-stream < <(tail -c "+$((at + 1))" "$1") >"$2" || fail "the payload of $1 is neither xz nor LZ4"
    fi
}

# The same files make the same bytes. It is not compressed, for the guest would spend its time on that.
pack_initrd() { # ROOT INITRD
    chmod -R u=rwX,go=rX "$1" && find "$1" -exec touch --no-dereference --date=@0 {} + || exit 1
    (cd "$1" && find . | LC_ALL=C sort | cpio --quiet --create --format=newc --owner=0:0 --reproducible) >"$2.new" || fail "cpio failed"
    rm -rf "$1"
    mv "$2.new" "$2"
}
