#!/bin/sh
# Tests of ordinary Go that need other tools besides scrutineer, such as a plain `go build`.
#
#   run.sh SOURCE_DIR PROGRAM CACHE ENTRY
#
# ENTRY is first, unit, linters, library_linters, loops, reuse, programs, standins, sockets,
# incident, leases, service, hashicorp, or a version of Go such as 1.24. Go's own cache is GOCACHE if
# that is set.
set -eu

# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/../skipping.sh"
need_tools go
source=$1
scrutineer=$2
entry=$4
export XDG_CACHE_HOME="$3"
work=$(mktemp -d)
# Sources for a plain build go into $own. Its path is the same in each run, so Go's cache hits.
own=$XDG_CACHE_HOME/entry-$entry
trap 'rm -rf "$work" "$own"' EXIT
rm -rf "$own"
mkdir -p "$own"
# The rewriter builds without cgo. With the same setting, plain builds share its standard library.
export CGO_ENABLED=0
cd "$source"

need_library() { # import path, then Debian's package
  [ -d "/usr/share/gocode/src/$1" ] || need_tools "$2"
}

need_grpc() {
  need_library google.golang.org/grpc golang-google-grpc-dev
  need_library google.golang.org/protobuf golang-google-protobuf-dev
}

# rewritten GO VERB FOLDER: prints the path of the program that the rewriter builds.
rewritten() { GO=$1 "$source/tests/go/rewriter.sh" "$2" "$3"; }

# shellcheck source=tests/go/comparing.sh
. tests/go/comparing.sh
# shellcheck source=tests/go/reusing.sh
. tests/go/reusing.sh

