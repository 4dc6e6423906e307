#!/bin/sh
# One of the examples of node programs with its suites, the starters, or the linters on all.
#
#   node_examples.sh SOURCE_DIR PROGRAM NAME|starters|linters
set -eu

if [ $# -ne 3 ]; then
  echo "usage: node_examples.sh SOURCE_DIR PROGRAM NAME|starters|linters" >&2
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
    flake8 --config examples/nodes/setup.cfg examples/nodes "$1/tests/nodes" "$1"/bench/*.py
    mypy --config-file examples/nodes/setup.cfg examples/nodes "$1"/bench/*.py
    "$SCRUTINEER" init node --language go >node.go
    if gofmt -l node.go examples/nodes | grep .; then exit 1; fi
    go vet node.go
    go vet examples/nodes/incident/*.go
    need_package golang-etcd-server-dev
    GO111MODULE=off GOPATH=/usr/share/gocode go vet examples/nodes/etcd/*.go
    exit
    ;;
  starters)
    need_tools go cc && need_package libjansson-dev
    PATH=$(dirname "$SCRUTINEER"):$PATH
    # The manual's walk-through is its one block of `sh`.
    # shellcheck disable=SC2016 # the marks of Markdown, and the status in the inner shell
    sed -n '/^```sh$/,/^```$/{/^```/d;s/ *# exit 1$/ \&\& exit 1 || [ $? -eq 1 ]/;p;}' \
      "$1/docs/check-your-code.md" | sh -eux
    scrutineer show trace.json | grep 'voted twice in term 1'
    scrutineer init node --language c >node.c
    cc -Wall -Wextra -Werror -o node node.c -ljansson
    scrutineer check --node ./node --set max_crashes=1
    exit
    ;;
  hashicorp)
    if [ -z "${SCRUTINEER_TEST_ALL:-}" ] || [ -z "${NEW_GO:-}" ]; then
      echo "SKIPPED: hashicorp/raft needs 'test --all', and micromamba or a Go 1.25 in NEW_GO"
      exit 77
    fi
    export GO="$NEW_GO"
    ;;
  incident) need_tools go ;;
  etcd) need_tools go && need_package golang-etcd-server-dev ;;
  c-raft) need_package libraft-dev && need_package libjansson-dev ;;
  pysyncobj) need_package python3-pysyncobj ;;
esac
examples/nodes/run "$3"
if [ -n "${SCRUTINEER_TEST_ALL:-}" ] && [ -f "examples/nodes/$3/long.toml" ]; then
  examples/nodes/run "$3" long
fi
