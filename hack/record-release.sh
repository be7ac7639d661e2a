#!/usr/bin/env bash
# Records the corpus and the run hashes of a release for the compatibility tests. All files are
# written by the release's own binary or copied from its checkout. docs/compatibility.md has the
# whole procedure. Needs jq.
# usage: hack/record-release.sh BINARY CHECKOUT OUT [PART...]
# A PART is the NAME of a function record_NAME below. The default is all of them.
set -euo pipefail
if [[ $# -lt 3 ]]; then
  echo "usage: record-release.sh BINARY CHECKOUT OUT [PART...]" >&2
  exit 2
fi
binary=$(realpath "$1") checkout=$(realpath "$2")
mkdir -p "$3"
out=$(realpath "$3")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

vmreplay() { "$binary" "$@"; }

# exits CODE COMMAND... runs a command that must end with this exit code.
exits() {
  local code=0
  "${@:2}" || code=$?
  ((code == $1)) || { echo "${*:2}: expected exit code $1, found $code" >&2; exit 1; }
}

# begin NAME starts the test script NAME.txtar, in an empty directory.
begin() {
  script=$out/$1.txtar
  : >"$script"
  mkdir "$work/$1"
  cd "$work/$1"
}

# line TEXT adds a line to the test script.
line() { echo "$*" >>"$script"; }

# step CODE ARG... runs vmreplay, and adds the same call to the test script.
step() {
  line "exits $1 vmreplay ${*:2}"
  exits "$1" vmreplay "${@:2}" >"$work/stdout"
}

# report FILE saves the JSON of the last step. The test script compares its own output with it.
report() {
  jq -c . "$work/stdout" >"$1"
  line "extends stdout $1"
}

# finish PATH... appends files and directories to the test script.
finish() {
  local file
  for file in $(find "$@" -type f | LC_ALL=C sort); do
    printf -- '-- %s --\n%s\n' "${file#./}" "$(sed "s|$PWD|.|g" "$file")" >>"$script"
  done
}

# baseline REPORT prints a baseline with all findings of a search.
baseline() {
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n'
  jq -r '.[] | . as $r | .findings[] |
    "  - {id: \(.id), scenario: \($r.scenario), budget: \($r.budget), reason: known bug, owner: maintainers}"' "$1"
}

# operator copies fixtures/operator into the directory, now and in the test script.
operator() {
  cp -r "$checkout/fixtures/operator/." .
  line "checkout fixtures/operator"
}

record_scenarios() {
  begin scenarios
  line "# Scenarios and fixtures give the verdicts written in them."
  # Together these use nearly all keywords that built-in scenarios use.
  (cd "$checkout" && cp --parents -t "$OLDPWD" fixtures/ovn/*.yaml fixtures/deckhouse/{cluster,machine}.yaml \
    scenarios/ovn/{same-node,bind-after-ten-minutes,port-lost-after-new-list,leader-election,stolen-lease}.yaml \
    scenarios/ovn/{retries-a-deleted-migration,finished-migration-replayed-last,target-pod-evicted}.yaml \
    scenarios/deckhouse/{cores-corrected-on-stock-kubevirt,crash-between-the-writes}.yaml \
    scenarios/together/no-node-to-move-to.yaml)
  vmreplay new scenario scenarios/ovn/skeleton --controller kube-ovn >/dev/null
  step 0 run scenarios
  line "# JSON reports keep their fields."
  step 0 run scenarios/ovn/bind-after-ten-minutes.yaml --format json
  report run.json
  step 0 matrix scenarios/ovn/bind-after-ten-minutes.yaml --format json
  report matrix.json
  line "# Every keyword is still known."
  for word in $(vmreplay explain | sed -nE 's/^  ([A-Za-z.-]+)$/\1/p'); do
    step 0 explain "$word"
  done
  finish .
}

record_search() {
  local search=(explore live-migration.yaml --variant scheduling-retry --budget 12 --jobs 1 --quiet) pid
  local journal=resumed/.live-migration-scheduling-retry.journal
  begin search
  cp "$checkout/scenarios/ovn/live-migration.yaml" .
  line "# While the bug is there, a saved finding fails, unless it was saved as expected to fail."
  exits 1 vmreplay "${search[@]}" --out found --format json >"$work/found.json"
  step 1 run found --variant scheduling-retry --format json
  report found.json
  exits 1 vmreplay "${search[@]}" --out red --expect-red >/dev/null
  step 0 run red --variant scheduling-retry

  line "# A search finds the causes of the baseline under the same IDs."
  baseline "$work/found.json" >baseline.yaml
  step 0 "${search[@]}" --baseline baseline.yaml --format json
  report search.json

  line "# The reports of shards merge."
  for shard in 1 2; do
    { vmreplay "${search[@]}" --shard "$shard/2" --format json || (($? == 1)); } | jq -c . >"shard-$shard.json"
  done
  step 1 merge shard-1.json shard-2.json --format json
  report merged.json

  line "# A killed search resumes from its journal, whose last line is cut off."
  "$binary" "${search[@]}" --budget 100000 --out resumed >/dev/null &
  pid=$!
  until [[ -f $journal && $(wc -l <"$journal") -ge 6 ]]; do kill -0 "$pid" && sleep 0.01; done
  kill -KILL "$pid"
  wait "$pid" || true
  head -n 6 "$journal" >"$work/journal"
  rm -r resumed/*.yaml 2>/dev/null || true
  head -c -40 "$work/journal" >"$journal"
  line "cp $journal before.journal"
  line "hardlink $journal after.journal"
  line "exits 1 vmreplay ${search[*]} --out resumed --resume --format json"
  jq -c . "$work/found.json" >resumed.json
  line "extends stdout resumed.json"
  line "resumed before.journal after.journal"
  finish .
}

record_init() {
  begin init
  line "# The vmreplay.yaml and the scenarios that init wrote need no flags."
  operator
  vmreplay init >/dev/null
  step 0 run
  step 1 explore vmreplay/scenarios/widget-created.yaml --budget 20 --jobs 1 --quiet
  finish vmreplay.yaml vmreplay
}

record_try() {
  local tree=(--tree . --package ./cmd --binding kept/operator_test.go)
  local search=(explore kept/scenarios/widget-created.yaml "${tree[@]}" --budget 20 --jobs 1 --quiet)
  begin try
  line "# The scenarios, the binding and the findings that try --keep wrote give their verdicts."
  operator
  exits 1 vmreplay try --keep kept --budget 20 --kind Widget --quiet >/dev/null
  step 0 run kept/scenarios "${tree[@]}"
  step 1 run kept/found --trees kept/trees.yaml --format json
  report found.json
  line "# A search of a source tree finds the causes of the baseline under the same IDs."
  exits 1 vmreplay "${search[@]}" --format json >"$work/found.json"
  baseline "$work/found.json" >baseline.yaml
  step 0 "${search[@]}" --baseline baseline.yaml --format json
  report search.json
  finish kept baseline.yaml ./*.json
}

# One line for each built-in scenario, with the hash of each variant.
record_hashes() {
  cd "$work"
  vmreplay run --format json | jq -r '.results | group_by(.path)[] |
    .[0].path + "\t" + (map(.variant + "=" + .hash) | join(" "))' >"$out/hashes.txt"
  cat >"$out/corrections.txt" <<'END'
# Runs whose hash differs from hashes.txt because a model of the cluster was corrected.
# Each line has the scenario's path, a space and the variant; then a tab, the new hash, a space
# and the correction.
END
}

parts=("${@:4}")
((${#parts[@]} > 0)) || parts=(scenarios search init try hashes)
for part in "${parts[@]}"; do
  "record_$part"
done
