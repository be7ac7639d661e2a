# Each report of fixtures/examples/reports is reproduced on the program with its mistake, and not without it.
# reproduce.bats has the report half.

# bats file_tags=night,commands

setup() {
  load helpers
  load gate
  load reproduce
}

@test "forgets" { only_with_mistake operator forgets; }
@test "stale" { only_with_mistake operator stale; }
@test "hasty" { only_with_mistake operator hasty; }
@test "order" { only_with_mistake operator order; }
@test "deaf" { only_with_mistake operator deaf; }
@test "node-error-dropped" { only_with_mistake webapp node-error-dropped; }
@test "conflict-event-dropped" { only_with_mistake webapp conflict-event-dropped; }
@test "nil-field" { only_with_mistake webapp nil-field; }
@test "missing-verb" { only_with_mistake webapp missing-verb; }
