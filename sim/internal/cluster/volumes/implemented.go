package volumes

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
)

var _ = implemented.ByFake(Fake.Name, append(implemented.InPodSpecs("volumes.ephemeral.volumeClaimTemplate.spec", claimFields),
	implemented.Subtree{Kind: fakekit.KindClaim, At: "spec", Fields: claimFields},
	implemented.Subtree{Kind: "StatefulSet", At: "spec.volumeClaimTemplates.spec", Fields: claimFields},
	implemented.Subtree{Kind: fakekit.KindClass, Fields: classFields},
)...)

var _ = implemented.ByFake(Protection.Name)

var claimFields = implemented.FieldSet{Honoured: []string{"accessModes", "resources", "selector", "storageClassName", "volumeMode", "volumeName"}}

var classFields = implemented.FieldSet{
	Honoured: []string{"allowVolumeExpansion", "allowedTopologies", "mountOptions", "provisioner", "reclaimPolicy", "volumeBindingMode"},
	Data:     []string{"parameters"},
}
