#!/usr/bin/env bash
# Runs a test binary for `go test -exec`, and records the CPU time of its package.
set -uo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=hack/times/record.bash
source "$here/record.bash"

checkout=${here%/hack/times} package=$(pwd -P)
package=${package#"$checkout/"}

# go test caches a result only if it finds this log of the test's inputs beside the binary, and
# with -exec it does not ask for the log itself.
log=${1%/*}/testlog.txt
"$1" "-test.testlogfile=$log" "${@:2}"
status=$?
if [[ -s $log ]]; then
  # $PWD may lead to the checkout through a symbolic link.
  CHECKOUT=$checkout LINKED=${PWD%/"$package"} LC_ALL=C awk -f "$here/trim-testlog.awk" "$log" >"$log.kept" && mv "$log.kept" "$log"
fi
record_cpu_time package "$package"
exit "$status"
