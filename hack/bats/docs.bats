# The commands in the README and the guides run, and print what the pages show. docs.bash describes
# the format. gotest.bats runs docs/guides/go-test.md, and scenarios-guide.bats the first part of
# docs/guides/scenarios.md. A page with independent examples has one test for each part.

setup() {
  load helpers
  load gate
  load docs
  # The guides start in a checkout and write files, so each test gets a copy of what they use.
  mkdir "$BATS_TEST_TMPDIR/vmreplay" "$BATS_TEST_TMPDIR/path"
  ln -s "$(realpath "$VMREPLAY")" "$BATS_TEST_TMPDIR/path/vmreplay"
  PATH=$BATS_TEST_TMPDIR/path:$PATH
  cd "$BATS_TEST_TMPDIR/vmreplay"
  cp -r "$checkout/scenarios" "$checkout/fixtures" .
}

# allow_commits lets a page commit, whatever the user's git settings are.
allow_commits() {
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
}

@test "the README's examples, and the targets that it tells to make" {
  run_page README.md 'make run' '$ vmreplay test --base' # the test of docs/guides/ci.md has that change

  cd "$checkout"
  page_block README.md 'make run' | sed 's/^make run/make --dry-run run/' >"$BATS_TEST_TMPDIR/block.sh"
  run_block "$BATS_TEST_TMPDIR/block.sh"
  run make --dry-run run
  assert_line 'bin/vmreplay run --label tour' # cli.bats runs the tour
  assert_line --partial '--report html=out/report.html'
}

# In make test: "the README's examples...". The Ginkgo suite in scenarios has the runs of `make run`, and page.bats
# its page.
# bats test_tags=night,guides
@test "the README's commands for a checkout" {
  cd "$checkout"
  rm -f out/report.html
  run_part README.md '' 'Find a race in unchanged tests'
  assert [ -s "$checkout/out/report.html" ]
}

