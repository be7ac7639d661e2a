package cdi

import (
	_ "embed" // for the CRDs

	"k8s.io/apimachinery/pkg/runtime"
	cdiv1 "kubevirt.io/containerized-data-importer-api/pkg/apis/core/v1beta1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// CRDs is a manifest with the kinds of CDI that real programs watch. virt-controller uses DataVolumes only if it finds their CRD.
//
//go:embed crds.yaml.txt
var CRDs string

// Resource returns the kind DataVolume for a cluster without CRDs.
func Resource() apiserver.Resource {
	return apiserver.Resource{
		Group: cdiv1.SchemeGroupVersion.Group, Version: cdiv1.SchemeGroupVersion.Version, Plural: "datavolumes", Singular: "datavolume",
		Kind: facts.KindDataVolume, ShortNames: []string{"dv", "dvs"}, Namespaced: true, Status: true,
		New: func() runtime.Object { return new(cdiv1.DataVolume) },
	}
}
