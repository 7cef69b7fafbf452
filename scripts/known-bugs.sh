#!/usr/bin/env bash
# Measures how soon `orrery fuzz` finds the known bugs of scenarios/software, and checks that it
# does not find them in the controls. The result "other" means findings of another kind.
#
# usage: scripts/known-bugs.sh [PATTERN]      only the rows whose "FILE CELL" matches; all take about four CPU hours
#   ORRERY            the program (build/orrery)
#   WORK              for releases, logs and findings (build/known-bugs)
#   SEED              of the searches (1)
#   BUG_SECONDS       CPU seconds for each bug instead of the table's; 0 leaves them out
#   CONTROL_SECONDS   the same for each control
#
# The row second-search says "cached" if a second search reaches its plans in a fifth of the time of the first.
# Old releases come from conda-forge, by micromamba. Read a finding to see whether it is the bug that was meant.
# The status is 1 if a control has shown the bug or a search could not run.
set -eu
root=$(cd "${0%/*}/.." && pwd)
orrery=$(realpath "${ORRERY:-$root/build/orrery}")
work=${WORK:-$root/build/known-bugs}
status=0

# Prints a row for each search: its role, CPU seconds, file, cell and options.
rows() {
    printf 'bug 60 zoo/set.yaml bug=%s\n' no-fsync torn fsyncgate twice rename-no-{fsync,dirsync} truncate disk-full create-no-dirsync
    printf 'bug 60 maze/maze.yaml marks=%s --breed\n' sometimes guidance edges
    cat <<'END'
bug     60  zoo/lease.yaml             bug=lease
bug     60  zoo/race.yaml              bug=race --faults=network,message
control 60  zoo/set.yaml               bug=none
control 60  zoo/set.yaml               bug=none-by-rename
control 60  zoo/lease.yaml             bug=none
control 60  zoo/race.yaml              bug=none-in-memory --faults=network,message
bug     600 redis.yaml                 sync=everysec
control 600 redis.yaml                 sync=always
bug     600 etcd-14370.yaml            etcd=etcd-3.4.16
control 600 etcd-14370.yaml            etcd=etcd
bug     600 mariadb.yaml               level=repeatable-read
control 600 mariadb.yaml               level=serializable --faults=network,message,machine,clock,admin
bug     600 postgres-serializable.yaml release=postgresql-12.3
control 600 postgres-serializable.yaml release=postgresql-13.2
bug     600 postgres-fsync.yaml        release=postgresql-10.6
control 600 postgres-fsync.yaml        release=postgresql-11.3
bug     600 etcd-17780.yaml            batch=1
control 600 etcd-17780.yaml            batch=1000
bug     600 etcd-lock.yaml             write=unfenced --runs=200
control 600 etcd-lock.yaml             write=fenced
bug     600 nats.yaml
bug     600 sqlite-wal.yaml            release=sqlite-3.51.2
control 600 sqlite-wal.yaml            release=sqlite-3.53.0 --faults=network,message,machine,clock,admin
bug     600 qemu-order.yaml            qemu=bookworm --runs=200
control 600 qemu-order.yaml            qemu=backports
bug     600 qemu-postcopy.yaml         qemu=bookworm --runs=400
control 600 qemu-postcopy.yaml         qemu=backports
bug     600 qemu-paused.yaml           qemu=bookworm
control 600 qemu-paused.yaml           qemu=backports
bug     600 qemu-neither.yaml          completion=unconfirmed
control 600 qemu-neither.yaml          completion=confirmed
bug     600 qemu-both.yaml             autostart=true
control 600 qemu-both.yaml             autostart=false
bug     600 ../templates/libvirt.yaml  disk=shareable
control 600 ../templates/libvirt.yaml  disk=exclusive
bug     600 drbd-stale.yaml            fencing=dont-care
control 600 drbd-stale.yaml            fencing=resource-and-stonith
bug     600 pacemaker-fence-race.yaml  delay=0s
control 600 pacemaker-fence-race.yaml  delay=10s
bug     600 ocfs2-fence.yaml           tmo=off
control 600 ocfs2-fence.yaml           tmo=5
bug     600 patroni/patroni.yaml       sync=false
control 600 patroni/patroni.yaml       sync=true
bug     600 galera/galera.yaml         flush=0 --runs=70
control 600 galera/galera.yaml         flush=1 --faults=network,machine
bug     900 rabbitmq/rabbitmq.yaml     type=classic --runs=20
bug     900 rabbitmq/rabbitmq-autoheal.yaml type=classic --faults=network
control 600 rabbitmq/rabbitmq-autoheal.yaml type=quorum --faults=network
END
}

