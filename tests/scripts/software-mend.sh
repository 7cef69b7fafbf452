#!/usr/bin/env bash
# After a mend, a preparation executes little, and gives the same disks as one without the state cache.
# Tasks that are loaded late run as those of a whole file do.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
is_long 'several preparations with Ansible' || exit 0
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1

cat >it.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 4GiB, nics: [lan], disks: [20GiB]}}
images: {it: {debian: [openssh-server, apt, python3-apt, iproute2, sudo, ansible-core]}}
vms: {db1..db2: {node: node1, memory: 384MiB, nics: [lan], disks: [256MiB], guest: {image: it}}}
end: {at: 1s}
END
build_images it.yaml
mkdir -p cache/{names,parts} && ln -s "$ORRERY_IMAGES"/names/{kernel,debian}-* cache/names/
export ORRERY_IMAGES=$scratch/cache ORRERY_OFFLINE=1 ORRERY_STATE_CACHE=verbose
printf '%s\n' 'prepare:' '  from: db1' '  playbook: site.yml' '  arguments: [--skip-tags, unwanted]' >>it.yaml

mkdir -p roles/it/{tasks,handlers,templates}
echo '- {name: handler, debug: }' >roles/it/tasks/handler.yml
echo '- import_tasks: ../tasks/handler.yml' >roles/it/handlers/main.yml
echo '- {name: included, debug: }' >roles/it/tasks/more.yml
echo '{{ inventory_hostname }}' >roles/it/templates/name.j2
cat >roles/it/tasks/main.yml <<'END'
- name: first
  raw: |
    test {{ lookup('template', 'name.j2') | trim }} = $(hostname)
  notify: handler
- {name: unwanted, fail: , tags: unwanted}
- block:
    - {name: include, include_tasks: more.yml, when: inventory_hostname == 'db2'}
    - {name: fails, fail: , when: inventory_hostname == 'db1'}
    - {name: rest, debug: }
  rescue:
    - {name: rescues, debug: }
  always:
    - {name: always, debug: }
END
cat >site.yml <<'END'
- hosts: all
  gather_facts: false
  roles: [it]
  post_tasks:
    - {name: edited, raw: "false"}
    - {name: skipped, fail: }
    - {name: fetches, raw: "wget -t 1 -O - https://example.org/a | grep content"}
- hosts: nobody
END

executed() {
    sed -n 's/The guests have executed \([0-9]*\) .*/\1/p' out
}
expect_cheap() { # STATUS MESSAGE
    expect_exit "$1" "$orrery" image it.yaml
    expect_said "$2"
    (($(executed) < first / 4)) || fail "it took $(executed) instructions to get to '$2', and the first attempt $first"
}
expect_exit 2 "$orrery" image it.yaml
first=$(executed)
order=$(sed -nE 's/^ +[0-9]+ s  (TASK|RUNNING HANDLER) \[(it : )?(.*)\]/\3/p' out | xargs)
[[ $order == 'first include included fails rest rescues always handler edited' ]] || fail "the tasks were $order"

sed -i 's/"false"}/"true"}\n    - {name: added, debug: }/' site.yml
expect_cheap 2 'The step was TASK [skipped]'
echo '  skip: [skip*, misspelt]' >>it.yaml
expect_cheap 2 '    downloads: ["https://example.org/a"]'
echo content >a.txt
echo '  downloads: [{url: "https://example.org/a", from: a.txt}]' >>it.yaml
expect_cheap 0 "reached no task 'misspelt'"
expect_said 'these plays had no hosts, and did not run: [nobody]'

disks=$(grep '^prepared disks' out)
rm cache/names/prepared-*
ORRERY_STATE_CACHE=off expect_exit 0 "$orrery" image it.yaml
expect_said "$disks"
