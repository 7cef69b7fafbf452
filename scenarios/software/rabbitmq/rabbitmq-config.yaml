# RabbitMQ 3.10.8 does not sync the file .config of a new virtual host. After an early power cut that file is empty, and a
# server with a message in a durable classic queue hangs in its start. The control syncs the file.
name: RabbitMQ starts again after an early power cut
vary:
  config: {unsynced: "true", synced: sync /data/mnesia/*/msg_stores/vhosts/*/.config}
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 4GiB, nics: [lan], disks: [20GiB]}}
images:
  rabbitmq:
    debian: [rabbitmq-server, python3-pika]
vms:
  mq:
    node: node1
    memory: 384MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: rabbitmq
      services:
        rabbitmq:
          env: {HOME: /data, RABBITMQ_MNESIA_BASE: /data/mnesia, RABBITMQ_LOGS: "-", RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +sbwt none +sbwtdcpu none +sbwtdio none}
          setup: echo test >/data/.erlang.cookie && chmod 400 /data/.erlang.cookie
          run: /usr/lib/rabbitmq/bin/rabbitmq-server
          ready: "netstat -ltn | grep -q :5672"
timeline:
  - when: mq.ready
    as: queue
    exec:
      vm: mq
      run: |
        python3 -c "
        import pika
        channel = pika.BlockingConnection().channel()
        channel.confirm_delivery()
        channel.queue_declare('q', durable=True)
        channel.basic_publish('', 'q', 'kept', pika.BasicProperties(delivery_mode=2))"
  - {when: queue.end, exec: {vm: mq, run: $config}, as: control}
  - {when: control.end, delay: 5s, power: {machine: mq, do: crash}, as: cut}
  - {when: cut.end, power: {machine: mq, do: power-on}, as: back}
end: {when: back.end, then: 30s}
expect: [mq.ready]
