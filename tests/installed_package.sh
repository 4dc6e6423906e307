#!/bin/sh
# What a user of the package does: installs the built tree into a fresh folder, and builds the
# examples, copied out of the tree, against it with warnings as errors.
#
#   installed_package.sh SOURCE_DIR BINARY_DIR CMAKE
set -eu

if [ $# -ne 3 ]; then
  echo "usage: installed_package.sh SOURCE_DIR BINARY_DIR CMAKE" >&2
  exit 64
fi
source_dir=$1
binary_dir=$2
cmake=$3
unset DESTDIR

# A signal ends the script by `exit`, so that the folder is removed on every way out.
scratch=
trap 'rm -rf "$scratch"' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
scratch=$(mktemp -d)
scratch=$(cd "$scratch" && pwd -P)
prefix=$scratch/prefix
output=$scratch/output
export CCACHE_BASEDIR="$scratch"

# fail TEXT: shows the last output, and ends.
fail() {
  if [ -s "$output" ]; then cat "$output" >&2; fi
  echo "installed_package.sh: $1" >&2
  exit 1
}

checked() { echo "ok: $1"; }

# must WORDS...: a command that has to succeed; its output is shown only if it does not.
must() { "$@" >"$output" 2>&1 || fail "exit status $? of: $*"; }

# cached NAME: the value in the cache of the build.
cached() { sed -n "s/^$1:[A-Z]*=//p" "$binary_dir/CMakeCache.txt"; }

# build_example NAME: builds examples/NAME outside of the tree; what follows runs it.
build_example() {
  example=$1
  cp -R "$source_dir/examples/$example" "$scratch/$example"
  warnings="-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror"
  must "$cmake" -S "$scratch/$example" -B "$scratch/build/$example" \
    -G "$(cached CMAKE_GENERATOR)" -DCMAKE_MAKE_PROGRAM="$(cached CMAKE_MAKE_PROGRAM)" \
    -DCMAKE_CXX_COMPILER="$compiler" -DCMAKE_CXX_FLAGS="$(cached CMAKE_CXX_FLAGS) $warnings" \
    -DCMAKE_PREFIX_PATH="$prefix" -DCMAKE_BUILD_TYPE="$build_type" \
    -DCMAKE_PROJECT_INCLUDE="$scratch/older_version.cmake"
  grep -q "^scrutineer_DIR:PATH=$prefix/" "$scratch/build/$example/CMakeCache.txt" ||
    fail "another package than the one installed here was found"
  must "$cmake" --build "$scratch/build/$example"
  program=$scratch/build/$example/$example
  checked "$example is built outside of the tree with $compiler $warnings"
}

# example_exits STATUS WORDS...: runs the example.
example_exits() {
  expected=$1
  shift
  status=0
  "$program" "$@" >"$output" 2>&1 || status=$?
  [ "$status" -eq "$expected" ] || fail "$example $*: exit status $status, not $expected"
}

# example_trace PROPERTY: the lines of its counterexample in the last output, the next property's
# line left out.
example_trace() {
  sed -n "/^  $1 .*violated/,/^  [a-z]/p" "$output" | sed '${/^  [a-z]/d;}'
}

# documents_show FILE PROPERTY: the counterexample in the last output is the one that FILE shows.
documents_show() {
  example_trace "$2" >"$scratch/trace"
  sed -n "/^  $2 .*violated/,/^\`\`\`\$/{/^\`\`\`\$/!p;}" "$source_dir/$1" >"$scratch/shown"
  [ -s "$scratch/trace" ] || fail "no counterexample to $2"
  cmp -s "$scratch/trace" "$scratch/shown" || fail "$1 shows another counterexample"
}

# example_said PATTERN: a line of its last output.
example_said() { grep -q -e "$1" "$output" || fail "no line of the output matches: $1"; }

# try_services VARIANT EXPECTED NUMBER: a gate, a report, a trace and its questions, a job that
# goes on. VARIANT leaves out the only guard, and EXPECTED falls then; NUMBER is a setting.
try_services() {
  mkdir "$scratch/$example.work"
  cd "$scratch/$example.work"
  cat >gate.toml <<GATE
[[run]]
$3 = [2, 3]
[[run]]
guards = "each"
expect = $2
GATE
  example_exits 0 suite gate.toml --no-cache --html pages --junit junit.xml
  example_exits 1 check "$1" --quiet --trace trace.json
  example_exits 0 replay trace.json
  example_exits 0 show trace.json --output trace.html
  example_exits 0 explore trace.json
  example_exits 0 check --checkpoint job
  example_exits 0 resume job
  example_exits 2 simulate --walks 5
  example_exits 64 check raft
  example_exits 0 help check
  example_said "^  ${program##*/} check --continue"
  example_exits 0 completion bash
  example_said "^complete .* ${program##*/}\$"
  example_exits 0 manual
  example_said "^.B ${program##*/} check"
  checked "$example: suite, replay, show, explore, resume and simulate"
}

# ---- the package
cached_compiler=$(cached CMAKE_CXX_COMPILER)
compiler=$(command -v "$cached_compiler") ||
  fail "no compiler in $binary_dir/CMakeCache.txt: '$cached_compiler'"
must "$cmake" --install "$binary_dir" --prefix "$prefix"
for file in man/man1/scrutineer.1 bash-completion/completions/scrutineer \
  zsh/vendor-completions/_scrutineer fish/vendor_completions.d/scrutineer.fish; do
  [ -s "$prefix/share/$file" ] || fail "share/$file is not installed"
done
checked "with its manual page and completions"

must "$prefix/bin/scrutineer" --version
version=$(cached CMAKE_PROJECT_VERSION)
[ "$(cat "$output")" = "scrutineer $version" ] || fail "--version does not say $version"
checked "the installed program says: $(cat "$output")"

manual=$prefix/share/doc/scrutineer
must diff -r "$source_dir/docs" "$manual/docs"
for suite in "$manual"/examples/suites/*.toml; do
  must "$prefix/bin/scrutineer" suite "$suite" --list
done
must "$prefix/bin/scrutineer" suite "$manual/examples/suites/members.toml" --no-cache \
  --only "a leader stays after joint consensus"
grep -q '^1 run: 1 passed' "$output" || fail "the installed suite ran nothing"
checked "with the manual, and with suites that find their protocols and run"

# grep's status is 1 where it finds nothing, and find's is then too.
find "$prefix" -name '*.cmake' -exec grep -lF -e "$source_dir" -e "$binary_dir" '{}' + \
  >"$output" 2>&1 || true
[ ! -s "$output" ] || fail "these files of the package name the tree that it was built from"
checked "the package does not name the tree that it was built from"

# ---- a project that uses it
# Without optimisation the examples compile in a fraction of the time.
build_type=None
[ -z "${SCRUTINEER_TEST_ALL:-}" ] || build_type=Release
# Each project also asks for version 0.1, which this version has to satisfy.
echo 'find_package(scrutineer 0.1 REQUIRED)' >"$scratch/older_version.cmake"

build_example two_phase_commit

example_exits 0 3
example_said '^288 distinct states, 1145 generated, depth 10;'
example_said '^verdict: holds$'
checked "3 RMs: 288 states, holds, exit status 0"

example_exits 0 5
example_said '^8832 distinct states, 58145 generated, depth 16;'
example_said '^verdict: holds$'
checked "5 RMs: 8832 states, holds, exit status 0"

example_exits 1 --broken
example_said '^verdict: violated$'
example_said '^  consistency  *violated at depth 3:'
example_said '^   3  RMRcvCommitMsg(r2)  *aborted committed working;'
documents_show docs/cpp-api.md consistency
checked "--broken: a counterexample of 3 steps, exit status 1"

example_exits 2 3 --max-states 287
example_said '^verdict: incomplete (limit: states)$'
checked "a limit of 287 states: incomplete, exit status 2"

example_exits 2 10 --walks 300
example_said '^300 random walks, '
example_said '^verdict: incomplete$'
example_exits 1 10 --broken --walks 300
example_said '^  consistency  *violated at depth 3:'
checked "10 RMs, walked at random: incomplete; --broken: the bug in 3 steps"

for word in 0 11 3x --unknown; do
  example_exits 64 "$word"
done
example_exits 64 3 5
checked "bad arguments: exit status 64"

program=$scratch/build/two_phase_commit/two_phase
example_exits 0 check --set rms=5
example_said '^states *8,832 distinct, 58,145 generated, depth 16$'
try_services two-phase-commit-without-needs-all-prepared \
  '{ consistency = "violated", stability = "violated" }' rms
example_exits 0 why-not trace.json --step 0 TMCommit
example_said '^TMCommit is enabled in the initial state$'
example_exits 0 why-not trace.json --step 0 RMPrepare r1
example_said '^RMPrepare(r1) is enabled in the initial state$'
example_exits 0 show trace.json --format shiviz
example_said '^3 state {'
example_exits 65 possible two-phase-commit

build_example ring
example_exits 0 check
example_said '^HOLDS: one_leader; witnessed: some_leader$'
example_exits 1 check ring-without-pass-on-greater-only --servers 2
sed -n '/^one_leader is violated/,/^There /p' "$output" >"$scratch/trace"
cmp -s "$scratch/trace" "$source_dir/examples/ring/counterexample.txt" ||
  fail "counterexample.txt shows another counterexample"
checked "ring: holds, and without its guard it does not, as counterexample.txt shows"

try_services ring-without-pass-on-greater-only \
  '{ one_leader = "violated" }' servers
example_exits 0 why-not trace.json --step 0 Stand n1
example_said '^Stand(n1) is enabled in the initial state$'

build_example lease_lock
example_exits 0 check
example_said '^HOLDS: one_leader; witnessed: some_leader$'
example_exits 1 check --set deadline=3
example_said '^one_leader is violated in 6 steps: '
example_said 'Take(n2) at step 6 was made possible by Tick() at steps 3 and 4; by Tick(n1 late)'
example_said 'All this was also made possible by Look(n2) at step 2'
example_exits 0 check --set max_cuts=1
example_said '^  failed links lose nothing: '
checked "lease_lock: holds, and with too long a deadline it does not"
try_services lease-lock-without-check-version '{ one_leader = "violated" }' servers
example_exits 0 why-not trace.json --step 0 Renew n1
example_said 'n1 does not lead'

# ---- the manual's commands for these programs
mkdir -p "$scratch/reader/build/example"
cd "$scratch/reader"
find "$scratch/build" -mindepth 2 -maxdepth 2 -type f -perm -u+x -exec ln -s '{}' build/example ';'
sed -n 's|^[$] \(build/example/\)|\1|p' "$source_dir/docs/cpp-api.md" >commands
[ -s commands ] || fail "the manual has no command for the examples"
while read -r line; do
  expected=$(echo "$line" | sed -n 's/.*# exit \([0-9]*\).*/\1/p')
  status=0
  sh -c "$line" </dev/null >"$output" 2>&1 || status=$?
  [ "$status" -eq "${expected:-0}" ] || fail "exit status $status of: $line"
done <commands
checked "the manual's commands end as it says"
