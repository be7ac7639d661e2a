# try reports each mistake of fixtures/gateway exactly once, under a title that names it, and nothing else.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/gateway"
}

search=(--budget 10 --upgrade-from none)

# finds_once MISTAKE TEXT expects that a search has exactly one finding, with the text in the output.
finds_once() {
  vmreplay try "${search[@]}" -- "--mistake=$1"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  assert_output --partial "$2"
}

@test "a search finds nothing in the correct gateway" {
  vmreplay try "${search[@]}"
  assert_exit 0
}

@test "a search reports shared-binding once" {
  finds_once shared-binding 'ClusterRoleBinding proxies is'
}

@test "a search reports frozen-count once" {
  finds_once frozen-count 'reports a wrong number of ready pods'
}

@test "a search reports strict-bounds once" {
  finds_once strict-bounds 'whose spec.minConnections equals spec.maxConnections is admitted'
}

@test "a search reports defaulted-zero once" {
  finds_once defaulted-zero 'spec.drainSeconds: 0 becomes 30'
}

@test "a search reports fixed-retry once" {
  finds_once fixed-retry 'without back-off'
}

@test "a search reports dropped-key once" {
  finds_once dropped-key 'the reconcile ends without an error or a requeue'
}

@test "a search finds the operator although its folder is named like a tool" {
  cp -r . "$BATS_TEST_TMPDIR/gateway"
  cd "$BATS_TEST_TMPDIR/gateway"
  mkdir tools
  cp -r cmd tools/gateways
  sed -i 's/For(&Gateway{}).Owns(&appsv1.Deployment{})/For(\&corev1.Secret{})/' cmd/gateways.go
  finds_once defaulted-zero 'tools/gateways/gateways.go'
}
