#!/usr/bin/env bash
# A Compose project runs in Linux: shared volumes, fixed addresses, hooks, `init`, health checks that nothing awaits,
# and services that are excluded from faults.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P umoci >/dev/null || skip 'there is no umoci'
((EUID == 0)) || skip 'only root can make its image'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images} PATH=$PATH:/usr/sbin
cd "$scratch" && mkdir -p {server,client}/bin server/store client/opt/antithesis/test/v1/main conf || exit 1
echo 'images: {it: {folder: conf}}' >kernel.yaml
build_images kernel.yaml

echo server >server/kind && echo client >client/kind && echo seeded >server/store/seed && echo given >conf/file
chown -R 7:7 server/store
cat >client/opt/antithesis/test/v1/main/parallel_driver_look <<'END'
#!/bin/sh
sleep 0.3
[ "$(cat /kind) $(hostname)" = 'client reader' ] && [ -e /view/seed ]
END
chmod -R +x client/opt
for image in server client; do
    umoci init --layout $image.tar && umoci new --image $image.tar:it && umoci insert --image $image.tar:it $image / || exit 1
done
umoci config --image server.tar:it --config.env KIND=server

cat >compose.yaml <<'END'
services:
  server:
    image: server
    user: "7"
    init: true
    hostname: server.test
    command: [sh, -c, 'echo $$$$ $$KIND $$HOSTNAME >/store/self; echo start >>/store/starts; exec httpd -f -p 80 -h /store']
    post_start: [{command: sh -c 'id -u >>/store/hooks', user: root}, {command: mkdir /store/once}]
    volumes: [store:/store]
    networks: {lan: {ipv4_address: 172.30.0.2}}
  logger:
    image: server
    command: [sh, -c, 'ln -sf /sockets/log /dev/log; exec syslogd -n -O /sockets/heard']
    volumes: [/no/such/sockets:/sockets]
    healthcheck: {test: [CMD, "false"]}
  reader:
    image: client
    labels: ["com.antithesis.exclude_from_faults=network,kill,pause,stop"]
    command: [sh, /conf/reader.sh]
    depends_on: [server, logger]
    volumes: [store:/view:ro, /no/such/sockets:/sockets, ./conf:/conf:ro]
    tmpfs: /scratch
  outside:
    image: server
    command: [httpd, -f, -p, "80", -h, /store]
    networks: {lan: {ipv4_address: 172.30.0.1}}
networks: {lan: {ipam: {config: [{subnet: 172.30.0.0/24}]}}}
END
echo 'while sleep 0.5; do if ping -q -c 1 -W 1 server; then touch /sockets/met; fi; done' >conf/watch.sh
cat >conf/reader.sh <<'END'
say() { orrery-report "$(printf '{"antithesis_assert":{"assert_type":"always","message":"%s","hit":true,"condition":%s}}' "$1" "$2")"; }
check() { if eval "$2"; then say "$1" true; else say "$1" false; fi; }
check 'the spared service starts once' '[ ! -e /sockets/started ]'
touch /sockets/started && sync
check 'a dependant waits for the hooks' '[ -d /view/once ] && [ "$(cat /view/hooks)" = 0 ]'
check 'the server has its image, its name and an init' '[ "$(cat /view/self)" = "2 server server.test" ]'
check 'a volume begins as the image has it' '[ "$(stat -c %u /view) $(cat /view/seed)" = "7 seeded" ]'
check 'read-only mounts are so' '! touch /view/x && ! touch /conf/x && touch /scratch/x'
check 'names and fixed addresses lead to containers and to VMs' \
    '(for host in server server.test 172.30.0.2 outside 172.30.0.1; do wget -q -O - http://$host/seed || exit; done)'
check 'localhost is its own' '! wget -q -O - http://localhost/seed'
ln -sf /sockets/log /dev/log && logger through the socket && sleep 0.1
check 'a Unix socket is shared' '[ -S /sockets/log ] && grep -q "through the socket" /sockets/heard'
echo '{"antithesis_setup":{"status":"complete"}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
exec sleep 100000
END
expect_exit 0 "$orrery" new --from compose.yaml -o it.yaml
expect_said 'server, logger, reader share volumes'
sed -i 's/reader.tar/client.tar/; s/memory: 1536MiB/memory: 128MiB/; s/memory: 512MiB/memory: 96MiB/; s/for: 10s/for: 2s/' it.yaml
sed -i '1i accept: [still-down/shared]' it.yaml # The health check of the logger never succeeds.
expect_exit 0 "$orrery" image it.yaml
expect_exit 0 "$orrery" run it.yaml --set end.at-most=25s
expect_said 'the containers of shared share its kernel and disk, and lose power'
expect_said 'a Unix socket is shared'
expect_said parallel_driver_look

