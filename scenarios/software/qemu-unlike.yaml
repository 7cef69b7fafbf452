# The processor of host2 is slower than that of host1, and lacks two of its features. A guest with the model EPYC
# cannot move there. With a model that both hosts have, it moves there and back, and KVM scales its time-stamp counter.
extends: qemu-return.yaml
name: a guest moves between unlike hosts
vary:
  mode: {multifd: null, post-copy: null}
  model:
    common: EPYC,adx=off,smap=off
    whole: EPYC
vms:
  host1:
    guest:
      cpu: amd/epyc
      services: &services {qemu: {env: {OPTIONS: "-cpu $model,enforce,tsc-frequency=2000000000"}}}
  host2:
    guest:
      cpu: amd/epyc
      cpu-without: [adx, smap]
      clock: 1500MHz
      services: *services
expect: [guest.moves == 2]
