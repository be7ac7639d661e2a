package discover

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// The operator can follow the owner references from its Pod up to its Deployment.
func TestOwnObjects(t *testing.T) {
	all := workloads.In(objects.Parse("", []byte(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: gears, namespace: factory}
spec:
  replicas: 3
  selector: {matchLabels: {app: gears}}
  template:
    metadata: {labels: {app: gears}}
    spec: {containers: [{name: gears, image: gears}]}`)))[0].OwnObjects()
	if len(all) != 3 {
		t.Fatalf("want a Deployment, a ReplicaSet and a Pod, got %v", all)
	}
	// With different templates, the Deployment would create another ReplicaSet and replace the Pod.
	template := func(of objects.RepositoryObject) any { return of.Object["spec"].(map[string]any)["template"] }
	if diff := cmp.Diff(template(all[0]), template(all[1])); diff != "" {
		t.Errorf("want the same template in both (-Deployment +ReplicaSet):\n%s", diff)
	}
	for i, owned := range all[1:] {
		if owners := owned.GetOwnerReferences(); len(owners) != 1 || owners[0].UID != all[i].GetUID() || owners[0].Kind != all[i].GetKind() {
			t.Errorf("want the %s to be owned by the %s, got %v", owned.GetKind(), all[i].GetKind(), owners)
		}
	}
}
