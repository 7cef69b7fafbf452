#!/usr/bin/env bash
# The shipped example with Debian's Redis and Linux: from the name of a package to a lost write.
# The other tests of images boot a stand-in, so this one run also tries what the agent does in a guest.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

# The other tests find their images in a cache, so this one builds its own from nothing.
export ORRERY_IMAGES=$scratch/images
cat >"$scratch/it.yaml" <<END
extends: $root/scenarios/software/redis.yaml
vms:
  db:
    guest:
      writable: [/var/lib/redis]
      services:
        boots: {user: redis, setup: id -un >>/var/lib/redis/log, run: sleep 1000}
timeline:
  - {when: writes.acknowledged == 1, fault: {machine: db, service: boots, kill: true, for: 100ms}, as: killed}
  - {when: writes.acknowledged == 4, fault: {machine: db, service: redis, pause: true, for: 200ms}, as: paused}
  - {when: paused.start, delay: 50ms, exec: {vm: client, run: redis-cli -h db ping}, as: waits}
  - {when: writes.acknowledged == 9, fault: {machine: node1, crash: true, for: 100ms}, as: outage}
  - {when: outage.end, delay: 100ms, power: {machine: db, do: power-on}, as: start}
  - {when: start.end and db.ready, exec: {vm: db, run: grep -cx redis /var/lib/redis/log}, as: setups}
  - {at: 0s, exec: {vm: client, run: "touch /usr/file /tmp/a /run/a /dev/shm/a /data/a"}, as: writable}
  - {at: 0s, exec: {vm: db, run: &draw "cksum </proc/sys/kernel/random/boot_id | cut -c 1-8"}, as: first}
  - {when: setups.end, exec: {vm: db, run: *draw}, as: second}
  - {when: setups.end, exec: {vm: db, run: date +%-S}, as: seconds}
  - at: 0s
    exec:
      vm: client
      run: |
        say() { echo '{"antithesis_assert": {"assert_type": "sometimes", "condition": true, "message": "'\$\$1'"}}'; }
        orrery-report "\$\$(say command)" && say pipe >\$\$ANTITHESIS_OUTPUT_DIR/sdk.jsonl
expect:
  - {within: 100ms, after: killed.start, holds: not db.ready}
  - waits.status == 0 and waits.end > paused.end
  - first.value != second.value and seconds.value >= 4
  - setups.value == 1 and writable.status == 0
  - writes.lost > 0 and writes.lost < 9 and writes.invented == 0
END
# The path of a cache in CI is often relative.
if ! ORRERY_IMAGES=$(realpath -m --relative-to=. "$ORRERY_IMAGES") "$orrery" image "$scratch/it.yaml" >"$scratch/built" 2>&1; then
    ! "$orrery" image "$scratch/it.yaml" &>/dev/null || fail 'the image is built only in a cache with an absolute path'
    lacks=$(grep -m 1 -E 'there is no |ORRERY_OFFLINE|user namespaces|apt (does not find|could not)|mmdebstrap could not' "$scratch/built")
    [[ -z $lacks ]] || skip "images cannot be built here: $lacks"
    fail "the image is not built: $(tail -n 3 "$scratch/built" | tr '\n' '|')"
    exit 1
fi
grep -q '^  redis-server ' "$scratch/built" || fail "the version of Redis is not listed: $(<"$scratch/built")"

expect_exit 1 "$orrery" run "$scratch/it.yaml" --cell sync=everysec --verbose \
    --set timeline.writes.workload.every=500ms --set timeline.writes.workload.for=5s
[[ $(grep '^expect .*  \(fail\|unknown\)' "$scratch/out") =~ ^'expect  writes.lost == 0 '[^$'\n']*$ ]] ||
    fail "more or less than the lost writes is wrong: $(grep '^expect' "$scratch/out")"
expect_said 'list from db, without'
[[ $(grep -cE 'sometimes +met +(command|pipe)' "$scratch/out") == 2 ]] || fail "assertions are missing: $(grep sometimes "$scratch/out")"

# ---- a container, from its Compose file to a service that is ready ----
type -P umoci >/dev/null || skip 'there is no umoci'
cd "$scratch" && mkdir -p layer/var/lib/it && echo seed >layer/var/lib/it/old && tar -cf layer.tar -C layer var || exit 1
jq -n --arg layer "sha256:$(sha256sum <layer.tar | cut -c 1-64)" '{architecture: "amd64", os: "linux", rootfs: {type: "layers", diff_ids: [$layer]},
    config: {Env: ["A=a"], WorkingDir: "/var/lib/it", Volumes: {"/var/lib/it": {}, "/data/own": {}},
             Entrypoint: ["/bin/sh", "-c"], Cmd: ["echo $A$B $(cat old) >new && cp new /data/own/ && exec sleep 1000"]}}' >config.json
echo '[{"Config": "config.json", "Layers": ["layer.tar"]}]' >manifest.json
tar -cf db.tar manifest.json config.json layer.tar
echo 'services: {db: {image: it, environment: {B: b}, healthcheck: {test: grep -x "ab seed" /data/own/new}}}' >compose.yaml
touch -d 2020-01-01 compose.yaml # The import takes the guest's date from the file.
expect_exit 0 "$orrery" new --from compose.yaml
expect_exit 0 "$orrery" image compose-orrery.yaml
expect_exit 0 "$orrery" run compose-orrery.yaml --until 5s
