# The examples of docs/guides/go-test.md, in a separate module that gets replaytest from a module proxy.

setup_file() {
  load helpers
  load docs
  publish_release
  UNDER_TEST=$(realpath "$VMREPLAY")
  GOPROXY=file://$BATS_FILE_TMPDIR/proxy,file://$(go env GOMODCACHE)/cache/download
  # go test would analyze the standard library for vet, and a symbol table doubles the time to link.
  export UNDER_TEST GOPROXY GOSUMDB=off GOMODCACHE=$BATS_FILE_TMPDIR/modules GOFLAGS="$GOFLAGS -modcacherw -vet=off -ldflags=-s"
  BATS_TEST_TMPDIR=$BATS_FILE_TMPDIR compile_example
}

# publish_release publishes a release whose command executes the binary under test, which saves a build.
publish_release() {
  (cd "$checkout" && go mod download) # the module cache is the proxy of all other modules
  cd "$BATS_FILE_TMPDIR"
  mkdir -p release/sim/cmd/vmreplay release/sim/internal release/hack
  cp -r "$checkout/sim/lockstep" release/sim/
  cp -r "$checkout/sim/internal/agent" release/sim/internal/
  cp -r "$checkout/hack/release" release/hack/
  printf 'module github.com/vmreplay/vmreplay\n\ngo 1.25\n' >release/go.mod
  cat >release/sim/cmd/vmreplay/main.go <<'END'
package main

import (
	"os"
	"syscall"
)

func main() { panic(syscall.Exec(os.Getenv("UNDER_TEST"), os.Args, os.Environ())) }
END
  cd release
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
  git init --quiet
  git add .
  git commit --quiet --message release
  hack/release/tag.sh v1.2.3
  hack/release/proxy.sh v1.2.3 "$BATS_FILE_TMPDIR/proxy"
}

# compile_example links one test binary for several tests. It has the guide's test with a controller that prints and
# logs, and a suite that calls Spec as Ginkgo does.
compile_example() {
  new_module "$BATS_FILE_TMPDIR/compiled"
  add_replaytest
  write_example
  sed -i 's|^\t"testing"|\t"fmt"\n\t"log/slog"\n&|; s|^\t\treturn Start|\t\tfmt.Printf("I am %s\\n", env.Process())\n\t\tslog.New(env.LogHandler()).Info("starting")\n&|' widgets_test.go
  cp "$BATS_TEST_DIRNAME/testdata/specs_test.go.txt" specs_test.go
  mkdir idle # for a controller that creates nothing, and so cannot exceed the scenario's limit
  sed 's/under: Widget}]/&, allowAbsent: true/' testdata/widget-created.yaml >idle/widget-created.yaml
  go test -c -o ../widgets.test .
}

setup() {
  load helpers
  load docs
  unset VMREPLAY
  new_module "$BATS_TEST_TMPDIR/widgets"
}

# new_module DIR copies the guide's module and enters it.
new_module() {
  cp -r "$checkout/fixtures/examples/widgets" "$1"
  cd "$1"
  mkdir config
  cp -r "$checkout/fixtures/examples/operator/config/crd" config/
}

# use_compiled_example turns the module into that of compile_example, and names the command, so that nothing is built.
use_compiled_example() {
  cp -r "$BATS_FILE_TMPDIR/compiled/." .
  export VMREPLAY=$UNDER_TEST
}

# compiled_test NAME FLAG... runs one test of that binary.
compiled_test() { run "$BATS_FILE_TMPDIR/widgets.test" -test.run "$@"; }

# add_replaytest adds the package with the commands of docs/contributing/release-files.md.
add_replaytest() { page_block docs/contributing/release-files.md 'go mod download' | bash -e; }

# write_example writes the test and the scenario of the guide.
write_example() {
  mkdir testdata
  page_block docs/guides/go-test.md '// widgets_test.go' >widgets_test.go
  page_block docs/guides/go-test.md '# testdata/' >testdata/widget-created.yaml
}

# replay_finding runs the replay command that $output contains.
replay_finding() { run bash -c "$(sed -n 's/^ *Replay  *//p' <<<"$output")"; }

# fix_bug derives the ConfigMap's name from its Widget's, so that it cannot be created twice.
fix_bug() { sed -i 's/GenerateName: w.Metadata.Name + "-"/Name: w.Metadata.Name + "-part"/' widgets.go; }

# hashes prints the hashes of the runs that go test -v reports.
hashes() { go test -count=1 -v -short . | grep -o 'hash [0-9a-f]*'; }

