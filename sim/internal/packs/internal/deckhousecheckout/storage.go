package deckhousecheckout

import (
	_ "embed" // for the CRD

	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/cdi"
)

//go:embed snapshotclasses.yaml.txt
var snapshotClassCRD string

// A storage describes what a checkout's controller needs from the cluster to provision a disk.
type storage struct {
	// marks are the files by which such a checkout is recognised.
	marks []string
	// crds is a manifest with the kinds that the controller watches, and that the checkout does not define.
	crds string
	// storageProfile is the StorageProfile of the StorageClass "shared", in YAML's flow style.
	storageProfile string
	// replacements adapt the scenarios to such a controller, as operator.Model.Replacements do.
	replacements []string
}

// sharedVolumes lets two nodes use a disk at once, without which a VM cannot migrate.
const sharedVolumes = "{claimPropertySets: [{accessModes: [ReadWriteMany], volumeMode: Block}]}"

// cdiStorage is for a controller that reads the StorageProfiles of CDI, KubeVirt's Containerized Data Importer.
var cdiStorage = storage{
	crds:           cdi.CRDs,
	storageProfile: "{apiVersion: cdi.kubevirt.io/v1beta1, kind: StorageProfile, metadata: {name: shared}, status: " + sharedVolumes + "}",
}

// ownStorage is for a controller that has its own kind StorageProfile, and needs no CDI. The controller derives the status
// from the spec. The status is given too, because the disk may be reconciled before the StorageProfile.
var ownStorage = storage{
	marks: []string{module + "pkg/apis/storage/v1alpha1/register.go"},
	crds:  snapshotClassCRD,
	// These revisions give the VM of label-added no annotation for its networks.
	replacements: []string{`"network.deckhouse.io/networks-spec", `, ""},
	storageProfile: "{apiVersion: storage.virtualization.deckhouse.io/v1alpha1, kind: StorageProfile, metadata: {name: shared}, " +
		"spec: " + sharedVolumes + ", status: " + sharedVolumes + "}",
}
