# Two providers of OpenLDAP 2.5 mirror each other. One accepts an entry during a partition, and is killed before its next checkpoint.
# It starts with a contextCSN that does not cover the entry, so its peer does not get it. In the control, each write is a checkpoint.
name: OpenLDAP replicates an entry after a crash
vary:
  checkpoint: [100, 1]
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  openldap:
    debian: [slapd, ldap-utils]
    files: [{from: openldap-set-up.sh, to: /set-up.sh}]
vms:
  ldap1..ldap2:
    node: node1..node2
    memory: 192MiB
    nics: [lan]
    disks: [256MiB]
    guest:
      image: openldap
      services:
        slapd:
          setup: sh /set-up.sh {name} $checkpoint
          run: slapd -f /data/slapd.conf -d sync
          ready: sleep 0.3; ldapsearch -x -b o=test -s base
timeline:
  - {when: each(ldap*.ready), delay: 3s, as: cut, fault: {between: node1, and: node2, partition: true, for: 30s}}
  # By now the keepalive has closed the connections, so no kernel holds the entry for the peer.
  - when: cut.start
    delay: 20s
    as: first
    exec: {vm: ldap2, run: "printf 'dn: cn=first,o=test\\nobjectClass: device\\n' | ldapadd -x -D cn=admin,o=test -w secret"}
  - {when: first.end, delay: 1s, fault: {machine: ldap2, kill: true, for: 1s}}
  - when: cut.end
    delay: 1min
    as: second
    exec: {vm: ldap2, run: "printf 'dn: cn=second,o=test\\nobjectClass: device\\n' | ldapadd -x -D cn=admin,o=test -w secret"}
  - {when: second.end, delay: 1min, as: kept, exec: {vm: ldap2, run: "ldapsearch -x -b cn=first,o=test"}}
  - {when: kept.end, as: got-second, exec: {vm: ldap1, run: "ldapsearch -x -b cn=second,o=test"}}
  - {when: got-second.end, as: got-first, exec: {vm: ldap1, run: "ldapsearch -x -b cn=first,o=test"}}
end: {when: got-first.end, at-most: 5min}
expect: [first.status == 0, kept.status == 0, got-second.status == 0, got-first.status == 0]
