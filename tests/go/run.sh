#!/bin/sh
# Tests of ordinary Go that need more than the program.
#
#   run.sh SOURCE_DIR PROGRAM CACHE \
#     linters|programs|standins|new_go|incident|leases|service|hashicorp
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

need_library() { # import path, then Debian's package
  [ -d "/usr/share/gocode/src/$1" ] || need_tools "$2"
}

# in_gopath FOLDER MODULE COMMAND...: runs the command in a copy that finds Debian's libraries.
in_gopath() (
  mkdir -p "$work/src/$2"
  cp -R "$1/." "$work/src/$2"
  cd "$work/src/$2"
  shift 2
  GO111MODULE=off GOPATH=$work:/usr/share/gocode "$@"
)

# same_output GO FOLDER LEAST_COUNT: each program prints the same with and without the rewriter, and
# only the plain one has real files.
same_output() {
  sources=$XDG_CACHE_HOME/sources-$(echo "$1 $2" | cksum | cut -d' ' -f1)
  rm -rf "$sources" "$work/plain"
  mkdir -p "$sources/src" "$work/plain"
  cp -R model/adapters/go "$sources/src/scrutineer"
  if grep -q '^require' "$2/go.mod"; then
    in_gopath "$2" "${2##*/}" "$1" build -o "$work/plain" ./...
  else
    (cd "$2" && "$1" build -buildvcs=false -o "$work/plain" ./...)
  fi
  for plain in "$work"/plain/*; do
    echo "$1: ${plain##*/}"
    (cd "$(mktemp -d -p "$work")" && timeout 60 "$plain" >"$work/expected")
    [ -s "$work/expected" ]
    rewritten=$(GO=$1 sh "$sources/src/scrutineer/rewriter/run" program "$2/${plain##*/}")
    mkdir "$work/empty"
    (cd "$work/empty" && timeout 60 "$(echo "$rewritten" | tr -d '"')" >"$work/found")
    rmdir "$work/empty"
    diff "$work/expected" "$work/found"
  done
  [ "$(find "$work/plain" -type f | wc -l)" -ge "$3" ]
  rm -rf "$sources"
}

