#!/usr/bin/env bash
# Runs one part of the tests, and writes its CPU time to the file PART.cpu. The command can add the
# times of single tests to that file, whose path is in $CPU_TIMES.
# usage: hack/times/measure.sh FOLDER/PART COMMAND...
set -uo pipefail
# shellcheck source=hack/times/record.bash
source "$(dirname "${BASH_SOURCE[0]}")/record.bash"

mkdir -p "$(dirname "$1")"
CPU_TIMES=$(cd "$(dirname "$1")" && pwd)/${1##*/}.cpu
export CPU_TIMES
: >"$CPU_TIMES"
"${@:2}"
status=$?
record_cpu_time part "${1##*/}"
exit "$status"
