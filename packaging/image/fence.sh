#!/.orrery/busybox sh
# shellcheck shell=dash disable=SC3045
# fence_orrery, the fence agent of guests with `fence-agent`. It sends a request on the channel, and
# reads the exit status from a named pipe. These bytes enter the run hashes of such guests.
PATH=/.orrery/bin
action=reboot plug='' nodename='' delay=0 power_timeout=3600

fail() {
    echo "Failed: $1" >&2
    exit 1
}

print_parameter() { # NAME OPTION TYPE DESCRIPTION
    echo "<parameter name=\"$1\" unique=\"0\" required=\"0\"><getopt mixed=\"$2\"/>"
    echo "<content type=\"$3\"/><shortdesc lang=\"en\">$4</shortdesc></parameter>"
}

print_metadata() {
    echo '<?xml version="1.0" ?>
<resource-agent name="fence_orrery" shortdesc="Fence agent for the VMs of a simulation">
<longdesc>Switches the power of a VM in an Orrery scenario.</longdesc>
<vendor-url/>
<parameters>'
    print_parameter action '-o, --action=[action]' string 'What to do; reboot by default'
    print_parameter plug '-n, --plug=[name]' string 'The name, host name or alias of the VM'
    print_parameter port '-n, --plug=[name]' string 'Another name for plug'
    print_parameter delay '--delay=[seconds]' second 'How long to wait before off or reboot'
    print_parameter power_timeout '--power-timeout=[seconds]' second 'How long to wait for the device'
    echo '</parameters><actions><action name="on" automatic="0"/>'
    printf '<action name="%s"/>\n' off reboot status monitor list metadata validate-all
    echo '</actions></resource-agent>'
}

set_parameter() { # NAME VALUE
    case $1 in
    -o | --action | action | option) action=$2 ;;
    -n | --plug | --port | plug | port) plug=$2 ;;
    --nodename | nodename) nodename=$2 ;;
    --delay | delay) delay=$2 ;;
    --power-timeout | power_timeout) power_timeout=$2 ;;
    *) return 1 ;;
    esac
}

read_options() {
    while [ $# -gt 0 ]; do
        case $1 in
        -h | --help)
            echo 'usage: fence_orrery [-o off|on|reboot|status|monitor|list|metadata] [-n VM]'
            echo '                    [--delay SECONDS] [--power-timeout SECONDS]'
            exit 0
            ;;
        -v | --verbose) ;;
        --*=*) set_parameter "${1%%=*}" "${1#*=}" ;;
        -[on]?*) set_parameter "${1%"${1#-?}"}" "${1#-?}" ;;
        -*) [ $# -gt 1 ] && set_parameter "$1" "$2" && shift ;;
        *) false ;;
        esac || fail "the option '$1' is unknown or lacks its value"
        shift
    done
}

# Callers also pass parameters of their own, which an agent has to ignore.
read_input() {
    while read -r line || [ -n "$line" ]; do
        set_parameter "${line%%=*}" "${line#*=}"
    done
}

# Sets `status` to 0, or to 2 if the VM is off. Exits if the request fails.
ask_device() { # ACTION
    read -r id </proc/sys/kernel/random/uuid
    pipe=/.orrery/run/fence-$id
    mkfifo -m 666 "$pipe" || exit 1
    exec 3<>"$pipe"
    orrery-report "{\"orrery_fence\": \"$1\", \"plug\": \"$plug\", \"id\": \"$id\"}"
    read -r -t "$power_timeout" status <&3
    rm "$pipe"
    case $status in
    1) fail 'the fence device reports an error' ;;
    3) fail "'$plug' is not among the targets of the fence agent" ;;
    '') fail "the fence device has not answered in $power_timeout s" ;;
    esac
}

if [ $# -gt 0 ]; then read_options "$@"; else read_input; fi
plug=${plug:-$nodename}
case $action in *[A-Z]*) action=$(echo "$action" | tr '[:upper:]' '[:lower:]') ;; esac
case $plug in *[!A-Za-z0-9_.-]*) fail "'$plug' is not the name of a VM" ;; esac
for seconds in "$delay" "$power_timeout"; do
    case $seconds in '' | *[!0-9.]* | *.*.*) fail "'$seconds' is not a number of seconds" ;; esac
done
[ "$power_timeout" != 0 ] || power_timeout=3600

case $action in
metadata) print_metadata ;;
validate-all) ;;
monitor) ask_device monitor ;;
list) ask_device monitor && cat /.orrery/fence-targets ;;
off | on | reboot | status)
    [ -n "$plug" ] || fail 'name the VM with --plug'
    case $action in off | reboot) [ "$delay" = 0 ] || sleep "$delay" ;; esac
    ask_device "$action"
    case $action$status in
    status0) echo 'Status: ON' ;;
    status2) echo 'Status: OFF' ;;
    *) echo "Success: $action $plug" ;;
    esac
    exit "$status"
    ;;
*) fail "there is no action '$action'" ;;
esac
