#!/usr/bin/env bash
# Prints what the last test run spent most on; `make times` calls it.
# usage: hack/times/report.sh RESULTS [ROWS]
set -euo pipefail
export LC_ALL=C
results=$1 rows=${2:-15}
files=("$results"/*.cpu)
if [[ ! -e ${files[0]} ]]; then
  echo "expected the times of a test run in $results, found none: run make test first" >&2
  exit 2
fi

# table TITLE prints the largest of the input lines, each of which is seconds, a tab and a name.
table() {
  sort -rn | awk -F '\t' -v title="$1" -v rows="$rows" '
    NR == 1 { print title }
    NR <= rows { printf "%8.1f  %s\n", $1, $2 }
    { total += $1 }
    END { if (NR) printf "%8.1f  total of %d\n\n", total, NR }'
}

# of_kind KIND FILE... prints the seconds and names of the records of one kind.
of_kind() { awk -F '\t' -v kind="$1" '$2 == kind { print $1 "\t" $3 }' "${@:2}"; }

of_kind part "${files[@]}" | table "CPU seconds of each part, with compiling and linking"
for file in "${files[@]}"; do
  of_kind package "$file" | table "CPU seconds of the packages in $(basename "$file" .cpu), without compiling and linking"
done
if [[ -e $results/go.json ]]; then
  # In a bundle, a test is a subtest of the test of its package; see hack/testbundle.
  sed -nE 's/.*"Action":"(pass|fail)","Package":"[^/]*\/[^/]*\/[^/]*\/([^"]*)","Test":"((Test_[^"/]*\/)?Test[^_"/][^"/]*)","Elapsed":([0-9.]+).*/\5\t\2 \3/p' "$results/go.json" |
    table "Elapsed seconds of Go tests"
fi
# Only a file with a setup_file has a record of its own, which includes its tests.
awk -F '\t' '
  $2 == "test" { split($3, name, ":"); seconds[name[1]] += $1 }
  $2 == "file" { seconds[$3] = $1 }
  END { for (file in seconds) print seconds[file] "\t" file }' "${files[@]}" | table "CPU seconds of bats files"
of_kind test "${files[@]}" | table "CPU seconds of bats tests"
