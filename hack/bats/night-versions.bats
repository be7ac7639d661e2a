# The versions of client-go and controller-runtime between the oldest and the newest. Each takes
# minutes to compile, so only `make night` runs them.

setup() {
  load helpers
  load gate
  load versions
}

@test "controller-runtime 0.23" { check_manager --modfile go-0.35.mod; }
@test "controller-runtime 0.24" { check_manager --modfile go-0.36.mod; }
@test "client-go 0.35" { check_portmover --modfile go-0.35.mod; }
@test "client-go 0.36" { check_portmover --modfile go-0.36.mod; }
