#!/bin/sh
# usage: start.sh NAME ADDRESS FLUSH. It recovers the member's position, and then starts the server.
# shellcheck disable=SC2086 # The options are several words.
options="--wsrep-node-name=$1 --wsrep-node-address=$2 --innodb-flush-log-at-trx-commit=$3"
if [ ! -e /data/db/grastate.dat ]; then
  [ "$1" = db1 ] && options="$options --wsrep-new-cluster"
else
  position=$(mariadbd --defaults-file=/galera.cnf $options --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: *//p')
  options="$options ${position:+--wsrep-start-position=$position}"
fi
exec mariadbd --defaults-file=/galera.cnf $options
