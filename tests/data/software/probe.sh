# shellcheck shell=dash disable=SC2046
# Prints what a service sees, as lines of "probe SUBJECT VALUE". tests/scripts/software-container.sh runs it under runc too.
say() { echo probe "$@"; }
can() { ("$@") 2>/dev/null && echo yes || echo no; }
opens() { : >>"$1"; }

say arguments "$(printf '[%s]' "$@")"
say identity $(id -u) $(id -g) $(id -G)
say process $$ $PPID $(cat /proc/1/comm)
say hostname $(hostname)
say directory $(pwd)
tr '\0' '\n' </proc/$$/environ | sed 's/=/ /; s/^/probe env:/'
sed -nE 's/^(Umask|CapEff|SigBlk|NoNewPrivs|Seccomp):\s*/probe status:\1 /p' /proc/self/status
say descriptors $(ls /proc/self/fd)
for path in / /etc /tmp /run /home/app /data /data/db /volume /dev/shm .; do
    say "folder:$path" $(stat -c '%a %u:%g' $path) $(can mktemp -p $path -q XXXXXX.probe | tail -n 1)
    rm -f $path/*.probe
done
for path in / /etc /tmp /run /data /volume /dev; do
    say "content:$path" $(ls -A $path)
done
say setuid $(stat -c '%a %h' /bin/special)
for path in null zero full random urandom tty ptmx pts/ptmx; do
    say "device:$path" $(stat -Lc '%a %t:%T' /dev/$path)
done
for path in /dev/stdout /dev/stderr /proc/1/fd/1 /dev/ptmx; do
    (opens $path) && say "opens:$path"
done
for path in /proc /sys /dev /dev/pts /dev/shm /dev/mqueue; do
    say "mount:$path" $(awk -v path=$path '$2 == path { last = $3 " " substr($4, 1, 2) } END { print last }' /proc/mounts)
done
say size:/dev/shm $(stat -fc %b /dev/shm)
say writes:/proc/sys $(can opens /proc/sys/kernel/hostname)
sed -E '1d; s/  +/\t/g; s/ /-/g; s/^Max-/probe limit:/; s/\t/ /g' /proc/self/limits
