#!/usr/bin/env bash
# orrery validate names the single points of failure of each layout, and no part that is redundant.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"

check() { # WORLD FATAL-ROW HARMLESS-ROW
    expect_exit 0 "$orrery" validate "scenarios/fuzz/$1.yaml" --only failures --html "$scratch/page.html"
    [[ -z $2 ]] || grep -Eq "^$2 .* until repair" "$scratch/out" || fail "$1: '$2' is no single point of failure"
    grep -Eq "^$3 " "$scratch/out" || fail "$1: '$3' was not tried"
    ! grep -Eq "^$3 .* until repair" "$scratch/out" || fail "$1: '$3' leaves VMs down"
    grep -qF 'VMs that notice' "$scratch/page.html" || fail "$1: the page has no table"
}

check replica-pause 'drive dies +office/disk1' 'drive dies +branch/disk1'
check lone-hosts 'host dies +h1' 'controller dies'
check hand-over 'host dies' 'cable is cut'
check multipath 'switch dies +storage1' 'storage1 cable is cut +node1..node3'
check shares 'controller dies +filer/controller1' 'host dies'
check pool '' '(host|drive|switch) (dies|hangs)'
