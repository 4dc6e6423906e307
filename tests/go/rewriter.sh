#!/bin/sh
# Runs the rewriter of this source tree without the main program, and prints the path of the program
# that it builds. adapters/go/rewriter/main.go lists the verbs.
#
#   rewriter.sh VERB FOLDER
#
# All callers with the same XDG_CACHE_HOME share one copy of the runtime, and one rewriter.
set -eu

sources=$(dirname "$0")/../../adapters/go
version=$(cd "$sources" && find . -type f -exec sha256sum {} + | sort | sha256sum | cut -c1-16)
runtime=$XDG_CACHE_HOME/scrutineer/go/$version
if [ ! -d "$runtime/src" ]; then
  mkdir -p "$runtime/unpacking-$$"
  cp -R "$sources" "$runtime/unpacking-$$/scrutineer"
  # The move fails if another test has been faster.
  mv -T "$runtime/unpacking-$$" "$runtime/src" 2>/dev/null || rm -r "$runtime/unpacking-$$"
fi
quoted=$(sh "$runtime/src/scrutineer/rewriter/run" "$@")
echo "$quoted" | tr -d '"'
