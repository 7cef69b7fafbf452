# shellcheck shell=bash disable=SC2154
# The part of build.sh that installs Debian's packages.
#
# Every list of packages is installed on the base system, which has Debian's essential packages. The base system is a part of
# the cache. Its name is a hash of the versions that the mirror offers now, so an outdated one is never used. A new base system
# is packed and unpacked as a cached one is, so the image does not depend on which it was.

base_format=1 # Change it together with what make_base makes.

# ---- progress ----

# Reads the output of apt and dpkg, and shows how many packages they have handled. A terminal gets one line that changes,
# and a log gets a line for every 25 packages of a large installation.
show_packages() {
    local line verb total=0
    local -A count=()
    while IFS= read -r line; do
        case $line in
        *' upgraded, '*' newly installed, '*)
            [[ $line =~ ^([0-9]+)\ upgraded,\ ([0-9]+) ]] && total=$((10#${BASH_REMATCH[1]} + 10#${BASH_REMATCH[2]})) count=()
            continue
            ;;
        Get:*) verb=fetched ;;
        'Unpacking '*) verb=unpacked ;;
        'Setting up '*) verb='set up' ;;
        *) continue ;;
        esac
        count[$verb]=$((${count[$verb]:-0} + 1))
        if ((${count[$verb]} > total)); then
            continue
        elif [[ -t 2 && ${TERM:-dumb} != dumb ]]; then
            printf '\r\e[K    %s %d of %d' "$verb" "${count[$verb]}" "$total" >&2
        elif ((${count[$verb]} % 25 == 0 || ${count[$verb]} == total)); then
            step "  $verb ${count[$verb]} of $total"
        fi
    done
    [[ ! -t 2 || ${TERM:-dumb} == dumb ]] || printf '\r\e[K' >&2
}

# ---- the mirror ----

# Runs apt on the lists in $work/apt. Of the host's settings it gets only those in $apt_options, as mmdebstrap does.
ask_apt() { # ARGUMENT...
    printf '%s\n' Dir::Etc::{Parts,PreferencesParts}' "./none";' Dir::Etc::{Main,Preferences}' "/dev/null";' \
        'pkgCacheGen::ForceEssential ",";' 'APT::Install-Recommends "false";' "${apt_options[@]}" >"$work/apt/conf"
    (cd "$work/apt" && APT_CONFIG=$work/apt/conf architecture=amd64 apt_in "$work/apt" apt-get "$@")
}

give_up() { # MESSAGE
    if grep -q 'unable to pick chroot mode' "$work/log"; then
        need newuidmap uidmap
        fail "Debian's packages need root, or user namespaces and a range for $(id -un) in /etc/subuid and /etc/subgid"
    fi
    check_keys "$work/log"
    grep -E '^(E|W|dpkg):|Depends:' "$work/log" | uniq | head -n 12 | mask_urls >&2
    fail "$1"
}

# Sorts the words of a part into $release, the names of parts in $repositories and $debs, and $packages.
read_package_words() { # WORD...
    local word
    release=bookworm repositories=() debs=() packages=()
    for word; do
        case $word in
        --release=*) release=${word#*=} ;;
        --repository=*) repositories+=("${word#*=}") ;;
        --deb=*) debs+=("${word#*=}") ;;
        *) packages+=("$word") ;;
        esac
    done
}

set_up_apt() {
    mkdir -p "$work"/apt/{none,state,lists/partial,cache/archives/partial} && : >"$work/apt/status" || exit 1
    mapfile -t apt_options < <(apt-config dump | grep -iE '^Acquire::https?::(Proxy|CaInfo)')
    apt_options+=('Acquire::Retries "3";')
}

update_lists() {
    ask_apt update --error-on=any >"$work/log" 2>&1 || give_up "apt could not fetch the lists of packages"
    tar -cf "$work/lists.tar" -C "$work/apt/lists" --owner=0 --group=0 --numeric-owner --exclude=./{partial,auxfiles,lock} . || exit 1
}

# Fetches the lists of packages once, so that all later steps see the same state of the mirror.
fetch_lists() { # PACKAGE...
    local sources
    step "fetching the lists of packages"
    set_up_apt
    if [[ $* == */"$release"-backports* ]]; then
        sources=$(debian_sources backports) || exit 1
        sources+=$'\n'$(backports_source "$sources")
    else
        sources=$(debian_sources) || exit 1
    fi
    awk -v release="$release" 'NF { sub(/^bookworm/, release, $(NF - 1)); print }' <<<"$sources" >"$work/apt/sources.list"
    update_lists
}

