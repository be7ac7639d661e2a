# The ownership matrix: which patch makes which scenario pass. TestOwnershipMatrixOfKubeOVN in
# sim/cmd/vmreplay has the rows of the Kube-OVN patches.

setup() { load helpers; }

# These ten cases were measured on Deckhouse's real controller, with the first and the later
# release of its patch, in the community and the enterprise edition. Green means that the KVVM is
# updated and the pod is recreated.
# In make test: TestMeasuredVerdictsOfDeckhouse in sim/cmd/vmreplay compares the scenarios' verdicts with this table,
# and TestScenarios in scenarios runs them.
# bats test_tags=night
@test "the model gives the results measured on Deckhouse's controller" {
  vmreplay matrix --label measured --format json
  assert_exit 0
  assert_equal "$(json 'd.rows.map(r => r.scenario + " " + ["vm-placement", "placement", "placement-ee", "level", "level-ee"].map(v => r.cells[v]).join(" "))')" \
    "kubevirt-still-starting green green red green green
own-phase-still-starting red red red green green
pod-deletion-refused red red red green green
pod-not-listed-as-active red red red green green
wrong-affinity green green green green green
wrong-class-node-selector red green green green green
wrong-class-tolerations red green green green green
wrong-node-selector green green green green green
wrong-tolerations green green green green green
wrong-topology-spread red red red green green"
}

# In make test: TestScenarios in scenarios runs this scenario with the others.
# bats test_tags=night
@test "a missing VirtualMachineClass is reported and causes no hot loop" {
  vmreplay run "$checkout/scenarios/deckhouse/class-does-not-exist.yaml"
  assert_exit 0
}
