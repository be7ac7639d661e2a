# Each planted mistake gives exactly one finding, with the same ID for every seed and budget. SEEDS and
# BUDGETS select a part of the matrix.

setup() {
  load helpers
  load gate
  load grouping
}

# once FIXTURE FUNCTION ARGUMENT... expects one finding with the same ID in every search. It is marked in the
# function, unless that is "".
once() {
  local function=$2 seed budget first=''
  copy_fixture "$1"
  shift 2
  for budget in ${BUDGETS:-60 200}; do
    for seed in ${SEEDS:-1 2 3 4 5}; do
      findings --seed "$seed" --budget "$budget" "$@"
      assert_exit 1
      [[ $found != *$'\n'* && $found == *"$function" ]] || fail "seed $seed, budget $budget: expected one finding in '$function', found: $found"
      assert_equal "${found%% *}" "${first:=${found%% *}}"
    done
  done
}

@test "forgets" { once operator main -- -mistake=forgets; }
@test "stale" { once operator .make -- -mistake=stale; }
@test "hasty" { once operator .make -- -mistake=hasty; }
@test "order" { once operator .reconcile -- -mistake=order; }
@test "spins" { once operator .reconcile -- -mistake=spins; }
@test "stuck" { once operator .remove -- -mistake=stuck; }
@test "half" { once operator .reconcile -- -mistake=half; }
@test "deaf" { once operator .reconcile -- -mistake=deaf; }
@test "travels" { once operator '' --histories 0 -- -mistake=travels -cached-lists -leader-elect; }
@test "usurps" { once operator '' -- -mistake=usurps -cached-lists -leader-elect; }
@test "foreground" { once webapp .Reconcile -- --mistake=foreground; }
@test "unwatched-child" { once webapp .SetupWithManager -- --mistake=unwatched-child; }
@test "renamed-child" { once webapp .service -- --mistake=renamed-child; }
@test "sticky-field" { once webapp .deployment -- --mistake=sticky-field; }
@test "ignored-update" { once webapp .deployment -- --mistake=ignored-update; }
@test "nil-field" { once webapp .service -- --mistake=nil-field; }
@test "missing-verb" { once webapp .prune -- --mistake=missing-verb; }
@test "node-error-dropped" { once webapp .Reconcile -- --mistake=node-error-dropped; }
@test "conflict-event-dropped" { once webapp .result -- --mistake=conflict-event-dropped; }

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
