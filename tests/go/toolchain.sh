#!/bin/sh
# Prints the path of a `go` of this minor version, and fetches it if this machine has none. Fails if
# that version is not available.
#
#   toolchain.sh MINOR FOLDER
#
# Go fetches its own releases from 1.21 on, into its module cache. micromamba puts the others into
# FOLDER, and is also the fallback if the installed Go is too old to fetch a release.
set -eu

if [ $# -ne 2 ]; then
  echo "usage: toolchain.sh MINOR FOLDER" >&2
  exit 64
fi
minor=$1
prefix=$2/go1.$minor

# Ends the script if this is the wanted Go.
offer() {
  case $(GOTOOLCHAIN=local "$1" env GOVERSION 2>/dev/null) in
    "go1.$minor" | "go1.$minor"[!0-9]*) command -v "$1" && exit ;;
  esac
}

for go in go /usr/bin/go ${NEW_GO:+"$NEW_GO"} "$prefix/bin/go"; do offer "$go"; done

case $minor in
  21) patch=13 ;;
  22 | 23) patch=12 ;;
  24) patch=4 ;; # that of Debian 13
  25) patch=5 ;;
  *) patch=0 ;;
esac
if [ "$minor" -ge 21 ] && root=$(cd / && GOTOOLCHAIN=go1.$minor.$patch go env GOROOT); then
  offer "$root/bin/go"
fi
if command -v micromamba >/dev/null &&
  micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "go-nocgo=1.$minor" >&2
then
  offer "$prefix/bin/go"
fi
exit 1
