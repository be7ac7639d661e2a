# try reports each planted mistake of a fixture exactly once, and nothing in a correct fixture. fleet.bats, pairs.bats and
# quorum.bats have the other fixtures.

# bats file_tags=night,mistakes

setup() {
  load helpers
  load gate
  load grouping
}

# in_fixture NAME COMMAND... runs a command in the folder of a fixture, so that one build serves all of its mistakes.
in_fixture() {
  cd "$checkout/fixtures/examples/$1"
  "${@:2}"
}

# finds_once TEXT ARGUMENT... expects that a search has exactly one finding, and the text in its output.
finds_once() {
  vmreplay try --upgrade-from none "${@:2}"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  assert_output --partial "$1"
}

# finds_nothing ARGUMENT... expects that a search passes.
finds_nothing() {
  vmreplay try --upgrade-from none "$@"
  assert_exit 0
}

# has_id ID FUNCTION SMALL LARGE ARGUMENT... expects that two searches with different seeds have one finding, which has
# the ID and is marked in the function. Their sizes are BUDGET:HISTORIES. $output is the text of the small search.
has_id() {
  local id=$1 function=$2 small=$3 large=$4
  shift 4
  findings --upgrade-from none --seed 2 --jobs 2 --budget "${large%:*}" --histories "${large#*:}" "$@"
  assert_exit 1
  [[ $found != *$'\n'* && $found == "$id "*"$function" ]] || fail "expected only $id in $function, found: $found"
  finds_once "$id" --verbose --budget "${small%:*}" --histories "${small#*:}" "$@"
}

@test "operator: no mistake" { in_fixture operator finds_nothing --budget 60 -- -mistake=; }

@test "operator: no mistake, with the flags that travels and usurps need" {
  in_fixture operator finds_nothing --budget 60 -- -mistake= -cached-lists -leader-elect
}

@test "operator: stuck" { in_fixture operator has_id 3d9d3f9a .remove 3:0 5:10 -- -mistake=stuck; }
# With travels, a deleted part is not created again on purpose, which a history would report too.
@test "operator: travels" { in_fixture operator has_id 78f6b12d .remove 3:0 6:0 -- -mistake=travels -cached-lists; }
@test "operator: order" { in_fixture operator has_id c38d7988 .reconcile 1:6 5:10 -- -mistake=order; }
@test "operator: half" { in_fixture operator has_id b53beed1 .reconcile 1:0 5:10 -- -mistake=half; }
@test "operator: forgets" { in_fixture operator has_id 3317e466 main 1:0 5:10 -- -mistake=forgets; }
@test "operator: stale" { in_fixture operator has_id 90ccaf8c .make 3:0 5:10 -- -mistake=stale; }
# hasty is stale with an immediate requeue. Fixed names for the parts correct both, so they have one ID.
@test "operator: hasty" { in_fixture operator has_id 90ccaf8c .make 1:0 5:10 -- -mistake=hasty; }
@test "operator: spins" { in_fixture operator has_id 3854a1fb .reconcile 1:0 5:10 -- -mistake=spins; }
@test "operator: deaf" { in_fixture operator has_id f2e7497b .reconcile 1:0 5:10 -- -mistake=deaf; }
@test "operator: usurps" { in_fixture operator has_id 90eb650f .remove 5:0 7:0 -- -mistake=usurps -leader-elect; }

@test "webapp: no mistake" { in_fixture webapp finds_nothing --budget 30; }

@test "webapp: sticky-field" {
  in_fixture webapp has_id d29dfd51 .deployment 1:18 2:24 --kind WebApp -- --mistake=sticky-field
  assert_output --partial 'Deployment shop keeps an old value'
  assert_output --partial 'spec.podAnnotations'
}

@test "webapp: ignored-update" {
  in_fixture webapp has_id b9e35aa5 .deployment 1:18 2:24 --kind WebApp -- --mistake=ignored-update
  assert_output --partial 'Deployment shop is not updated after the WebApp changes'
  assert_output --partial 'spec.tolerations'
}

@test "webapp: foreground" {
  in_fixture webapp has_id 29bb9366 .Reconcile 1:4 2:10 --kind WebApp -- --mistake=foreground
  assert_output --partial 'is created again while its owner is being deleted'
  assert_output --partial 'deletes the WebApp in the foreground'
}

@test "webapp: unwatched-child" {
  in_fixture webapp has_id ab41d785 .SetupWithManager 1:10 2:20 --kind WebApp -- --mistake=unwatched-child
  assert_output --partial 'PodDisruptionBudget shop is not restored'
}

