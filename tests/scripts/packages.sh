#!/usr/bin/env bash
# Tests that the Debian packages work when extracted into another folder: the examples of --help,
# shell completion, and linking a user's service.
. "${0%/*}/../lib/tools/script-test.sh"

# shellcheck source=tests/lib/tools/debian-packages.sh
. "$root/tests/lib/tools/debian-packages.sh"

! dpkg-deb --field "$scratch"/orrery_*.deb Depends | grep -qi sdl || fail "the package orrery needs SDL"
for package in "$scratch"/*.deb; do
    dpkg-deb --extract "$package" "$scratch/root"
done
usr=$scratch/root/usr
! readelf --dynamic "$usr/bin/orrery" | grep -E 'RPATH|RUNPATH|libgcc|libatomic|san\.so' || fail 'the program needs files of its compiler'
find "$usr/share/orrery" -type f ! -perm -100 -exec awk 'FNR == 1 && /^#!/ { print "FAIL " FILENAME " is not executable" }' {} +
if ((has_simulator)); then
    version=$("$usr/bin/orrery" --version | head -n 1)
    grep -qiF ">$version</h2>" "$usr/share/orrery/simulator.html" || fail "the package has no simulator of $version"
fi
PKG_CONFIG_PATH=$(echo "$usr"/lib/*/pkgconfig)
export PATH=$usr/bin:$PATH PKG_CONFIG_PATH

if [[ -e .git ]]; then
    commit=$(git log -1 --format=%h)
    expect_exit 0 orrery --version
    expect_said "(commit $commit"
    expect_exit 0 make dist "B=$scratch"
    tar -xzf "$scratch"/orrery-*.tar.gz -C "$scratch"
    [[ $(bash "$scratch"/orrery-*/packaging/commit.sh name) == "$commit" ]] || fail "the archive does not know its commit"
fi

# Skip examples that run until stopped, that talk to such a process, or that need the user's files.
left_out=' (serve|viz|session|ctl|script|image|pack|unpack|flaky) | boot --(kernel|disk)| --from | import | assess prod| debug redis'
unshare --user --map-root-user --net --pid --fork true 2>/dev/null || left_out+='| --real' # as in a chroot
for command in '' $(orrery --help | awk '/^  [a-z]/ && $1 != "orrery" { print $1 }') 'vhd create'; do
    cd "$(mktemp -d -p "$scratch")" || exit 1
    # shellcheck disable=SC2086 # a command has up to two words
    while read -r example; do
        expect_exit 0 bash -e -c "$example"
    done < <(orrery $command --help | grep -E '^  (mkdir.*)?orrery ' | grep -vE "$left_out")
done
expect_exit 0 orrery viz scenarios/teach/converges.yaml --png picture.png
expect_exit 2 orrery test scenarios/ # a missing folder must not pass with ours in its place

while IFS='|' read -r line offer; do
    expect_exit 0 fish --no-config -c "source $usr/share/fish/vendor_completions.d/orrery.fish; complete -C '$line'"
    expect_said "$offer"
    # shellcheck disable=SC2016 # zsh expands these
    expect_exit 0 zsh -fc '_describe() { print -l -- ${(P)2} }; words=(${=1}) service=orrery; CURRENT=$#words; source $2' \
        - "$line" "$usr/share/zsh/vendor-completions/_orrery"
    expect_said "$offer:"
done <<'CASES'
orrery exp|export
orrery run --rec|--record-pages
orrery vhd con|convert
orrery vhd create --pa|--parent
CASES

cp "$usr"/share/doc/orrery/example/* .
build() { # PROGRAM
    # shellcheck disable=SC2046 # one argument for each flag
    expect_exit 0 gcc -Wall -Wextra -Werror -o "$1" "$1.c" $(pkg-config --cflags --libs orrery)
}
build counter
expect_exit 0 ./counter test counter.yaml --seeds 1..20
./counter fuzz counter.yaml --runs 10 --oracles-only --json - |
    jq -e '.scenarios[0].coverage.probes["counter.c: a copy skips a value"] > 0' >/dev/null || fail 'the probe of the service is not counted'
expect_exit 2 orrery run counter.yaml
expect_said "this program has no service 'counter'"
sed 's/load(rt, value)/load(rt, \&(int64_t){0})/' counter.c >forgetful.c
build forgetful
expect_exit 1 ./forgetful run counter.yaml
sed 's/"counter.saved"/"saved"/' counter.c >misnamed.c
build misnamed
expect_exit 2 ./misnamed --version
expect_said "record 2 of the service 'counter'"

# Run the service as two real processes on loopback. The second stores what the first counts.
timeout 600 ./counter node counter 127.0.0.1 127.0.0.2 --state one >/dev/null &
first=$!
exec 3< <(exec timeout 600 ./counter node counter 127.0.0.1 127.0.0.2 --self 2 --state two)
grep -q -m 1 counter.saved <&3 || fail "the copy saved nothing over POSIX"
kill "$first" $!
