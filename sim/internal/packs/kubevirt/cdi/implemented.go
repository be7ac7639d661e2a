package cdi

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var _ = implemented.ByFake(Fake.Name,
	implemented.Subtree{Kind: facts.KindDataVolume, At: "spec", Fields: specFields},
	implemented.Subtree{Kind: facts.KindVM, At: "spec.dataVolumeTemplates.spec", Fields: specFields},
)

// specFields lacks clones and uploads, which wait for another object or for a client.
var specFields = implemented.FieldSet{
	Data: []string{"contentType", "preallocation", "priorityClassName"},
	Nested: map[string]implemented.FieldSet{
		"source":  {Data: []string{"blank", "gcs", "http", "registry", "s3"}},
		"pvc":     claimFields,
		"storage": claimFields,
	},
}

var claimFields = implemented.FieldSet{Honoured: []string{"accessModes", "resources", "selector", "storageClassName", "volumeMode", "volumeName"}}
