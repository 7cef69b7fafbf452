# With `autoheal`, both sides of a partition go on confirming messages of a mirrored queue, and one side's are discarded
# when it heals. RabbitMQ misses a member only after about a minute, so the workload lasts longer. The control is a quorum queue.
name: RabbitMQ keeps confirmed messages when a partition heals
vary: {type: [classic, quorum]}
networks: {lan: {rate: 1Gbit/s, delay: 200us}}
nodes:
  node1..node4: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  rabbitmq:
    debian: [rabbitmq-server, python3-pika]
    files: [{from: rabbitmq.conf, to: /etc/rabbitmq/rabbitmq.conf}, {from: client.py, to: /client.py}]
vms:
  mq1..mq3:
    node: node1..node3
    memory: 384MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: rabbitmq
      services:
        rabbitmq:
          env: {HOME: /data, RABBITMQ_CONFIG_FILE: /data/rabbitmq.conf, RABBITMQ_MNESIA_BASE: /data/mnesia, RABBITMQ_LOG_BASE: /tmp, RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +sbwt none +sbwtdcpu none +sbwtdio none}
          setup: |
            echo test >/data/.erlang.cookie && chmod 400 /data/.erlang.cookie
            sed s/pause_minority/autoheal/ /etc/rabbitmq/rabbitmq.conf >/data/rabbitmq.conf
          run: /usr/lib/rabbitmq/bin/rabbitmq-server
          ready: "netstat -ltn | grep -q :5672"
  client: {node: node4, memory: 128MiB, nics: [lan], guest: {image: rabbitmq}}
timeline:
  - when: each(mq*.ready) and client.ready
    as: policy
    exec: {vm: mq1, run: "HOME=/data /usr/lib/rabbitmq/bin/rabbitmqctl set_policy ha q '{\"ha-mode\": \"all\", \"ha-sync-mode\": \"automatic\"}'"}
  - when: policy.end
    as: writes
    workload: {vm: client, servers: mq*, for: 2min, every: 1s, python: /client.py $type}
end: {when: writes.end, at-most: 10min}
expect: [writes.lost == 0]
