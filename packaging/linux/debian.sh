# shellcheck shell=bash
# Functions that fetch Debian 12's packages for i386 or amd64, and make a guest's kernel and initrd of them.
# Neither the system's architectures nor its package lists change, and no special rights are needed.

architecture=i386 # a caller may change it
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# Copies its input without the user information and the queries of URLs, which may hold tokens. apt names its lists after URLs.
mask_urls() {
    sed -E 's#://[^/?[:space:]]*@#://***@#g; s#((://|/lists/)[^?[:space:]]*\?)[^[:space:]]*[^[:space:]:.,]#\1***#g'
}

complain() { # MESSAGE
    local name=${0##*/}
    mask_urls <<<"${name%.sh}: $*" >&2
}

warn() { # MESSAGE
    complain "warning: $*"
}

fail() { # MESSAGE
    complain "$@"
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

# Prints "URI RELEASE COMPONENT LABEL" for each source of this system's apt. A list of mirrors stands for its first.
apt_sources() { # [OPTION]
    local uri rest
    # shellcheck disable=SC2016
    apt-get indextargets "$@" --format '$(REPO_URI) $(RELEASE) $(COMPONENT) $(LABEL)' 'Created-By: Packages' 2>/dev/null | while read -r uri rest; do
        [[ $uri != mirror+file:* ]] || { uri=${uri%/} && uri=$(awk '/^[a-z]/ { print $1; exit }' "${uri#*:}"); }
        echo "$uri $rest"
    done
}

has_debian_12() {
    apt_sources --no-release-info | grep ' bookworm main ' >/dev/null && ! apt_sources | grep -E ' (trixie|forky|sid) main Debian$| Ubuntu$' >/dev/null
}

# Prints a sources.list for Debian 12. The mirrors of another Debian have that release, too.
debian_sources() {
    local found
    if has_debian_12; then
        apt_sources --no-release-info | awk '$2 ~ /^bookworm(-updates|-security)?$/ && $3 ~ /^[a-z-]+$/ { print "deb", $1, $2, $3 }' | sort -u
        return
    fi
    [[ -r $keyring ]] || fail "there is no $keyring, which has the keys of Debian's packages; install the package debian-archive-keyring"
    # Labels are known only after `apt-get update`. Without them, a mirror that also has updates is Debian's.
    found=$(apt_sources | grep -E ' main Debian(-Security)?$') ||
        found=$(apt_sources --no-release-info | grep -E ' (bullseye|trixie|forky|sid|((old)?stable|testing)-[a-z]+)(-updates|-security)? main ' | sort -srk 2,2)
    awk -v line="deb [signed-by=$keyring]" '{ kind = $2 ~ /-security$/ } !(kind in first) { first[kind] = $1 }
        END { print line, first[0], "bookworm main"; if (1 in first) print line, first[1], "bookworm-security main" }' \
        <<<"${found:-http://deb.debian.org/debian-security -security}"$'\nhttp://deb.debian.org/debian'
}

# Prints the line of a sources.list for Debian 12's backports: this system's own, or else one for Debian's mirror among SOURCES.
backports_source() { # SOURCES
    local own
    own=$(apt_sources --no-release-info | awk '$2 == "bookworm-backports" && $3 == "main" { print "deb", $1, $2, $3 }')
    awk 'NF > 3 && $NF == "main" {
            suite = $(NF - 1)
            rank = suite ~ /-backports$/ ? 4 : suite ~ /-updates$/ ? 3 : suite == "bookworm" ? 1 + ($(NF - 2) ~ /debian\.org/) : 0
            if (rank > best) { best = rank; $(NF - 1) = "bookworm-backports"; line = $0 }
        } END { print line }' <<<"$own"$'\n'"$1"
}

check_keys() { # LOG-OF-APT
    ! grep -qE 'NO_PUBKEY|Missing key' "$1" || echo "apt lacks a key; those of Debian 12 are in the package debian-archive-keyring, from version 2023.3 on" >&2
}

# Unpacks the packages into FOLDER/root, and prints the name of the kernel's. FOLDER is an absolute path.
fetch_packages() { # FOLDER FLAVOUR PACKAGE...
    local folder flavour=$2 program kernel package
    folder=$(realpath -ms -- "$1") # apt takes other paths as relative to its own folders
    shift 2
    for program in apt-get dpkg-deb xz cpio; do
        type -P "$program" >/dev/null || fail "there is no $program; this needs Debian's apt, dpkg, xz-utils and cpio"
    done
    rm -rf "$folder"
    mkdir -p "$folder"/{state,lists/partial,cache/archives/partial,files,root} || exit 1
    : >"$folder/status"
    has_debian_12 || debian_sources >"$folder/sources.list"
    apt_in "$folder" apt-get update >"$folder/log" 2>&1 || echo "some package lists could not be fetched" >&2
    cat "$folder/log" >&2
    check_keys "$folder/log"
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
