# A controller-runtime controller in its own source tree, the second style that bind supports. Its
# go.mod requires controller-runtime 0.22 and client-go 0.34. There is another go.mod for each
# client-go version up to 0.37.

setup() {
  load helpers
  load gate
  load manager
}

@test "with election.Of in the binding, only the leader works, and the other replica takes over after a crash" {
  local election_binding=$BATS_TEST_TMPDIR/election_test.go scenario=$BATS_TEST_TMPDIR/replicas.yaml
  sed 's|"nodenote": run|"nodenote": election.Of(run)|; s|^\(\t".*/sim/\)lockstep"|\1election"\n&|' "$binding" >"$election_binding"
  cat >"$scenario" <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: replicas}
controllers: [{name: nodenote, type: kube-ovn, replicas: 2, leaderElection: kube-system/nodenote}]
timeline:
  - {at: 5s, name: crashed, crash: nodenote}
  - at: 6s
    apply: {apiVersion: v1, kind: Pod, metadata: {name: worker, namespace: default}, spec: {nodeName: node-b, containers: [{name: worker, image: worker}]}}
given: {fixtures: [ovn/two-nodes]}
until: 50s
expect:
  - {name: one-leads, leaderOnly: kube-system/nodenote}
  - {name: taken-over, eventually: 'has(pod("default/worker").metadata.annotations)', within: 25s, of: crashed}
END
  vmreplay run "$scenario" "${manager[@]}" --binding "$election_binding" --as none=none --repeat 3
  assert_exit 0
  assert_output --partial '1 as expected'
}

@test "each go.mod of the manager requires the client-go version in its file name and the matching controller-runtime" {
  local version pair
  for pair in 0.35:0.23 0.36:0.24 0.37:0.25; do
    version=${pair%:*}
    grep -q "k8s.io/client-go v$version\." "$checkout/fixtures/examples/manager/go-$version.mod" || fail "$version"
    grep -q "sigs.k8s.io/controller-runtime v${pair#*:}\." "$checkout/fixtures/examples/manager/go-$version.mod" || fail "$pair"
  done
  grep -q 'k8s.io/client-go v0.34\.' "$checkout/fixtures/examples/manager/go.mod"
  grep -q 'sigs.k8s.io/controller-runtime v0.22\.' "$checkout/fixtures/examples/manager/go.mod"
}

@test "the binding that bind generates for controller-runtime compiles and runs" {
  vmreplay bind "${manager[@]}" --style controller-runtime --out "$BATS_TEST_TMPDIR/binding_test.go"
  assert_exit 0
  # The generated binding registers no controller, so the manager runs but annotates nothing.
  mkdir "$BATS_TEST_TMPDIR/scenarios"
  sed 's/name: nodenote, type/name: annotate, type/; s/process: nodenote/process: annotate/' \
    "$scenarios/bound-later.yaml" >"$BATS_TEST_TMPDIR/scenarios/bound-later.yaml"
  vmreplay run "${manager[@]}" --binding "$BATS_TEST_TMPDIR/binding_test.go" "$BATS_TEST_TMPDIR/scenarios" --verbose
  assert_exit 1
  assert_output --partial 'annotated: not true within 1s'
  [[ $output != *'ended by itself'* ]] || fail "$output"
}
