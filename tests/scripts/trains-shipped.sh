#!/usr/bin/env bash
# Tests that each shipped scenario without images has the same results and hash with frame trains as with --frame-by-frame.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/frame-by-frame.sh
. "$root/tests/lib/tools/frame-by-frame.sh"

# Succeeds if a scenario, or one that it extends, has images. `extends` names that one in its own line, or as `file` in the next.
has_images() { # FILE
    local base
    grep -q '^images:' "$1" && return 0
    base=$(awk '$1 == "extends:" { if (NF == 1) getline; print $2 }' "$1" | tr -d "\"'")
    [[ -n $base ]] && has_images "${1%/*}/$base"
}

while read -r file; do
    has_images "$file" || compare "$file" </dev/null
done < <(find scenarios -name '*.yaml' | grep -vE '/(bench|profiles|guests|software)/' | sort)
