# A Compose project with a shared volume, a fixed address, and a workload that is a container's entrypoint and uses the Go SDK
# of Antithesis. The server acknowledges entries of a journal, and the workload looks for them in the server's file.
#
#     ./build.sh && WRITES=buffered orrery new --from compose.yml -o journal.yaml
#     orrery image journal.yaml && orrery fuzz journal.yaml --fail-fast
#
# With WRITES=buffered a search finds that a killed server loses entries. Without it the search passes.
services:
  server:
    image: journal:1
    command: [serve]
    environment: {WRITES: "${WRITES:-synced}"}
    init: true
    volumes: ["journal:/journal"]
    networks: {lan: {ipv4_address: 172.28.0.10}}
  workload:
    image: journal:1
    command: [work, "172.28.0.10:7000"]
    labels: {com.antithesis.exclude_from_faults: "network,kill,pause,stop"}
    depends_on: [server]
    volumes: ["journal:/journal:ro"]
    networks: [lan]
volumes: {journal: {}}
networks:
  lan: {ipam: {config: [{subnet: 172.28.0.0/24}]}}
