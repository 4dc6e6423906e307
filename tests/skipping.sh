# shellcheck shell=sh
# For tests that are shell scripts, as skipping.h is for the others. Read it with `.`.

# need_tools PROGRAM...: ends the script if one is missing: as skipped (77), or in CI as failed.
need_tools() {
  for tool; do
    if command -v "$tool" >/dev/null 2>&1; then continue; fi
    if [ -n "${CI:-}" ]; then
      echo "$tool is missing, and CI is set; ./bootstrap has to install it" >&2
      exit 1
    fi
    echo "SKIPPED: ${0##*/}: $tool is missing" | tee -a "${SCRUTINEER_SKIPPED_LIST:-/dev/null}"
    exit 77
  done
}

need_package() {
  dpkg-query -W -f='${Status}' "$1" 2>/dev/null | grep -q 'ok installed$' || need_tools "$1"
}

# need_python MODULE...: what the runtime for ordinary Python needs, and these modules of Debian.
need_python() {
  for module in greenlet "$@"; do need_package "python3-$module"; done
}
