networks: {lan: {rate: 1Gbit/s, subnet: 172.20.0.0/24}}
nodes: {node1: {memory: 4GiB, nics: [lan]}}
images: {it: {oci: it.tar}, other: {oci: it.tar, files: [{text: x, to: /x}]}}
vms:
  box:
    node: node1
    memory: 256MiB
    nics: [lan]
    guest:
      image: it
      address: 172.20.0.2
      services:
        a: {image: it, address: 172.20.0.2, mounts: [{from: relative, to: /proc/x}]}
        b: {image: ti, address: 172.21.0.2, hostname: "a b"}
        c: {image: other, address: nowhere}
        d: {image: it, run: sleep 1, init: true}
        e: {}
timeline:
  - {at: 1s, fault: {machine: box, service: e, cut-off: true}}
end: {at: 2s}
