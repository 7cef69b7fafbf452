# Not every member of RabbitMQ 3.10.8 syncs Mnesia's record of a new quorum queue. If all lose power soon after, the cluster can
# start without the queue, and its confirmed messages are gone. The control syncs Mnesia's files on each member.
extends: rabbitmq.yaml
name: RabbitMQ keeps a new quorum queue
vary:
  type: [quorum]
  mnesia: {unsynced: "true", synced: "sync /data/mnesia/*/*.LOG /data/mnesia/*/*.D??"}
vms:
  mq1..mq3: {starts-with-node: true}
timeline:
  - {when: writes.acknowledged == 14, exec: {vm: [mq1, mq2, mq3], run: $mnesia}, as: control}
  - {when: control.end, fault: {machine: [node1, node2, node3], crash: true, for: 1s}}