# Runs mmdebstrap with the fetched lists. Its hooks name files relative to $work, whose path may have any characters.
bootstrap() { # ARCHIVE OPTION...
    local sources
    mapfile -t sources <"$work/apt/sources.list"
    (cd "$work" && mmdebstrap --verbose --architectures=amd64 "${apt_options[@]/#/--aptopt=}" --skip=update \
        --setup-hook='tar-in lists.tar /var/lib/apt/lists' "${@:2}" "$release" "$1" "${sources[@]}") 2>&1 </dev/null | tee "$work/log" | show_packages
}

# ---- the base system ----

# Writes $work/base/base.tar, without the settings that mmdebstrap takes from the host. Manuals and translations are removed after the
# first extraction, because mmdebstrap would filter them out with a Python program that takes as long as all other steps.
make_base() {
    mkdir -p "$work/base" || exit 1
    printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/'{doc,info,man,locale}'/*' 'path-include=/usr/share/man/man[0-9]' >"$work/dpkg.cfg"
    # shellcheck disable=SC2016
    bootstrap base/base.tar --variant=essential --skip=output/dev --extract-hook='upload dpkg.cfg /etc/dpkg/dpkg.cfg.d/99mmdebstrap' \
        --extract-hook='for each in doc info man locale; do rm -rf "${1:?}/usr/share/$each"/*; done' \
        --customize-hook='cd "${1:?}/etc" && rm -f hostname resolv.conf apt/sources.list apt/sources.list.d/* apt/apt.conf.d/99mmdebstrap' ||
        give_up "mmdebstrap could not install the base system"
}

# Links or copies the cached base system to $work/base.tar, where no pruning reaches it. Fails if there is none, and removes a damaged one.
take_base() { # NAME
    local part
    part=$(realpath -e "$cache/names/$1" 2>/dev/null) && [[ $part == "$(realpath "$cache")"/parts/* ]] || return
    { ln -f "$part/base.tar" "$work/base.tar" || cp "$part/base.tar" "$work/base.tar"; } 2>/dev/null
    if [[ $({ b2sum -l 128 <"$work/base.tar"; } 2>/dev/null) != "${part##*/} "* ]]; then
        [[ -e $cache/orrery-cache ]] || fail "$part is damaged, and cannot be replaced: the cache lacks the file orrery-cache"
        step "the base system in the cache is damaged"
        mv -T "$part" "$(mktemp -d "$work/damaged.XXXXXX")"
        rm -f "$work/base.tar"
        return 1
    fi
    touch "$part" 2>/dev/null || :
}

# Provides $work/base.tar. A lock lets parallel builds wait for one base system; without it, each would make its own.
provide_base() {
    local versions base lock
    versions=$(ask_apt --simulate install '?essential' 2>"$work/log" | awk '$1 == "Inst" { print $2, $3 }' | sort)
    [[ -n $versions ]] || give_up "apt does not find the essential packages of Debian $release"
    base=base-$base_format-$({ echo "$versions" && mmdebstrap --version; } | sha256sum | cut -c 1-32)
    exec {lock}<"$cache/names"
    flock -n -E 9 "$lock" 2>/dev/null
    (($? != 9)) || { step "waiting for the base system, which another build is making" && flock "$lock"; }
    if take_base "$base"; then
        step "the base system is in the cache"
    else
        step "installing the base system, which later images reuse"
        (make_base {lock}<&-) || exit 1
        store_part "$work/base" "Debian's base system" "$base"
        take_base "$base" || fail "cannot write to $cache"
    fi
    exec {lock}<&-
}

# ---- the image ----

