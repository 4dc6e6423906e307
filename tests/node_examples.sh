#!/bin/sh
# Tests one example of a node program, the starters or the wire's libraries, or lints them all.
#
#   node_examples.sh SOURCE_DIR PROGRAM NAME|starters|wire|linters
set -eu

if [ $# -ne 3 ]; then
  echo "usage: node_examples.sh SOURCE_DIR PROGRAM NAME|starters|wire|linters" >&2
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

# answer_of PROGRAM INPUT...: prints the last answer of n1, which starts and then gets the inputs.
answer_of() {
  program=$1
  shift
  {
    echo '{"type":"hello","version":1,"nodes":["n1","n2","n3"],"settings":{}}'
    echo '{"type":"start","node":"n1","disk":null}'
    printf '{"type":"input","name":"%s"}\n' "$@"
  } | "$program" | tail -n 1
}

# Prints the answer to hello, and fails unless it says what the adapter leaves out.
assumptions_of() {
  echo '{"type":"hello","version":1,"nodes":["n1","n2","n3"]}' | "$1" | grep '"assumes": *\["no '
}

# A copy of the library forgets the vote in Ready. An adapter that stores Ready must then fail.
break_etcd_ready() {
  library=src/go.etcd.io/etcd/raft
  mkdir -p "broken/$library"
  cp -RL "/usr/share/gocode/$library/." "broken/$library"
  sed -i 's/rd.HardState = hardSt/&; rd.HardState.Vote = 0/' "broken/$library/node.go"
  GO111MODULE=off GOPATH=$work/broken:/usr/share/gocode go build -o broken/node \
    examples/nodes/etcd/*.go
  "$SCRUTINEER" check --node broken/node --max-term 1 --set max_crashes=1 --quiet \
    --set max_inputs.heartbeat=0 --property election_safety |
    grep 'VIOLATED: election_safety in 8 steps'
}

case $3 in
  linters)
    need_tools flake8 mypy go gofmt
    flake8 --config examples/nodes/setup.cfg examples/nodes "$1/tests/nodes" "$1"/bench/*.py
    mypy --config-file examples/nodes/setup.cfg examples/nodes "$1/tests/nodes/wire_test.py" \
      "$1"/bench/*.py
    "$SCRUTINEER" init node --language go >node.go
    if gofmt -l node.go examples/nodes "$1/tests/nodes" | grep .; then exit 1; fi
    go vet node.go
    go vet examples/nodes/incident/*.go
    need_package golang-etcd-server-dev
    GO111MODULE=off GOPATH=/usr/share/gocode go vet examples/nodes/etcd/*.go
    exit
    ;;
  wire)
    need_tools go cc python3 && need_package libjansson-dev
    cp examples/nodes/wire/wire.* "$1"/tests/nodes/wire_test.* .
    python3 wire_test.py
    # The insides of sync.Map and of channels differ between versions of Go.
    for go in go ${NEW_GO:+"$NEW_GO"}; do
      "$go" vet wire.go wire_test.go
      "$go" test wire.go wire_test.go
    done
    cc -Wall -Wextra -Werror -o node wire_test.c -ljansson
    assumptions_of ./node
    answer_of ./node cut | grep -F '"bound":"a full queue; a long log"'
    answer_of ./node cut nothing | grep -Fx '{"send":[]}'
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
node=examples/nodes/$3/node
[ "$3" = incident ] || assumptions_of "$node"
# A candidate stores its term and then its vote, and a crash may come between these writes.
case $3 in
  c-raft)
    answer_of "$node" timeout | grep -F '"crash_points":[{"sent":0,"disk":{"term":2,"vote":0}}]'
    ;;
  hashicorp)
    answer_of "$node" timeout |
      grep '"crash_points":.*"Term":2,"VoteTerm":0,.*"VoteTerm":2,"Vote":""'
    ;;
  etcd)
    break_etcd_ready
    mkdir bench && cp "$1/bench/compare_cover.py" bench
    bench/compare_cover.py "$SCRUTINEER" "$SCRUTINEER" --quick |
      grep '^| 2 servers | .* MiB | [0-9.]* |$'
    ;;
esac
if [ -f "examples/nodes/$3/long.toml" ]; then
  examples/nodes/run "$3" long --list
  [ -z "${SCRUTINEER_TEST_ALL:-}" ] || examples/nodes/run "$3" long
fi