# A name without arguments, such as `vmreplay debug`, is no command to copy.
@test "the commands in the running text of the README and the start pages" {
  cd "$checkout"
  run grep -ohE '`(vmreplay [a-z]+ |go [a-z]+ |make )[^`]+`' README.md docs/start/*.md
  # TestTheSearchOfTheREADMEGivesAVerdict runs the first command, and make test has run the second to build $VMREPLAY.
  assert_output - <<'END'
`vmreplay test ./... --for 1m`
`make build`
`go install ./sim/cmd/vmreplay`
END
  # The tag of make build lets the installation use the same compiled packages.
  GOBIN=$BATS_TEST_TMPDIR/installed GOFLAGS="$GOFLAGS -tags=kustomize_disable_go_plugin_support -ldflags=-s" go install ./sim/cmd/vmreplay
  run "$BATS_TEST_TMPDIR/installed/vmreplay" version
  assert_line --index 0 --regexp '^vmreplay '
}

@test "docs/start/test.md" {
  allow_commits
  add_flags 'vmreplay init --suites' --no-run # the tests of init run the suites
  run_page docs/start/test.md
  assert [ -s race.html ]
  assert [ -s .github/workflows/vmreplay.yaml ]
}

@test "docs/start/findings.md: the finding of a suite" {
  run_part docs/start/findings.md '' Debugging
  assert [ -s finding.html ]
}

@test "docs/guides/probes.md" { run_page docs/guides/probes.md; }

@test "docs/start/findings.md: the example of try" {
  cd fixtures/examples/suite
  # 18 histories change every field. The next test runs the command without these flags.
  add_flags 'vmreplay try' --scenario webapp-created --budget 1 --histories 18 --jobs 1
  run_part docs/start/findings.md Ranks 'Exporting a finding'
  assert_line --regexp '^done +1 new finding,' # no oracle objects to the rest of the operator
}

# In make test: the test above.
# bats test_tags=night,guides
@test "docs/start/findings.md: the example of try, with all its histories" {
  cd fixtures/examples/suite
  run_part docs/start/findings.md Ranks 'Exporting a finding'
}

@test "docs/start/try.md, after its tutorial, with a smaller search" {
  add_flags 'vmreplay try' --scenario widget-created --budget 3 --histories 1 --jobs 1
  run_part docs/start/try.md 'Questions and answers' ''
  assert [ -s found.html ]
}

# In make test: the test above.
# bats test_tags=night,guides
@test "docs/start/try.md, after its tutorial" {
  run_part docs/start/try.md 'Questions and answers' ''
  assert [ -s found.html ]
}

@test "docs/guides/test.md" {
  run_page docs/guides/test.md '#!/bin/sh'
  page_block docs/guides/test.md '#!/bin/sh' >go.sh
  run sh go.sh test ./controller
  assert_success
  assert_line --partial '5 passed, 0 failed'
}

@test "docs/guides/regression-tests.md, and its test fails when the bug returns" {
  run_page docs/guides/regression-tests.md
  git checkout --quiet internal/controller/webapp.go
  vmreplay run --strict
  assert_exit 1
  assert_output --partial "found red by annotation-goes"
}

@test "docs/guides/reproduce.md" {
  run_page docs/guides/reproduce.md
}

# bats test_tags=night,guides
@test "docs/guides/diff.md, and the same through the action" {
  run_page docs/guides/diff.md
  cd "$BATS_TEST_TMPDIR/webapp"
  RUN="diff --kind WebApp --budget 1 --histories 1" GITHUB_BASE_REF= GITHUB_STEP_SUMMARY=$BATS_TEST_TMPDIR/summary.md run --separate-stderr "$checkout/hack/action/run.sh"
  assert_exit 1
  assert grep -q '^### 1. The upgrade restarts the pods' "$BATS_TEST_TMPDIR/summary.md"
  [[ $stderr == *'::error file=internal/controller/webapp.go,'* ]] || fail "expected an annotation in: $stderr"
}

@test "docs/guides/ci.md: setting up, and the README's gate with a smaller search" {
  allow_commits
  add_flags 'vmreplay init --suites' --no-run # the tests of init run the suites
  add_flags 'vmreplay test --base' -ginkgo.focus=deleted
  run_part docs/guides/ci.md '' 'The baseline'
  assert_shown "$(page_block README.md '$ vmreplay test --base' | tail -n +2)"
  assert grep -qx ' *vmreplay test --suites --strict -- make test' .github/workflows/vmreplay.yaml
}

# In make test: tutorial.bats has init, the check, the reports and the action; grouping.bats has --update-baseline.
# bats test_tags=night,guides
@test "docs/guides/ci.md, and the command of its workflow for the action" {
  allow_commits
  run_part docs/guides/ci.md '' Sharding
  assert_equal "$(ls out)" "$(printf '%s\n' junit.xml report.html summary.md)"
  assert grep -q 'budget: 10' vmreplay/baseline.yaml
  local workflow_command
  workflow_command=$(sed -n 's/^ *run: //p' .github/workflows/vmreplay.yaml)

  RUN='try --baseline vmreplay/baseline.yaml --budget 10 --fail-on regression --format summary' SUMMARY=true GITHUB_STEP_SUMMARY=$PWD/summary.md \
    RUNNER_TEMP=$BATS_TEST_TMPDIR run --separate-stderr "$checkout/hack/action/run.sh"
  assert_exit 0
  assert grep -q "0 new, 1 known, 0 gone" summary.md

  cd ../vmreplay/fixtures/examples/suite
  RUN=$workflow_command GITHUB_STEP_SUMMARY= run --separate-stderr "$checkout/hack/action/run.sh"
  assert_exit 0
  [[ $stderr == *' passed, 0 failed'* ]] || fail "expected the summary of the tests in: $stderr"
}

# bats test_tags=night,guides
@test "docs/reference/oracles.md: histories" {
  run_part docs/reference/oracles.md Histories Inputs
}

@test "docs/reference/formats.md: the map of fields, with fewer fields" {
  # The script takes the other fields out of the spec's schema. The sample needs image and replicas, and
  # networkPolicy has the longest path, which sets the width of the first column.
  awk '
    /^          spec:/ { in_spec = 1 }
    /^            required:/ { in_spec = 0 }
    /^              [a-zA-Z]+:$/ { other = in_spec && $1 !~ /^(eviction|image|networkPolicy|replicas|storage|threads):/ }
    !(in_spec && other)
  ' "$checkout/fixtures/examples/cache/config/crd/caches.yaml" >fixtures/examples/cache/config/crd/caches.yaml
  run_part docs/reference/formats.md 'The map of fields' 'Test logs'
}

# In make test: the test above.
# bats test_tags=night,guides
@test "docs/reference/formats.md: the map of fields" {
  run_part docs/reference/formats.md 'The map of fields' 'Test logs'
}

@test "docs/reference/formats.md: the cache" {
  # The page trims, so it must not see the cache that the other tests share.
  HOME=$BATS_TEST_TMPDIR XDG_CACHE_HOME=$BATS_TEST_TMPDIR/cache GOCACHE=$BATS_TEST_TMPDIR/go-build \
    run_part docs/reference/formats.md 'Builds and the cache' ''
  assert_output --regexp '^removed 0 B, .* left$'
}

@test "docs/guides/fakes.md: applications" { run_part docs/guides/fakes.md '' 'Faking functions'; }

@test "fake writes a fake for a call that gets no answer, and keeps it" {
  cd fixtures/examples/store
  vmreplay fake --kind Store
  assert_success
  assert_line --regexp '^wrote +[0-9]+ fakes? in cmd/vmreplay_fakes.go:$'
  assert_line --partial "main.follow (cmd/store.go:"
  vmreplay fake --function follow
  assert_success
  assert_line --regexp '^replaced +by the fakes in cmd/vmreplay_fakes.go, and so not tested: '
  assert_output --partial "kept       the fake of main.follow"
}

# In make test: the test above, and TestStoredFilesReplay/functions, which runs fakes that have state and see the pods.
# bats test_tags=night,guides
@test "docs/guides/fakes.md: functions" {
  run_part docs/guides/fakes.md 'Faking functions' ''
  vmreplay fake --function member.call
  assert_success
  assert_output --partial "replaced   by the fakes in internal/controller/vmreplay_fakes.go, and so not tested: member.promote, member.call"
  assert_output --partial "kept       the fake of controller.member.call"
}

# bats test_tags=night,guides
@test "hack/ci-examples/README.md" { CGO_ENABLED=0 run_page hack/ci-examples/README.md; }

# The section on real neighbours needs checkouts of other projects. real_neighbour_test.go runs its flags on fixtures.
@test "docs/guides/scenarios.md: running and searching" { run_part docs/guides/scenarios.md 'Running and viewing a scenario' 'Real neighbours'; }

# bats test_tags=night,guides
@test "docs/guides/patches.md: a pack" { run_part docs/guides/patches.md '' 'Running a source tree with a binding' FROM; }

@test "docs/guides/patches.md: the Dockerfile" {
  run_part docs/guides/patches.md '' 'Which scenario each patch owns'
  export REPOSITORY=file://$PWD TAG=v1.1.0
  cd ..
  mkdir -p context/{patches,scenarios}
  ln -s "$checkout" context/vmreplay
  cp patches/02-* context/patches
  cat >context/scenarios/mine.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: mine}
controllers: [{name: operator, type: tree}]
until: 10s
expect: [{name: created, eventually: 'port("vm.default").externalIDs.pod == "default/vm"', within: 2s}]
END
  page_block docs/guides/patches.md FROM >context/Dockerfile
  run run_stage "$PWD/context" "$PWD/image"
  assert_success
  assert_line --regexp '^mine +green +green$'
  assert_line --regexp '^target-pod-not-created +red +green$'
  assert_line --regexp '^[0-9]+ scenarios are red with every patch set'
  assert_line --regexp '^reused [0-9]+ of [0-9]+ runs'
  grep -q 'has no target pod' image/gate/source/pkg/controller/kubevirt.go
}

@test "docs/guides/patches.md: a binding, without the gate" { run_part docs/guides/patches.md 'Running a source tree with a binding' '' '$ vmreplay gate'; }

# In make test: the test above. "464d807: gate prints the verdicts in its README" in upgrade.bats has the same table, and
# sim/cmd/vmreplay/project_test.go a gate that takes its tree from vmreplay.yaml.
# bats test_tags=night,guides
@test "docs/guides/patches.md: a binding" { run_part docs/guides/patches.md 'Running a source tree with a binding' ''; }

@test "docs/start/install.md: troubleshooting" { run_part docs/start/install.md Troubleshooting ''; }

# serve.bats runs real envtest suites. Here a small test and a fake kubectl check what they are given.
@test "docs/reference/cluster.md: serving" {
  mkdir ../operator
  cd ../operator
  printf 'module operator.example\n\ngo 1.25\n' >go.mod
  printf 'test:\n\tgo test -count=1 ./...\n' >Makefile
  cat >envtest_test.go <<'EOF'
package operator

import (
	"os"
	"testing"
)

func TestAssets(t *testing.T) {
	if _, err := os.Stat(os.Getenv("TEST_ASSET_KUBE_APISERVER")); err != nil {
		t.Fatal(err)
	}
}
EOF
  cat >../path/kubectl <<'EOF'
#!/bin/sh
server=$(grep -o 'https://127\.0\.0\.1:[0-9]*' "$KUBECONFIG") && test "$1" = get &&
  curl --silent --fail --insecure --noproxy '*' "$server/api/v1/$2"
EOF
  chmod +x ../path/kubectl
  export GOFLAGS="$GOFLAGS -vet=off" # go test would analyze the standard library
  run_part docs/reference/cluster.md 'Serving the simulated cluster' 'Fake clientsets'
  assert_output --partial node-a
}

# The test releases a one-line program, because building vmreplay for a release takes minutes.
@test "docs/start/install.md and the release of docs/contributing/compatibility.md" {
  grep -qF "manual_commands 'go mod download'" "$BATS_TEST_DIRNAME/install.bats"
  grep -qF "manual_commands ../vmreplay/" "$BATS_TEST_DIRNAME/install.bats"
  mkdir -p ../release/{hack,sim/cmd/vmreplay,sim/internal}
  cd ../release
  cp -r "$checkout"/{Makefile,README.md,LICENSE} .
  cp -r "$checkout"/hack/{release,tools,night} hack/
  cp -r "$checkout/sim/lockstep" sim/
  cp -r "$checkout/sim/internal/agent" sim/internal/
  printf 'module github.com/vmreplay/vmreplay\n\ngo 1.25\n' >go.mod
  printf 'package main\n\nfunc main() {}\n' >sim/cmd/vmreplay/main.go
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
  git init --quiet
  git add .
  git -c commit.gpgsign=false commit --quiet --message release
  # install.bats runs the first two blocks that are skipped. The third is a Dockerfile, which needs a registry.
  sed '/^## Troubleshooting$/,$d' "$checkout/docs/start/install.md" | cat - "$checkout"/docs/contributing/{release-files,compatibility}.md >"$BATS_TEST_TMPDIR/pages.md"
  SYSTEMS=linux/amd64 run_page "$BATS_TEST_TMPDIR/pages.md" 'go mod download' ../vmreplay/ 'FROM '
  assert [ -s out/release/SHA256SUMS ]
}

# example_page LANGUAGE LINE... runs a page that has one block.
example_page() {
  printf '%s\n' '```'"$1" "${@:2}" '```' >page.md
  run run_page "$PWD/page.md"
}

@test "a page fails on other output, another exit code, or a block that nothing runs" {
  example_page console '$ seq 9 12; false # exit code 1' 9 ... 1...
  assert_success
  example_page console '$ seq 3' 1 3
  assert_failure
  assert_output --partial "the page shows"
  example_page console '$ seq 3' ... 2
  assert_failure
  example_page sh false true
  assert_failure
  assert_output --partial "command: false"
  example_page sh 'true # exit code 1'
  assert_failure
  example_page bash true
  assert_failure
  assert_output --partial "nothing runs the block"
}
