#!/usr/bin/env bash
# A set of numbers in a stream of JetStream, with a subject for each.
# usage: nats-client.sh SERVER create | add NUMBER | list
set -e
exec 3<>"/dev/tcp/$1/4222"

request() { # SUBJECT BODY; sets `answer`
    local inbox=inbox.$SRANDOM word=
    printf '%s\r\n' 'CONNECT {"verbose": false}' "SUB $inbox 1" "PUB $1 $inbox ${#2}" "$2" >&3
    until [[ $word == MSG ]]; do read -r -t 2 -u 3 word _; done
    read -r -u 3 answer
    [[ $answer != *'"error"'* ]] || { echo "$answer" >&2 && exit 1; }
}

case $2 in
create) request "\$JS.API.STREAM.CREATE.set" '{"name": "set", "subjects": ["number.*"], "num_replicas": 3}' ;;
add) request "number.$3" added ;;
list)
    request "\$JS.API.STREAM.INFO.set" '{"subjects_filter": "number.*"}'
    [[ $answer == *'"leader"'* ]] || exit 1 # a follower may lag behind
    grep -oE 'number\.[0-9]+' <<<"$answer" | cut -d . -f 2
    ;;
esac