# In these files, only a finding with this text is the bug.
declare -A mechanisms=([qemu-order]='multifd channel' [qemu-postcopy]=postcopy-recover [qemu-neither]="says 'completed'"
    [qemu-both]=one-holder [drbd-stale]=writes.lost [pacemaker-fence-race]=fenced-mutually [ocfs2-fence]=resets
    [libvirt]=one-holder [patroni]=writes.lost [galera]=writes.lost [rabbitmq]=writes.lost
    [rabbitmq-autoheal]=writes.lost [redis]=writes.lost [qemu-paused]='deactivates a disk' [etcd-lock]=writes.lost)

install_releases() { # FILE
    local release
    while read -r release; do
        [[ -d $release ]] || micromamba create -qy --always-copy -p "./$release" --relocate-prefix /usr/local -c conda-forge "${release/-/=}" </dev/null
    done < <(grep -oE '(etcd|postgresql|sqlite)-[0-9]+(\.[0-9]+)+' "$1")
}

search() { # ROLE SECONDS FILE CELL OPTION
    local name=${3##*/} result=silent code=0 TIMEFORMAT='%U %S' options=(${4:+--cell "$4"} ${5:+"$5"})
    local folder=results/${name%.yaml}${4:+-${4#*=}} mechanism=${mechanisms[${name%.yaml}]:-} shown=no
    rm -rf "$folder" && mkdir -p "$folder"
    install_releases "$3"
    "$orrery" image "$3" >"$folder/image.log" 2>&1 || { cat "$folder/image.log" >&2 && exit 1; }
    # A row with a number of runs goes on after other findings, and so does a control.
    [[ $1 == control || $5 == --runs=* ]] || options+=(--fail-fast)
    { time "$orrery" fuzz "$3" "${options[@]}" --seed "${SEED:-1}" --jobs 1 --no-shrink --cpu-time "$2s" \
        --artifacts "$folder" --json "$folder/result.json" &>"$folder/search.log" || code=$?; } 2>"$folder/time"
    jq -r '.scenarios[0].findings[].message' "$folder/result.json" >"$folder/messages" || code=2
    ! grep -qF "$mechanism" "$folder/messages" || shown=yes
    case $1:$code:$shown in
    control:0:*) ;;
    bug:0:*) result=missed ;;
    bug:[15]:yes) result=found ;;
    *:[15]:no) result=other ;;
    *) result=FAILED status=1 ;;
    esac
    printf '%-7s %-52s %4s plans %4s CPU s\n' $result "$3 $4" "$(jq '.scenarios[0].plans' "$folder/result.json")" \
        "$(awk '{printf "%.0f", $1 + $2}' "$folder/time")"
    sed 's/^/        /' "$folder/messages"
}

# Searches twice with a state cache that is empty at first. A search whose time is over says what its start took.
search_twice() { # FILE CELL
    local images=${ORRERY_IMAGES:-${XDG_CACHE_HOME:-$HOME/.cache}/orrery/images} folder=results/second-search turn
    rm -rf $folder && mkdir -p $folder/cache
    "$orrery" image "$1" &>$folder/image.log || { cat $folder/image.log >&2 && exit 1; }
    ln -s "$(realpath "$images/names")" $folder/cache/names
    for turn in 1 2; do
        ORRERY_IMAGES=$PWD/$folder/cache "$orrery" fuzz "$1" --cell "$2" --seed $turn --jobs 1 --no-shrink --cpu-time 1ms \
            --artifacts $folder &>$folder/$turn.log || :
    done
    rm -r $folder/cache
    sed -n 's/.*the run without faults took \([0-9.]*\) s.*/\1/p' $folder/[12].log | awk -v name="$1 $2" '{ took[NR] = $1 } END {
        printf "%-7s %-52s %s CPU s before the plans, and %s in a second search\n",
            NR != 2 ? "FAILED" : 5 * took[2] <= took[1] ? "cached" : "slow", name, took[1], took[2]
        exit NR != 2 }' || status=1
}

