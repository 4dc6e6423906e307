#!/bin/sh
# Runs one file of tests/java, or some of its cases. The inputs are ordinary Java.
#
#   run.sh PROGRAM CACHE NAME [CASE...]
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
# shellcheck source=tests/skipping.sh
. "$here/../skipping.sh"
JDK=$("$here/../../adapters/java/run" jdk) || need_tools "JDK 25"
need_tools mvn
case $3 in stores | sweeps | museum) need_tools redis-server && need_package postgresql ;; esac
export JDK SCRUTINEER="$1" XDG_CACHE_HOME="$2" PYTHONPATH="$here/../green"
file=$here/$3_test.py
shift 3
exec "${PYTHON:-/usr/bin/python3}" -B "$file" "$@"