# The image has no apt. A hook runs the host's, with the settings of mmdebstrap, and that runs dpkg within the image.
# apt counts a rebuilt base package as a downgrade, even if it has the same version.
install_packages() { # PACKAGE...
    step "installing $*"
    # shellcheck disable=SC2016
    ORRERY_PACKAGES=$* bootstrap debian.tar --variant=custom --setup-hook='tar-in base.tar /' --setup-hook='mkdir -p "$1/dev"' \
        --customize-hook='copy-in debs /tmp' \
        --customize-hook='root=$1 && set -- "$root"/tmp/debs/* && { [ -e "$1" ] || shift; } &&
            set -f && APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get --yes --allow-downgrades -o Dpkg::Use-Pty=false \
            -o DPkg::Chroot-Directory="$root" -o Dir::Bin::dpkg=env -o DPkg::Options::=--unset=TMPDIR -o DPkg::Options::=dpkg \
            -o DPkg::Install::Recursive::force=true install -- $ORRERY_PACKAGES "$@" && rm -r "$root/tmp/debs"'
}

# apt takes the mirror's file in place of a local one that has the same version and size, as a slightly changed package may.
# So each copy gets a further member, which dpkg ignores (deb(5)).
copy_debs() {
    local each
    mkdir "$work/debs" || exit 1
    for each in "${debs[@]}"; do
        print_entry "$each" >"$work/debs/$each.deb" || exit 1
        dpkg-deb --info "$work/debs/$each.deb" >/dev/null 2>&1 || fail "$(awk '{ print $2 }' "$cache/names/$each/source") is no Debian package"
        printf '%-16s%-12s%-6s%-6s%-8s%-10s`\n%4096s' _padding 0 0 0 644 4096 '' >>"$work/debs/$each.deb" || exit 1
    done
}

# Writes $work/debian.tar. The base system is shared, so it is made before apt knows further repositories.
fetch_debian() { # WORD...
    local apt_options release repositories debs packages
    need mmdebstrap mmdebstrap
    read_package_words "$@"
    set -- "${packages[@]}"
    # Debian 13's systemd does not depend on this, and without it ignores modules-load.d.
    [[ $release == bookworm || " $*" != *' systemd'* ]] || set -- "$@" libkmod2
    copy_debs
    fetch_lists "$@"
    provide_base
    add_repositories

    install_packages "$@" && return
    # apt takes a backport's dependencies from there too, but not a newer version of a package that the backport breaks.
    if [[ $* == */"$release"-backports* ]] && grep -q 'unmet dependencies' "$work/log"; then
        step "the backports conflict with other packages; trying again with the backport of every package that has one"
        apt_options+=("APT::Default-Release \"$release-backports\";")
        ((${#repositories[@]} > 0)) || provide_base
        install_packages "$@" && return
    fi
    give_up "mmdebstrap could not install $*"
}

# Prints "FOLDER MODE USER GROUP" for what systemd would make in /run, by tmpfiles.d and by units.
run_folders() {
    find "$tree/root/usr/lib/tmpfiles.d" "$tree/root/usr/lib/systemd/system" -maxdepth 1 -type f \( -name '*.conf' -o -name '*.service' \) 2>/dev/null |
        sort | while read -r file; do
        awk -F '[= \t]+' '$1 ~ /^[dD]!?$/ && sub("^(/var)?/run/", "", $2) { print $2, $3, $4, $5 }
            $1 == "RuntimeDirectory" { for (i = 2; i <= NF; i++) folders[++count] = $i }
            { said[$1] = $2 }
            END { for (i = 1; i <= count; i++) print folders[i], "0" said["RuntimeDirectoryMode"], said["User"], said["Group"] }' "$file"
    done
}

id_in() { # passwd|group NAME
    awk -F : -v name="$2" '$1 == name { id = $3 } END { print id + 0 }' "$tree/root/etc/$1"
}

# Servers keep their sockets there. Where the owner cannot be set, every user may write.
add_run_folders() {
    local folder mode user group
    while read -r folder mode user group; do
        [[ $folder =~ ^([[:alnum:]][[:alnum:]_.-]*/?)+$ ]] || continue
        [[ $mode =~ ^[0-7]{3,5}$ ]] || mode=755
        folder=$tree/root/run/$folder
        mkdir -p "$folder" || return
        chown "$(id_in passwd "$user"):$(id_in group "$group")" "$folder" 2>/dev/null || mode=1777
        chmod "$mode" "$folder" || return
    done < <(run_folders)
}

tree_of_debian() {
    mkdir "$tree/root" && tar -xf "$work/debian.tar" -C "$tree/root" --numeric-owner --exclude='./dev/*' --exclude=./etc/apt \
        --exclude=./etc/hostname --exclude=./etc/resolv.conf && add_run_folders
}
