# shellcheck shell=bash disable=SC2154
# The part of build.sh that fetches files, apt repositories, and the packages that a preparation installs.
# language/files/download_store.h describes the parts and their entries.

add_entry() { # KEY FILE
    touch "$out/disk" && printf '%s %s %s\n' "$(stat -c %s "$out/disk")" "$(stat -Lc %s -- "$2")" "$1" >>"$out/versions" &&
        cat -- "$2" >>"$out/disk" && return
    fail "cannot copy $2 to $cache"
}

# Prints an entry of a part of the cache. Without a key, prints the first.
print_entry() { # NAME [KEY]
    local offset length key
    while read -r offset length key; do
        [[ $key == "${2:-$key}" ]] || continue
        dd if="$cache/names/$1/disk" iflag=skip_bytes,count_bytes bs=1M skip="$offset" count="$length" status=none
        return
    done <"$cache/names/$1/versions"
    return 1
}

need_network() { # URL
    [[ ${ORRERY_OFFLINE:-0} != 1 ]] || fail "ORRERY_OFFLINE=1 forbids to fetch $1"
}

# Copies a file if one is given, and otherwise fetches the URL.
obtain() { # FILE URL TARGET
    if [[ -n $1 ]]; then
        [[ -f $1 ]] || fail "$1 is no file"
        cat -- "$1" >"$3" || exit 1
        return
    fi

    need_network "$2"
    need curl curl
    curl --disable --silent --show-error --fail --globoff --location --proto =http,https --proto-redir "=https,${2%%:*}" \
        --connect-timeout 30 --speed-time 60 --url "$2" >"$3" 2>"$work/log" ||
        fail "cannot fetch $2: $(head -n 1 "$work/log" | tr -cd '[:print:]'). Nothing was kept."
}

build_download() { # URL MIRROR FILE SHA256
    local sum
    obtain "$3" "${2:-$1}" "$work/file"
    sum=$(sha256sum <"$work/file" | cut -d ' ' -f 1)
    [[ -z $4 || ${4,,} == "$sum" ]] || fail "${3:-${2:-$1}} has a wrong checksum: its sha256 is $sum, and the scenario says $4. Nothing was kept."
    [[ -n $3$4 ]] || step "sha256: $sum"
    add_entry "${1:-file}" "$work/file"
}

# ---- repositories ----

# Adds a line to apt's sources. apt reads the key as another user, and tells its format by its name.
add_source() { # KEY-FILE URL SUITE-AND-COMPONENTS
    local suffix=.gpg key
    ! grep -q 'BEGIN PGP PUBLIC KEY' "$1" || suffix=.asc
    key=$TMPDIR/$(sha256sum <"$1" | cut -c 1-16)$suffix
    cat "$1" >"$key" && chmod 644 "$key" || exit 1
    echo "deb [signed-by=${key// /%20}] $2 $3" >>"$work/apt/sources.list"
}

refuse_repository() { # URL
    local what='cannot be fetched'
    ! grep -qE 'Hash Sum mismatch|unexpected size' "$work/log" || what='has a list of packages with a wrong checksum'
    ! grep -qiE 'signature|signed' "$work/log" || what='has no valid signature by its key'
    grep -E '^[EW]:' "$work/log" | head -n 6 | tr -cd '[:print:]\n' >&2
    fail "the repository $1 $what. Nothing was kept."
}

# Keeps the key and the signed lists of a repository, after apt has verified them.
build_repository() { # URL MIRROR KEY-URL KEY-FILE SUITE COMPONENT...
    local url=${1%/} origin=${2:-$1} folder=dists/$5/ file path apt_options
    [[ $5 != */ ]] || folder=$5
    need_network "$origin"
    [[ -n $3$4 ]] || set -- "${@:1:3}" "$keyring" "${@:5}"
    obtain "$4" "${3/#"$url"\//"${origin%/}/"}" "$work/key"

    set_up_apt
    add_source "$work/key" "$origin" "${*:5}"
    if ! ask_apt update --error-on=any >"$work/log" 2>&1 || grep -q '^W: Skipping acquire' "$work/log"; then
        refuse_repository "$1"
    fi

    echo "$url ${origin%/} ${*:5}" >"$work/line"
    add_entry source "$work/line"
    add_entry key "$work/key"
    [[ -z $3 ]] || add_entry "$3" "$work/key"
    for file in "$work"/apt/lists/*_{InRelease,Release,Release.gpg}; do
        [[ ! -e $file ]] || add_entry "$url/$folder${file##*_}" "$file"
    done
    # shellcheck disable=SC2016
    while read -r path file; do
        add_entry "$url/$folder$path" "$file"
    done < <(ask_apt indextargets --format '$(METAKEY) $(FILENAME)' 'Created-By: Packages')
}

# Adds the parts in $repositories to apt's sources, and fetches their present lists.
add_repositories() {
    local each origin rest
    ((${#repositories[@]} > 0)) || return 0
    for each in "${repositories[@]}"; do
        read -r _ origin rest < <(print_entry "$each" source) && print_entry "$each" key >"$work/key" || exit 1
        add_source "$work/key" "$origin" "$rest"
    done
    update_lists
}

# ---- the packages of a preparation ----

# Prints the URL by which guests ask for a file of $repositories. Fails for a file of Debian's mirror.
url_for_guests() { # FETCHED-URL
    local each url origin
    for each in "${repositories[@]}"; do
        read -r url origin _ < <(print_entry "$each" source)
        [[ $1 != "$origin"/* ]] || { echo "$url${1#"$origin"}" && return; }
    done
    return 1
}

# Adds the files that apt's --print-uris has listed on standard input, and prints an index of those that are Debian's.
add_package_files() {
    local url file path size
    while read -r url file size _; do
        [[ $url == \'* ]] || continue
        path=$work/apt/cache/archives/$file file=${file//%/_}
        if ! url=$(url_for_guests "${url//\'/}") || grep -v "signed-by=$TMPDIR" "$work/apt/sources.list" | grep -qF " ${url%%/pool/*}"; then
            [[ -z $url ]] || add_entry "$url" "$path"
            url=http://packages.orrery.invalid/$file
            dpkg-deb --field "$path" || exit 1
            printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$file" "$size" "$(sha256sum <"$path" | cut -d ' ' -f 1)"
        fi
        grep -qsF " $url" "$out/versions" || add_entry "$url" "$path"
    done
}

# Keeps what apt would fetch to install each package on an image.
build_packages() { # NAME-OF-THE-ROOT WORD...
    # shellcheck disable=SC2034 # packages.sh reads them
    local apt_options release repositories debs packages i
    need debugfs e2fsprogs
    read_package_words "${@:2}"
    fetch_lists "${packages[@]}"
    add_repositories
    debugfs -R 'cat /root/var/lib/dpkg/status' "$cache/names/$1/disk" >"$work/apt/status" 2>/dev/null

    # apt lists only the files that it has not fetched yet.
    for i in "${!packages[@]}"; do
        ask_apt install --install-recommends --print-uris -- "${packages[i]}" >"$work/files.$i" 2>"$work/log" ||
            give_up "apt cannot install ${packages[i]}. Nothing was kept."
    done
    for i in "${!packages[@]}"; do
        step "fetching ${packages[i]}"
        ask_apt install --install-recommends --download-only --allow-downgrades -- "${packages[i]}" >"$work/log" 2>&1 ||
            give_up "apt could not fetch ${packages[i]}. Nothing was kept."
        add_package_files <"$work/files.$i" >"$work/index"
        add_entry "index:${packages[i]%%[=/]*}" "$work/index"
    done
}
