# shellcheck shell=bash
# A check for scripts whose last run has had the option `--json run.json`.

# The caveats of guests and workloads are exactly these, in alphabetical order.
expect_guest_caveats() { # NAMES
    local found
    found=$(jq -r '[.results[] | select(.kind == "caveat") | .name |
        select(test("^(excused-loss|overlay-root|[a-z]+-(answers?|member|check|unit|frames|module|checkup))(/|$)"))] | sort | join(" ")' run.json)
    [[ $found == "$1" ]] || fail "the caveats are '$found' instead of '$1'"
}
