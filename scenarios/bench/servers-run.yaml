# Three members of etcd and a client, once and without faults.
extends: servers-etcd.yaml
