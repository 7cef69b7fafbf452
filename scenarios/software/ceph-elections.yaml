# Two of Ceph's monitors cannot reach each other, and the third reaches both. With classic elections they keep
# electing for as long as that lasts. Ceph's manual offers the strategy `connectivity` for such a split.
# https://docs.ceph.com/en/pacific/rados/operations/change-mon-elections/
extends: ../templates/ceph.yaml
name: Ceph's monitors keep one leader during a partial split
vary: {strategy: [classic, connectivity]}
vms: {client: {guest: {healthy: null}}}
timeline:
  - {when: writes.end, as: set, exec: {vm: client, run: ceph mon set election_strategy $strategy}}
  - {when: set.end, delay: 10s, as: split, fault: {between: node1, and: node2, partition: true}}
  - when: split.start
    delay: 40s
    as: epochs                          # An election takes two epochs.
    exec:
      vm: ceph3
      run: |
        epoch() { ceph daemon /run/ceph/ceph-mon.ceph3.asok mon_status | grep election_epoch | grep -o '[0-9]*'; }
        before=$$(epoch) && sleep 40 && after=$$(epoch) && echo $$((after - before))
end: {when: epochs.end, at-most: 4min}
expect: [set.status == 0, epochs.value == 0]
