#!/bin/sh
# Tests of ordinary Go that need more than the program.
#
#   run.sh SOURCE_DIR PROGRAM CACHE linters|programs|new_go|incident|hashicorp
set -eu

# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/../skipping.sh"
need_tools go
source=$1
scrutineer=$2
export XDG_CACHE_HOME="$3"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$source"

# same_output GO FOLDER LEAST_COUNT: each program prints the same with and without the rewriter.
same_output() {
  sources=$XDG_CACHE_HOME/sources-$(echo "$1 $2" | cksum | cut -d' ' -f1)
  rm -rf "$sources" "$work/plain"
  mkdir -p "$sources/src" "$work/plain"
  cp -R model/adapters/go "$sources/src/scrutineer"
  (cd "$2" && "$1" build -buildvcs=false -o "$work/plain" ./...)
  for plain in "$work"/plain/*; do
    echo "$1: ${plain##*/}"
    "$plain" >"$work/expected"
    [ -s "$work/expected" ]
    rewritten=$(GO=$1 sh "$sources/src/scrutineer/rewriter/run" program "$2/${plain##*/}")
    timeout 60 "$(echo "$rewritten" | tr -d '"')" >"$work/found"
    diff "$work/expected" "$work/found"
  done
  [ "$(find "$work/plain" -type f | wc -l)" -ge "$3" ]
  rm -rf "$sources"
}

case $4 in
  linters)
    need_tools gofmt
    if gofmt -l model/adapters/go examples/go tests/go | grep .; then exit 1; fi
    for module in model/adapters/go examples/go/incident tests/go/programs; do
      (cd $module && go vet ./...)
    done
    # An adapter finds its import only in a GOPATH.
    mkdir "$work/src"
    cp -R model/adapters/go "$work/src/scrutineer"
    for package in examples/go/incident/correct tests/go/late_arguments tests/go/odd; do
      (cd $package && GO111MODULE=off GOPATH=$work go vet -tags scrutineer .)
    done
    ;;
  programs) same_output go tests/go/programs 50 ;;
  new_go)
    if [ -z "${NEW_GO:-}" ]; then
      echo "SKIPPED: the newest Go needs 'test --all' and micromamba, or its path in NEW_GO"
      exit 77
    fi
    (cd model/adapters/go && "$NEW_GO" vet ./...)
    same_output "$NEW_GO" tests/go/programs 50
    same_output "$NEW_GO" tests/go/new_programs 6
    GO=$NEW_GO "$scrutineer" suite examples/go/incident/suite.toml
    ;;
  incident)
    need_tools python3
    "$scrutineer" suite examples/go/incident/suite.toml
    (cd examples/go/incident && go build -buildvcs=false -o "$work" ./...)
    python3 tests/go/real_processes.py "$work/correct" one-leader
    python3 tests/go/real_processes.py "$work/split-brain" two-leaders
    ;;
  hashicorp)
    [ -d /usr/share/gocode/src/github.com/hashicorp/raft ] ||
      need_tools golang-github-hashicorp-raft-dev
    [ "$(grep -cv '^\s*//\|^$' examples/go/hashicorp/scrutineer.go)" -le 60 ]
    "$scrutineer" suite examples/go/hashicorp/suite.toml
    "$scrutineer" explore --go examples/go/hashicorp --max-term 4 --set max_crashes=1 \
      <examples/go/hashicorp/issue-661.txt | grep 'leader_completeness  *[Vv][Ii][Oo][Ll]'
    ;;
  *) exit 64 ;;
esac
