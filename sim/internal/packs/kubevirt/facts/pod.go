package facts

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Pod holds the pod fields that KubeVirt's components read.
type Pod struct {
	fakekit.Pod
	// Ready is true if KubeVirt considers the launcher ready (kubevirt.md#launcher-pods): it is in
	// phase Running and not being deleted, the compute container is running, and all other
	// containers are ready. The pod's own Ready condition, which depends on the readiness gate, is
	// ignored.
	Ready bool
	// ComputeEnded is true if the compute container has terminated.
	ComputeEnded bool
}

// ReadPod extracts a Pod from a revision.
func ReadPod(r engine.Revision) *Pod {
	p := &Pod{Pod: *fakekit.ReadPod(r)}
	running := false
	others := true
	for _, s := range fakekit.Items(r.Content(), "status", "containerStatuses") {
		if !IsCompute(fakekit.String(s, "name")) {
			others = others && fakekit.Bool(s, "ready")
			continue
		}
		running = fakekit.Map(s, "state", "running") != nil
		p.ComputeEnded = fakekit.Map(s, "state", "terminated") != nil
	}
	p.Ready = p.Phase == corev1.PodRunning && !p.Deleting && running && others
	return p
}

// IsCompute reports whether container is the name of the container that runs the VM.
func IsCompute(container string) bool { return container == Compute || container == ForkCompute }

// InstanceUID returns the UID of the VMI that owns the pod, or "" if there is none.
func InstanceUID(p *fakekit.Pod) string { return cmp.Or(p.OwnerUID, p.Label(LabelCreatedBy)) }

// Down reports whether the pod or its compute container has terminated.
func (p *Pod) Down() bool { return p.Final() || p.ComputeEnded }

// InstanceName returns the name of a launcher's VMI, or "" for another pod. The label is only a fallback, because it holds the
// guest's host name.
func InstanceName(p *fakekit.Pod) string {
	return cmp.Or(p.Annotation(AnnotationDomain), p.Label(LabelVMName))
}
