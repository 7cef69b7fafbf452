# A PC whose processor has a feature switched off.
nodes: {node1: {cpu: amd/zen, memory: 256MiB}}
vms:
  pc:
    node: node1
    memory: 16MiB
    guest: {machine: pc, cpu: amd/epyc, cpu-without: [{feature: adx}], clock: 1MHz, boot: {program: watcher}}
end: {at: 100ms}
