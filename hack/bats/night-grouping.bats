# Each planted mistake gives exactly one finding, with the same ID for five seeds and two sizes of search. A size
# is BUDGET:HISTORIES. SEEDS and SIZES, such as "60:300 200:1000", replace those of all tests.

setup() {
  load helpers
  load gate
  load grouping
}

# once FIXTURE FUNCTION ID SIZES ARGUMENT... expects one finding in every search, which has the ID and is marked in
# the function.
once() {
  local function=$2 id=$3 sizes=${SIZES:-$4} seed size
  copy_fixture "$1"
  shift 4
  for size in $sizes; do
    for seed in ${SEEDS:-1 2 3 4 5}; do
      findings --seed "$seed" --budget "${size%:*}" --histories "${size#*:}" "$@"
      assert_exit 1
      [[ $found != *$'\n'* && $found == "$id "*"$function" ]] || fail "seed $seed, size $size: expected only $id in $function, found: $found"
    done
  done
}

@test "stuck" { once operator .remove 3d9d3f9a '3:0 5:10' -- -mistake=stuck; }
# With travels, a deleted part is not created again on purpose, which a history would report too.
@test "travels" { once operator .remove 78f6b12d '3:0 6:0' -- -mistake=travels -cached-lists; }
@test "order" { once operator .reconcile c38d7988 '1:6 5:10' -- -mistake=order; }
@test "half" { once operator .reconcile b53beed1 '1:0 5:10' -- -mistake=half; }
@test "forgets" { once operator main 3317e466 '1:0 5:10' -- -mistake=forgets; }
@test "stale" { once operator .make 90ccaf8c '3:0 5:10' -- -mistake=stale; }
# hasty is stale with an immediate requeue. Fixed names for the parts correct both, so they have one ID.
@test "hasty" { once operator .make 90ccaf8c '1:0 5:10' -- -mistake=hasty; }
@test "spins" { once operator .reconcile 3854a1fb '1:0 5:10' -- -mistake=spins; }
@test "deaf" { once operator .reconcile f2e7497b '1:0 5:10' -- -mistake=deaf; }
@test "usurps" { once operator .remove 90eb650f '5:0 7:0' -- -mistake=usurps -leader-elect; }
@test "sticky-field" { once webapp .deployment d29dfd51 '1:18 2:24' --kind WebApp -- --mistake=sticky-field; }
@test "ignored-update" { once webapp .deployment b9e35aa5 '1:18 2:24' --kind WebApp -- --mistake=ignored-update; }
@test "foreground" { once webapp .Reconcile 29bb9366 '1:4 2:10' --kind WebApp -- --mistake=foreground; }
@test "unwatched-child" { once webapp .SetupWithManager ab41d785 '1:10 2:20' --kind WebApp -- --mistake=unwatched-child; }
@test "renamed-child" { once webapp .service 9fa4b4b8 '1:18 2:24' --kind WebApp -- --mistake=renamed-child; }
@test "nil-field" { once webapp .service de5ebfbf '1:12 2:24' --kind WebApp -- --mistake=nil-field; }
@test "missing-verb" { once webapp .prune 09f9de39 '1:18 2:24' --kind WebApp -- --mistake=missing-verb; }
@test "node-error-dropped" { once webapp .Reconcile 0d5552fd '5:25 10:50' --kind NodeRule -- --mistake=node-error-dropped; }
@test "conflict-event-dropped" { once webapp .result d1fbf17c '3:0 6:0' --kind WebApp -- --mistake=conflict-event-dropped; }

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

@test "two mistakes of webapp give two findings, and the one that is not fixed keeps its ID" {
  local both
  copy_fixture webapp
  plant renamed-child
  findings --kind WebApp --budget 5 -- --mistake=sticky-field
  both=$found
  assert_equal "$(cut -d' ' -f2 <<<"$both" | sort)" $'(*WebApps).deployment\n(*WebApps).service'

  move_lines internal/controller/webapp.go
  findings --kind WebApp --budget 5
  assert_equal "$found" "$(grep service <<<"$both")"
}

@test "a baseline of a small search accepts one of ten times the size" {
  copy_fixture operator
  findings --budget 10 --baseline known.yaml --update-baseline
  assert_equal "$(grep -c 'id:' known.yaml)" 1
  findings --budget 100 --baseline known.yaml
  assert_exit 0
}
