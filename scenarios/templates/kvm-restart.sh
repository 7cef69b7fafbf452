#!/bin/sh
# Runs after each boot of a host of kvm.yaml. It starts the guest if neither host has it, and is ready when the guest answers.
set -eu

on() { # HOST COMMAND
    virsh -q -c "qemu+tcp://$1/system" "$2"
}

until [ -e /dev/sda ] && systemctl -q is-active libvirtd; do sleep 0.2; done
sed "s/CACHE/$CACHE/" /srv/guest/domain.xml | virsh -q define /dev/stdin

# The guest moves only from host1 to host2, so questions in this order cannot miss it. It is started
# only on host1, so two hosts that boot together cannot start it twice.
until nc -w 2 10.0.1.200 7000 </dev/null 2>/dev/null; do
    case "$(on host1 'domstate guest --reason'), $(on host2 'domstate guest --reason')" in
    'shut off'*', shut off'*) on host1 'start guest' || : ;;
    *post-copy*', shut off'*) on host1 'destroy guest' || : ;;
    'shut off'*', '*post-copy*) on host2 'destroy guest' || : ;;
    esac
    sleep 2
done
touch /run/guest-answers
exec sleep infinity
