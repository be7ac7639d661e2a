# elected_webapp copies fixtures/examples/webapp into the test's directory, enters it, and installs it with
# controller-runtime's leader election, as kubebuilder does.
elected_webapp() {
  cp -r "$checkout/fixtures/examples/webapp" "$BATS_TEST_TMPDIR/webapp"
  cd "$BATS_TEST_TMPDIR/webapp" || return
  sed -i 's/^\tflag.Parse()/\telect := flag.Bool("leader-elect", false, "")\n&/; s/ctrl.Options{/&LeaderElection: *elect, LeaderElectionID: "webapp", /' cmd/main.go
  echo '          args: [--leader-elect]' >>config/manager/manager.yaml
  cat >>config/rbac/role.yaml <<'EOF'
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
  - {apiGroups: [""], resources: [events], verbs: [create, patch]}
EOF
}
