#!/usr/bin/env bash
# Runs a test binary for `go test -exec`, and records the CPU time of its package.
set -uo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=hack/times/record.bash
source "$here/record.bash"

# go test caches a result only if it finds this log of the test's inputs beside the binary, and
# with -exec it does not ask for the log itself.
"$1" "-test.testlogfile=${1%/*}/testlog.txt" "${@:2}"
status=$?
package=$(pwd -P)
record_cpu_time package "${package#"${here%/hack/times}/"}"
exit "$status"
