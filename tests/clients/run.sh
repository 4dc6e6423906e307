#!/bin/sh
# Runs one file of tests/clients. It fetches the modules that the cases or the example pin.
#
#   run.sh PROGRAM CACHE NAME [CASE...]
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
# shellcheck source=tests/skipping.sh
. "$here/../skipping.sh"
need_tools go
case $3 in
  redis*)
    need_tools redis-server
    # If provide.sh says SKIPPED, Debian's server compares all but the conditions of Redis 8.
    server=$("$here/../newest/provide.sh" "$2/toolchains" redis-server) || [ $? -eq 77 ]
    [ ! -x "$server" ] || PATH=$(dirname "$server"):$PATH
    ;;
  museum) need_tools redis-server && need_package python3-venv ;;
  etcd_server) need_tools etcd && need_python etcd etcd3 etcd3gw ;;
  etcd*) need_tools etcd ;;
  postgres_python | postgres_sockets) need_package postgresql && need_python psycopg psycopg-pool psycopg2 asyncpg ;;
  postgres*) need_package postgresql ;;
  kubernetes*) need_python kubernetes aiohttp ;;
  zookeeper_server) need_tools java mvn ;;
  zookeeper)
    PYTHON=$("$here/../newest/provide.sh" "$2/toolchains" python)
    export PYTHON
    ;;
esac

# The current releases of the libraries need a newer Go than Debian's.
# Project.take chooses the pins in the same way.
pinned=$here/${3%%_*}
[ -f "$pinned/go.mod" ] && [ -n "${SCRUTINEER_TEST_ALL:-}" ] ||
  pinned=$here/../../examples/go/${3%%_*}
case $3 in
  raft) pinned=$here/../../examples/go/kv ;;
  museum) pinned=$here/kubernetes ;;
  operator) pinned=$here/../../examples/go/operator ;;
  grpc | worker) pinned=$here/$3 ;;
  postgres*) pinned=$here/postgres ;;
  zookeeper*) pinned=$here/zookeeper ;;
esac
minor=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' "$pinned/go.mod")
[ "$3" != raft ] || [ -z "${SCRUTINEER_TEST_ALL:-}" ] || minor=25 # raft 1.8 needs it.
if ! go=$("$here/../go/toolchain.sh" "$minor" "$2/toolchains"); then
  echo "SKIPPED: Go 1.$minor cannot be had" | tee -a "${SCRUTINEER_SKIPPED_LIST:-/dev/null}"
  exit 77
fi
PATH=$(dirname "$go"):$PATH
(cd "$pinned" && go mod download)
export SCRUTINEER="$1" XDG_CACHE_HOME="$2"
export PYTHONPATH="$here/../green:$here/../nodes/sim:$here/../../adapters/python"
file=$here/$3_test.py
shift 3
exec "${PYTHON:-/usr/bin/python3}" -B "$file" "$@"
