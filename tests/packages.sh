#!/bin/sh
# The two packages of a build: they have all that a user looks for, and need no checkout.
#
#   packages.sh BINARY_DIR CPACK VERSION COMPILER
set -eu

if [ $# -ne 4 ]; then
  echo "usage: packages.sh BINARY_DIR CPACK VERSION COMPILER" >&2
  exit 64
fi
binary_dir=$1
cpack=$2
version=$3
compiler=$4
# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/skipping.sh"
need_tools dpkg-deb dpkg-shlibdeps file objdump lintian go /usr/bin/python3

scratch=
trap 'rm -rf "$scratch"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
scratch=$(mktemp -d)
cd "$scratch"
output=$scratch/output

fail() {
  cat "$output" >&2
  echo "packages.sh: $1" >&2
  exit 1
}

# exits STATUS COMMAND...
exits() {
  expected=$1
  shift
  status=0
  "$@" >"$output" 2>&1 || status=$?
  [ "$status" -eq "$expected" ] || fail "exit status $status, not $expected, of: $*"
}

said() { grep -q -e "$1" "$output" || fail "no line of the output matches: $1"; }

# is_whole PREFIX MAN_PAGE
is_whole() {
  for file in "share/man/man1/$2" share/bash-completion/completions/scrutineer \
    share/zsh/vendor-completions/_scrutineer share/fish/vendor_completions.d/scrutineer.fish \
    include/scrutineer/scrutineer.h include/scrutineer/traces/check.h \
    share/doc/scrutineer/docs/votes.md share/doc/scrutineer/examples/nodes/wire/wire.go \
    share/doc/scrutineer/adapters/js/wire.mjs; do
    [ -s "$1/$file" ] || fail "no $file in $1"
  done
  exits 0 "$1/bin/scrutineer" --version
  said "^scrutineer $version\$"
  exits 0 "$1/bin/scrutineer" check raft --quiet
  exits 0 "$1/bin/scrutineer" suite --list "$1/share/doc/scrutineer/examples/suites/members.toml"
  exits 0 cmp "$1/bin/scrutineer" "$binary_dir/portable/scrutineer"
  # Each level that this processor can run has the same answer, and the highest one does the work.
  for level in v3 v4; do
    ld.so --help | grep -q "x86-64-$level (supported" || continue
    best=$level
    exits 0 "$1/lib/scrutineer/scrutineer-$level" check raft --set max_entries=1 --json -
    said '"distinct": '"$("$binary_dir/scrutineer" check raft --set max_entries=1 --json - \
      2>/dev/null | sed -n 's/^  "distinct": //p')"
    [ "$(file -b "$1/lib/scrutineer/scrutineer-$level" | grep -o 'BuildID[^,]*')" = \
      "$(file -b "$1/bin/scrutineer" | grep -o 'BuildID[^,]*')" ] || fail "$level has its own ID"
  done
  exits 0 env LD_SHOW_AUXV=1 "$1/bin/scrutineer" --version
  [ -z "${best:-}" ] || said "^AT_EXECFN: .*scrutineer-$best\$"
  exits 0 cmp "$(find "$1" -name libscrutineer.a)" "$binary_dir/portable/libscrutineer.a"
}

exits 0 "$cpack" --config "$binary_dir/CPackConfig.cmake" -B made

# Older processors lack these instructions and registers, and a tuned build has thousands of them.
# On the archive itself, with a section for each function, objdump would take minutes.
"$compiler" -shared -o whole.so \
  -Wl,--whole-archive "$binary_dir/portable/libscrutineer.a" -Wl,--no-whole-archive
objdump --disassemble --no-show-raw-insn whole.so >code
grep -q 'scrutineer' code || fail "objdump shows no code"
exits 1 grep -E -m 5 '%[yz]mm|[[:space:]](popcnt|lzcnt|shlx|blsr|mulx) ' code

# ---- the .deb
exits 0 dpkg-deb --info made/scrutineer_"$version"_*.deb
said 'Depends: .*libtbb'
said 'Depends: .*libfmt'
dpkg-deb --extract made/scrutineer_"$version"_*.deb deb
is_whole deb/usr scrutineer.1.gz
exits 0 lintian --fail-on error made/scrutineer_"$version"_*.deb
echo "ok: the .deb"

# ---- the tarball
mkdir 'another place'
tar -xzf made/scrutineer-"$version"-linux-*.tar.gz -C 'another place' --strip-components 1
prefix="$scratch/another place"
is_whole "$prefix" scrutineer.1
exits 0 ldd "$prefix/bin/scrutineer"
said "libtbb.* => $prefix/"
said "libfmt.* => $prefix/"

export PATH="$prefix/bin:$PATH" XDG_CACHE_HOME="$scratch/cache"
cd "$prefix/share/doc/scrutineer"
exits 1 scrutineer sweep --go examples/go/incident/split-brain
said '^VIOLATED: election_safety in 2 steps'
exits 1 env PYTHONPATH=adapters/python scrutineer sweep --time-limit 20m \
  --node '/usr/bin/python3 examples/nodes/sql/adapter.py' --set token=false --set lease=1 \
  --set memory=1 --max-term 2 --servers 2 --set max_delay=1 --set max_failures=0 \
  --set max_crashes=0 --set max_orphans=0
said '^VIOLATED: fencing'
echo "ok: the tarball sweeps the incident and a lease in Python"
