# shellcheck shell=sh disable=SC2154 # run.sh reads this file, and sets the variables
# Builds each test program twice, with `go build` and with the rewriter, and compares the output.
# VERSION is always a minor version, such as 19 for Go 1.19.

minor_of() { "$1" env GOVERSION | sed 's/.*go1\.\([0-9]*\).*/\1/'; }

# copy_module FOLDER VERSION: makes $module, a copy whose go.mod has this version, or `none`.
copy_module() {
  module=$own/modules/src/${1##*/}
  rm -rf "$module"
  mkdir -p "$module"
  cp -R "$1/." "$module"
  sed -i "s/^go 1.*/go 1.$2/; /^go 1.none/d" "$module/go.mod"
}

# build_both GO PACKAGE [VARIABLE=VALUE...]: builds a package of $module in both ways. The
# variables apply only to the plain build.
build_both() {
  compiler=$1 package=$2
  shift 2
  changed=$(rewritten "$compiler" program "$module/$package")
  (cd "$module" && env GOPROXY=off "$@" "$compiler" build -buildvcs=false -ldflags=-w \
    -o "$work/plain" "./$package")
}

# same_output [ARGUMENT]: both programs must print the same. Only the plain one may create files.
same_output() {
  echo "$compiler, $(grep '^go ' "$module/go.mod" || echo no version): $package $*"
  (cd "$(mktemp -d -p "$work")" && timeout 60 "$work/plain" "$@" >"$work/expected")
  [ -s "$work/expected" ]
  mkdir "$work/empty"
  (cd "$work/empty" && timeout 60 "$changed" "$@" >"$work/found")
  rmdir "$work/empty"
  diff "$work/expected" "$work/found"
}

# compare_all GO LEAST_COUNT: compares all programs of $module. Linking takes most of the time, so
# they become packages of one program, unless they test initialisation or names in package main.
compare_all() {
  count=0 joined='' imports='' cases=''
  for folder in "$module"/*/; do
    name=$(basename "$folder")
    count=$((count + 1))
    case $name in
      init_functions | package_initialisers | own_*)
        build_both "$1" "$name"
        same_output
        continue
        ;;
    esac
    sed -i "s/^package main/package $name/" "$folder"*.go
    printf 'package %s\nfunc Program() { main() }\n' "$name" >"$folder/program.go"
    joined="$joined $name"
    imports="$imports import \"${module##*/}/$name\";"
    cases="$cases case \"$name\": $name.Program();"
  done
  [ "$count" -ge "$2" ]
  mkdir "$module/all"
  echo "package main; import \"os\"; $imports func main() { switch os.Args[1] { $cases } }" \
    >"$module/all/main.go"
  build_both "$1" all
  # Initialisation must print nothing, or a program without any output of its own would pass.
  "$work/plain" none >"$work/expected"
  [ ! -s "$work/expected" ]
  for name in $joined; do same_output "$name"; done
}

compare_programs() { # GO VERSION
  copy_module tests/go/programs "$2"
  compare_all "$1" 50
}

compare_new_programs() { # GO
  if [ "$(minor_of "$1")" -lt 23 ]; then
    echo "left out: tests/go/new_programs, which needs Go 1.23"
    return
  fi
  copy_module tests/go/new_programs "$(minor_of "$1")"
  compare_all "$1" 7
}

compare_standins() { # GO VERSION
  copy_module tests/go/standins "$2"
  build_both "$1" grpc GO111MODULE=off "GOPATH=$own/modules:/usr/share/gocode"
  same_output
  # The others need no library, so their plain build can follow go.mod.
  rm -r "$module/grpc"
  sed -i '/^require/,$d' "$module/go.mod"
  set -- "$1" "$module"/*/
  [ $# -ge 4 ]
  for folder in "$module"/*/; do
    build_both "$1" "$(basename "$folder")"
    same_output
  done
}

# variant GO VERSION [LINE]: compares tests/go/versions, with one more line in go.mod.
variant() {
  copy_module tests/go/versions "$2"
  echo "${3:-}" >>"$module/go.mod"
  build_both "$1" compared
  same_output
}

# verdict GO VERSION STATUS TEXT: a check of tests/go/versions must exit with STATUS and print TEXT.
verdict() {
  copy_module tests/go/versions "$2"
  node=$(rewritten "$1" build "$module/node")
  status=0
  "$scrutineer" check --node "'$node'" --max-term 1 --property election_safety >"$work/report" ||
    status=$?
  grep "$4" "$work/report"
  [ "$status" -eq "$3" ]
}

# compare_versions GO: tries each way to choose the language version and the GODEBUG settings.
compare_versions() {
  newest=$(minor_of "$1")
  verdict "$1" 19 1 'VIOLATED: election_safety'
  # Go 1.21 alone refuses a later go.mod.
  [ "$newest" -eq 21 ] || verdict "$1" 22 0 HOLDS
  variant "$1" 19
  [ "$newest" -eq 19 ] || variant "$1" "$newest"
  # Without a version, a module has no generics.
  copy_module tests/go/versions none
  sed -i -e '/Readers/d; /library\//d; s/\[any\]/[interface{}]/' \
    -e 's/\[S ~\[\]int\](all S)/(all []int)/' "$module"/compared/*.go
  build_both "$1" compared
  same_output
  (
    export GO111MODULE=off GOPATH="$own/modules"
    variant "$1" 19
  )
  for flag in -gcflags=all=-lang=go1.19 -overlay=overlay.json; do
    if (GOFLAGS=$flag rewritten "$1" program "$module/compared") 2>"$work/report"; then
      exit 1
    fi
    grep "GOFLAGS has $flag" "$work/report"
  done
  copy_module tests/go/versions 19
  printf '//go:build !chosen\n\npackage main\nfunc init() { seen.show("no tag") }\n' \
    >"$module/compared/tagged.go"
  printf 'go 1.%s\nuse .\n' "$newest" >"$module/go.work"
  [ "$newest" -lt 21 ] || sed -i '1i//go:debug panicnil=1' "$module/compared/main.go"
  (
    export GOFLAGS=-tags=chosen
    build_both "$1" compared
    same_output
  )
  [ "$newest" -ge 23 ] || return 0
  variant "$1" 19 "$(printf 'godebug (\n\tdefault=go1.23\n\tpanicnil=1\n)')"
  # A later Go refuses the old timers.
  [ "$newest" -le 26 ] || return 0
  variant "$1" "$newest" 'godebug asynctimerchan=1 // as before Go 1.23'
  (
    export GODEBUG=asynctimerchan=1
    same_output
    GODEBUG=asynctimerchan=0
    same_output
  )
}
