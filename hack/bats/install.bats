# Every way to install vmreplay gives the same runs, and replaytest can be added to a module
# without changing its other versions.

setup() {
  load helpers
  load install
  cd "$BATS_TEST_TMPDIR"
}

@test "a dry run of go install at a tag has that version, and the GODEBUG defaults of make build" {
  local info
  info=$(planned_build_info)
  assert_regex "$info" $'\nmod\t'"$vmreplay_module"$'\t'"$release_version"$'\t'
  settings() { grep -oE 'DefaultGODEBUG=.*'; }
  run settings <<<"$info"
  assert_output --partial randseednop=0
  assert_output "$(go version -m "$VMREPLAY" | settings)"
}

# use_flags_of_release lets a build share the compiled dependencies of a release. Without -trimpath, the temporary path
# of the module cache would compile Kubernetes again in every run.
use_flags_of_release() { export CGO_ENABLED=0 GOFLAGS='-trimpath -tags=kustomize_disable_go_plugin_support'; }

# all_hashes BINARY prints the scenario, variant and hash of each built-in run.
all_hashes() {
  local output
  output=$("$1" run --format json) && json 'd.results.map(r => [r.scenario, r.variant, r.hash].join(" "))'
}

# assert_works_outside_checkout BINARY runs the tour, a suite and a search in a copy of the example.
assert_works_outside_checkout() {
  local example=$BATS_TEST_TMPDIR/example
  run -0 "$1" run --label tour
  cp -r "$checkout/fixtures/examples/suite" "$example"
  run -0 "$1" test -C "$example" -count=1 ./controller
  assert_output --partial '5 passed, 0 failed'
  run -1 "$1" test -C "$example" ./testdata/races -ginkgo.focus='pull secret' --budget 12
  assert_output --partial 3156fee2
}

# bats test_tags=night,builds
@test "a release archive gives the hashes of make build" {
  with_module_proxy "$BATS_SUITE_TMPDIR/install/source/hack/release/build.sh" "$release_version" release "$(go env GOHOSTOS)/$(go env GOHOSTARCH)"
  tar -xzf release/vmreplay-*.tar.gz
  run ./vmreplay version
  assert_line --index 0 "vmreplay $release_version"
  all_hashes "$VMREPLAY" >expected
  assert [ "$(wc -l <expected)" -gt 1000 ]
  all_hashes ./vmreplay >found
  diff expected found
  assert_works_outside_checkout "$PWD/vmreplay"
}

# bats test_tags=night,builds
@test "go install from a git URL gives a program that needs no checkout" {
  (
    use_flags_of_release
    export GIT_CONFIG_GLOBAL=$PWD/gitconfig
    git config --global "url.file://$BATS_SUITE_TMPDIR/install/source.insteadOf" "https://$vmreplay_module"
    with_module_proxy true # creates the repository
    git -C "$BATS_SUITE_TMPDIR/install/source" branch --force installed
    with_module_proxy env GOBIN="$PWD/bin" GONOPROXY="$vmreplay_module" GIT_ALLOW_PROTOCOL=file go install "$vmreplay_module/sim/cmd/vmreplay@installed"
  )
  assert_works_outside_checkout "$PWD/bin/vmreplay"
}

# bats test_tags=night,builds
@test "go install at a tag gives that version, and the hashes of make build for a scenario with random jitter" {
  local binary=$PWD/bin/vmreplay expected arguments=(run scenarios/ovn/leader-election.yaml --format json)
  use_flags_of_release
  with_module_proxy env GOBIN="$PWD/bin" go install "$vmreplay_module/sim/cmd/vmreplay@$release_version"
  run "$binary" version
  assert_line --index 0 "vmreplay $release_version"
  vmreplay "${arguments[@]}"
  assert_exit 0
  expected=$(json 'd.results.map(r => r.hash)')
  assert_regex "$expected" '^[0-9a-f]{16}'
  VMREPLAY=$binary vmreplay "${arguments[@]}"
  assert_exit 0
  assert_equal "$(json 'd.results.map(r => r.hash)')" "$expected"
}

