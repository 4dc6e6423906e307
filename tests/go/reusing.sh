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
