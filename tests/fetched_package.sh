#!/bin/sh
# What a user of FetchContent does: builds examples/ring against our sources, which CMake fetches
# from a git repository. The repository is made here, so that it has what is not yet committed.
#
#   fetched_package.sh SOURCE_DIR CMAKE COMPILER
#
# The library takes minutes to compile, so only SCRUTINEER_TEST_ALL builds it and runs the example.
# By default the script compiles the example and plans the rest.
set -eu

if [ $# -ne 3 ]; then
  echo "usage: fetched_package.sh SOURCE_DIR CMAKE COMPILER" >&2
  exit 64
fi
source_dir=$1
cmake=$2
compiler=$3
# shellcheck source=tests/skipping.sh
. "$(dirname "$0")/skipping.sh"
need_tools git ninja

scratch=
trap 'rm -rf "$scratch"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
scratch=$(mktemp -d)

# Neither the user's settings nor the variables of a git hook may reach into this repository.
# shellcheck disable=SC2046 # a list of words
unset $(git rev-parse --local-env-vars)
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
mkdir "$scratch/origin"
for entry in CMakeLists.txt LICENSE README.md adapters examples \
  model properties explorer traces checks programs audit cli; do
  cp -R "$source_dir/$entry" "$scratch/origin"
done
git -C "$scratch/origin" init --quiet --initial-branch=main
git -C "$scratch/origin" add --all
git -C "$scratch/origin" -c user.name=test -c user.email=test@localhost commit --quiet -m sources

cp -R "$source_dir/examples/ring" "$scratch/ring"
"$cmake" -S "$scratch/ring" -B "$scratch/build" -G Ninja -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_BUILD_TYPE=None -DSCRUTINEER_GIT_URL="file://$scratch/origin" \
  -DCMAKE_DISABLE_FIND_PACKAGE_scrutineer=ON -DCMAKE_DISABLE_FIND_PACKAGE_doctest=ON \
  --no-warn-unused-cli
"$cmake" --build "$scratch/build" --target CMakeFiles/ring.dir/main.cpp.o
ninja -C "$scratch/build" -t commands ring | grep -q -e '-o ring .*/libscrutineer_program[.]a'
echo "ok: ring compiles against the fetched sources"
[ -n "${SCRUTINEER_TEST_ALL:-}" ] || exit 0

"$cmake" --build "$scratch/build" --target ring
"$scratch/build/ring" check | grep -x 'HOLDS: one_leader; witnessed: some_leader'
