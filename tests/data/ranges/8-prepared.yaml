# A guest whose prepared disk comes from a pack. ranges.sh writes that disk.
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images:
  plain: {folder: root}
  unused: {debian: [sudo], release: trixie, kernel: {package: linux-image-amd64, release: trixie}}
  unused-too: {folder: root, kernel: {flavour: generic}}
vms: {db: {node: node1, memory: 96MiB, disks: [16MiB], guest: {image: plain, xen: {enabled: false}}}}
prepare: {from: db, packed: prepared, timeout: 1min}
end: {at: 1s}
