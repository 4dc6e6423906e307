#!/bin/sh
# One of the examples of node programs with its suite, or the linters on all of them.
#
#   node_examples.sh SOURCE_DIR PROGRAM NAME|linters
set -eu

if [ $# -ne 3 ]; then
  echo "usage: node_examples.sh SOURCE_DIR PROGRAM NAME|linters" >&2
  exit 64
fi
# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/skipping.sh"
export SCRUTINEER="$2"

# A build writes beside its source, so it gets a copy.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/examples"
cp -R "$1/examples/nodes" "$work/examples"
cd "$work"
export GOCACHE="$work/go-cache"

need_package() {
  dpkg-query -W -f='${Status}' "$1" 2>/dev/null | grep -q 'ok installed$' || need_tools "$1"
}

case $3 in
  linters)
    need_tools flake8 mypy go gofmt
    flake8 --config examples/nodes/setup.cfg examples/nodes "$1/tests/nodes"
    mypy --config-file examples/nodes/setup.cfg examples/nodes
    "$SCRUTINEER" init node --language go >node.go
    if gofmt -l node.go examples/nodes | grep .; then exit 1; fi
    go vet node.go
    go vet examples/nodes/incident/*.go
    need_package golang-etcd-server-dev
    GO111MODULE=off GOPATH=/usr/share/gocode go vet examples/nodes/etcd/*.go
    exit
    ;;
  incident) need_tools go ;;
  etcd) need_tools go && need_package golang-etcd-server-dev ;;
  c-raft) need_package libraft-dev && need_package libjansson-dev ;;
  pysyncobj) need_package python3-pysyncobj ;;
esac
examples/nodes/run "$3"
