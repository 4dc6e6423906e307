#!/bin/sh
# Tests one store of Python with the newest client and server, or the runtime with the newest
# Python. nodes/sim has Debian's.
#
#   run.sh PROGRAM CACHE redis|kubernetes|postgres|python
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
tools=$2/toolchains
[ "$3" = python ] || PYTHON=$("$here/provide.sh" "$tools" python)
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
      real_redis_test redis_sockets_test ${SCRUTINEER_TEST_ALL:+transactions_test expiry_test}
    ;;
  kubernetes)
    "$PYTHON" -B -m unittest verdicts_test.Kubernetes stores_test.Kubernetes kubernetes_client_test
    "$PYTHON" -B "$here/../clients/kubernetes_whole_test.py" Pods
    "$PYTHON" -B "$here/typed_times_test.py"
    if [ -n "${SCRUTINEER_TEST_ALL:-}" ] && use_server kube-apiserver; then
      for python in /usr/bin/python3 "$PYTHON"; do
        PYTHONPATH=$PYTHONPATH:$here/../clients "$python" -B "$here/api_server_test.py"
      done
    fi
    ;;
  postgres)
    # Under root the server runs as nobody, who cannot read root's cache.
    [ "$(id -u)" -ne 0 ] || export SCRUTINEER_TEST_TOOLS=/var/cache/scrutineer-tests
    if [ -n "${SCRUTINEER_TEST_ALL:-}" ] && use_server initdb; then
      export SCRUTINEER_POSTGRES="${server%/*}"
    fi
    "$PYTHON" -B "$here/../clients/postgres_python_test.py" Drivers \
      Elections.test_sound_leases_hold ${SCRUTINEER_TEST_ALL:+Elections Races Versions WholeDrivers}
    "$PYTHON" -B -m unittest verdicts_test.Globals
    ;;
  python)
    cd "$here/../nodes/sim" # tests/green has files of the same names
    for minor in 15 ${SCRUTINEER_TEST_ALL:+14 13 12}; do
      PYTHON=$("$here/provide.sh" "$tools" "python3.$minor")
      "$PYTHON" -m compileall -qq "$here/../../adapters/python" || true # It may be read-only.
      "$PYTHON" -B -m unittest frames_test alike_test runtime_test.State runtime_test.Threads \
        events_test.Peers chance_test.Jitter projects_test.Names projects_test.Versions \
        globals_test.Globals quick_start_test
      [ -z "${SCRUTINEER_TEST_ALL:-}" ] ||
        "$PYTHON" -B -m unittest runtime_test events_test chance_test projects_test races_test \
          generated_test files_test globals_test
    done
    ;;
  *) echo "usage: run.sh PROGRAM CACHE redis|kubernetes|postgres|python" >&2 && exit 64 ;;
esac
