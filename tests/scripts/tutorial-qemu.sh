#!/usr/bin/env bash
# Follows the tutorial in which a real QEMU with KVM migrates under faults.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/tutorial.sh
. tests/lib/tools/tutorial.sh
[[ -n $orrery ]] || skip 'there is no program'
is_long 'the image with QEMU' || exit 0

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
follow_tutorial qemu-migration.md
expect_files migration.html twice.orr 'findings/*/plan.yaml'
grep -q '>The migration of guest from host1 to host2 took' migration.html || fail 'the report does not begin with the migration'

# README.md quotes the finding of a shipped example, which uses the same image.
mkdir "$scratch/readme" && cd "$scratch/readme" && ln -s "$root/scenarios" . || exit 1
expect_exit 5 bash -ec "$(grep -E '^orrery (image|fuzz) ' "$root/README.md")"
# shellcheck disable=SC2016 # the backquotes are Markdown
mapfile -t quoted < <(sed -n '/^orrery fuzz /,$p' "$root/README.md" | sed -n '/^FAIL /,/^```/{/^```/q;p}')
[[ ${#quoted[@]} -gt 0 ]] || fail 'README.md quotes no finding'
for line in "${quoted[@]}"; do
    expect_quoted "$line"
done
