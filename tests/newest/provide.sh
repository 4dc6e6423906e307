#!/bin/sh
# Prints the path of a tool that is newer than Debian's, and installs it into FOLDER at its first
# use. Several tests may ask at once. SCRUTINEER_TEST_TOOLS overrides FOLDER; ctest sets it.
#
#   provide.sh FOLDER python           Debian's Python, with the packages of requirements.txt
#   provide.sh FOLDER python3.MINOR    that version of Python, with the same packages
#   provide.sh FOLDER redis-server     Redis 8
#   provide.sh FOLDER kube-apiserver   Kubernetes' API server, with etcd in the same folder
#   provide.sh FOLDER initdb           PostgreSQL 18
#
# What Debian lacks needs micromamba. Without it the script says SKIPPED and exits with 77, except
# in CI. An installation that fails is always an error.
set -eu

usage() {
  echo "usage: provide.sh FOLDER python|python3.MINOR|redis-server|kube-apiserver|initdb" >&2
  exit 64
}

[ $# -eq 2 ] || usage
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
# shellcheck source=tests/skipping.sh
. "$here/../skipping.sh"
program=$2
[ "$program" != python ] || program=$(basename "$(readlink -f /usr/bin/python3)")
case $program in
  python3.[0-9]*) pins=$(grep -v '^#' "$here/requirements.txt") ;;
  redis-server) pins=redis-server=8.8 ;;
  kube-apiserver) pins='kubernetes-server=1.34 etcd' ;;
  initdb) pins=postgresql=18 ;;
  *) usage ;;
esac
folder=${SCRUTINEER_TEST_TOOLS:-$1}
mkdir -p "$folder"
prefix=$(CDPATH='' cd -- "$folder" && pwd)/$program

from_conda_forge() { # folder, then packages
  command -v micromamba >/dev/null || need_tools "micromamba (for $program)"
  micromamba create -y --override-channels -c conda-forge -p "$@"
}

install_python() {
  base=/usr/bin/$program
  if ! "$base" -c 'import ensurepip' 2>/dev/null; then
    base=$prefix/base/bin/$program
    from_conda_forge "$prefix/base" "python=${program#python}"
  fi
  "$base" -m venv "$prefix"
  python=$prefix/bin/$program
  "$python" -m pip install -q --disable-pip-version-check --no-compile --only-binary :all: \
    -r "$here/requirements.txt"
  # To compile all of kubernetes takes half a minute, so this compiles only what the tests import.
  PYTHONDONTWRITEBYTECODE='' "$python" -c 'import redis, loguru, structlog
from kubernetes.client import CoordinationV1Api, CoreV1Api'
}

exec 9>"$prefix.lock"
flock 9
# The pins are written last, so an installation that was interrupted begins again.
if [ "$(cat "$prefix/pins" 2>/dev/null)" != "$pins" ]; then
  rm -rf "$prefix"
  # shellcheck disable=SC2086 # a list of words
  case $program in
    python*) install_python ;;
    *) from_conda_forge "$prefix" $pins ;;
  esac >&2 9>&-
  echo "$pins" >"$prefix/pins"
fi
echo "$prefix/bin/$program"
