# A world with isolated containers, for tests that only load it.
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 4GiB, nics: [lan], disks: [20GiB]}}
images: {it: {debian: [netcat-openbsd]}}
vms:
  box:
    node: node1
    memory: 256MiB
    nics: [lan]
    guest: {image: it, services: {listener: {image: it, command: [nc, -lk, "7"]}, other: {image: it, command: [nc, -lk, "7"]}}}
end: {at: 10s}
