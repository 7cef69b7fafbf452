# shellcheck shell=bash
# Sourced by the scripts that build Go programs with the SDK of Antithesis. They need Go 1.24 or later. Unless the SDK is in
# $GOPATH or installed as a package, it is fetched from Debian's unstable release, without changing the system. $work is a
# temporary folder.
#
# With CGO_ENABLED=1 the SDK loads libvoidstar.so, but the host's C library must not be newer than that of Debian 12.
sdk=github.com/antithesishq/antithesis-sdk-go
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GO111MODULE=off GOOS=linux GOARCH=amd64 CGO_ENABLED=${CGO_ENABLED:-0}
export GOPATH=${GOPATH:+$GOPATH:}/usr/share/gocode:$work/usr/share/gocode
type -P go >/dev/null || { echo "there is no go; install Go 1.24 or later" >&2 && exit 1; }

if ! go list $sdk/assert >/dev/null 2>&1; then
    echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian unstable main' >"$work/sources.list"
    apt=(apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$work/lists"
        -o Dir::Cache="$work" -o Acquire::Languages=none -o APT::Sandbox::User=root)
    mkdir -p "$work/lists/partial"
    (cd "$work" && "${apt[@]}" update && "${apt[@]}" download golang-github-antithesishq-antithesis-sdk-go-dev && dpkg-deb -x ./*.deb .)
fi
