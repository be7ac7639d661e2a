package facts

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

// Kinds.
const (
	KindRevision  = "ControllerRevision"
	KindVM        = "VirtualMachine"
	KindVMI       = "VirtualMachineInstance"
	KindMigration = "VirtualMachineInstanceMigration"
)

// Labels, annotations and finalizers of KubeVirt (kubevirt.md#finalizers,
// kubevirt.md#launcher-pods).
const (
	LabelApp              = "kubevirt.io"
	LabelCreatedBy        = "kubevirt.io/created-by"
	LabelMigrationUID     = "kubevirt.io/migrationJobUID"
	LabelVMName           = "vm.kubevirt.io/name"
	LabelNodeName         = "kubevirt.io/nodeName"
	LabelTargetNodeName   = "kubevirt.io/migrationTargetNodeName"
	LabelVMIName          = "kubevirt.io/vmi-name"
	LabelSchedulable      = "kubevirt.io/schedulable"
	LabelMachineType      = "machine-type.node.kubevirt.io/q35" // the default machine type
	LabelHostname         = "kubernetes.io/hostname"
	LabelCPUModelPrefix   = "cpu-model.node.kubevirt.io/"
	LabelCPUFeaturePrefix = "cpu-feature.node.kubevirt.io/"

	AnnotationDomain               = "kubevirt.io/domain"
	AnnotationMigrationName        = "kubevirt.io/migrationJobName"
	AnnotationTransportUnix        = "kubevirt.io/migrationTransportUnix"
	AnnotationTargetReady          = "kubevirt.io/migration-target-ready-timestamp"
	AnnotationEvacuation           = "kubevirt.io/evacuationMigration"
	AnnotationWorkloadUpdate       = "kubevirt.io/workloadUpdateMigration"
	AnnotationObservedVersion      = "kubevirt.io/latest-observed-api-version"
	AnnotationUnschedulableTimeout = "kubevirt.io/migrationUnschedulablePodTimeoutSeconds"
	AnnotationPendingTimeout       = "kubevirt.io/migrationPendingPodTimeoutSeconds"

	// AnnotationGeneration is set on a VMI to the generation of the VM that its spec came from.
	AnnotationGeneration = "kubevirt.io/vm-generation"
	// AnnotationReceiver marks a VMI that waits to receive a migration from elsewhere.
	AnnotationReceiver = "kubevirt.io/create-migration-target"
	// AnnotationGuest is vmreplay's own annotation, which simulates an action inside the guest.
	// Setting it to GuestShutdown or GuestCrash ends the domain.
	AnnotationGuest = "vmreplay/guest"

	// FinalizerVM is the VM controller's finalizer on VMs and VMIs. FinalizerVMI is the VMI
	// controller's finalizer on VMIs.
	FinalizerVM        = "kubevirt.io/virtualMachineControllerFinalize"
	FinalizerVMI       = "kubevirt.io/foregroundDeleteVirtualMachine"
	FinalizerMigration = "kubevirt.io/migrationJobFinalize"

	// GateUnpaused is the readiness gate of launcher pods.
	GateUnpaused = "kubevirt.io/virtual-machine-unpaused"
	// Launcher is the value of LabelApp on launcher pods.
	Launcher = "virt-launcher"
	// Compute is the name of the container that runs the VM. ForkCompute is its name in Deckhouse's
	// fork.
	Compute     = "compute"
	ForkCompute = "d8v-compute"
	// ObservedVersion is the value of AnnotationObservedVersion after an object's first reconcile.
	ObservedVersion = "v1"
)

// Values of AnnotationGuest.
const (
	GuestShutdown = "shutdown"
	GuestCrash    = "crash"
)

// Run strategies of a virtual machine (kubevirt.md#run-strategies).
const (
	RunAlways         = "Always"
	RunRerunOnFailure = "RerunOnFailure"
	RunManual         = "Manual"
	RunHalted         = "Halted"
	RunOnce           = "Once"
	RunWaitAsReceiver = "WaitAsReceiver"
)

// Actions of status.stateChangeRequests (kubevirt.md#start-and-stop-requests).
const (
	ActionStart = "Start"
	ActionStop  = "Stop"
)

// Phases that VMIs and migrations share.
const (
	PhasePending   = "Pending"
	PhaseRunning   = "Running"
	PhaseSucceeded = "Succeeded"
	PhaseFailed    = "Failed"
)

// The remaining phases of a migration, in order (kubevirt.md#migration-phases). A VMI also has the
// first two.
const (
	PhaseScheduling      = "Scheduling"
	PhaseScheduled       = "Scheduled"
	PhasePreparingTarget = "PreparingTarget"
	PhaseTargetReady     = "TargetReady"
)

// PhaseWaitingForSync is the phase of a VMI that waits to receive a migration from elsewhere.
const PhaseWaitingForSync = "WaitingForSync"

// Final reports whether phase is a terminal phase of a pod, VMI or migration.
func Final(phase string) bool { return phase == PhaseSucceeded || phase == PhaseFailed }

// Kinds returns the resources that KubeVirt adds to a cluster. VirtualMachine and
// VirtualMachineInstanceMigration have a status subresource. VirtualMachineInstance has none, so
// any write can change its status, and a status change increments metadata.generation.
func Kinds() []apiserver.Resource { return slices.Clone(kinds) }

var kinds = []apiserver.Resource{
	{Group: "kubevirt.io", Version: "v1", Plural: "virtualmachines", Singular: "virtualmachine", Kind: "VirtualMachine", ShortNames: []string{"vm", "vms"}, Namespaced: true, Status: true,
		New: func() runtime.Object { return new(kubevirtv1.VirtualMachine) }},
	{Group: "kubevirt.io", Version: "v1", Plural: "virtualmachineinstances", Singular: "virtualmachineinstance", Kind: "VirtualMachineInstance", ShortNames: []string{"vmi", "vmis"}, Namespaced: true,
		New: func() runtime.Object { return new(kubevirtv1.VirtualMachineInstance) }},
	{Group: "kubevirt.io", Version: "v1", Plural: "virtualmachineinstancemigrations", Singular: "virtualmachineinstancemigration", Kind: "VirtualMachineInstanceMigration", ShortNames: []string{"vmim", "vmims"}, Namespaced: true, Status: true,
		New: func() runtime.Object { return new(kubevirtv1.VirtualMachineInstanceMigration) }},
}
