# envtest suites under `vmreplay serve`. The suites are in testdata/envtest; they belong to the
# root module, so they use its controller-runtime and its build cache.

suites=./hack/bats/testdata/envtest
# go test does not link a binary again if the one in this folder is current.
binaries=$BATS_TEST_DIRNAME/../../.cache/envtest-suites/

setup_file() {
  load helpers
  cd "$checkout"
  go test -vet=off -ldflags='-s -w' -c -o "$binaries" "$suites/controller" "$suites/webhook"
}

setup() {
  load helpers
  cd "$checkout"
  export BARRIER_DIR=$BATS_TEST_TMPDIR TMPDIR=$BATS_TEST_TMPDIR/tmp
  mkdir "$TMPDIR"
  # A kubebuilder Makefile sets this variable. The fake binaries must take precedence.
  export KUBEBUILDER_ASSETS=$BATS_TEST_TMPDIR/missing
  unset USE_EXISTING_CLUSTER
}

# controller_suite TEST [FLAG...] runs one test of the controller suite from a shell under serve.
controller_suite() {
  vmreplay serve "${@:2}" -- sh -c 'cd "$1" && "$2" -test.v -test.run "$3"' sh "$suites/controller" "$binaries/controller.test" "$1"
}

@test "two envtest suites with the same object names, one with a webhook, pass in parallel" {
  vmreplay serve --bare -- go test -vet=off -ldflags='-s -w' -o "$binaries" -count=1 -p 2 -run Parallel "$suites/controller" "$suites/webhook"
  assert_exit 0
  assert_line --regexp '^ok .*/controller[[:space:]]+[0-9.]+s$'
  assert_line --regexp '^ok .*/webhook[[:space:]]+[0-9.]+s$'
  assert_equal "$stderr" ""
  assert_equal "$(ls "$TMPDIR")" ""
}

@test "with --isolate, each environment of a script gets its own cluster; without it, they share one" {
  controller_suite EnvironmentsOfOnePackage --bare --isolate
  assert_exit 0
  controller_suite EnvironmentsOfOnePackage --bare
  assert_exit 1
  assert_output --partial 'already exists'
}

@test "AddUser works, and a custom API server flag gets a warning" {
  controller_suite UsersAndFlags --bare --isolate
  assert_exit 0
  assert_equal "$stderr" "vmreplay serve: warning: the simulated API server ignores the flag --feature-gates"
}

@test "the flags of serve apply to each isolated cluster" {
  controller_suite Nodes --isolate --bare
  assert_output --partial ": 0 nodes"
  controller_suite Nodes --isolate --crds fixtures/examples/operator/config/crd
  assert_output --partial ": 3 nodes"
}

@test "the cluster of a suite that crashes stops listening" {
  export ADDRESS_FILE=$BATS_TEST_TMPDIR/address
  # The script keeps serve alive until the API server is gone. --for bounds the wait.
  vmreplay serve --bare --isolate --for 5m -- sh -c '
    cd "$1" && ! "$2" -test.run Crash && test -s "$ADDRESS_FILE" || exit 9
    while curl --silent --insecure --noproxy "*" --output /dev/null "$(cat "$ADDRESS_FILE")healthz"; do sleep 0.1; done
  ' sh "$suites/controller" "$binaries/controller.test"
  assert_exit 0
}
