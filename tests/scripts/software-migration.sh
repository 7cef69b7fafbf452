#!/usr/bin/env bash
# Debian's etcd, PostgreSQL and OpenJDK migrate under load. Their images take a gigabyte, so this needs ORRERY_TEST_LONG.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
[[ -n ${ORRERY_TEST_LONG:-} ]] || skip 'only make test-long fetches these images'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
for file in scenarios/software/migration/*.yaml; do
    "$orrery" image "$file" >"$scratch/built" 2>&1 || skip "$(tail -n 1 "$scratch/built")"
    expect_exit 0 "$orrery" run "$file"
done
