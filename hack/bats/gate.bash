# Helpers for tests that build source trees: the port mover in fixtures/examples/tree, and a tiny tree that
# builds in a second.

# Keep the Go build cache where it is, because filling a new one takes minutes.
GOCACHE=${GOCACHE:-$(go env GOCACHE)}
export GOCACHE
# All tests of a bats run share one cache, separate from the user's. It starts without findings, but
# with the binaries of earlier runs. A test that needs a build to happen must use its own cache.
export XDG_CACHE_HOME=$BATS_RUN_TMPDIR/cache
if [[ ! -e $XDG_CACHE_HOME/vmreplay/gate ]]; then
  mkdir -p "$XDG_CACHE_HOME/vmreplay"
  ln -s "$SHARED_BUILDS" "$XDG_CACHE_HOME/vmreplay/gate"
fi

portmover=(
  --tree "$checkout/fixtures/examples/tree" --package ./migration
  --binding "$checkout/fixtures/examples/bindings/portmover_test.go.txt"
  --patches "$checkout/fixtures/examples/patches/*.diff"
)
portmover_scenarios=$checkout/fixtures/examples/tree/scenarios

# small_tree writes a source tree, two patches, a binding and two scenarios into $work. The
# controller sets the source and target chassis of one port from two functions. Both functions are
# wrong, and each patch fixes one.
small_tree() {
  work="$BATS_TEST_TMPDIR/with a space"
  mkdir -p "$work/tree/ctl" "$work/patches" "$work/scenarios"
  printf 'module operator.example\n\ngo 1.25\n' >"$work/tree/go.mod"
  cat >"$work/tree/ctl/ctl.go" <<'END'
package ctl

// Source is the chassis that the port leaves.
func Source() string {
	return "nowhere"
}

// Target is the chassis that the port goes to.
func Target() string {
	return "nowhere"
}
END
  cat >"$work/binding_test.go" <<'END'
package ctl

import (
	"context"
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestSmall(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{"small": run})
}

func run(ctx context.Context, env *lockstep.Env) error {
	if _, err := env.Call(ctx, "ovn-nb", "set-migrate-options", "vm.default", Source(), Target()); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}
END
  small_patch 0001-source 3 Source leaves node-a
  small_patch 0002-target 8 Target 'goes to' node-b
  small_scenario source 'port("vm.default").options["requested-chassis"].startsWith("node-a,")' without-source
  small_scenario target 'port("vm.default").options["requested-chassis"].endsWith(",node-b")' without-target
  small_flags=(
    --tree "$work/tree" --package ./ctl --binding "$work/binding_test.go"
    --patches "$work/patches/*.diff"
  )
}

# small_patch NAME LINE FUNCTION WORDS VALUE writes a patch that makes FUNCTION return VALUE. LINE
# is the line of its comment, and WORDS end that comment.
small_patch() {
  cat >"$work/patches/$1.diff" <<END
$3 is $5.

diff --git a/ctl/ctl.go b/ctl/ctl.go
--- a/ctl/ctl.go
+++ b/ctl/ctl.go
@@ -$2,4 +$2,4 @@
 // $3 is the chassis that the port $4.
 func $3() string {
-	return "nowhere"
+	return "$5"
 }
END
}

# small_scenario NAME CONDITION [PATCH_SET] writes a scenario that is expected to fail with
# PATCH_SET. Without PATCH_SET, the scenario is a control.
small_scenario() {
  local control=''
  [[ -n ${3:-} ]] || control=', control: true'
  {
    printf 'apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: %s%s}\n' "$1" "$control"
    printf 'given: {fixtures: [ovn/port]}\ncontrollers: [{name: small, type: tree}]\nuntil: 10s\n'
    printf "expect:\n  - name: moved\n    eventually: '%s'\n    within: 1s\nverdicts:\n  green: [all]\n" "$2"
    [[ -z ${3:-} ]] || printf '  red: {%s: [moved]}\n' "$3"
  } >"$work/scenarios/$1.yaml"
}

gate() { vmreplay gate "$@"; }

# small_gate FLAG... runs the gate on the small tree.
small_gate() { gate "${small_flags[@]}" --scenarios "$work/scenarios" "$@"; }

# assert_rejected WORD... expects exit code 2, empty stdout, and each word on stderr.
assert_rejected() {
  local word
  assert_exit 2
  assert_equal "$output" ""
  for word in "$@"; do
    [[ $stderr == *"$word"* ]] || fail "expected \"$word\" in: $stderr"
  done
}

# count_builds puts a wrapper of the go command on PATH that logs each test build to $builds.
count_builds() {
  local real
  real=$(command -v go)
  mkdir -p "$BATS_TEST_TMPDIR/bin"
  builds=$BATS_TEST_TMPDIR/builds
  : >"$builds"
  printf '#!/bin/sh\ncase "$*" in "test -c "*) echo "$*" >>"%s";; esac\nexec "%s" "$@"\n' "$builds" "$real" >"$BATS_TEST_TMPDIR/bin/go"
  chmod +x "$BATS_TEST_TMPDIR/bin/go"
  PATH=$BATS_TEST_TMPDIR/bin:$PATH
}

# snapshot FOLDER prints the path, type, mode, size and modification time of everything in it.
snapshot() { find "$1" -printf '%P %y %m %s %T@\n' | sort; }
