# fixtures/examples/webapp is an operator on controller-runtime with one switch for each mistake. It has the
# module versions of fixtures/examples/manager, so both share their compiled dependencies.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/examples/webapp"
}

@test "the operators on controller-runtime have the module versions of the manager fixture" {
  versions() { awk '$2 ~ /^v/ { print $1, $2 }' "$1" | sort; }
  assert_equal "$(versions go.mod)" "$(versions ../manager/go.mod)"
  local fixture
  for fixture in cache fleet gateway pairs quorum; do
    assert_equal "$(tail -n +2 "../$fixture/go.mod")" "$(tail -n +2 go.mod)"
  done
}

@test "webapp passes all of its scenarios without a mistake" {
  vmreplay run scenarios --trees test/trees.yaml --tree correct --strict
  assert_exit 0
}

@test "a check that cannot fail is reported with its mistake" {
  local tree=(--trees test/trees.yaml --tree correct)
  vmreplay run test/vacuous "${tree[@]}" --strict
  assert_exit 1
  assert_line --regexp 'empty-list.yaml:12:5: warning: .* statefulsets\(\) was always empty'
  assert_line --regexp 'misspelled-field.yaml:12:22: .* \(did you mean "readyReplicas"\?\)'
  assert_line --regexp 'misspelled-name.yaml:12:5: warning: .* \(did you mean "default/shop"\?\)'
  assert_line --regexp 'wrong-type.yaml:12:25: .* is a number, but is compared with "1"'
  assert_line '4 runs: 0 as expected, 4 unexpected; 2 warnings'
  vmreplay run test/vacuous "${tree[@]}"
  assert_line 'UNEXPECTED misspelled-name, variant none: untested, expected pass'
  assert_line '4 runs: 0 as expected, 4 unexpected; 2 warnings'
  vmreplay explore test/vacuous/misspelled-field.yaml "${tree[@]}"
  assert_exit 2
  assert_stderr --partial 'has no field "readyReplica"'
  vmreplay validate test/vacuous --trees test/trees.yaml
  assert_exit 2
  assert_stderr --partial 'has no field "readyReplica"'
}

# bats test_tags=night,repeat
@test "each scenario of webapp gives the same run twice" {
  vmreplay run scenarios --trees test/trees.yaml --tree correct --repeat 2
  assert_exit 0
}

@test "a panic that controller-runtime recovers fails no-panic, with its value and line" {
  vmreplay run scenarios/nil-field.yaml --trees test/trees.yaml --tree nil-field
  assert_exit 1
  assert_output --partial 'no-panic: operator panicked in (*WebApps).service: runtime error: invalid memory address or nil pointer dereference'
  assert_output --partial "at internal/controller/webapp.go:$(grep -n 'tls.Issuer.Name' internal/controller/webapp.go | cut -d: -f1) "
}

@test "export writes a panic, and says why it cannot write a run that passes, or a spec without a suite" {
  vmreplay export scenarios/nil-field.yaml --trees test/trees.yaml --tree nil-field
  assert_exit 0
  assert_line '# Expected: the operator does not panic.'
  vmreplay export scenarios/nil-field.yaml --trees test/trees.yaml --tree correct
  assert_exit 2
  assert_stderr --partial 'expected a run that fails, found that it passes'
  vmreplay export scenarios/nil-field.yaml --format ginkgo --out internal/controller/tls_test.go
  assert_exit 2
  assert_stderr --partial 'expected an envtest suite in internal/controller'
  vmreplay export scenarios/nil-field.yaml --format ginko
  assert_exit 2
  assert_stderr --partial 'ginkgo'
}

@test "a request that the role denies fails no-forbidden, with its line and the rule to add" {
  vmreplay run scenarios/missing-verb.yaml --trees test/trees.yaml --tree missing-verb
  assert_exit 1
  assert_output --partial 'no-forbidden: operator lacks the RBAC permission to deletecollection configmaps'
  assert_output --partial "the request comes from internal/controller/webapp.go:$(grep -n 'r.DeleteAllOf' internal/controller/webapp.go | cut -d: -f1) "
  assert_output --partial '{apiGroups: [""], resources: [configmaps], verbs: [deletecollection]}'
}