@test "webapp: renamed-child" {
  in_fixture webapp has_id 9fa4b4b8 .service 1:18 2:24 --kind WebApp -- --mistake=renamed-child
  assert_output --partial 'is left behind after the WebApp changes'
}

@test "webapp: nil-field" {
  in_fixture webapp has_id de5ebfbf .service 1:12 2:24 --kind WebApp -- --mistake=nil-field
  assert_output --partial 'nil pointer dereference'
  assert_output --partial 'spec.tls'
}

@test "webapp: missing-verb" {
  in_fixture webapp has_id 09f9de39 .prune 1:18 2:24 --kind WebApp -- --mistake=missing-verb
  assert_output --partial 'deletecollection configmaps'
  assert_output --partial 'spec.config'
}

@test "webapp: node-error-dropped" {
  in_fixture webapp has_id 0d5552fd .Reconcile 5:25 10:50 --kind NodeRule -- --mistake=node-error-dropped
  assert_output --partial 'patching Node'
}

@test "webapp: conflict-event-dropped" {
  in_fixture webapp has_id d1fbf17c .result 3:0 6:0 --kind WebApp -- --mistake=conflict-event-dropped
}

@test "a field that is never removed and one that is never updated give two findings" {
  copy_fixture webapp
  plant sticky-field
  findings --kind WebApp --budget 1 --histories 24 -- --mistake=ignored-update
  assert_equal "$found" $'b9e35aa5 (*WebApps).deployment\nd29dfd51 (*WebApps).deployment'
}

@test "two early returns of one function give two findings" {
  copy_fixture operator
  plant order
  findings --budget 3 --histories 6 -- -mistake=half
  assert_equal "$(cut -d' ' -f2 <<<"$found")" $'(*operator).reconcile\n(*operator).reconcile'
}

# mistake FIXTURE NAME TEXT [BUDGET] expects exactly one finding in a search with all histories, and the text in its output.
# The default budget tries next to no faults. So only the tests with a larger one show that faults do not split a mistake into two
# findings: those of the mistakes that need a fault, and that of ready-lies from the fixture's README.
mistake() { in_fixture "$1" finds_once "$3" --budget "${4:-1}" --histories 50 -- "--mistake=$2"; }

@test "cache: no mistake" { in_fixture cache finds_nothing --budget 30; }
@test "cache: ignored-field" { mistake cache ignored-field 'The field spec.maxClients of the Cache has no effect'; }
@test "cache: wrong-source" { mistake cache wrong-source 'The value of spec.resources is used in place of'; }
@test "cache: false-is-unset" { mistake cache false-is-unset 'A write of the operator turns spec.journal: false'; }
@test "cache: optional-required" { mistake cache optional-required 'with spec.tls but without spec.tls.secretName'; }
@test "cache: other-namespace" { mistake cache other-namespace 'PersistentVolumeClaim data-main-0 is changed because of'; }
@test "cache: claim-not-grown" { mistake cache claim-not-grown 'PersistentVolumeClaim data-main-0 does not grow'; }
@test "cache: duplicate-condition" { mistake cache duplicate-condition 'lists the condition Ready more than once'; }
@test "cache: ready-lies" { mistake cache ready-lies 'stays ready although none of its pods is' 10; }
@test "cache: failed-job-blocks" { mistake cache failed-job-blocks 'The schedule ends after Job'; }
@test "cache: masked-annotation" { mistake cache masked-annotation 'ServiceAccount main-server keeps an old value'; }
@test "cache: owner-lost" { mistake cache owner-lost 'never gets its metadata.ownerReferences' 10; }

@test "gateway: no mistake" { in_fixture gateway finds_nothing --budget 10; }
@test "gateway: shared-binding" { mistake gateway shared-binding 'ClusterRoleBinding proxies is'; }
@test "gateway: frozen-count" { mistake gateway frozen-count 'reports a wrong number of ready pods'; }
@test "gateway: strict-bounds" { mistake gateway strict-bounds 'whose spec.minConnections equals spec.maxConnections is admitted'; }
@test "gateway: defaulted-zero" { mistake gateway defaulted-zero 'spec.drainSeconds: 0 becomes 30'; }
@test "gateway: fixed-retry" { mistake gateway fixed-retry 'without back-off' 10; }
@test "gateway: dropped-key" { mistake gateway dropped-key 'the reconcile ends without an error or a requeue' 10; }

@test "a search finds the operator although its folder is named like a tool" {
  copy_fixture gateway
  mkdir tools
  cp -r cmd tools/gateways
  sed -i 's/For(&Gateway{}).Owns(&appsv1.Deployment{})/For(\&corev1.Secret{})/' cmd/gateways.go
  finds_once 'tools/gateways/gateways.go' --budget 1 --histories 50 -- --mistake=defaulted-zero
}
