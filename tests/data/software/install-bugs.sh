#!/usr/bin/env bash
# Prints one line of shell commands that preloads loses-writes.c on a host, and writes /omit-flush.py there.
# As files of the image, the two would need a second preparation of the hosts, which takes minutes.
set -euo pipefail
here=${0%/*}
gcc -shared -fPIC -O1 -s -o loses-writes.so "$here/loses-writes.c"
for file in loses-writes.so "$here/omit-flush.py"; do
    printf 'echo %s | base64 -d | gunzip >/%s; ' "$(gzip -9n <"$file" | base64 -w 0)" "${file##*/}"
done
echo 'echo /loses-writes.so >>/etc/ld.so.preload'
