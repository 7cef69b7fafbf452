#!/bin/sh
# Installs the unit bridge.service on a host. At each boot, it puts eth0 with its address and routes into the bridge br0, for the host's guests.
set -eu

cat >/etc/bridge.sh <<'END'
address=$(ip -o -4 address show eth0 | awk '{ print $4 }')
routes=$(ip route show dev eth0 | grep via || :)
ip link add br0 address "$(cat /sys/class/net/eth0/address)" type bridge mcast_snooping 0
ip address flush eth0
ip link set eth0 master br0
ip address add "$address" dev br0
ip link set br0 up
echo "$routes" | sed -n 's/^./route add &/p' | ip -batch -
# Under load, poll the NIC every 200 us, as a real NIC moderates its interrupts. One for each frame is costly.
echo 2 >/sys/class/net/eth0/napi_defer_hard_irqs
echo 200000 >/sys/class/net/eth0/gro_flush_timeout
END

cat >/etc/systemd/system/bridge.service <<'END'
[Unit]
DefaultDependencies=no
Before=sysinit.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -e /etc/bridge.sh
[Install]
WantedBy=sysinit.target
END
systemctl -q --no-reload enable bridge
