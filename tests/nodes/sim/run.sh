#!/bin/sh
# Runs one file of the Python runtime's tests, or some of its cases. Only `traps` needs the program.
#
#   run.sh NAME [CASE...]      as in: run.sh runtime Threads
#   run.sh traps PROGRAM
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
# shellcheck source=tests/skipping.sh
. "$here/../../skipping.sh"
name=${1:?usage: run.sh NAME [CASE...]}
shift
case $name in
  *redis* | expiry | transactions) need_tools redis-server && need_python redis ;;
  frameworks) need_python django fastapi sqlalchemy prometheus-client ;;
  grpc) need_python grpcio protobuf ;;
  kubernetes*) need_python kubernetes ;;
  network) need_python requests httpx aiohttp flask django fastapi uvicorn ;;
  obstacles) need_python eventlet gevent ;;
  *stores) need_tools redis-server && need_python redis kubernetes ;;
  whole_clients) need_tools redis-server && need_python redis requests httpx aiohttp ;;
  *) need_python ;;
esac
python=${PYTHON:-/usr/bin/python3}
export PYTHONPATH="$here/../../../adapters/python"
"$python" -m compileall -qq "$PYTHONPATH" || true # The tree may be read-only.
[ "$name" != traps ] || exec "$1" suite --no-cache "$here/traps.toml"
exec "$python" -B "$here/${name}_test.py" "$@"
