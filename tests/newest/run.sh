#!/bin/sh
# Tests one store of Python with the newest client and server. nodes/sim has Debian's.
#
#   run.sh PROGRAM CACHE redis|kubernetes
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
tools=$2/toolchains
PYTHON=$("$here/provide.sh" "$tools" python)
export PYTHON SCRUTINEER="$1" XDG_CACHE_HOME="$2"
export PYTHONPATH="$here:$here/../nodes/sim:$here/../green:$here/../../adapters/python"

# Puts a server first on the PATH. Returns 1 if provide.sh has said SKIPPED.
use_server() {
  server=$("$here/provide.sh" "$tools" "$1") || { [ $? -eq 77 ] && return 1; } || exit 1
  PATH=$(dirname "$server"):$PATH
}

case $3 in
  redis)
    use_server redis-server || echo "Debian's redis-server takes the place of Redis 8"
    "$PYTHON" -B -m unittest verdicts_test.Redis stores_test.Redis redis_client_test \
      real_redis_test ${SCRUTINEER_TEST_ALL:+transactions_test expiry_test}
    ;;
  kubernetes)
    "$PYTHON" -B -m unittest verdicts_test.Kubernetes stores_test.Kubernetes kubernetes_client_test
    if [ -n "${SCRUTINEER_TEST_ALL:-}" ] && use_server kube-apiserver; then
      for python in /usr/bin/python3 "$PYTHON"; do
        PYTHONPATH=$PYTHONPATH:$here/../clients "$python" -B "$here/api_server_test.py"
      done
    fi
    ;;
  *) echo "usage: run.sh PROGRAM CACHE redis|kubernetes" >&2 && exit 64 ;;
esac
