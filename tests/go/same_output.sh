#!/bin/sh
# Each program in a folder must print the same with and without the rewriter.
#
#   same_output.sh SOURCE_DIR FOLDER LEAST_COUNT     $GO names the Go
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/cache/src" "$work/plain"
cp -R "$1/model/adapters/go" "$work/cache/src/scrutineer"
(cd "$2" && "${GO:-go}" build -buildvcs=false -o "$work/plain" ./...)

count=0
status=0
for plain in "$work"/plain/*; do
  name=${plain##*/}
  "$plain" >"$work/expected"
  [ -s "$work/expected" ]
  if rewritten=$(sh "$work/cache/src/scrutineer/rewriter/run" program "$2/$name") &&
    timeout 20 "$(echo "$rewritten" | tr -d '"')" >"$work/found" &&
    diff "$work/expected" "$work/found"; then
    count=$((count + 1))
  else
    echo "$name does otherwise after the rewriter"
    status=1
  fi
done
echo "$count programs print the same"
[ "$count" -ge "$3" ] && exit $status
