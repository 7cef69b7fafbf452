# shellcheck shell=bash
# Checks for scripts whose last run has had the option `--json run.json`.

# All caveats of the run are exactly these, in alphabetical order.
expect_all_caveats() { # NAMES CASE
    local found
    found=$(jq -r '[.results[] | select(.kind == "caveat") | .name] | sort | join(" ")' run.json)
    [[ $found == "$1" ]] || fail "$2 has the caveats '$found' instead of '$1'"
}

# The caveats of guests and workloads are exactly these, in alphabetical order.
expect_guest_caveats() { # NAMES
    local found
    found=$(jq -r '[.results[] | select(.kind == "caveat") | .name |
        select(test("^(excused-loss|overlay-root|[a-z]+-(answers?|member|check|unit|frames|module|checkup))(/|$)"))] | sort | join(" ")' run.json)
    [[ $found == "$1" ]] || fail "the caveats are '$found' instead of '$1'"
}
