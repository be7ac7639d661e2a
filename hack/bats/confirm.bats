# confirm shows every planted mistake on real servers, and none in the correct operators.

# bats file_tags=night,confirm

setup_file() {
  KUBEBUILDER_ASSETS=$("$BATS_TEST_DIRNAME/../envtest/build.sh")
  export KUBEBUILDER_ASSETS
}

setup() {
  load helpers
  load gate
}

# confirm_each FIXTURE confirms each scenario with the mistake of its name, and expects no confirmation without it.
confirm_each() {
  cd "$checkout/fixtures/examples/$1"
  local file name
  for file in scenarios/*.yaml; do
    name=$(basename "$file" .yaml)
    if [[ $name != as-documented && $name != conflict-returns-nil ]]; then
      vmreplay confirm "$file" --trees test/trees.yaml --tree "$name" --for 15m
      assert_exit 1
      assert_line --regexp '^confirmed on kube-apiserver v1'
    fi
    vmreplay confirm "$file" --trees test/trees.yaml --tree correct --for 15m
    assert_exit 0
    refute_output --partial ' fails'
  done
}

# confirm_found FIXTURE ID ARGUMENT... confirms a finding of try by its ID.
confirm_found() {
  cd "$checkout/fixtures/examples/$1"
  local id=$2
  shift 2
  vmreplay try --upgrade-from none "$@"
  assert_exit 1
  vmreplay confirm "$id"
  assert_exit 1
  assert_line --regexp '^confirmed on kube-apiserver v1'
}

@test "confirm shows each mistake of webapp, and none without it" { confirm_each webapp; }

@test "confirm shows each mistake of cache, and none without it" { confirm_each cache; }

@test "confirm applies a stale cache to an object with a generated name" {
  confirm_found operator 90ccaf8c --budget 3 --histories 0 -- -mistake=stale
  assert_line --regexp 'the proxy applied the fault at operator: deliver ConfigMap'
}

@test "confirm compares an edited object with a fresh one" {
  confirm_found webapp d29dfd51 --budget 1 --histories 18 --kind WebApp -- --mistake=sticky-field
  assert_output --partial 'path-independent fails'
}

@test "the samples of webapp and cache end the same on real servers" {
  for fixture in webapp cache; do
    vmreplay confirm --samples "$checkout/fixtures/examples/$fixture"
    assert_exit 0
    assert_line --regexp ': no difference in [0-9]+ objects$'
  done
}

@test "real servers have aggregated roles, given owners and the check of ServiceAccounts" {
  cd "$checkout/fixtures/examples/webapp"
  vmreplay confirm "$BATS_TEST_DIRNAME/testdata/real-servers.yaml" --trees test/trees.yaml --tree correct --timeline
  assert_exit 0
  assert_output --partial 'clusterrole-aggregation-controller'
  assert_output --partial 'the simulated run passes too'
}

@test "confirm says how much real time a schedule would need" {
  cd "$checkout/fixtures/examples/cache"
  vmreplay confirm scenarios/failed-job-blocks.yaml --trees test/trees.yaml --tree correct --for 1m
  assert_exit 3
  assert_output --regexp 'cannot be tried.*waits .* for a timer of its own'
}

@test "Ctrl-C leaves no server, no operator and no file" {
  cd "$checkout/fixtures/examples/webapp"
  mkdir "$BATS_TEST_TMPDIR/tmp"
  set -m # a job without job control ignores SIGINT
  TMPDIR=$BATS_TEST_TMPDIR/tmp "$VMREPLAY" confirm scenarios/sticky-field.yaml --trees test/trees.yaml --tree correct --settle 1m 2>"$BATS_TEST_TMPDIR/log" 3>&- &
  local pid=$! children child
  set +m
  until grep -q 'apply WebApp' "$BATS_TEST_TMPDIR/log"; do
    kill -0 "$pid"
    sleep 0.2
  done
  children=$(pgrep -P "$pid")
  [[ $(wc -w <<<"$children") -ge 3 ]] || fail "expected etcd, kube-apiserver and the operator, found: $children"
  kill -INT "$pid"
  wait "$pid" || true
  local deadline=$((SECONDS + 30))
  for child in $children; do
    while [[ $(ps -o stat= -p "$child") == [RSD]* ]]; do
      ((SECONDS < deadline)) || fail "process $child is left"
      sleep 0.1
    done
  done
  assert_equal "$(ls -A "$BATS_TEST_TMPDIR/tmp")" ''
}
