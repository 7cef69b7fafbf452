#!/usr/bin/env bash
# Tests that errors, warnings and reports name the real cause, and a remedy that fits it.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=$scratch/images
cd "$scratch" || exit 1

cat >base.yaml <<'END'
networks: {lan: 1Gbit/s, migration: 1Gbit/s}
nodes:
  host1: {memory: 8GiB, cpu: intel/icelake, nics: [lan, migration]}
  host2..host3: {memory: 8GiB, cpu: intel/haswell, nics: [lan, migration]}
clusters: {lab: {nodes: host*}}
vms: {moodle-db: {cluster: lab, node: host1, memory: 4MiB}}
end: {at: 4min}
END
patch='timeline: [{at: 10s, patch: {cluster: lab, reboot: 10s}}]'
crash='clusters: {lab: {version: proxmox}}, vms: {moodle-db: {node: host3}}, timeline: [{at: 10s, fault: {machine: host3, crash: true'

# The status, the command, the keys of a file that extends the base, and what is said or, after "!", is not.
while IFS='|' read -r status command keys said; do
    echo "{extends: base.yaml, $keys}" >it.yaml
    # shellcheck disable=SC2086
    expect_exit "$status" "$orrery" $command it.yaml
    tr -s ' \n' ' ' <out >flat && mv flat out
    if [[ $said != !* ]]; then
        expect_said "$said"
    elif grep -qF -- "${said:1}" out; then
        fail "$keys: says '${said:1}'"
    fi
done <<END
0|check|networks: {migraton: 10Gbit/s}|no machine is on the network 'migraton'; did you mean 'migration'?
4|run --html page.html|networks: {moves: 10Gbit/s}, $patch|no machine is on the network 'moves'
0|check|networks: {office: 1Gbit/s}, clients: {user: {nics: [office]}}|!warning
2|check|vms: {moodle-bd: {vcpus: 2}}|the base has no 'moodle-bd' under 'vms'; did you mean 'moodle-db'?
2|check|nodes: {hots2: {cores: 2}}|the base has no 'hots2' under 'nodes'; did you mean 'host2'?
2|check|networks: {migraton: {mtu: 9000B}}|did you mean 'migration'?
2|check|nodes: {host1: {memory: null}}|!the base has no
2|check|nodes: {host2: {cores: 2}}|!the base has no
4|run|$patch|unmovable: shut-down
0|run|$crash, for: 30s}}]|the old lock of host3 has to expire
0|run|$crash, for: 90s}}]|the lock of host3 has to expire
2|check|images: {it: {debian: [systemd]}}, vms: {osd1: {node: host1, memory: 256MiB, guest: {image: it, services: {a: {unit: "a@{numbr}"}}}}}|{name} once, and {number}
2|image|images: {it: {oci: absent.tar}}, vms: {app: {node: host1, memory: 256MiB, guest: {image: it}}}|docker save
END
grep -q 'Warning:.*no machine is on the network' page.html || fail 'the page lacks the warning'
