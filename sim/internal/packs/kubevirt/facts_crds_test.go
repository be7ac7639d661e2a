package kubevirt_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

func TestDefinitionsFitTheirKinds(t *testing.T) {
	defined, err := crd.Load("../../../../fixtures/kubevirt/crds")
	if err != nil {
		t.Fatal(err)
	}
	status := map[string]bool{}
	for _, r := range crd.Merge(facts.Kinds(), defined) {
		status[r.Kind] = r.Status
		if r.New == nil || r.Rules == nil {
			t.Errorf("%s: want a Go type and a schema, found %v and %v", r.Kind, r.New != nil, r.Rules != nil)
		}
	}
	want := map[string]bool{"VirtualMachine": true, "VirtualMachineInstance": false, "VirtualMachineInstanceMigration": true}
	if diff := cmp.Diff(want, status); diff != "" {
		t.Errorf("status subresources (-want +got):\n%s", diff)
	}
}
