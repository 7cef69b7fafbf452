#!/usr/bin/env bash
# What `orrery flaky` refuses, and the scenario that it writes. No guest boots.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=$scratch/images
mkdir -p "$scratch"/project/{.git,src} && cd "$scratch/project" || exit 1
touch .git/HEAD src/{a.c,a.key} ../empty.tar

expect_exit 2 "$orrery" flaky && expect_said 'give either a command'
expect_exit 2 "$orrery" flaky make check && expect_said 'needs -- before it'
expect_exit 2 "$orrery" flaky --artifacts . -- true && expect_said 'this one is the project'
expect_exit 2 "$orrery" flaky --build make it.yaml && expect_said 'needs a command'
expect_exit 2 "$orrery" flaky --oci missing.tar -- true && expect_said 'missing.tar: No such file'

# The archive is no image, so the command ends after it has written the scenario.
expect_exit 2 "$orrery" flaky --oci ../empty.tar --artifacts out --exclude '*.key' --results 'r/*.xml' -- make 'a b'
expect_said 'a copy of 1 file'
expect_said 'without: .git *.key /out'
grep -qF "make 'a b'\", judged: true, timeout: 600s, results: [\"/project/r/*.xml\"]" out/flaky.yaml || fail "$(<out/flaky.yaml)"

# Another command gets a scenario of its own, and nothing that exists is written, not even through a link.
echo mine >../mine && ln -s ../../mine out/flaky-2.yaml
for _ in 1 2; do
    expect_exit 2 "$orrery" flaky --oci ../empty.tar --artifacts out -- true && expect_said 'the scenario is out/flaky-3.yaml'
done
[[ $(<../mine) == mine && $(<out/flaky.yaml) == *"make 'a b'"* ]] || fail 'a file was replaced'

expect_exit 2 "$orrery" flaky --oci ../empty.tar --artifacts out --no-tap -- true && expect_said 'tap: false'

# Permissions do not bind root, so it runs these commands as another user of a namespace.
user=()
((EUID != 0)) || user=(unshare --user --map-user=1000)
if "${user[@]}" true 2>/dev/null; then
    chmod 0 src/a.key
    expect_exit 2 "${user[@]}" "$orrery" flaky --oci ../empty.tar -- true && expect_said 'src/a.key cannot be read'
    chmod 600 src/a.key && chmod a-w src
    expect_exit 2 "${user[@]}" "$orrery" flaky --artifacts src/out -- true && expect_said '--artifacts names another folder'
    chmod u+w src
fi

mkdir -p target/debug && truncate -s 3G target/{a,debug/b}
expect_exit 2 "$orrery" flaky --oci ../empty.tar -- true && expect_said "as with --exclude '/target'"
