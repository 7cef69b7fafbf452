# yaml-language-server: $schema=../../docs/orrery.schema.json
# Two guests run on a new processor, and their host is drained to an old one. Only the guest that
# was started in compatibility mode can go there.
name: processor compatibility mode
networks: {lan: 1Gbit/s}
nodes:
  new: {memory: 1GiB, nics: [lan], cpu: intel/haswell}
  old: {memory: 1GiB, nics: [lan], cpu: intel/core2}
vms:
  modest: {node: new, memory: 8MiB, guest: {machine: pc, clock: 10MHz, cpu: intel/haswell, compatible: true, boot: {program: work}}}
  modern: {node: new, memory: 8MiB, guest: {machine: pc, clock: 10MHz, cpu: intel/haswell, boot: {program: work}}}
timeline:
  - {at: 10ms, drain: new}
end: {at: 500ms}
expect:
  - modest.node == old and modern.node == new
  - drain1.outcome == failed
