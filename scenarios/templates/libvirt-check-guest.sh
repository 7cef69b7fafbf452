#!/bin/sh
# Judges the guest of libvirt.yaml by its console on this host. The end of a run waits until this script succeeds.
console=/run/guest.log   # Each QEMU begins it anew.

if wrong=$(grep -s ', found ........' $console); then
    claim='"assert_type": "always", "message": "the memory of the guest is intact", "condition": false'
    orrery-report "{\"antithesis_assert\": {$claim, \"details\": \"$wrong\"}}"
    exit
fi

# A guest that runs here has to have checked all its pages here, which it does between two of these lines.
if virsh -q list --state-running --name | grep -qx guest; then
    [ "$(grep -c sweep $console)" -ge 2 ]
fi
