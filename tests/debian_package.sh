#!/bin/sh
# The Debian package of a build: made by cpack, and with everything in it that a user looks for.
#
#   debian_package.sh BINARY_DIR CPACK
set -eu

if [ $# -ne 2 ]; then
  echo "usage: debian_package.sh BINARY_DIR CPACK" >&2
  exit 64
fi
binary_dir=$1
cpack=$2
# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/skipping.sh"
need_tools dpkg-deb dpkg-shlibdeps file

scratch=
trap 'rm -rf "$scratch"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
scratch=$(mktemp -d)

fail() {
  cat "$scratch/output" >&2
  echo "debian_package.sh: $1" >&2
  exit 1
}

"$cpack" --config "$binary_dir/CPackConfig.cmake" -B "$scratch/package" >"$scratch/output" 2>&1 ||
  fail "cpack failed"
package=$(find "$scratch/package" -maxdepth 1 -name 'scrutineer_*.deb')
[ -n "$package" ] || fail "no package"
dpkg-deb --contents "$package" >"$scratch/output"
for file in bin/scrutineer share/man/man1/scrutineer.1 \
  share/bash-completion/completions/scrutineer share/zsh/vendor-completions/_scrutineer \
  share/fish/vendor_completions.d/scrutineer.fish include/scrutineer/scrutineer.h \
  include/scrutineer/explorer/search.h share/doc/scrutineer/docs/tutorial.md \
  share/doc/scrutineer/examples/suites/raft.toml share/doc/scrutineer/examples/nodes/wire/wire.go \
  share/doc/scrutineer/model/adapters/js/wire.mjs; do
  grep -q " ./usr/$file\$" "$scratch/output" || fail "no $file in the package"
done
dpkg-deb --info "$package" >"$scratch/output"
for line in 'Package: scrutineer' 'Depends: .*libtbb' 'Depends: .*libfmt'; do
  grep -q "$line" "$scratch/output" || fail "no line '$line' in the package's control file"
done
dpkg-deb --extract "$package" "$scratch/root"
"$scratch/root/usr/bin/scrutineer" check raft --quiet >"$scratch/output" 2>&1 ||
  fail "the packaged program does not run"
"$scratch/root/usr/bin/scrutineer" suite --list \
  "$scratch/root/usr/share/doc/scrutineer/examples/suites/members.toml" >"$scratch/output" 2>&1 ||
  fail "a packaged suite lacks its protocol"
echo "ok: $(basename "$package")"