# finds TRANSPORT BUG TEXT OPTION...: a sweep of the service with this bug fails, and says so.
finds() {
  cp -R examples/go/service/internal "$work/service"
  sed -i -f "$work/service/bugs/$2.sed" "$work"/service/internal/*/*.go
  package=$work/service/$1 text=$3
  shift 3
  status=0
  "$scrutineer" sweep --time-limit 10m --go "$package" "$@" >"$work/report" || status=$?
  cat "$work/report"
  [ "$status" -eq 1 ]
  grep -q '^needs  *a crash' "$work/report"
  grep -q "$text" "$work/report"
}

# says STATUS CLIENT TEXT: a check of this client of the store ends so, and prints the text.
says() {
  status=0
  "$scrutineer" check --threads 1 --node "$work/client $2" >"$work/report" 2>&1 || status=$?
  cat "$work/report"
  [ "$status" -eq "$1" ]
  tr -s ' \n' ' ' <"$work/report" | grep -q "$3"
}

case $4 in
  linters)
    need_tools gofmt
    if gofmt -l model/adapters/go examples/go tests/go | grep .; then exit 1; fi
    for module in model/adapters/go examples/go/incident tests/go/programs; do
      (cd $module && go vet ./...)
    done
    # An adapter finds its import only in a GOPATH, and so do the stand-ins of libraries.
    need_library google.golang.org/grpc golang-google-grpc-dev
    need_library github.com/prometheus/client_golang golang-github-prometheus-client-golang-dev
    in_gopath model/adapters/go scrutineer go vet -tags scrutineer ./standin/...
    in_gopath examples/go/service example.com/service go vet -tags scrutineer ./...
    for package in examples/go/incident/correct tests/go/late_arguments tests/go/odd \
      tests/go/standins tests/go/libraries tests/go/leases; do
      in_gopath $package "${package##*/}" go vet -tags scrutineer ./...
    done
    ;;
  programs) same_output go tests/go/programs 50 ;;
  standins)
    need_library google.golang.org/grpc golang-google-grpc-dev
    need_library google.golang.org/protobuf golang-google-protobuf-dev
    same_output go tests/go/standins 4
    ;;
  new_go)
    if [ -z "${NEW_GO:-}" ]; then
      echo "SKIPPED: the newest Go needs 'test --all' and micromamba, or its path in NEW_GO"
      exit 77
    fi
    (cd model/adapters/go && "$NEW_GO" vet ./...)
    same_output "$NEW_GO" tests/go/programs 50
    same_output "$NEW_GO" tests/go/new_programs 7
    same_output "$NEW_GO" tests/go/standins 4
    GO=$NEW_GO "$scrutineer" suite examples/go/incident/suite.toml
    ;;
  incident)
    need_tools python3
    "$scrutineer" suite examples/go/incident/suite.toml
    (cd examples/go/incident && go build -buildvcs=false -o "$work" ./...)
    python3 tests/go/real_processes.py "$work/correct" one-leader
    python3 tests/go/real_processes.py "$work/split-brain" two-leaders
    ;;
  leases)
    [ "$(wc -l <examples/go/incident/lease/scrutineer.go)" -le 30 ]
    # With --go, each run would link the program again.
    mkdir "$work/src"
    cp -R model/adapters/go "$work/src/scrutineer"
    client=$(sh "$work/src/scrutineer/rewriter/run" build tests/go/leases)
    cp "$(echo "$client" | tr -d '"')" "$work/client"
    cp tests/go/leases/suite.toml "$work"
    "$scrutineer" suite "$work/suite.toml"
    says 1 flag 'calls SetIfAbsent at the store (holders.go:13'
    says 0 odd_comparison 'holders.go:31 compares 1.5s, which is not a whole number of ticks'
    says 65 odd_timer 'clocks.go:[0-9]*, .* a timer lasts 1.5s, which is not a whole number'
    says 65 odd_ttl 'clocks.go:[0-9]*: the ttl is 1.5s'
    says 65 odd_deadline 'the time in .until. differs from now by 1.5s'
    says 65 forgetful:careful 'forgets ages above 1s, .* the age of .renewed.'
    says 65 forgetful:stamp_in_variable 'forgets ages above 1s, .* the age of .stamp.'
    says 65 forgetful:stamp_in_map 'forgets ages above 1s, .* the age of .seconds.'
    says 65 fine:stamp_in_map 'counts in units of 1s, so it cannot follow ticks of 500ms'
    says 65 stamp_in_text 'the text in .text. has a time stamp'
    says 65 stamp_on_disk 'the disk has a time stamp'
    says 65 stamp_to_peer 'clocks.go:[0-9]*: a time stamp goes to another node'
    says 65 stamp_to_store 'clocks.go:[0-9]*: a time stamp goes to the store'
    says 65 slow_writer 'writers.go:[0-9]*: only the Lease of sim.UseStore has tokens'
    says 65 half:careful 'fencing needs both Lease and Protected'
    ;;
  service)
    need_tools python3
    need_library google.golang.org/grpc golang-google-grpc-dev
    [ "$(wc -l <examples/go/service/http/scrutineer.go)" -le 30 ]
    cp -R examples/go/service "$work"
    "$scrutineer" suite "$work/service/suite.toml"
    in_gopath examples/go/service example.com/service go build -o "$work" ./http ./grpc
    for transport in http grpc; do
      python3 tests/go/real_processes.py "$work/$transport" one-leader
      finds $transport early-reply 'the crash comes right after n. replies'
      finds $transport truncate 'right after n. truncates data/state.json (store/store.go:36)'
      finds $transport no-sync 'nothing has synced the data of data/state' --set power_loss=true
    done
    ;;
  hashicorp)
    need_library github.com/hashicorp/raft golang-github-hashicorp-raft-dev
    [ "$(grep -cv '^\s*//\|^$' examples/go/hashicorp/scrutineer.go)" -le 60 ]
    "$scrutineer" suite examples/go/hashicorp/suite.toml
    "$scrutineer" explore --go examples/go/hashicorp --max-term 4 --set max_crashes=1 \
      <examples/go/hashicorp/issue-661.txt | grep 'leader_completeness  *[Vv][Ii][Oo][Ll]'
    ;;
  *) exit 64 ;;
esac
