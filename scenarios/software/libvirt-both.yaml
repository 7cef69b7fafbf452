# libvirt 9.0 loses the destination's answer to Finish, takes the migration for failed, and resumes the guest at the source.
# With a shareable disk the guest then runs twice, which fails the oracle one-holder. In the control, the locks refuse the source.
extends: ../templates/libvirt.yaml
name: libvirt runs a guest twice
timeline:
  - {when: guest.moves == 1, fault: {connection: {from: host1, to: host2, port: 16509}, tcp-reset: true}}
end: {then: 1s}
expect: [move.status == 1]
