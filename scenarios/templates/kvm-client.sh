#!/bin/sh
# Connects a workload to kvm-guest.py, and fails the run if that guest reports a lost write.
# usage: kvm-client.sh [ADDRESS]
guest=${1:-10.0.1.200}

# The guest's NIC writes this text into pages, which the guest checks later.
yes "$(seq 1000)" 2>/dev/null | nc "$guest" 7001 >/dev/null 2>&1 &

nc "$guest" 7000 | while read -r line; do
    case $line in
    'lost write: '*)
        claim='"assert_type": "always", "message": "the memory of the guest is intact", "condition": false'
        orrery-report "{\"antithesis_assert\": {$claim, \"details\": \"${line#*: }\"}}"
        ;;
    esac
    echo "$line"
done
kill $! 2>/dev/null
