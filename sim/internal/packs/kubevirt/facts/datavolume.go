package facts

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Names of the Containerized Data Importer that KubeVirt uses too (kubevirt.md#claims-and-datavolumes).
const (
	KindDataVolume       = "DataVolume"
	DataVolumeAPIVersion = "cdi.kubevirt.io/v1beta1"
	// AnnotationAllowAdoption lets a DataVolume take over an existing claim.
	AnnotationAllowAdoption = "cdi.kubevirt.io/allowClaimAdoption"
	// PhasePendingPopulation is the phase of a DataVolume whose claim waits for its first pod.
	PhasePendingPopulation = "PendingPopulation"
	// ReasonImportError is the reason of the condition Running after a failed import.
	ReasonImportError = "Error"
)

// A DataVolume holds the fields of a DataVolume that the fake components read.
type DataVolume struct {
	fakekit.Meta
	Phase string
}

// ReadDataVolume extracts a DataVolume from a revision.
func ReadDataVolume(r engine.Revision) *DataVolume {
	return &DataVolume{Meta: fakekit.MetaOf(r), Phase: fakekit.String(r.Content(), "status", "phase")}
}

// AllowsPod reports whether a pod may use the claim, because the import has ended or waits for that pod.
func (d *DataVolume) AllowsPod() bool {
	return d.Phase == PhaseSucceeded || d.Phase == PhasePendingPopulation
}

// HasError reports whether the last import has failed.
func (d *DataVolume) HasError() bool {
	running := fakekit.Condition(d.Content(), "Running")
	isStopped := fakekit.String(running, "status") == "False" && fakekit.String(running, "reason") == ReasonImportError
	return isStopped || d.Phase == PhaseFailed
}
