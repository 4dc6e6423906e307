#!/bin/sh
# Tests one example of a node program, the starters or the adapters' libraries, or lints them all.
#
#   node_examples.sh SOURCE_DIR PROGRAM NAME|starters|into|wire|linters
set -eu

if [ $# -ne 3 ]; then
  echo "usage: node_examples.sh SOURCE_DIR PROGRAM NAME|starters|into|wire|linters" >&2
  exit 64
fi
# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/skipping.sh"
export SCRUTINEER="$2" PYTHON="${PYTHON:-/usr/bin/python3}"

# A build writes beside its source, so it gets a copy.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/examples"
cp -R "$1/examples/nodes" "$work/examples"
cp -Rp "$1/adapters" "$work" # Bytecode stays valid only if the files keep their times.
cd "$work"
# An empty cache costs each entry the compilation of Go's library.
export GOCACHE="${GOCACHE:-$work/go-cache}" XDG_CACHE_HOME="$work/cache"

# new_go SOURCE_DIR: prints the path of a Go 1.25 or later. Only 'test --all' may fetch one.
new_go() {
  if [ -n "${NEW_GO:-}" ]; then
    echo "$NEW_GO"
  elif go env GOVERSION | grep -Eq 'go1[.](2[5-9]|[3-9][0-9])'; then
    command -v go
  else
    [ -n "${SCRUTINEER_TEST_ALL:-}" ] && "$1/tests/go/toolchain.sh" 26 "$work"
  fi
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

# run_printed WORD...: runs the commands that `init` has printed, with these words after the last.
run_printed() {
  sed -n -e "s/^  \(scrutineer .*\)/\1 $*/p" -e 's/^  //p' printed | sh -eux
}

# try_into LANGUAGE PAGE: the starter holds, and fails if it replies before it stores its vote.
try_into() {
  folder="$1's own/node"
  scrutineer init node --language "$1" --into "$folder" >printed
  run_printed --servers 3 --max-term 2 --set max_crashes=0
  sed -i 's/scrutineer sweep/scrutineer check/' printed
  run_printed --max-term 1 --set max_crashes=1
  # The line that sends the vote changes places with the line before it.
  line=$(grep -n -i 'send.*"Vote"' "$folder/$2" | cut -d: -f1)
  sed -i "$((line - 1)){h;d};${line}G" "$folder/$2"
  status=0
  run_printed --max-term 1 --set max_crashes=1 --property election_safety >report || status=$?
  cat report
  [ $status -eq 1 ]
  grep 'VIOLATED: election_safety' report
}

lint_c() {
  set -- examples/nodes/starter/election.c "$1"/tests/nodes/*.c
  cc -std=c11 -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror -fsyntax-only \
    -Iadapters/c "$@"
  cppcheck --quiet --error-exitcode=1 --std=c11 --enable=warning,performance,portability \
    --library=posix -Iadapters/c "$@"
}

lint_js() {
  cp examples/nodes/starter/election.mjs adapters/js
  cp "$1"/tests/nodes/*.mjs . # eslint reads nothing above its working folder
  # A Node.js that is not Debian's does not look for Debian's modules.
  NODE_PATH=/usr/share/nodejs eslint --format unix --ext .mjs --no-eslintrc \
    --config adapters/js/.eslintrc.json adapters/js ./*.mjs
  tsc --project adapters/js
}

# The examples' files have equal names, so each example of ordinary Python is a run of its own.
lint_python_types() {
  export MYPY_CACHE_DIR="${SCRUTINEER_TEST_TOOLS:-$work}/mypy"
  mypy --config-file examples/nodes/setup.cfg examples/nodes/pysyncobj examples/nodes/starter \
    examples/nodes/wire "$1/tests/nodes/wire_test.py" "$1"/bench/*.py "$1/tests/scripts" \
    "$1/.ci/tidy.py"
  for example in redis-lock kubernetes sql peers heartbeats renewal; do
    mypy --config-file examples/nodes/setup.cfg adapters/python "examples/nodes/$example"
  done
  mypy --config-file examples/nodes/setup.cfg adapters/python "$1/bench/postgres_lease"
}

case $3 in
  linters)
    need_tools flake8 mypy go gofmt cc cppcheck eslint tsc && need_package libjansson-dev
    need_package golang-etcd-server-dev
    lint_c "$1"
    lint_js "$1"
    flake8 --config examples/nodes/setup.cfg examples/nodes adapters "$1/tests/nodes" \
      "$1"/bench/*.py "$1"/tests/go/*.py "$1/tests/green" "$1/tests/clients" "$1/tests/newest" \
      "$1/tests/java" "$1/tests/scripts" "$1/.ci/tidy.py" "$1/bench/postgres_lease"
    lint_python_types "$1"
    "$SCRUTINEER" init node --language go >node.go
    if gofmt -l node.go examples/nodes adapters "$1/tests/nodes" | grep .; then exit 1; fi
    cp "$1"/tests/nodes/*.go adapters/go
    (cd adapters/go && go vet .)
    go vet node.go
    go vet examples/nodes/incident/*.go
    GO111MODULE=off GOPATH=/usr/share/gocode go vet examples/nodes/etcd/*.go
    exit
    ;;
  wire)
    need_tools go cc cmake ninja python3 node && need_package libjansson-dev
    cp examples/nodes/wire/wire.* adapters/js/wire.mjs adapters/go/wire_test.go \
      "$1"/tests/nodes/wire_test.* "$1"/tests/nodes/scripted* .
    python3 wire_test.py
    node wire_test.mjs
    # The insides of sync.Map and of channels differ between versions of Go.
    command -v go >compilers
    [ ! -x /usr/bin/go ] || echo /usr/bin/go >>compilers
    new_go "$1" >>compilers || echo "left out: a Go of 1.25 or later"
    sort -u compilers | while read -r go; do
      "$go" vet wire.go wire_test.go
      "$go" test wire.go wire_test.go
    done
    cc -Wall -Wextra -Werror -o node wire_test.c -ljansson
    assumptions_of ./node
    answer_of ./node cut | grep -F '"bound":"a full queue; a long log"'
    answer_of ./node cut nothing | grep -Fx '{"send":[]}'
    answer_of ./node report | grep -F '"disk":"reported"'
    go build -o scripted-go scripted.go wire.go
    printf '%s\n' 'cmake_minimum_required(VERSION 3.22)' 'project(scripted C)' \
      'add_subdirectory(adapters/c)' 'add_executable(scripted-c c/scripted.c)' \
      'target_link_libraries(scripted-c scrutineer::wire)' >CMakeLists.txt
    mkdir c && mv scripted.c c # away from the copy of wire.h
    cmake -G Ninja -S . -B c
    cmake --build c
    python3 "$1/tests/nodes/same_words_test.py" ./scripted-go c/scripted-c 'python3 scripted.py' \
      'node scripted.mjs'
    exit
    ;;
  starters)
    need_tools go cc node && need_package libjansson-dev
    PATH=$(dirname "$SCRUTINEER"):$PATH
    "$SCRUTINEER" init node --language go >node.go
    go build -o node node.go
    scrutineer check --node ./node --max-term 1 --set max_crashes=1
    scrutineer init node --language c >node.c
    cc -Wall -Wextra -Werror -o node node.c -ljansson
    scrutineer check --node ./node --set max_crashes=1
    for file in node.cjs node.mjs; do
      scrutineer init node --language js >$file
      scrutineer check --node "node $file" --max-term 1 --set max_crashes=1
    done
    exit
    ;;
  into)
    need_tools go cc python3 node && need_package libjansson-dev
    PATH=$(dirname "$SCRUTINEER"):$PATH
    try_into go node.go
    try_into python node.py
    try_into c node.c
    try_into js node.mjs
    # Inside a project, the printed commands work, and the project still builds.
    mkdir project
    printf 'module example/project\n\ngo 1.16\n' >project/go.mod
    echo 'package project' >project/project.go
    echo '{"type": "commonjs"}' >project/package.json
    for language in go js; do
      scrutineer init node --language $language --into project | sed 's/ sweep / check /' >printed
      run_printed --max-term 1
    done
    (cd project && go build ./...)
    exit
    ;;
  hashicorp)
    if [ -z "${SCRUTINEER_TEST_ALL:-}" ] || ! GO=$(new_go "$1"); then
      echo "SKIPPED: hashicorp/raft needs 'test --all', and Go 1.25 or later"
      exit 77
    fi
    export GO
    need_package golang-github-hashicorp-raft-dev
    ;;
  incident) need_tools go ;;
  etcd) need_tools go && need_package golang-etcd-server-dev ;;
  c-raft) need_package libraft-dev && need_package libjansson-dev ;;
  pysyncobj) need_package python3-pysyncobj ;;
  redis-lock) need_tools redis-server && need_python redis ;;
  kubernetes) need_python kubernetes ;;
  sql | peers) need_python ;;
esac
examples/nodes/run "$3"
node=examples/nodes/$3/node
[ "$3" = incident ] || grep -q build-python "examples/nodes/$3/build" || assumptions_of "$node"
case $3 in
  pysyncobj)
    "$SCRUTINEER" sweep --node "$node" | grep -A 1 '^VIOLATED: election_safety in 8 steps' |
      grep 'also violated: commit_monotonic in 12 steps'
    ;;
  # A candidate stores its term and then its vote, and a crash may come between these writes.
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
