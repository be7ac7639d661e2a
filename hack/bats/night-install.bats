# Installations whose build flags differ from those of make build. Each compiles Kubernetes
# again, which takes about 12 minutes of CPU time, so these tests run at night.

setup() {
  load helpers
  load install
  cd "$BATS_TEST_TMPDIR"
}

@test "go install without GOFLAGS gives the hashes of make build" {
  with_module_proxy env GOFLAGS=-modcacherw GOBIN="$PWD/bin" go install "$vmreplay_module/sim/cmd/vmreplay@$release_version"
  assert_same_runs bin/vmreplay 3
}

@test "a release archive gives the hashes of make build" {
  with_module_proxy "$BATS_SUITE_TMPDIR/install/source/hack/release/build.sh" "$release_version" release "$(go env GOHOSTOS)/$(go env GOHOSTARCH)"
  tar -xzf release/vmreplay-*.tar.gz
  run ./vmreplay version
  assert_line --index 0 "vmreplay $release_version"
  assert_same_runs ./vmreplay 3
}
