# What a node has reported before its reboot says nothing about the files that it has open now.
name: a file is not deleted before a node that has joined again has reported
extends: ../base.yaml
timeline:
  - {at: 1s, put-file: {volume: office/Volume1, path: old.iso, size: 4KiB}}
  - {at: 2s, fault: {connection: {from: node2, to: node1, port: 5445}, tcp-refuse: true, for: 18s}}
  - {at: 2s, fault: {machine: node2, reboot: true}}
  - {at: 15s, delete-file: {volume: office/Volume1, path: old.iso}, as: delete}
end: {at: 30s}
expect:
  - delete.end > 20s and delete.outcome == succeeded