# Runs a cell of an example whose trigger is written by hand, so that it needs no search.
run_cell() { # ROLE FILE CELL RELEASE
    local log=results/${2%.yaml}-${3#*=}.log code=0 result
    [[ -d $4 ]] || case $4 in
    zookeeper-*) ./from-debian.sh sid libzookeeper-java "$4" ;;
    qemu-*) ./from-debian.sh sid qemu-system-x86 "$4" --with-dependencies ;;
    valkey-*) ./from-debian.sh sid valkey-server "$4" --with-dependencies && ln -s usr/lib usr/lib64 "$4" ;;
    *) micromamba create -qy --always-copy -p "./$4" -c conda-forge "${4/-/=}" </dev/null ;;
    esac
    mkdir -p "${log%/*}"
    "$orrery" image "$2" &>"$log" || { cat "$log" >&2 && exit 1; }
    "$orrery" run "$2" --cell "$3" &>"$log" || code=$?
    case $1:$code in
    control:0) result=silent ;;
    bug:0) result=missed ;;
    bug:[15]) result=found ;;
    *) result=FAILED status=1 ;;
    esac
    printf '%-7s %s\n' $result "$2 $3"
}

mkdir -p "$work/software/zoo/root/bin" && cd "$work/software"
cp -ru "$root/scenarios/templates" ..
cp -ru "$root"/scenarios/software/{*.yaml,*.py,*.sh,zoo,hunt,patroni,galera,rabbitmq} .
[[ -x zoo/root/bin/zoo && -z $(find zoo/*.[ch] -newer zoo/root/bin/zoo) ]] || cc -O1 -static -pthread -o zoo/root/bin/zoo zoo/*.c
cp -ru "$root/scenarios/software/maze" . && maze/build.sh
while read -r -u 3 role seconds file cell option; do
    given=${role^^}_SECONDS
    seconds=${!given:-$seconds}
    if [[ "$file $cell" =~ ${1:-.} && $seconds != 0 ]]; then
        search "$role" "$seconds" "$file" "$cell" "$option"
    fi
done 3< <(rows)
[[ ! second-search =~ ${1:-.} ]] || search_twice galera/galera.yaml flush=0
while read -r -u 3 file bug control release; do
    [[ ! "$file $bug" =~ ${1:-.} || ${BUG_SECONDS-} == 0 ]] || run_cell bug "$file" "$bug" "$release"
    [[ ! "$file $control" =~ ${1:-.} || ${CONTROL_SECONDS-} == 0 ]] || run_cell control "$file" "$control" "$release"
done 3<<'END'
zookeeper-snapshot.yaml snapshot=unsynced snapshot=synced zookeeper-3.9.6
zookeeper-log.yaml      cut=late          cut=early       zookeeper-3.9.6
zookeeper-epoch.yaml    member=leader     member=follower zookeeper-3.9.6
sqlite-backfill.yaml    checkpoint=partial checkpoint=none sqlite-3.53.0
garage-key.yaml         key=unsynced      key=synced      garage-2.2.0
garage-peers.yaml       killed=early      killed=late     garage-2.2.0
seaweedfs-index.yaml    files=unsynced    files=synced    seaweedfs-4.18
seaweedfs-replica.yaml  files=unsynced    files=synced    seaweedfs-4.18
seaweedfs-full.yaml     full=during       full=before     seaweedfs-4.18
seaweedfs-socket.yaml   port=8080         port=8081       seaweedfs-4.18
valkey-config.yaml      command=flushslots command=saveconfig valkey-9.1.2
qemu-resumes.yaml       reset=late        reset=early     qemu-11.1.3
qemu-stale.yaml         qemu=sid          qemu=backports  qemu-11.1.3
xen-cr2.yaml            register=cr2      register=mm1    .
libvirt-both.yaml       disk=shareable    disk=exclusive  .
libvirt-paused.yaml     step=stop-copy    step=pre-copy   .
libvirt-postcopy.yaml   step=post-copy    step=pre-copy   .
ganeti-mirror.yaml      event=reset-during event=reset-after .
dlm-plocks.yaml         killed=all        killed=libvirtd .
influxdb-wal.yaml       error=short-write error=ENOSPC    .
influxdb-series.yaml    files=unsynced    files=synced    .
beanstalkd-fsync.yaml   fails=log         fails=nothing   .
openldap-csn.yaml       checkpoint=100    checkpoint=1    .
tarantool-snapshot.yaml fails=snapshot    fails=nothing   .
tarantool-limbo.yaml    pending=insert    pending=nothing .
ocfs2-append.yaml       size=stale        size=fresh      .
ocfs2-stall.yaml        stall=early       stall=late      .
patroni/patroni-hba.yaml hba=unsynced     hba=synced      .
galera/galera-transfer.yaml files=unsynced files=synced   .
rabbitmq/rabbitmq-config.yaml config=unsynced config=synced .
rabbitmq/rabbitmq-quorum.yaml mnesia=unsynced mnesia=synced .
END
exit $status
