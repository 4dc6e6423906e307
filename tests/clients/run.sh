#!/bin/sh
# Runs one file of tests/clients. It fetches the modules that the client's example pins.
#
#   run.sh PROGRAM CACHE NAME
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
# shellcheck source=tests/skipping.sh
. "$here/../skipping.sh"
need_tools go
case $3 in
  redis*) need_tools redis-server ;;
  etcd*) need_tools etcd ;;
  kubernetes*) need_python kubernetes ;;
esac

# The current releases of the libraries need a newer Go than Debian's.
if ! go=$("$here/../go/toolchain.sh" 26 "$2/toolchains"); then
  echo "SKIPPED: Go 1.26 cannot be had" | tee -a "${SCRUTINEER_SKIPPED_LIST:-/dev/null}"
  exit 77
fi
PATH=$(dirname "$go"):$PATH
(cd "$here/../../examples/go/${3%%_*}" && go mod download)
export SCRUTINEER="$1" XDG_CACHE_HOME="$2"
export PYTHONPATH="$here/../green:$here/../nodes/sim:$here/../../adapters/python"
exec "${PYTHON:-/usr/bin/python3}" -B "$here/$3_test.py"
