#!/usr/bin/env bash
# `orrery new --from` reads a Compose project as `docker-compose config` does. Each project in tests/data/compose
# has that output of Compose 5.5 as config.json; WRITE=1 makes it again, and also tries the wrong files on Compose.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

isolated() {
    env -i PATH="$PATH" HOME="$scratch" SHELL_WINS=shell "$@"
}
for project in "$root"/tests/data/compose/*; do
    cd -P "$project" || exit 1
    [[ -z ${WRITE:-} ]] || isolated docker-compose config --format json 2>/dev/null | jq -c . | sed "s,$PWD,.,g" >config.json
    expect_exit 0 isolated "$orrery" new --from compose.yaml -fo "$scratch/it.yaml"
    expect_exit 0 isolated "$PYTHON" "$root/tests/lib/tools/compose-compare.py" config.json "$scratch/it.yaml" "$PWD"
    expect_silent
    "$orrery" check --resolved "$scratch/it.yaml" >"$scratch/resolved.yaml" 2>/dev/null
    "$orrery" check --resolved "$scratch/resolved.yaml" 2>/dev/null | cmp -s - "$scratch/resolved.yaml" || fail "${project##*/} does not resolve to itself"
done
expect_import() { # ARGUMENTS TEXT...
    local text
    # shellcheck disable=SC2086
    expect_exit 0 isolated "$orrery" new -o - --from $1
    for text in "${@:2}"; do
        expect_said "$text"
    done
}
expect_import compose.yaml '# read: ".env"' "the shell's variable \"SHELL_WINS\"" '"UNSET"; this variable is not set' '"hidden"; no --profile' '"&& second"'

cd "$scratch" && mkdir folder && install -m 600 /dev/null key && echo TAG=6 >other.env || exit 1
cat >odd.yaml <<'END'
services:
  db.one:
    image: a:${TAG:-7}
    entrypoint: []
    ports: [22:22]
    mem_limit: 1.5g
    tmpfs: /scratch
    volumes: [both:/system/x, ./folder:/folder, ./key:/key:ro, ./new:/new, /var/run/docker.sock:/docker.sock]
    healthcheck: {test: [CMD, echo, "{name}"], retries: 3}
    configs: [{source: text, mode: 0440, uid: "5"}, outer]
  two: {image: "a:${TAG:-7}", environment: {JAVA_OPTS: -Xms512m -Xmx1g}, volumes: [other:/b:ro], deploy: {replicas: 2, mode: global}}
  web: {build: ., depends_on: [two], profiles: [site], restart: "no"}
configs: {text: {content: x}, outer: {external: true}}
END
echo 'services: {db.one: !reset null, two: {environment: {JAVA_OPTS: !reset null}}}' >more.yaml
expect_import odd.yaml 'writable: ["/system/x", "/new"]' 'to: "/folder", writable: true' 'mode: "600"' 'it is empty' \
    'note: db-one gets 1632MiB of memory' vms.two-2.memory 'memory: 1632MiB' 'memory: 1536MiB' 'aliases: ["db.one"' 'tmpfs: ["/scratch"]' "exec echo '{''name}'" 'owner: "5:0", mode: "440"' \
    '"'{ports,/docker.sock,healthcheck.retries,deploy.mode,/outer,web}'"'
! grep -q two.tar out || fail 'one image is to be saved twice'
expect_import 'odd.yaml more.yaml --env-file other.env --profile site' 'two.tar a:6' '{vm: "two-2", until: started}' 'web:latest' '"restart"'
! grep -qE 'db.one|JAVA' out || fail '!reset leaves something'

cat >fixed.yaml <<'END'
services:
  a: {image: a, networks: {net: {ipv4_address: 10.0.0.1}, far: {ipv4_address: 10.9.0.1}}}
  b: {image: a, networks: {far: {ipv4_address: 192.168.0.10}}, command: [ping, 192.168.0.10]}
  c: {image: a, networks: {near: {ipv4_address: 10.0.1.7}}}
