# The same as on SMB, but here the next owner has to have the fenced node barred.
name: a late write of a fenced node does not land, by NFS
extends: late-write.yaml
file-servers:
  filer: {shares: {vms: {protocol: nfs}}}
