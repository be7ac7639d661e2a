package machine

import kubevirtv1 "kubevirt.io/api/core/v1"

// ControllerName is the name of the controller and of its queue.
const ControllerName = "vm-controller"

const prefix = "virtualization.deckhouse.io/"

// Annotations of the KVVM.
const (
	// AnnLastAppliedSpec is the VM's spec that the KVVM was built from, as JSON.
	AnnLastAppliedSpec = prefix + "vm.last-applied-spec"
	// AnnLastAppliedClassSpec is the class's spec that the KVVM was built from, as JSON.
	AnnLastAppliedClassSpec = prefix + "vmclass.last-applied-spec"
	// AnnStartRequested requests a start of the VM when set to "true".
	AnnStartRequested = prefix + "vm-start-requested"
	// AnnRestartRequested requests a restart of the VM when set to "true".
	AnnRestartRequested = prefix + "vm-restart-requested"
	// AnnReplacedInstance is the UID of the KVVMI whose pod variant Level deleted. When that KVVMI
	// fails, it is replaced regardless of the run policy.
	AnnReplacedInstance = prefix + "replaced-instance"
)

// Finalizers.
const (
	FinalizerVMCleanup      = prefix + "vm-cleanup"      // on the VM
	FinalizerKVVMProtection = prefix + "kvvm-protection" // on the KVVM
	FinalizerPodProtection  = prefix + "pod-protection"  // on launcher pods
)

// Types of the VM's conditions.
const (
	conditionClassReady     = "VirtualMachineClassReady"
	conditionRunning        = "Running"
	conditionApplied        = "ConfigurationApplied"
	conditionAwaitsRestart  = "AwaitingRestartToApplyConfiguration"
	conditionPodIsScheduled = "PodScheduled" // set on KubeVirt's objects
	conditionSynchronized   = "Synchronized" // set on KubeVirt's objects
)

const requested = "true"

// labelVMName is a label that every launcher pod has.
const labelVMName = kubevirtv1.DeprecatedVirtualMachineNameLabel