networks: {net: {ipam: {config: [{subnet: 10.0.0.0/28}]}}}
END
expect_import fixed.yaml 'subnet: 10.0.0.0/23' 'is widened' 'address: "10.0.0.1"' 'address: "10.0.1.7"' \
    '"networks.far.ipv4_address"' 'warning: b does not get the address "192.168.0.10"'
! grep -q 'warning: a ' out || fail 'an address that nothing uses gets a warning'

# Which services come into one VM.
ln -s folder linked
while IFS='|' read -r first second vms; do
    echo "services: {a: {image: a, $first}, b: {image: b, $second}}
volumes: {one: {name: same}, two: {name: same}, same: {external: true}, bound: {driver_opts: {type: none, o: bind, device: ./folder}},
  nfs1: {driver_opts: {o: 'addr=s,rw', device: ':/x'}}, nfs2: {driver_opts: {o: addr=s, device: ':/x'}}}" >groups.yaml
    expect_exit 0 isolated "$orrery" new --from groups.yaml -fo it.yaml
    expect_said "with $vms VM"
done <<'END'
volumes: [v:/a]|volumes: [v:/b:ro]|1
volumes: [v:/a:ro]|volumes: [v:/b:ro]|2
volumes: [v:/a]|volumes: [w:/a]|2
volumes: [/a]|volumes: [/a]|2
volumes: [/a]|volumes_from: [a:ro]|1
volumes: [v:/a], scale: 3|scale: 2|3
volumes: [./folder:/a]|volumes: [./folder:/b]|1
volumes: [./folder:/a:ro]|volumes: [./folder/new:/b]|1
volumes: [./folder:/a]|volumes: [./folder2:/b]|2
volumes: [./key:/a]|volumes: [./key:/b]|2
volumes: [/no/such/folder:/a]|volumes: [/no/such/folder:/b:ro]|1
volumes: [/var/run/docker.sock:/a]|volumes: [/var/run/docker.sock:/b]|2
volumes: [one:/a]|volumes: [two:/b]|1
volumes: [one:/a]|volumes: [same:/b]|1
volumes: [nfs1:/a]|volumes: [nfs2:/b]|1
volumes: [bound:/a]|volumes: [./folder:/b]|1
volumes: [./linked/new:/a]|volumes: [./folder:/b]|1
volumes: [~/folder:/a]|volumes: [./folder:/b]|1
volumes: [/a], container_name: c|volumes_from: ["container:c:ro"]|1
volumes: [/a], pre_start: [{command: x}]|pre_start: [{command: x}]|3
user: a|volumes_from: [a]|2
END
expect_import groups.yaml 'warning: the project does not get "'{volumes.same.external,volumes.nfs1.driver_opts,volumes_from.a}

echo 'services: {a: {image: x, volumes_from: [b]}, b: {image: x, volumes_from: [c:ro]}, c: {image: x, volumes: [/data]}}' >chain.yaml
expect_import chain.yaml
[[ $(grep -c 'to: "/data", read-only' out) == 2 ]] || fail 'a chain of volumes_from loses the volume or its mode'

cat >steps.yaml <<'END'
services:
  app:
    build: .
    command: serve
    environment: {A: a, B: b}
    depends_on: [db]
    pre_start: [{command: migrate up, environment: [B=c]}, {image: tools}]
  db: {image: db, deploy: {restart_policy: {delay: 1s}}}
END
expect_import steps.yaml 'command: ["migrate", "up"]' 'app-pre-start-2.tar tools:latest' 'may-fail: at-start'
for row in '2 app-pre-start-1", until: finished' '1 app-pre-start-2", until: finished' '3 "db", until' '3 "A": "a"' '1 "B": "c"' \
    '1 "serve"' '2 oci: "app.tar"' '0 warning'; do
    [[ $(grep -cF "${row#* }" out) == "${row%% *}" ]] || fail "the steps of pre_start do not give $row"
done

cat >hooks.yaml <<'END'
services:
  a: {image: a, labels: [com.antithesis.exclude_from_faults=kill], post_start: [{command: 'x "a b"', working_dir: /w, environment: [K=v]}]}
  b: {image: a, annotations: {com.antithesis.exclude.faults: all}, depends_on: {a: {condition: service_healthy}}}
  c: {image: a, labels: {com.antithesis.exclude_from_faults: ""}}
