#!/usr/bin/env bash
# Runs a test binary for `go test -exec`, and records the CPU time of its package.
set -uo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=hack/times/record.bash
source "$here/record.bash"

# go test caches a result only if it finds this log of the test's inputs beside the binary, and
# with -exec it does not ask for the log itself.
log=${1%/*}/testlog.txt checkout=${here%/hack/times}
"$1" "-test.testlogfile=$log" "${@:2}"
status=$?
# Some tests look for the root of a repository, and so read the times of the checkout and of .git, which every git status
# changes. Repeated lines go too: they are nine tenths of the log, and go test resolves the path of each one.
if [[ -s $log ]]; then
  grep -avxF -e "stat $checkout/.git" -e "stat $checkout" -e "open $checkout" "$log" |
    LC_ALL=C awk '$1 == "chdir" { folder = $0; print; next } !seen[$2 ~ /^\// ? "" : folder, $0]++' >"$log.kept" && mv "$log.kept" "$log"
fi
package=$(pwd -P)
record_cpu_time package "${package#"$checkout/"}"
exit "$status"
