#!/bin/sh
# Writes the configuration of one of two providers that mirror each other. The first also gets the root entry.
#
# usage: openldap-set-up.sh ldap1|ldap2 WRITES_PER_CHECKPOINT
set -eu
me=${1#ldap}
mkdir /data/db
cat >/data/slapd.conf <<END
include /etc/ldap/schema/core.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload syncprov
serverID $me
sizelimit unlimited
database mdb
suffix o=test
rootdn cn=admin,o=test
rootpw secret
directory /data/db
index objectClass,entryCSN,entryUUID eq
overlay syncprov
syncprov-checkpoint $2 10
syncprov-sessionlog 100
syncrepl rid=1 provider=ldap://ldap$((3 - me)) bindmethod=simple binddn=cn=admin,o=test credentials=secret searchbase=o=test
  type=refreshAndPersist retry="1 +" keepalive=5:2:2
multiprovider on
END
[ "$me" = 2 ] || printf 'dn: o=test\nobjectClass: organization\n' | slapadd -w -S 1 -f /data/slapd.conf