@test "replaytest adds one line to go.mod, and the guide's test fails until the bug is fixed" {
  add_replaytest
  run_page docs/guides/go-test.md 'It(' # the test with Ginkgo runs that block

  # The finding is saved as a scenario, and printed with the command that replays it.
  replay_finding
  assert_failure
  assert_output --partial "Widget one gets one ConfigMap too many"

  go mod tidy
  assert_equal "$(diff "$checkout/fixtures/examples/widgets/go.mod" go.mod | grep '^[<>] .')" "> require github.com/vmreplay/vmreplay/sim/lockstep v1.2.3"

  fix_bug
  sed -i 's/"testdata", 200,/"testdata", 10,/' widgets_test.go
  run go test .
  assert_success
  go mod tidy -diff
  local first
  first=$(hashes)
  assert_equal "$(hashes)" "$first"
  assert_equal "$(wc -l <<<"$first")" 2
}

@test "go test -v shows once what a controller prints and logs" {
  use_compiled_example
  compiled_test Widgets -test.v -test.short
  assert_success
  assert_equal "$(grep -c 'I am widgets' <<<"$output")" 1
  assert_output --partial "0.000000s widgets logs info: starting"
}

@test "each Spec of a suite runs its own controller, before the suite's setup, and replays alone" {
  use_compiled_example
  compiled_test Widgets -test.v -test.short
  local hash_line
  hash_line=$(grep -o 'as written: .*' <<<"$output")

  compiled_test Specs -test.v
  assert_failure
  assert_line --partial "passed: idle widgets"
  refute_line --partial "passed: a controller's widgets"
  assert_output --partial "Widget one gets one ConfigMap too many"
  # Run gives the same run as Spec.
  assert_output --partial "$hash_line"

  # The replay command runs only the finding.
  replay_finding
  assert_failure
  refute_output --partial "idle widgets"
  assert_output --partial "Widget one gets one ConfigMap too many"
  refute_output --partial "as written"
}

# This test compiles Ginkgo for the patched runtime.
# bats test_tags=night,guides
@test "a Ginkgo spec finds the bug too, and its controllers need no BeforeSuite" {
  # Use this repository's version of Ginkgo, which is in the module cache.
  { echo "module widgets.example" && grep -v '^module ' "$checkout/go.mod"; } >go.mod
  cp "$checkout/go.sum" .
  add_replaytest
  write_example
  cp -r testdata unseen # in some orders of the specs, the other one would replay the saved finding
  sed -i 's/name: no-more-than-needed,/& allowAbsent: true,/' unseen/widget-created.yaml # without a controller, there is no ConfigMap
  cat - <(page_block docs/guides/go-test.md 'It(') <(echo "})") >suite_test.go <<'END'
package widgets

import (
	"context"
	"os"
	"testing"

	. "github.com/onsi/ginkgo/v2"

	"github.com/vmreplay/vmreplay/sim/lockstep/replaytest"
)

func TestControllers(t *testing.T) {
	RunSpecs(t, "Controller Suite")
}

var _ = BeforeSuite(func() {
	if os.Mkdir("cluster", 0o755) != nil {
		Fail("there is a cluster already")
	}
	DeferCleanup(os.Remove, "cluster")
})

func start(ctx context.Context, env *replaytest.Env) error { return Start(ctx, env.Transport()) }

var _ = Describe("Widgets that no controller sees", func() {
	It("stay alone", replaytest.Spec(GinkgoTB(), "unseen", 0, func(ctx context.Context, _ *replaytest.Env) error {
		<-ctx.Done()
		return nil
	}))
})

var _ = Describe("A controller's widgets", func() {
END
  run go test . -run Controllers
  assert_failure
  assert_output --partial "1 Passed"
  assert_output --partial "1 Failed"
  assert_output --partial "Widget one gets one ConfigMap too many"

  # Run gives the same run as Spec.
  local hash_line
  hash_line=$(go test -v -short -run Widgets . | grep -o 'as written: .*')
  assert_output --partial "$hash_line"

  # The replay command runs only the finding.
  replay_finding
  assert_failure
  assert_output --partial "Ran 1 of 2 Specs"
  assert_output --partial "Widget one gets one ConfigMap too many"
  refute_output --partial "as written"
}

@test "a folder without scenarios fails the test" {
  use_compiled_example
  rm testdata/*
  compiled_test Widgets
  assert_failure
  assert_output --partial "expected scenarios, *.yaml, in the folder testdata, found none"
}

@test "an oracle fails a Go test, unless vmreplay.yaml ignores the difference" {
  use_compiled_example
  sed -i '/^expect:/,$d' testdata/widget-created.yaml
  cat >>testdata/widget-created.yaml <<'END'
  - at: 10s
    delete: {kind: ConfigMap, selector: widget=one}
expect:
  - {name: repairs, repairs: true}
END
  compiled_test Widgets -test.short
  assert_failure
  assert_output --regexp "ConfigMap one-[a-z0-9]+ is missing"

  cat >vmreplay.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Project
ignore: [{kind: ConfigMap, reason: created only once}]
END
  compiled_test Widgets -test.short
  assert_success
}
