# shellcheck shell=sh disable=SC2154 # run.sh reads this file, and sets the variables
# The rewriter keeps its last program. An old one would give a verdict on code that is gone.

# prints TEXT: the rewritten program of $module prints this.
prints() {
  found=$("$(rewritten go program "$module")")
  echo "$found"
  [ "$found" = "$1" ]
}

check_reuse() {
  module=$own/reused
  mkdir -p "$module/library"
  printf 'module a.test/top\ngo 1.19\nrequire b.test/library v0.0.0\n%s\n' \
    'replace b.test/library => ./library' >"$module/go.mod"
  printf 'module b.test/library\ngo 1.19\n' >"$module/library/go.mod"
  printf 'package library\nconst Word = "old"\n' >"$module/library/library.go"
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

  # Nothing has changed, so nothing is built.
  rm "$own"/packages/*/last
  prints 'old old old old'
  [ -z "$(find "$own/packages" -name last)" ]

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
  rm "$own"/packages/*/programs/*
  prints 'new new new new'
}

# ends STATUS TEXT COMMAND...: after this command, a build of $module ends so and prints the text.
ends() {
  expected=$1 text=$2 status=0
  shift 2
  complaint=$("$@" && rewritten go program "$module" 2>&1) || status=$?
  echo "$complaint"
  [ "$status" -eq "$expected" ]
  echo "$complaint" | grep -q "$text"
}

use_small_cache() { export GOCACHE="$work/cache" && ulimit -f 1; }

# It follows check_reuse. Not even root can write past a limit, or below a file.
check_unwritable_caches() {
  edit main.go 's/Println("new"/Println("big"/'
  ends 74 "^Go's cache cannot be written: .*word.txt: not a directory" \
    export GOCACHE="$module/word.txt/cache"
  ends 74 "^Go's cache.* cannot be written: .*ile too large; GOCACHE" use_small_cache
  ends 74 'cannot be written: .*file too large' ulimit -f 1000 # only the program is larger
  mv "$own/packages" "$own/aside"
  ends 74 "^$own cannot be written: .*packages: not a directory" touch "$own/packages"
  rm "$own/packages"
  mv "$own/aside" "$own/packages"
  mv "$own"/rewriter-* "$work"
  ends 74 'cannot be written: .*file too large' ulimit -f 0
  mv "$work"/rewriter-* "$own"
  ends 0 /programs/ export TMPDIR="$module/word.txt" GOTMPDIR="$module/word.txt"
  echo 'var _ int = "build cache: no space left on device"' >>"$module/main.go"
  ends 1 'main.go:[0-9]*: cannot use' true
  edit main.go '/no space/d'
}

check_killed_build() {
  edit main.go 's/Println("big"/Println("cut"/'
  setsid sh "$own/src/scrutineer/rewriter/run" program "$module" >"$work/answer" &
  until [ -s "$work/answer" ] || [ -n "$(find "$own"/packages/*/temporary -name b001 2>&-)" ]; do
    kill -0 $!
    sleep 0.02
  done
  kill -s KILL -- -$! || [ -s "$work/answer" ]
  mkdir "$own/building-1"
  touch -t 200001010000 "$own/building-1"
  prints 'cut new new new'
  [ -z "$(find "$own"/packages/*/temporary "$own" -maxdepth 1 -name '*build*')" ]
}
