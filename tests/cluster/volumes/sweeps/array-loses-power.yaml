# The array loses power at every iSCSI frame that it sends to the coordinator, so after every write:
# while a blank LUN is formatted, and files are made, grown, renamed, cut and deleted. The VM then
# boots again and reads its ledger. tests/scripts/volume-crashes.sh also gives each image to e2fsck.
name: the array loses power after every write of metadata
networks: {lan: 1Gbit/s, storage: {rate: 1Gbit/s, mtu: 9000B}}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 1GiB, keeps: subset, atomic: 512B}]
    luns: {vms: 512MiB}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1, blank: true}}
vms:
  db:
    cluster: office
    node: node2
    memory: 8MiB
    disks: [{size: 200MiB, place: office/Volume1, as: vhd}]
    guest:
      io: [{writes: 100%, rate: 5/s, span: 128MiB}]
      ledgers: [{start: 150MiB, records: 64, batch: 2, every: 300ms}]
timeline:
  - {at: 1s, put-file: {volume: office/Volume1, path: iso/a.vhd, size: 200MiB}}
  - {at: 1200ms, rename-file: {volume: office/Volume1, path: iso/a.vhd, to: b.vhd}}
  - {at: 1400ms, put-file: {volume: office/Volume1, path: b.vhd, size: 1MiB}}
  - {at: 1600ms, delete-file: {volume: office/Volume1, path: b.vhd}}
  - {at: 3s, move-volume: office/Volume1}
  - {at: 14s, restart: db}
sweep:
  fault: {machine: array, crash: true, for: 1s}
  link: node1/storage
  at: each frame of tcp src port 3260 and greater 100 and less 400
end: {at: 20s}
expect:
  - db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0
accept: [early-end/db] # The guest writes to the end, so the last point strikes just before it.