END
expect_import hooks.yaml "cd /w && exec env K=v x 'a b'" 'warning: a is spared all faults'
[[ $(grep -c 'spared: true' out) == 2 && $(grep -c ready-is-optional out) == 2 ]] || fail 'wrong services are spared, or need no health'

# What a program probably needs is named on the terminal too.
echo 'services: {a: {image: "a:", ports: [80], network_mode: host, extra_hosts: ["b:10.0.0.1"], volumes: [/var/run/docker.sock:/s]}}' >needs.yaml
expect_import needs.yaml 'warning: a does not get "'{network_mode,extra_hosts,/s}'"' 'an empty tag'
[[ $(grep -c '^warning' out) == 4 ]] || fail 'a harmless key gets a warning'

echo '{volumse: {}, x-own: 1, services: {a: {image: a, tty: true, enviroment: {A: b}, healthcheck: {test: x, retries: 1, intervl: 1s}}}}' >slips.yaml
expect_import slips.yaml "which Compose does not have; did you mean '"{environment,interval,volumes}"'?"
[[ $(grep -c '^warning' out) == 3 ]] || fail 'a key of Compose is called unknown'

# What a restart policy says of an exit with a status other than 0.
job=', b: {image: a, restart: always, depends_on: {a: {condition: service_completed_successfully}}}'
while IFS='|' read -r keys others allowed; do
    echo "services: {a: {image: a$keys}$others}" >policy.yaml
    expect_import policy.yaml "may-fail: $allowed"
done <<END
||never
, restart: "no"||never
, restart: unless-stopped||at-start
, restart: "on-failure:3"||at-start
, deploy: {restart_policy: {condition: any}}||at-start
|$job|never
, restart: on-failure|$job|always
END

echo "services: {a: {image: 'x\`id\`'}}" >name.yaml
expect_import name.yaml 'a.tar IMAGE-OF-a'

echo 'services: {a: {image: a, env_file: ~/other.env}}' >folder/home.yaml
expect_import folder/home.yaml '"TAG": "6"'

printf '# caf\xe9\n\xe2\x80\x83A\xc2\xa0=\xc2\xa0"x"\xc2\xa0\nB=y\xc2\xa0z\xe3\x80\x80 # \xe9\n' >pasted.env
echo 'services: {a: {image: a, env_file: pasted.env}}' >pasted.yaml
expect_import pasted.yaml '"A": "x"' '"B": "y\u00a0z"'
for line in '\xe2\x80\x8bA=1' 'A=\xe9' 'NAME=1\0'; do
    printf '%b\n' "$line" >pasted.env
    expect_exit 2 isolated "$orrery" new --from pasted.yaml
    expect_said pasted.env
done

cat >anchors.yaml <<'END'
x-all: [é, &db.env {A: "x &y.z *.c"}, !!map &db/env {B: b}, &db_env {C: c}]
services: {a: {image: a, environment: {<<: [*db.env, *db/env, *db_env]}}}
END
expect_import anchors.yaml '"A": "x &y.z *.c"' '"B": "b"' '"C": "c"'

{
    echo 'services:'
    echo '  db: {image: a, scale: 2, depends_on: [a.b]}'
    echo '  other: {image: a, container_name: db-2}'
    printf '  %s: {image: a}\n' app app-host a.b a-b db-1 compose-net all-up writes max vm-max "$(printf 'x%060d' 0)"{a,b}
} >names.yaml
expect_import names.yaml 'node: app-host-2' '{vm: "a-b-2"' 'as: writes-2' ' '{a-b,db-1,app-host,db-2-2}.ready

install -d -m 777 site/uploads && install -m 600 key site/uploads/key && install -m 664 key site/page
echo 'services: {a: {image: a}, b: {image: a, volumes: [./site:/site]}}' >site.yaml
expect_import site.yaml '{path: "uploads", mode: "777"}' '{path: "uploads/key", mode: "600"}' '{path: "page", mode: "664"}'
(umask 002 && touch site/{1..1000})
expect_import site.yaml '{path: "uploads/key", mode: "600"}' 'too many files'
chmod 600 site/{1..1000}
expect_import site.yaml 'more files in it'