@test "installing leaves vmreplay out of the real module cache, and the checkout untagged" {
  local cache
  cache=$(go env GOMODCACHE)
  planned_build_info >/dev/null
  assert [ -d "$BATS_SUITE_TMPDIR/install/modules/$vmreplay_module@$release_version" ]
  refute [ -e "$cache/$vmreplay_module@$release_version" ]
  refute [ -e "$cache/cache/download/$vmreplay_module/@v/$release_version.zip" ]
  run git -C "$checkout" tag --list "$release_version"
  refute_output "$release_version"
}

# Leader election takes its jitter from math/rand. The module has no godebug line.
# bats test_tags=night,builds
@test "a module that imports sim gets the hashes of make build" {
  use_flags_of_release
  { echo "module library.example" && grep -vE '^(module|godebug) ' "$checkout/go.mod"; } >go.mod
  cp "$checkout/go.sum" .
  cp "$BATS_TEST_DIRNAME/testdata/library_test.go.txt" library_test.go
  with_module_proxy go get "$vmreplay_module@$release_version"
  export SCENARIO=$checkout/scenarios/ovn/leader-election.yaml

  vmreplay run "$SCENARIO" --variant none --format json
  assert_exit 0
  local hash
  hash=$(json 'd.results[0].hash')
  run with_module_proxy go test -vet=off -ldflags='-s -w' -count=3 -v .
  assert_success
  assert_equal "$(grep -c "hash $hash" <<<"$output")" 3
}

# new_operator creates a module with an old go line and an old dependency that vmreplay also
# has, and a test that imports replaytest. A replace directive provides the dependency.
new_operator() {
  mkdir -p operator/logr
  cd operator
  printf 'module github.com/go-logr/logr\n' >logr/go.mod
  printf 'package logr\n' >logr/logr.go
  printf 'module operator.example\n\ngo 1.22\n\nrequire github.com/go-logr/logr v1.0.0\n\nreplace github.com/go-logr/logr => ./logr\n' >go.mod
  printf 'package operator\n\nimport _ "github.com/go-logr/logr"\n' >operator.go
  printf 'package operator\n\nimport _ "%s/sim/lockstep/replaytest"\n' "$vmreplay_module" >operator_test.go
}

assert_versions_unchanged() {
  go test -vet=off -ldflags='-s -w' .
  run cat go.mod
  assert_line "go 1.22"
  assert_line --partial "github.com/go-logr/logr v1.0.0"
  refute_output --partial k8s.io
}

# manual_commands FIRST prints the block of the pages on installation whose first line starts with FIRST.
manual_commands() { awk -v first="$1" 'index($0, first) == 1 { inside = 1 } /^```/ { inside = 0 } inside' "$checkout"/docs/{start/install,contributing/release-files}.md; }

# The root module has the same package. It is in the module cache and GONOPROXY is set, so
# go get alone would choose it.
@test "the manual's commands for replaytest at a release change no other version" {
  with_module_proxy go mod download "$vmreplay_module@$release_version"
  new_operator
  with_module_proxy bash -e <(manual_commands 'go mod download' | sed "s/v1\.2\.3/$release_version/")
  assert grep -q "sim/lockstep $release_version" go.mod
  with_module_proxy go mod tidy
  with_module_proxy assert_versions_unchanged
}

@test "go get of replaytest at an untagged commit upgrades the module, as the manual warns" {
  new_operator
  with_module_proxy go get "$vmreplay_module/sim/lockstep/replaytest@$untagged_commit"
  run cat go.mod
  refute_line "go 1.22"
  refute_line --partial "github.com/go-logr/logr v1.0.0"
}

@test "the manual's commands for replaytest without a release change no other version" {
  with_module_proxy true # creates the repository that stands for the user's clone
  ln -s "$BATS_SUITE_TMPDIR/install/source" vmreplay
  new_operator
  GOPROXY=off bash -e <(manual_commands ../vmreplay/)
  GOPROXY=off assert_versions_unchanged

  # A second export does not overwrite files.
  run ../vmreplay/hack/release/export-replaytest.sh third_party/vmreplay
  assert_failure 2
  assert_output --partial "expected a new or empty directory"
}
