# shellcheck shell=bash disable=SC2154
# Creates an image cache whose kernel is tests/data/software/stand-in.c, and world.yaml with two VMs
# that boot it. Both are in $scratch, which becomes the working directory. Source this file after
# script-test.sh.
[[ -n $orrery ]] || skip 'there is no orrery'
export ORRERY_IMAGES=$scratch/images ORRERY_OFFLINE=1
mkdir -p "$ORRERY_IMAGES"/{parts/stand-in,names} "$scratch/root"
ln -s ../parts/stand-in "$ORRERY_IMAGES/names/kernel-1"
tests/lib/tools/stand-in-kernel.sh "$ORRERY_IMAGES/parts/stand-in" || skip 'gcc does not compile for i386'
((EUID == 0)) || unshare -r true 2>/dev/null || skip 'there are no user namespaces'
cd "$scratch" || exit 1
echo one >root/file
cat >world.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan]}
images:
  plain: {folder: root}
vms:
  db: {node: node1, memory: 96MiB, nics: [lan], guest: {image: plain, services: {store: {run: serves}}}}
  other: {node: node2, memory: 96MiB, nics: [lan], guest: {image: plain}}
END

# Names the kernel's folder by its digest, as a build does. Only such a part is checked, listed and pruned.
name_kernel_by_digest() {
    local digest
    digest=$(cat "$ORRERY_IMAGES"/parts/stand-in/* | b2sum -l 128 | cut -c 1-32)
    mv "$ORRERY_IMAGES"/parts/{stand-in,"$digest"} && ln -sfn "../parts/$digest" "$ORRERY_IMAGES/names/kernel-1"
}

# Runs the world with this timeline and these expectations. Line breaks of the report become blanks.
expect_run() { # STATUS TIMELINE EXPECTATIONS [OPTION...]
    printf 'extends: world.yaml\ntimeline: [%s]\nend: {after-last: 100ms, at-most: 20s}\nexpect: [%s]\n' "$2" "$3" >it.yaml
    expect_exit "$1" "$orrery" run it.yaml "${@:4}"
    tr -s ' \n' ' ' <"$scratch/out" >"$scratch/flat" && mv "$scratch/flat" "$scratch/out"
}
