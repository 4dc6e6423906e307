# shellcheck shell=sh disable=SC2154 # run.sh reads this file, and sets the variables
# Tests the caches of Go builds. A stale program, or another project's, would give a verdict on the
# wrong code. The functions check_* run in the order of this file, and share $module.

# prints TEXT: the rewritten program of $module must print TEXT.
prints() {
  : >"$work/steps"
  found=$("$(rewritten "$work/go" program "$module")")
  echo "$found"
  [ "$found" = "$1" ]
}

# This Go lists the steps of its builds in $work/steps. It hides its GOROOT, because the rewriter
# would otherwise call the real Go directly.
make_logging_go() {
  cat >"$work/go" <<END
#!/bin/sh
case "\$*" in
  'env GOROOT') echo /nowhere ;;
  build* | list*-export*) verb=\$1 && shift && exec go "\$verb" -x "\$@" 2>>'$work/steps' ;;
  *) exec go "\$@" ;;
esac
END
  chmod +x "$work/go"
}

# compiled: lists the packages that the last call of `prints` has compiled.
compiled() { sed -n 's|.*/compile .* -p \([^ ]*\) .*|\1|p' "$work/steps" | xargs; }

check_reuse() {
  make_logging_go
  # These tests damage Scrutineer's cache, so they have their own.
  export XDG_CACHE_HOME="$work/cache-home"
  module=$work/reused
  mkdir -p "$module/library"
  printf 'module a.test/top\ngo 1.19\nrequire b.test/library v0.0.0\n%s\n' \
    'replace b.test/library => ./library' >"$module/go.mod"
  printf 'module b.test/library\ngo 1.19\n' >"$module/library/go.mod"
  printf 'package library\nconst Word = "old"\n' >"$module/library/library.go"
  echo "// The path $work makes this package new to Go's cache." >>"$module/library/library.go"
  printf old >"$module/word.txt"
  cat >"$module/main.go" <<'END'
package main

import (
  _ "embed"
  "fmt"

  "b.test/library"
)

//go:embed word.txt
var embedded string
var added = "old"

func main() { fmt.Println("old", library.Word, embedded, added) }
END
  prints 'old old old old'
  compiled | grep b.test/library
  runtime=$(echo "$XDG_CACHE_HOME"/scrutineer/go/*)

  # Nothing has changed, so nothing is built.
  prints 'old old old old'
  [ ! -s "$work/steps" ]

  # Each of these edits keeps the size and the time of its file.
  edit() {
    touch -r "$module/$1" "$work/time"
    sed -i "$2" "$module/$1"
    touch -r "$work/time" "$module/$1"
  }
  edit main.go 's/Println("old"/Println("new"/'
  prints 'new old old old'
  edit library/library.go s/old/new/
  prints 'new new old old'
  edit word.txt s/old/new/
  prints 'new new new old'
  printf '//go:build more\n\npackage main\nfunc init() { added = "new" }\n' >"$module/more.go"
  prints 'new new new old'
  export GOFLAGS=-tags=more
  prints 'new new new new'

  # After an edit is undone, the earlier program serves again.
  edit word.txt s/new/old/
  prints 'new new old new'
  edit word.txt s/old/new/
  prints 'new new new new'
  [ ! -s "$work/steps" ]

  # The build recovers if its programs are gone, or the files of types that it remembers.
  sed -i 's|":"/|":"/gone/|g' "$runtime"/shared/*
  rm "$runtime"/packages/*/programs/*
  prints 'new new new new'
}

check_copies() {
  for name in same left right; do cp -Rp "$module" "$work/$name"; done

  # An equal copy compiles neither a dependency, the runtime nor the rewriter, even with an empty
  # XDG_CACHE_HOME. It compiles its own package, since that contains the paths of its files.
  module=$work/same XDG_CACHE_HOME=$work/other-cache-home
  prints 'new new new new'
  [ "$(compiled)" = main ]

  # Copies that differ only in a dependency get their own programs, even if they build at once.
  module=$work/left
  edit library/library.go 's/"new"/"one"/'
  prints 'new one new new' &
  first=$!
  prints 'new one new new' &
  module=$work/right
  edit library/library.go 's/"new"/"two"/'
  prints 'new two new new'
  wait $first
  wait $!

  # The type check sees this copy's dependency, and an error names this copy's file.
  edit library/library.go s/Word/Verb/
  ends 1 "^$work/right/main.go:[0-9]*: .*Word" true
  module=$work/reused XDG_CACHE_HOME=$work/cache-home
}

# links_http: the last call of `prints` has linked net/http.
links_http() { grep -q '^packagefile net/http=' "$work/steps"; }

check_rpc_without_http() {
  cp -R "$module" "$work/rpc"
  module=$work/rpc
  printf 'package main\nimport "net/rpc"\nfunc init() { %s }\n' \
    'rpc.HandleHTTP(); added = rpc.ServerError("rpc").Error()' >"$module/more.go"
  # If Go has downloaded the toolchain, net/rpc lies in the module cache.
  library=$(go env GOROOT)/src/net
  (export GOMODCACHE="$library" && prints "new new new rpc")
  if links_http; then exit 1; fi
  edit more.go 's/rpc.HandleHTTP()/_ = rpc.DefaultServer.ServeHTTP/'
  prints "new new new rpc"
  links_http

  # A dependency that is not rewritten calls the real net/rpc.
  rm "$module/more.go"
  printf 'package library\nimport "net/rpc"\nfunc init() { rpc.HandleHTTP() }\n' \
    >"$module/library/rpc.go"
  prints 'new new new old'
  module=$work/reused
}

# ends STATUS TEXT COMMAND...: after the command, a build must exit with STATUS and print TEXT.
ends() {
  expected=$1 text=$2 status=0
  shift 2
  complaint=$("$@" && rewritten go program "$module" 2>&1) || status=$?
  echo "$complaint"
  [ "$status" -eq "$expected" ]
  echo "$complaint" | grep -q "$text"
}

use_small_cache() { export GOCACHE="$work/cache" && ulimit -f 1; }

# Permissions would not stop root, so these cases limit file sizes, or put a folder below a file.
check_unwritable_caches() {
  edit main.go 's/Println("new"/Println("big"/'
  ends 74 "^Go's cache cannot be written: .*word.txt: not a directory" \
    export GOCACHE="$module/word.txt/cache"
  ends 74 "^Go's cache.* cannot be written: .*ile too large; GOCACHE" use_small_cache
  ends 74 'cannot be written: .*file too large' ulimit -f 1000 # only the program is larger
  mv "$runtime/packages" "$runtime/aside"
  ends 74 "^$runtime cannot be written: .*packages: not a directory" touch "$runtime/packages"
  rm "$runtime/packages"
  mv "$runtime/aside" "$runtime/packages"
  mv "$runtime"/rewriter-* "$work"
  ends 74 'cannot be written: .*file too large' ulimit -f 0
  mv "$work"/rewriter-* "$runtime"
  ends 0 /programs/ export TMPDIR="$module/word.txt" GOTMPDIR="$module/word.txt"
  echo 'var _ int = "build cache: no space left on device"' >>"$module/main.go"
  ends 1 'main.go:[0-9]*: cannot use' true
  edit main.go '/no space/d'
}

check_killed_build() {
  edit main.go 's/Println("big"/Println("cut"/'
  setsid sh "$runtime/src/scrutineer/rewriter/run" program "$module" >"$work/answer" &
  until [ -s "$work/answer" ] ||
    [ -n "$(find "$runtime"/packages/*/temporary -name b001 2>&-)" ]; do
    kill -0 $!
    sleep 0.02
  done
  kill -s KILL -- -$! || [ -s "$work/answer" ]
  mkdir "$runtime/building-1"
  touch -t 200001010000 "$runtime/building-1"
  [ "$("$(rewritten go program "$module")")" = 'cut new new new' ]
  [ -z "$(find "$runtime"/packages/*/temporary "$runtime" -maxdepth 1 -name '*build*')" ]
}