find site site.yaml -exec touch -d 2020-01-01 {} +
expect_import site.yaml 'date: "2026-01-01"'
touch -d 2031-02-28T15:00Z site/uploads/key
expect_import site.yaml
[[ $(grep -c 'date: "2031-03-01"' out) == 2 ]] || fail 'a clock starts before the newest file'

printf 'A=1\nB="open\n' >open.env
while IFS='|' read -r services words; do
    printf 'services: %b\n' "$services" >bad.yaml
    expect_exit 2 isolated "$orrery" new --from bad.yaml
    expect_said "$words"
    [[ -z ${WRITE:-} ]] || ! isolated docker-compose -f bad.yaml config &>/dev/null || fail "Compose takes $services"
done <<'END'
[|bad.yaml:2:1
\n\ta: {image: a}|not with tabs
\n  a:\n    image:\xc2\xa0a\n    user: b|no-break space
\n  a:\n    image:\xc2\xa0a|no-break space
\n```|Markdown
5|a map of `services`
{a: &a {x: *a}}|no anchor
{a: {image: a, image: b}}|given twice
{a: {image: "${A:?say which}"}}|bad.yaml:1:23: the variable A needs a value: say which
{a: {image: "${A/x/y}"}}|cannot fill in
{a: {image: "${A"}}|closing brace
{a: {image: a, command: "'open"}}|services.a.command: a closing ' is missing
{a: {image: a, environment: A=1}}|services.a.environment
{a: {image: a, env_file: absent.env}}|absent.env
{a: {image: a, env_file: open.env}}|open.env:2
{a: {image: a, extends: a}}|extends itself
{a: {image: a}}\ninclude: [bad.yaml, bad.yaml]|includes itself
{a: {image: a, depends_on: [b]}}|no active service
{a: {image: a, depends_on: [b]}, b: {image: a, depends_on: [a]}}|in a circle
{a: {image: a, pre_start: [x]}}|services.a.pre_start
{a: {image: a, post_start: [x]}}|services.a.post_start
{a: {image: a, volumes_from: [b]}}|no other active service
{a: {image: a, secrets: [b]}}|`secrets` has no 'b'
END

# What only the scenario forbids is an error of the services that cause it.
refuses() { # WORDS
    expect_exit 2 isolated "$orrery" new --from bad.yaml
    expect_said "bad.yaml: $1"
    ! grep -qE 'scenario:[0-9]' "$scratch/out" || fail "an error has a line of the scenario: $(<"$scratch/out")"
}
sharing() { # COUNT IMAGE
    echo 'services:'
    for ((i = 1; i <= $1; i++)); do echo "  s$i: {image: ${2/N/$i}, volumes: [data:/data]}"; done
}
echo 'services: {a: {image: a, depends_on: [b.c]}, b.c: {image: a, depends_on: [a]}, z: {image: a}}' >bad.yaml
refuses 'services.b.c: '
sharing 33 a >bad.yaml
refuses 'the VM of the services that share volumes (s1, s2, '
expect_said 'at most 32 services'
sharing 14 aN >bad.yaml
refuses 'the VM of the services that share volumes (s1, s2, '
for volumes in '' data:/data; do
    { sharing 2 a && printf '  large: {image: a, volumes: [%s], environment: {A: x%070000d}}\n  z: {image: a}\n' "$volumes" 0; } >bad.yaml
    refuses 'services.large: '
done

# A misspelt volume or network is named.
printf '%s\n' 'services: {web: {image: a, volumes: ["dta:/a", "data:/b", /c], networks: [bak, back, default]}}' \
    'volumes: {data: }' 'networks: {back: }' >misspelt.yaml
expect_exit 0 "$orrery" new --from misspelt.yaml -fo misspelt-scenario.yaml
[[ $(grep -o 'names "[a-z]*"' "$scratch/out" | xargs) == 'names dta names bak' ]] || fail "the undefined names: $(<"$scratch/out")"
