#!/bin/sh -e
# Deploys a monitor and a BlueStore OSD on each of $HOSTS, and makes an RBD image. The host cephN gets osd.N.
# shellcheck disable=SC2029,SC2086,SC2154
cp ceph-client.py ceph-healthy.py /opt
cd /tmp

fsid=$(uuidgen) monitors='' addresses=''
for host in $HOSTS; do
    address=v2:$(getent hosts $host | cut -d ' ' -f 1):3300
    monitors="$monitors --addv $host $address" addresses="$addresses $address"
done
cat >/etc/ceph/ceph.conf <<END
[global]
fsid = $fsid
mon_host = $addresses
ms_bind_msgr1 = false
auth_allow_insecure_global_id_reclaim = false
osd_pool_default_size = $SIZE
osd_pool_default_min_size = $MIN_SIZE
osd_pool_default_pg_autoscale_mode = off
rbd_cache = false
# Errors and the cluster's log go to the journal.
log_to_file = false
mon_cluster_log_to_file = false
mon_cluster_log_to_syslog = true
debug_rocksdb = 1/1
# Each host has one processor.
ms_async_op_threads = 1
osd_op_num_shards = 1
END

admin=/etc/ceph/ceph.client.admin.keyring
ceph-authtool --create-keyring $admin --gen-key -n client.admin --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
ceph-authtool --create-keyring mon.keyring --gen-key -n mon. --cap mon 'allow *'
cat $admin >>mon.keyring
monmaptool --create --fsid $fsid $monitors monmap

for host in $HOSTS; do
    tar -c -C / etc/ceph tmp/monmap tmp/mon.keyring | ssh $host "set -e; tar -xm -C /
        ceph-mon --mkfs -i $host --monmap /tmp/monmap --keyring /tmp/mon.keyring
        chown -R ceph: /var/lib/ceph/mon
        systemctl enable --no-reload --now ceph-mon@$host"
done

for host in $HOSTS; do
    id=${host##*[!0-9]} uuid=$(uuidgen) key=$(ceph-authtool --gen-print-key)
    data=/var/lib/ceph/osd/ceph-$id
    echo "{\"cephx_secret\": \"$key\"}" | ceph osd new $uuid $id -i -
    ssh $host "set -e; mkdir -p $data
        cp -a /dev/vdb $data/block
        printf '[osd.$id]\nkey = $key\n' >$data/keyring
        ceph-osd -i $id --mkfs --osd-uuid $uuid
        chown -R ceph: $data
        systemctl enable --no-reload --now ceph-osd@$id"
done

ceph osd pool create rbd 4
rbd create disk --size 4M --object-size 512K --image-feature layering
python3 /opt/ceph-healthy.py

# Runs need none of these units, and each would cost CPU time at every boot.
for host in $HOSTS; do
    ssh $host systemctl mask --no-reload ssh ceph-crash smartmontools lvm2-monitor e2scrub_reap blk-availability cron nvmf-autoconnect rbdmap timers.target
done
