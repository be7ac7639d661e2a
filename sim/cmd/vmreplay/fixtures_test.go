package main

import "testing"

func TestTheSharedClaimStaysBoundInAWorkingCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", map[string]string{"claim.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: claim}
given: {fixtures: [ovn/two-nodes, ovn/shared-claim], fakes: cluster}
until: 1m
expect: [{name: bound, always: 'persistentvolumeclaim("default/extra").status.phase == "Bound"'}]
`})
	answers(t, "run claim.yaml --repeat 2", exitOK, "1 as expected")
}
