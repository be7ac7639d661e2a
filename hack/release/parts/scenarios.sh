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

# Only the outage makes the check at-once fail, and only its end lets the other check pass.
record_outages() {
  begin outages
  cat >"$work/common.yaml" <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers: [{name: kube-ovn-controller, type: kube-ovn}]
until: 1m
expect:
  - {name: at-once, eventually: '"activation-strategy" in port("vm.default").options', within: 8s, of: migrate}
  - {name: afterwards, eventually: '"activation-strategy" in port("vm.default").options', within: 40s, of: migrate}
timeline:
  - name: migrate
    at: 1s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: migration, namespace: default}, spec: {vmiName: vm}}
END
  cat "$work/common.yaml" - >event.yaml <<'END'
  - {at: 1s, systemOutage: {system: ovn-nb, for: 10s}}
metadata: {name: event}
END
  cat "$work/common.yaml" - >fault.yaml <<'END'
schedule: [{point: "kube-ovn-controller: call ovn-nb vm.default set-migrate-options #1", systemOutage: 10s}]
metadata: {name: fault}
END
  line "# The event and the fault systemOutage take an external system away for their time."
  step 1 run event.yaml fault.yaml --variant wake --format json
  report run.json
  finish .
}
