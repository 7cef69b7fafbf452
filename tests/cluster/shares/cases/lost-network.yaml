# A share goes on over its other network. The standby takes over when the active controller has lost both.
extends: late-channel.yaml
vary:
  - {links: hv1/a, takeovers: 0, least: 1s, most: 3s}
  - {links: nas/controller1/a, takeovers: 0, least: 1s, most: 3s}
  - {links: nas/controller1/*, takeovers: 1, least: 19s, most: 27s}
file-servers: {nas: {takeover: 20s}}
vms: {db: {guest: {io: [{rate: 20/s, depth: 1, writes: 50%}]}}}
timeline: [{at: 30s, fault: {link: $links, down: true, for: 30s}}]
end: {at: 70s}
expect:
  - db.io.longest-stall > $least and db.io.longest-stall < $most and nas/vms.takeovers == $takeovers