# bats test_tags=night,mistakes
@test "each other mistake fails its own scenario" {
  local mistake
  for mistake in foreground unwatched-child renamed-child sticky-field ignored-update node-error-dropped conflict-event-dropped; do
    vmreplay run "scenarios/$mistake.yaml" --trees test/trees.yaml --tree "$mistake"
    assert_exit 1
  done
}

@test "returning nil on a conflict passes the scenario that fails if a predicate drops the event" {
  vmreplay run scenarios/conflict-event-dropped.yaml --trees test/trees.yaml --tree conflict-returns-nil
  assert_exit 0
  vmreplay run scenarios/conflict-event-dropped.yaml --trees test/trees.yaml --tree conflict-event-dropped
  assert_exit 1
}

# bats test_tags=night,mistakes
@test "returning nil on a conflict is a finding only if a predicate drops the event" {
  vmreplay explore scenarios/conflict-returns-nil.yaml --trees test/trees.yaml --tree conflict-returns-nil --budget 200
  assert_exit 0
  vmreplay explore scenarios/conflict-returns-nil.yaml --trees test/trees.yaml --tree conflict-event-dropped --budget 30
  assert_exit 1
  assert_output --partial "races with another client's write of the same object"
}

# The webapp is expensive to search, so this test gives fixtures/examples/operator a role. That operator gets a ConfigMap only
# after it has failed to create one.
@test "try reports a denied request and sees the fix, and explore finds a verb that only an error path needs" {
  cp -r "$checkout/fixtures/examples/operator" "$BATS_TEST_TMPDIR/operator"
  cd "$BATS_TEST_TMPDIR/operator"
  shrink_operator .
  local manager=config/manager/manager.yaml
  sed -i 's/^      volumes:/      serviceAccountName: manager\n&/; s/value: stale/value: ""/' $manager
  cat >>$manager <<'END'
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: manager, namespace: widgets}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: manager}
subjects: [{kind: ServiceAccount, name: manager, namespace: widgets}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: manager}
rules:
  - {apiGroups: [operator.example], resources: [widgets, widgets/status], verbs: [list, watch, update]}
  - {apiGroups: [""], resources: [configmaps], verbs: [list, watch, create, update, delete]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, update]}
  - {apiGroups: [""], resources: [nodes], verbs: [patch]}
END
  vmreplay init --budget 1
  vmreplay try --budget 1 --scenario widget-created,widget-deleted --jobs 1 --keep vmreplay --unused-permissions
  assert_exit 1
  assert_line 'rbac       enforced for the ServiceAccount widgets/manager'
  read_details
  assert_line 'upgrade    not tested without --upgrade-from: the operator is not in a git repository'
  assert_output --partial 'The operator lacks the permission to create leases.coordination.k8s.io'
  assert_line --regexp '^searched +widget-deleted'
  assert_line '  ClusterRole manager: nodes: patch'
  assert_output --partial '1 new finding'

  sed -i 's/\[get, update/&, create/' $manager
  vmreplay try --budget 1 --histories 0 --jobs 1 --keep vmreplay
  assert_exit 0
  read_details
  assert_line --regexp '^ran .*no-forbidden.*: as expected'

  vmreplay explore vmreplay/scenarios/widget-created.yaml --budget 10 --jobs 1 --out found/deep
  assert_exit 1
  assert_output --partial 'The operator lacks the permission to get configmaps'
  assert_output --regexp 'cmd/widgets.go:[0-9]+ in \(\*operator\).has'
  vmreplay run found/deep/*no-forbidden*.yaml
  assert_exit 1
  assert_output --partial 'no-forbidden: operator lacks'
}
