# The parts of a record that need no build: scenarios, keywords and searches of the built-in controllers.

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
  finish .
}

record_keywords() {
  local word
  begin keywords
  line "# Every keyword that no other release has recorded is still known."
  for word in $(vmreplay explain | sed -nE 's/^  ([A-Za-z.-]+)$/\1/p'); do
    grep -qsxF "exits 0 vmreplay explain $word" "$out"/../*/*.txtar || step 0 explain "$word"
  done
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
