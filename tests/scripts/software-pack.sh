#!/usr/bin/env bash
# A finding is packed, and repeats where none of its files are. A wrong pack is refused, and leaves nothing.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
name_kernel_by_digest

mkdir there && echo own >own.conf && cp "$root/guests/images/dirtier" kernel
cat >it.yaml <<'END'
extends: world.yaml
images: {plain: {files: [{text: $$x, to: /text}, {from: own.conf, to: /own}]}}
vms:
  db: {guest: {console: db.log}}
  model: {node: node2, memory: 16MiB}
  pc: {node: node2, memory: 16MiB, guest: {machine: pc, clock: 1MHz, boot: {multiboot: kernel}}}
timeline: [{when: db.ready, as: writes, workload: {vm: db, for: 1s, add: "add {value}", list: list}}]
end: {when: writes.end, at-most: 20s}
expect: [writes.lost == 0]
END
expect_exit 0 "$orrery" image it.yaml
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 20 --fail-fast
finding=$(dirname findings/*/minimal.yaml)
expect_exit 1 "$orrery" run "$finding/minimal.yaml"
hash=$(grep -o 'hash .*' out)

# A recording names its image without a `digest`, also under --set.
cp -R root old
cat >old.yaml <<'END'
extends: world.yaml
images: {plain: {folder: old, files: [{from: old, to: /old, entries: [{path: file, owner: "7", mode: "600"}]}]}}
end: {at: 1s}
END
expect_exit 0 "$orrery" image old.yaml
expect_exit 0 "$orrery" run old.yaml --record old.orr
old_hash=$(grep -o 'hash .*' out)
echo newer >old/file
expect_exit 0 "$orrery" image old.yaml
for option in --force --set=end.at=1s; do
    expect_exit 0 "$orrery" pack old.orr -o older.zip "$option"
    expect_exit 0 "$orrery" unpack older.zip
    expect_exit 0 "$orrery" run older/old.yaml
    expect_said "$old_hash"
    rm -r older older.zip
done
expect_exit 0 "$orrery" pack old.orr --set images.plain.folder=root
expect_said "no boot of this image 'plain'"

# The image of the finding is packed, whatever has become of its sources.
echo two >root/file
expect_exit 0 "$orrery" image it.yaml
expect_exit 0 "$orrery" image --prune=0 "$finding/minimal.yaml"
expect_exit 2 "$orrery" pack old.orr -o older.zip
expect_said 'the cache does not have the image'
rm -r root own.conf
expect_exit 0 "$orrery" pack "$finding" -o lost.zip
expect_exit 2 "$orrery" pack "$finding" -o lost.zip
echo >>kernel
expect_exit 2 "$orrery" pack "$finding"
expect_said 'not the file that the recorded run read'
rm -r images kernel ./*.yaml
expect_exit 2 "$orrery" pack "$finding"
expect_said 'the cache does not have the image'

cd there || exit 1
expect_exit 0 "$orrery" unpack ../lost.zip
expect_said "$hash"
expect_exit 2 "$orrery" unpack ../lost.zip
expect_exit 0 "$orrery" pack lost -o again.zip
expect_exit 0 "$orrery" unpack again.zip
for folder in lost again; do
    mv $folder moved
    expect_exit 1 "$orrery" run moved/minimal.yaml
    expect_said "$hash"
    expect_exit 0 "$orrery" explain moved
    rm -r moved
done
rm again.zip

mkdir ../wrong
"$PYTHON" - "$scratch" "$finding" <<'END'
import hashlib, json, sys, zipfile

def write(name, files, listed=None, version=1):
    files = {"it.yaml": b"name: it"} | files
    sums = {path: {"bytes": len(data), "sha256": hashlib.sha256(data).hexdigest()} for path, data in (files | (listed or {})).items() if data}
    with zipfile.ZipFile(f"../{name}.zip", "w") as pack:
        pack.writestr("pack.json", json.dumps({"format": "orrery-pack", "version": version, "scenario": "it.yaml", "files": sums}))
        for path, data in files.items():
            info = zipfile.ZipInfo(path)
            info.external_attr = (0o120777 if path == "link" else 0o100644) << 16
            pack.writestr(info, data)

write("right", {"a/b": b"1"})
for number, path in enumerate(["../stray", "a/../../stray", sys.argv[1] + "/there/stray", "..", "a//b"]):
    write(f"wrong/path{number}", {path: b"1"})
write("wrong/link", {"link": b"..", "link/stray": b"1"})
write("wrong/changed", {"a": b"1"}, {"a": b"2"})
write("wrong/longer", {"a": b"11"}, {"a": b"1"})
write("wrong/unlisted", {"a": b"1"}, {"a": b""})
write("wrong/missing", {}, {"a": b"1"})
for number, (size, blocks, rest) in enumerate([(4096, [1], b""), (8192, [1, 0], b""), (1 << 63, [], b""), (8192, [0], b"1")]):
    data = size.to_bytes(8, "big") + b"".join(block.to_bytes(8, "big") + b"1" * 4096 for block in blocks)
    write(f"wrong/sparse{number}", {"sparse/a": data + rest}, version=2)
write("wrong/newer", {}, version=3)
write("wrong/console", {"it.yaml": b"{nodes: {n1: {memory: 1GiB}}, images: {i: {packed: i}}, vms: {a: {node: n1, memory: 96MiB, guest: {image: i, console: stray}}}}"})
write("wrong/recorded-console", {"recorded/run.orr": open(f"../{sys.argv[2]}/run.orr", "rb").read()})
whole = open("../lost.zip", "rb").read()
for number, info in enumerate(each for each in zipfile.ZipFile("../lost.zip").infolist() if each.file_size > 0):
    at = info.header_offset + 50 + len(info.filename)  # the first byte of its data
    open(f"../wrong/cut{number}.zip", "wb").write(whole[:at])
    open(f"../wrong/flipped{number}.zip", "wb").write(whole[:at] + bytes([whole[at] ^ 255]) + whole[at + 1:])
END
for pack in ../wrong/*; do
    expect_exit 2 "$orrery" unpack "$pack"
    [[ $pack != *console* ]] || expect_said 'would write a file'
done
[[ -z $(ls -A) ]] || fail "packs have left $(ls -A)"
expect_exit 0 "$orrery" unpack ../right.zip

expect_exit 0 "$orrery" run "$root/scenarios/live-migration.yaml" --record plain.orr
expect_exit 0 "$orrery" pack plain.orr
expect_exit 0 "$orrery" unpack plain.zip
expect_exit 0 "$orrery" diff plain/plain.yaml plain/recorded/run.orr