# Each fault strikes one container. A hook that fails after a restart holds nothing up.
sed '/^end:/,$d' it.yaml >faults.yaml
cat >>faults.yaml <<'END'
end: {when: last.end, at-most: 60s}
timeline:
  - {when: shared.ready and outside.ready, as: up, exec: {vm: outside, run: 'ping -c 1 -W 1 server'}}
  - {when: up.end, as: cut, fault: {machine: shared, service: server, cut-off: true, for: 4s}}
  - {when: cut.start, delay: 200ms, as: far, exec: {vm: outside, run: '! ping -c 1 -W 1 server && ping -c 1 -W 1 reader'}}
  - {when: cut.start, delay: 200ms, as: near, exec: {vm: shared, run: '! ping -c 1 -W 1 server && ping -c 1 -W 1 logger'}}
  - {when: cut.end, delay: 2s, as: healed, exec: {vm: outside, run: 'wget -q -O - http://server/seed'}}
  - {when: healed.end, as: killed, fault: {machine: shared, service: server, kill: true}}
  - {when: killed.start, delay: 1s, as: last, exec: {vm: outside, run: '[ "$$(wget -q -O - http://server/starts http://server/hooks | xargs)" = "start start 0 0" ]'}}
expect: [up.status == 0, far.status == 0, near.status == 0, healed.status == 0, last.status == 0, shared.ready]
END
expect_exit 0 "$orrery" run faults.yaml
expect_said 'shared had its service server cut off'

# The containers come back after a power cut, with their files, and a cut that lasts goes on.
sed '/^end:/,$d; s,"sh". "/conf/reader.sh",sleep\, "1000",' it.yaml >power.yaml
cat >>power.yaml <<'END'
end: {when: last.end, at-most: 60s}
timeline:
  - {at: 2s, as: saved, exec: {vm: shared, run: 'rm /volumes/1/seed && sync'}}
  - {when: saved.end, fault: {machine: shared, service: reader, cut-off: true}}
  - {when: saved.end, delay: 1s, fault: {machine: shared, reboot: true, for: 100ms}}
  - {at: 7s, as: last, exec: {vm: outside, run: 'wget -q -O - http://server/self && ! wget -q http://server/seed && ! ping -c 1 -W 1 reader'}}
expect: [last.status == 0]
END
expect_exit 0 "$orrery" run power.yaml

# A partition parts a container from its peers alone. It outlasts a reboot, and the end of another that parts the same.
sed '/^end:/,$d; s,sleep. "1000",sh\, /conf/watch.sh,' power.yaml >parted.yaml
cat >>parted.yaml <<'END'
end: {when: last.end, at-most: 60s}
timeline:
  - {at: 0s, fault: {machine: shared, service: server, cut-off: true, peers: [reader], for: 14s}}
  - {at: 2s, fault: {machine: shared, service: reader, cut-off: true, peers: [server, outside], for: 3s}}
  - {at: 3s, as: far, exec: {vm: outside, run: 'ping -c 1 -W 1 server && ! ping -c 1 -W 1 reader'}}
  - {at: 7s, as: both, exec: {vm: outside, run: 'ping -c 1 -W 1 server && ping -c 1 -W 1 reader'}}
  - {at: 8s, as: near, exec: {vm: shared, run: 'sync && ! ls /volumes/*/met'}}
  - {at: 9s, fault: {machine: shared, reboot: true, for: 100ms}}
  - {at: 13s, as: booted, exec: {vm: shared, run: '! ls /volumes/*/met'}}
  - {at: 18s, as: last, exec: {vm: shared, run: 'ls /volumes/*/met'}}
expect: [far.status == 0, both.status == 0, near.status == 0, booted.status == 0, last.status == 0]
END
expect_exit 0 "$orrery" run parted.yaml
expect_said 'service reader cut off from server and outside'
for peers in nobody server shared ''; do
    sed "s/peers: .reader/peers: [$peers/" parted.yaml >wrong.yaml
    expect_exit 2 "$orrery" run wrong.yaml
    expect_said ': peers: '
done

# A search strikes single containers, and neither the spared one nor its VM.
expect_exit 0 "$orrery" fuzz it.yaml --runs 18 --jobs 1 --no-shrink --json search.json
jq -e '[.. | .injected? // empty | .["service-cut-off"] + .["service-kill"] + .["service-pause"]] | add > 0' search.json >/dev/null ||
    fail 'the search strikes no container'