# finds TRANSPORT BUG TEXT OPTION...: a sweep of the service with this bug must fail and print TEXT.
finds() {
  cp -R examples/go/service/internal "$work/service"
  sed -i -f "$work/service/bugs/$2.sed" "$work"/service/internal/*/*.go
  package=$work/service/$1 text=$3
  shift 3
  calls=3M
  if [ -z "${SCRUTINEER_TEST_ALL:-}" ]; then
    calls=60k
    set -- "$@" --servers 3 --max-term 1 --no-recovery
  fi
  status=0
  SCRUTINEER_SWEEP_CALLS=$calls "$scrutineer" sweep --go "$package" "$@" >"$work/report" ||
    status=$?
  cat "$work/report"
  [ "$status" -eq 1 ]
  grep -q '^needs  *a crash' "$work/report"
  grep -q "$text" "$work/report"
}

# says STATUS CLIENT TEXT: a check of this store client must exit with STATUS and print TEXT.
says() {
  status=0
  "$scrutineer" check --threads 1 --node "$work/client $2" >"$work/report" 2>&1 || status=$?
  cat "$work/report"
  [ "$status" -eq "$1" ]
  tr -s ' \n' ' ' <"$work/report" | grep -q "$3"
}

# only_simulated CLIENT TEXT: a search of this store client is refused. A simulated node that begins
# at tick 7, and wakes two ticks later, answers with TEXT.
only_simulated() {
  says 65 "$1" 'stops only a search'
  printf '{"seed":1,"type":%s}\n' '"hello","nodes":["n1","n2"]' '"start","node":"n1"' \
    '"input","name":"begin","ticks":7,"may_crash":true' '"tick"' '"tick"' '"input","name":"wake"' |
    "$work/client" "$1" >"$work/answers"
  if grep '"unsupported"' "$work/answers"; then exit 1; fi
  grep "$2" "$work/answers"
}

# samples STATUS TRUST TEXT: a simulation of the unknown client must exit with STATUS and print TEXT.
samples() {
  status=0
  "$scrutineer" simulate --threads 1 --node "$work/client" --walks 100 --property single_leader \
    --seed 1 --set max_drift=0 --set "trust=$2" >"$work/report" || status=$?
  cat "$work/report"
  [ "$status" -eq "$1" ]
  grep -q "$3" "$work/report"
}

case $entry in
  first)
    status=0
    "$scrutineer" sweep --go examples/go/incident/split-brain >"$work/report" || status=$?
    cat "$work/report"
    [ "$status" -eq 1 ]
    grep -q 'election_safety' "$work/report"
    grep -q 'split-brain/node.go:142: step 2' "$work/report"
    "$scrutineer" check --go examples/go/incident/correct --max-term 1 --search cover \
      --property election_safety >"$work/report"
    grep 'HOLDS' "$work/report"
    status=0
    "$scrutineer" check --go examples/go/incident/lease-without-token --set max_pause=any \
      --property fencing >"$work/report" || status=$?
    cat "$work/report"
    [ "$status" -eq 1 ]
    grep -q 'VIOLATED: fencing in 11 steps' "$work/report"
    ;;
  unit)
    # The entry `linters` runs vet.
    cd adapters/go
    GOPROXY=off go test -count=1 -vet=off ./...
    ;;
  linters)
    need_tools gofmt
    gofmt -l adapters/go examples/go tests/go tests/green tests/clients bench >"$work/unformatted"
    if grep . "$work/unformatted"; then exit 1; fi
    for module in adapters/go examples/go/incident examples/go/tutorial tests/go/programs; do
      (cd $module && go vet ./...)
    done
    ;;
  library_linters)
    need_grpc
    need_library github.com/prometheus/client_golang golang-github-prometheus-client-golang-dev
    need_library github.com/gorilla/mux golang-github-gorilla-mux-dev
    need_library github.com/sirupsen/logrus golang-github-sirupsen-logrus-dev
    need_library github.com/spf13/pflag golang-github-spf13-pflag-dev
    need_library go.uber.org/zap golang-go.uber-zap-dev
    # Adapters and the stand-ins of libraries can resolve their imports only in a GOPATH.
    mkdir "$own/src"
    cp -R adapters/go "$own/src/scrutineer"
    rm -r "$own/src/scrutineer/standin/k8s.io" # tests/clients has its library
    # These two need other versions of gRPC than Debian's, which tests/clients has too.
    rm "$own/src/scrutineer/standin/google.golang.org/grpc/"store_codec.go \
      "$own/src/scrutineer/standin/google.golang.org/grpc/"store_balancer.go
    cp -R examples/go/incident/correct tests/go/late_arguments tests/go/odd tests/go/standins \
      tests/go/libraries tests/go/leases tests/go/versions bench/slow_proof "$own/src"
    cp -R tests/go/simulated tests/green/events/library "$own/src"
    cp -R tests/green "$own/src/green"
    rm -r "$own/src/green/chance/newer" # needs Go 1.22
    rm -r "$own/src/green/escapes"      # needs cgo
    mkdir "$own/src/example.com" "$own/src/example.org" "$own/src/a.test"
    cp -R tests/go/unknown_client/resp "$own/src/example.org/radix"
    mv "$own/src/green/coverage/node" "$own/src/a.test"
    cp -R examples/go/service "$own/src/example.com"
    cd "$own/src"
    GO111MODULE=off GOPATH=$own:/usr/share/gocode go vet -tags scrutineer ./scrutineer/standin/... \
      ./example.com/... ./correct/... ./late_arguments/... ./odd/... ./standins/... \
      ./libraries/... ./leases/... ./versions/node ./slow_proof ./green/... ./a.test/... ./simulated
    cd "$source/tests/green/escapes/go"
    CGO_ENABLED=1 go vet ./... example.org/driver
    ;;
  loops)
    compare_versions go
    if [ -x /usr/bin/go ] && [ "$(/usr/bin/go env GOVERSION)" != "$(go env GOVERSION)" ]; then
      compare_versions /usr/bin/go
    fi
    ;;
  reuse)
    check_reuse
    check_copies
    check_rpc_without_http
    check_unwritable_caches
    check_killed_build
    ;;
  programs)
    compare_programs go 19
    compare_new_programs go
    ;;
  standins)
    need_grpc
    compare_standins go 19
    ;;
  sockets)
    need_tools python3
    (cd tests/go/sockets && go build -buildvcs=false -o "$work/plain" .)
    python3 tests/go/sockets.py "$work/plain" "$(rewritten go sockets tests/go/sockets)"
    need_tools redis-server
    cp "$(rewritten go build tests/go/unknown_client)" "$work/client"
    says 65 '' 'imports none of .* stops only a search'
    samples 1 8 'VIOLATED: single_leader'
    samples 2 4 '100 runs met no violation'
    ;;
  1.*)
    if [ -z "${SCRUTINEER_TEST_ALL:-}" ]; then
      echo "SKIPPED: the comparisons with Go $entry need 'test --all'"
      exit 77
    fi
    need_grpc
    if ! go=$(tests/go/toolchain.sh "${entry#1.}" "$XDG_CACHE_HOME/toolchains"); then
      echo "SKIPPED: Go $entry cannot be had" | tee -a "${SCRUTINEER_SKIPPED_LIST:-/dev/null}"
      exit 77
    fi
    compare_versions "$go"
    for language in $(printf '19\n%s\n' "${entry#1.}" | uniq); do
      compare_programs "$go" "$language"
      compare_standins "$go" "$language"
    done
    compare_new_programs "$go"
    # The newest Go has the strictest vet, and its library differs most from the oldest.
    if [ "${entry#1.}" -ge 26 ]; then
      (cd adapters/go && "$go" vet ./...)
      GO=$go "$scrutineer" suite examples/go/incident/suite.toml
      # Our patches of database/sql have to fit it.
      need_package postgresql
      (cd examples/go/postgres && "$go" mod download)
      GO=$go "$scrutineer" check --go examples/go/postgres --set fixed=true
    fi
    ;;
  incident)
    need_tools python3
    if [ -n "${SCRUTINEER_TEST_ALL:-}" ]; then
      # The default two minutes of a sweep begin after the build, however long that takes.
      printf '#!/bin/sh\n[ "$*" != "env GOROOT" ] || sleep 125\nexec go "$@"\n' >"$work/slow-go"
      chmod +x "$work/slow-go"
      GO=$work/slow-go "$scrutineer" sweep --go examples/go/incident/split-brain --quiet |
        grep 'VIOLATED: election_safety'
    fi
    "$scrutineer" suite examples/go/incident/suite.toml
    (cd examples/go/incident && go build -buildvcs=false -o "$work" ./...)
    python3 tests/go/real_processes.py "$work/correct" one-leader
    python3 tests/go/real_processes.py "$work/split-brain" two-leaders
    ;;
  leases)
    # With --go, each run would ask Go whether the package has changed.
    client=$(rewritten go build tests/go/leases)
    cp "$client" "$work/client"
    cp tests/go/leases/suite.toml "$work"
    "$scrutineer" suite "$work/suite.toml"
    says 1 flag 'holders.go:13 isTaken, _ := n.store.SetIfAbsent'
    says 0 odd_comparison 'holders.go:31 compares 1.5s, which is not a whole number of ticks'
    says 65 odd_timer 'clocks.go:[0-9]*, .* a timer lasts 1.5s, which is not a whole number'
    says 65 odd_ttl 'clocks.go:[0-9]*: the ttl is 1.5s'
    says 65 odd_deadline 'the time in .until. differs from now by 1.5s'
    says 65 forgetful:careful 'forgets ages above 1s, .* the age of .renewed.'
    says 65 forgetful:stamp_in_variable 'forgets ages above 1s, .* the age of .stamp.'
    says 65 forgetful:stamp_in_map 'forgets ages above 1s, .* the age of .seconds.'
    says 65 fine:stamp_in_map 'counts in units of 1s, so it cannot follow ticks of 500ms'
    says 65 stamp_in_text 'the text in .text. has a timestamp'
    says 65 stamp_on_disk 'the disk has a timestamp'
    says 65 stamp_to_peer 'clocks.go:[0-9]*: a timestamp goes to another node'
    says 65 stamp_to_store 'clocks.go:[0-9]*: a timestamp goes to the store'
    only_simulated odd_timer fired
    only_simulated odd_jitter fired
    only_simulated stamp_to_store 5276469624 # The clock's epoch ends in 17.
    only_simulated stamp_to_peer 'Mar 2137'
    only_simulated stamp_on_disk '"disk":"2137'
    says 65 slow_writer 'writers.go:[0-9]*: only the Lease of sim.UseStore has tokens'
    says 65 half:careful 'fencing needs both Lease and Protected'
    ;;
  service)
    need_tools python3
    need_library google.golang.org/grpc golang-google-grpc-dev
    cp -R examples/go/service "$work"
    [ -n "${SCRUTINEER_TEST_ALL:-}" ] ||
      sed -i 's/^max_crashes = 1/&\nmax_term = 1/; s/2 terms/1 term/' "$work/service/suite.toml"
    "$scrutineer" suite "$work/service/suite.toml"
    # In the usual cache, these modules would take the place of Debian's in all other tests.
    (cd examples/go/service && GOMODCACHE=$XDG_CACHE_HOME/service-modules \
      go build -mod=readonly -modcacherw -buildvcs=false -o "$work" ./http ./grpc)
    for transport in http grpc; do
      python3 tests/go/real_processes.py "$work/$transport" one-leader
    done
    early='the crash comes right after n. replies'
    unsynced='nothing has synced the data of data/state'
    finds grpc early-reply "$early"
    finds http no-sync "$unsynced"
    # scripts/go_services_slow.txt has a crash after a reply of HTTP, and one between two writes.
    if [ -n "${SCRUTINEER_TEST_ALL:-}" ]; then
      finds http early-reply "$early"
      finds grpc no-sync "$unsynced"
      for transport in http grpc; do
        finds $transport truncate 'right after n. truncates data/state.json (store/store.go:36)'
      done
    fi
    ;;
  hashicorp)
    need_library github.com/hashicorp/raft golang-github-hashicorp-raft-dev
    "$scrutineer" suite examples/go/hashicorp/suite.toml
    "$scrutineer" explore --go examples/go/hashicorp --max-term 4 --set max_crashes=1 \
      <examples/go/hashicorp/issue-661.txt | grep 'leader_completeness  *[Vv][Ii][Oo][Ll]'
    ;;
  *) exit 64 ;;
esac
