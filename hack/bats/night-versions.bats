# The supported versions of client-go and controller-runtime. Each set of module versions takes minutes to compile.
# In make test: webapp.bats and gate-manager.bats, which use client-go 0.34, and --modfile in gate-versions.bats.
#
# client-go 0.37 runs with --plain-go because vmreplay uses that version, so it is already compiled for the unpatched runtime.

setup() {
  load helpers
  load gate
  load versions
}

@test "controller-runtime 0.23" { check_manager --modfile go-0.35.mod; }
@test "controller-runtime 0.24" { check_manager --modfile go-0.36.mod; }
@test "controller-runtime 0.25" { check_manager --modfile go-0.37.mod --plain-go; }
@test "client-go 0.34" { check_portmover; }
@test "client-go 0.35" { check_portmover --modfile go-0.35.mod; }
@test "client-go 0.36" { check_portmover --modfile go-0.36.mod; }
@test "client-go 0.37" { check_portmover --modfile go-0.37.mod --plain-go; }