jq -e '[.. | .injected? // empty | .["container-partition"]] | add > 0' search.json >/dev/null || fail 'the search parts no containers'

# A job makes the mount point inside a read-only volume, and replaces a folder that is mounted. It has the
# client's image, but gets none of its commands.
cat >jobs.yaml <<'END'
services:
  client:
    image: client
    command: [sh, -c, 'mkdir /out/etc && touch /out/seed /out/etc/file && rm -rf /all/one && mkdir /all/one && echo made >/all/one/file']
    volumes: [made:/out, ./all:/all]
  reader:
    image: client
    command: [sh, -c, '[ "$$(cat /view/etc/file /one/file | xargs)" = "given made" ] && exec sleep 1000']
    depends_on: {client: {condition: service_completed_successfully}}
    volumes: [made:/view:ro, ./conf/file:/view/etc/file:ro, ./all/one:/one]
END
expect_exit 0 "$orrery" new --from jobs.yaml -o made.yaml
sed -i 's/memory: 1024MiB/memory: 128MiB/; s/for: 10s/for: 1s, setup-timeout: 0s/; s/10min/5s/' made.yaml
expect_exit 0 "$orrery" image made.yaml
expect_exit 0 "$orrery" run made.yaml
expect_said parallel_driver_look
sed -i 's, /out/etc/file,,' made.yaml
expect_exit 4 "$orrery" run made.yaml
expect_said "container's mounts"

# A container that starts again finds nothing in memory, whether or not it is isolated. Its volumes, also those inside
# a tmpfs, and the memory of its neighbour keep their files.
cat >make-ipc.c <<'END'
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/shm.h>
int main(void)
{
    const int new = IPC_CREAT | IPC_EXCL | 0600;
    return shmget(1, 4096, new) < 0 || semget(1, 1, new) < 0 || msgget(1, new) < 0;
}
END
gcc -static -o conf/make-ipc make-ipc.c || exit 1
cat >conf/start.sh <<'END'
found=$(find /store /dev/shm /dev/mqueue -mindepth 1 ! -name starts | xargs)
[ "$found $(stat -c %a /store)" = '/store/in /store/in/volume 1777' ] && /conf/make-ipc && echo >>/store/in/volume/starts
mkdir -p /store/a/b && touch /store/.x /store/in/x /dev/shm/x /dev/mqueue/x $(seq -f /store/a/b/%g 100) && chmod 700 /store
exec sleep 1000
END
cat >restarts.yaml <<'END'
services:
  alone: &it {image: client, command: [sh, /conf/start.sh], restart: always, tmpfs: /store, volumes: [./conf:/conf:ro, own:/store/in/volume]}
  isolated: {<<: *it, volumes: [./conf:/conf:ro, common:/store/in/volume]}
  neighbour: {image: client, command: [sh, -c, 'touch /dev/shm/x; while sleep 0.1; do [ -e /dev/shm/x ] || rm /common/starts; done'], volumes: [common:/common]}
END
expect_exit 0 "$orrery" new --from restarts.yaml -o again.yaml
sed -i '/^end:/,$d; s/oci: "[a-z]*.tar"/oci: client.tar/; s/memory: \(512\|1024\)MiB/memory: 128MiB/' again.yaml
cat >>again.yaml <<'END'
end: {after-last: 0s, at-most: 20s}
timeline:
  - {when: alone.ready and shared.ready, delay: 300ms, as: first, fault: {machine: alone, kill: true, for: 10ms}}
  - {when: first.start, fault: {machine: shared, service: isolated, kill: true, for: 10ms}}
  - {when: first.end, delay: 1s, as: one, exec: {vm: alone, run: wc -l </store/in/volume/starts}}
  - {when: first.end, delay: 1s, as: other, exec: {vm: shared, run: cat /volumes/*/starts | wc -l}}
expect: [one.value == 2, other.value == 2]
END
expect_exit 0 "$orrery" image again.yaml
expect_exit 0 "$orrery" run again.yaml

cat >memory.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
images: {it: {oci: server.tar}}
vms: {box: {node: node1, memory: 96MiB, guest: {image: it, services: {it: {command: [dd, if=/dev/zero, of=/dev/null, bs=50M, count=1], restart: on-failure}}}}}
end: {at: 2s}
END
"$orrery" run memory.yaml >out 2>&1
expect_said 'box ran out of memory; raise'
expect_said vms.box.memory

# With more than 4 GiB, Linux gives its disks buffers above that address.
expect_exit 0 "$orrery" run memory.yaml --set nodes.node1.memory=8GiB --set vms.box.memory=4608MiB
! grep -q 'out of memory' out || fail 'a guest with enough memory is told to raise it'
