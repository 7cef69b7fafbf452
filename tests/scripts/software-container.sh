#!/usr/bin/env bash
# Containers in Linux: what they see, beside runc; their order, names and files; and what outlasts a power cut.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P umoci >/dev/null || skip 'there is no umoci'
((EUID == 0)) || skip 'only root can make its image'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images} PATH=$PATH:/usr/sbin
cd "$scratch" && mkdir -p tree/{bin,etc,tmp,run,home/app,data/db,volume,usr} || exit 1
echo 'images: {it: {folder: tree/usr}}' >kernel.yaml
build_images kernel.yaml

cpio --quiet -i --to-stdout .orrery/busybox <"$ORRERY_IMAGES/names/kernel-1/initrd" >tree/bin/sh
cp "$root/tests/data/software/probe.sh" tree/bin/
printf '%s\n' root:x:0:0::/root:/bin/sh app:x:999:998::/home/app:/bin/sh >tree/etc/passwd
printf '%s\n' root:x:0: app:x:998: keys:x:50:other,app >tree/etc/group
touch tree/{tmp,run,data,volume}/seed tree/bin/special && ln tree/bin/special tree/bin/link
chmod -R a+rX tree && chmod 755 tree/bin/sh && chmod 4755 tree/bin/special && chmod 1777 tree/tmp && chown 999:998 tree/{home/app,data/db,volume}
umoci init --layout layout && umoci new --image layout:root && umoci insert --image layout:root tree / || exit 1
umoci config --image layout:root --config.entrypoint={sh,/bin/probe.sh} --config.cmd={'a b',''} --config.env={PATH=/bin,"node.kind=it's \$x"}
umoci config --image layout:root --tag app --config.user app --config.workingdir /place/here --config.volume={/volume,/data/db}
umoci config --image layout:root --tag number --config.user 1234 --config.env HOME=/opt
umoci config --image layout:root --tag group --config.user app:keys

# The differences that docs/guides/testing/containers.md states. The limits that runc inherits depend on this machine.
stated='env:(PATH|HOSTNAME|ANTITHESIS_.*)|status:CapEff|content:/(etc|dev)?|mount:/(sys|dev)|size:/dev/shm|writes:/proc/sys|limit:.*'
cat >probe.yaml <<'END'
vary: {tag: [root, app, number, group]}
nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
images: {it: {oci: layout, tag: $tag}}
vms: {box: {node: node1, memory: 96MiB, disks: [64MiB], guest: {image: it, console: $tag.log, services: {it: {restart: on-failure}}}}}
end: {at: 3s}
END
expect_exit 0 "$orrery" image probe.yaml
for tag in root app number group; do
    has_program runc || break
    # As under Docker, there is no terminal, volumes begin as the image has them, and only root has capabilities.
    umoci unpack --image layout:$tag $tag && jq '.hostname = "box" | .mounts |= map(select(.source != "none" and .destination != "/etc/resolv.conf")) |
        .process |= (.terminal = false | .noNewPrivileges = false | .env -= ["TERM=xterm"] | del(.capabilities.ambient) |
            .capabilities[] += ["CAP_DAC_OVERRIDE"])' $tag/config.json >config && mv config $tag/config.json
    runc --root "$scratch/runc" run --bundle $tag "orrery-test-$$" 2>&1 </dev/null | sort >theirs
    grep -q '^probe limit' theirs || ! skip_part "runc does not run here: $(head -n 1 theirs)" || break
    expect_exit 0 "$orrery" run probe.yaml --cell tag=$tag
    sed -n 's/.* probe /probe /p' $tag*.log | sort | diff -b theirs - | grep '^[<>]' >differences
    ! grep -vE "^. probe ($stated) " differences || fail "$tag sees something else than under runc"
done

mkdir conf && echo one >conf/file
cat >it.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
images:
  it:
    oci: layout
    tag: app
    files:
      - {text: "it's", to: /run/secrets/key, owner: 999, mode: 400}
      - {from: conf, to: /conf, writable: true, owner: 999}
      - {from: conf, to: /private, entries: [{path: file, owner: 7, mode: 600}, {path: gone, mode: 600}]}
vms:
  box:
    node: node1
    memory: 96MiB
    nics: [lan]
    disks: [64MiB]
    guest:
      image: it
      hostname: first.test
      aliases: [store]
      tmpfs: [/conf/scratch]
      services:
        job:
          entrypoint: [sh, -c, "sleep 1; tee -a /home/app/new /tmp/new /volume/new /conf/file /conf/scratch/new </run/secrets/key && sync"]
          restart: on-failure
        server:
          entrypoint: [sleep]
          command: [1000]
          env: {WHO: "{name} {{name}}"}
          directory: /volume
          ready: test "$$WHO" = "box {"name} -a -e new -a $$(stat -c %u-%a /private/file) = 7-600 && grep -q 1000 /proc/1/cmdline
          waits-for: [{vm: box, service: job, until: finished}]
  plain:
    node: node1
    memory: 96MiB
    nics: [lan]
    disks: [64MiB]
    guest: {image: it, services: {late: {run: "entrypoint >/usr/env; sleep 1000", env: {a.b: c}, waits-for: [box]}}}
timeline:
  - {when: plain.ready, as: sees, exec: {vm: plain, run: "ping -c 1 store >&2 && ls /data/seed /tmp/seed >&2 && grep -cE 'env:a.b c|identity 0' /usr/env"}}
  - {when: sees.end, as: stop, power: {machine: box, do: power-off}}
  - {when: stop.end, as: start, power: {machine: box, do: power-on}}
  - when: start.end and box.ready
    as: kept
    exec: {vm: box, run: "sleep 2; cat /home/app/new /tmp/new /volume/new /conf/file /conf/scratch/new /etc/hostname | grep -oE 'it.s|first' | wc -l"}
  - {when: kept.end, as: kill, fault: {machine: box, kill: true, for: 10ms}}
end: {when: kill.end, then: 1s, at-most: 20s}
expect: [sees.start > 1s, sees.value == 2, kept.value == 5, box.ready, box.services.ended == 0]
END
expect_exit 0 "$orrery" image it.yaml
expect_said 'Its user is app, but the service late of plain runs as root'
expect_exit 0 "$orrery" run it.yaml

# The root that 0.4.0 built of an archive, with its environment, directory, volume and program.
mkdir old && zcat "$root/tests/data/released/0.4.0/archive-disk.gz" >old/disk && ln -s "$ORRERY_IMAGES/names/kernel-1" . && echo kernel-1 old >parts
cat >old.yaml <<'END'
nodes: {node1: {memory: 1GiB}}
images: {it: {packed: parts}}
vms: {box: {node: node1, memory: 96MiB, guest: {image: it}}}
timeline: [{when: box.ready, as: runs, exec: {vm: box, user: "999", run: entrypoint}}]
end: {when: runs.end, at-most: 5s}
expect: [runs.value == 42]
END
expect_exit 0 "$orrery" run old.yaml
