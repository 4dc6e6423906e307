#!/bin/sh
# The thread sanitizer ignores oneTBB's own accesses, and still reports races in our code.
set -eu
program=$1

# It depends on the scheduler which thread shuts oneTBB down, so one run proves little.
for _ in $(seq 30); do "$program" none; done
"$program" reused-stack

for race in write-write compare-write compare-delete; do
  "$program" "$race" 2>&1 | grep -q 'ThreadSanitizer: data race' ||
    { echo "the sanitizer did not report the race $race"; exit 1; }
done
