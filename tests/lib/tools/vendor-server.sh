# shellcheck shell=bash disable=SC2154
# A vendor's web server on loopback, for tests of downloads. Its folder `www` has a signed apt repository with the package
# `widget`, the key key.asc, tool.tar.gz, and the package files gadget.deb and widget.deb.

make_package() { # NAME FILE
    mkdir -p "package-$1"/{DEBIAN,usr/share} && echo "$1" >"package-$1/usr/share/$1"
    printf '%s\n' "Package: $1" 'Version: 1.0+a~b' 'Architecture: amd64' 'Maintainer: Nobody <nobody@example.org>' 'Description: test' \
        >"package-$1/DEBIAN/control"
    dpkg-deb --root-owner-group -Zgzip --build "package-$1" "$2" >/dev/null
}

sum_of() { # FILE
    sha256sum <"$1" | cut -d ' ' -f 1
}

fingerprint_of() { # KEY-FILE
    gpg --homedir "$scratch/gnupg" --with-colons --show-keys "$1" 2>/dev/null | awk -F : '$1 == "fpr" { print $10; exit }'
}

# The key stranger.asc has signed nothing.
make_repository() {
    local suite=www/apt/dists/stable list=main/binary-amd64/Packages file=pool/widget_1.0+a~b_amd64.deb each
    local -x GNUPGHOME=$scratch/gnupg
    mkdir -p "$suite/${list%/*}" www/apt/pool && mkdir -m 700 "$GNUPGHOME"
    cp www/widget.deb "www/apt/$file"
    {
        dpkg-deb --field www/widget.deb
        printf '%s\n' "Filename: $file" "Size: $(stat -c %s www/widget.deb)" "SHA256: $(sum_of www/widget.deb)"
    } | tee $suite/$list | gzip >$suite/$list.gz

    for each in key stranger; do
        gpg --batch --passphrase '' --quick-generate-key $each ed25519 sign never 2>/dev/null
        gpg --armor --export $each >www/$each.asc
    done
    {
        printf '%s\n' 'Suite: stable' 'Components: main' 'Architectures: amd64' "Date: $(date -Ru)" SHA256:
        for each in $list{,.gz}; do
            echo " $(sum_of "$suite/$each") $(stat -c %s "$suite/$each") $each"
        done
    } | gpg --local-user key --clearsign >$suite/InRelease
    gpgconf --kill gpg-agent
}

# Sets $vendor to the server's URL. The server ends with the script.
start_vendor() {
    local each
    for each in gpg gpg-agent curl dpkg-deb apt-get python3; do
        type -P $each >/dev/null || skip "there is no $each"
    done
    mkdir www && seq 200000 >tool && tar -czf www/tool.tar.gz tool
    make_package widget www/widget.deb
    make_package gadget www/gadget.deb
    make_repository

    setpriv --pdeathsig KILL python3 -u -m http.server --bind 127.0.0.1 --directory www 0 >vendor.log 2>&1 &
    disown
    await grep -qs '^Serving' vendor.log
    # shellcheck disable=SC2034
    vendor=$(grep -om 1 'http://127.0.0.1:[0-9]*' vendor.log)
    export no_proxy=127.0.0.1${no_proxy:+,$no_proxy}
}
