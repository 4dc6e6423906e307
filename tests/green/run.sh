#!/bin/sh
# Runs one file of tests/green. The inputs are ordinary Go and Python, with and without a bug.
#
#   run.sh PROGRAM CACHE NAME [CASE...]
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
# shellcheck source=tests/skipping.sh
. "$here/../skipping.sh"
need_tools go
case $3 in
  estimates | gates | operations | redis | screens | simulation | stops | stores | verdicts | work)
    need_tools redis-server && need_python redis
    ;;
  python_option) need_tools redis-server && need_python redis loguru structlog ;;
  python_drafts) need_tools redis-server && need_python redis kubernetes flask requests ;;
  debug) need_python && need_package delve && need_package golang-go ;;
  drafts) need_tools gofmt gopls && need_python ;;
  connections)
    need_python
    need_package golang-google-grpc-dev
    need_package golang-google-protobuf-dev
    ;;
  go_alarms) need_package golang-github-google-uuid-dev ;;
  python_verdicts) need_python kubernetes ;;
  network) need_python requests httpx aiohttp flask fastapi uvicorn ;;
  keeping) need_python pytest ;;
  schemas) need_python jsonschema ;;
  confinement)
    need_tools cc setpriv && need_python sqlalchemy psycopg2
    "$here/../../adapters/java/run" jdk >/dev/null || need_tools "JDK 25"
    ;;
  page | source) need_tools chromium redis-server && need_python redis ;;
  docker) need_package python3-venv ;;
  workflow) need_tools git cpack shellcheck && need_python yaml ;;
  *) need_python ;;
esac
export SCRUTINEER="$1" XDG_CACHE_HOME="$2" PYTHONPATH="$here/../../adapters/python"
file=$here/$3_test.py
shift 3
exec "${PYTHON:-/usr/bin/python3}" -B "$file" "$@"
